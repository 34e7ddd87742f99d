package actions

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// sendOnce executes a webhook for a rule that forbids repeats.
func (p *fixture) sendOnce(run store.RuleRun, method, url string, beforeSend func() error) error {
	action := newAction(p.t, "webhook", fmt.Sprintf(`{"method":%q,"url":%q}`, method, url))
	_, err := p.Do(p.t.Context(), &Task{Run: run, Action: action, Key: run.ID, BeforeSend: beforeSend})
	return err
}

func allowSend() error { return nil }

// Only an event's request that has left without getting a status fails permanently.
func TestUnansweredRequests(t *testing.T) {
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if r.URL.Path == "/busy" {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		if r.URL.Path == "/garbage" {
			fmt.Fprint(conn, "OK\r\n")
		}
	})
	closed := httptest.NewServer(nil)
	closed.Close()
	p.settings.Webhooks = append(p.settings.Webhooks, closed.Listener.Addr().String())

	event := p.newRun(`{"type":"button"}`)
	state := event
	state.Active = new(false)
	deadline := event
	deadline.FiredSeq++

	for name, test := range map[string]struct {
		run                 store.RuleRun
		method, url, reason string
	}{
		"GET":          {event, "GET", url, automation.ReasonUnanswered},
		"POST":         {event, "POST", url, automation.ReasonUnanswered},
		"no status":    {event, "GET", url + "/garbage", automation.ReasonUnanswered},
		"PUT":          {event, "PUT", url, "unreachable"},
		"DELETE":       {event, "DELETE", url, "unreachable"},
		"status":       {event, "GET", url + "/busy", "http_503"},
		"refused":      {event, "GET", closed.URL, "unreachable"},
		"no handshake": {event, "GET", strings.Replace(url, "http", "https", 1), "unreachable"},
		"state":        {state, "GET", url, "unreachable"},
		"deadline":     {deadline, "GET", url, "unreachable"},
	} {
		t.Run(name, func(t *testing.T) {
			err := p.sendOnce(test.run, test.method, test.url, allowSend)
			wantFailure(t, err, test.reason, test.reason == automation.ReasonUnanswered)
		})
	}

	t.Run("tick", func(t *testing.T) {
		record, err := p.store.Record(t.Context(), home, event.FiredSeq)
		if err != nil {
			t.Fatal(err)
		}
		p.options.Log = sampleLog(strings.Replace(string(record.Data), `"button"`, `"tick"`, 1))
		wantFailure(t, p.sendOnce(event, "GET", url, allowSend), "unreachable", false)
	})
}

// In a new rule, false also holds for a state and a deadline, and a proxy's 504 counts as a lost response.
func TestStrictOnce(t *testing.T) {
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		status, err := strconv.Atoi(r.URL.Path[1:])
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(status)
	})
	event := p.newRun(`{"type":"button"}`)
	state := event
	state.Active = new(false)
	deadline := event
	deadline.FiredSeq++

	const unanswered = automation.ReasonUnanswered
	for name, test := range map[string]struct {
		run                   store.RuleRun
		path, params          string
		reason, earlierReason string
	}{
		"event":      {event, "/lost", `"method":"GET"`, unanswered, unanswered},
		"state":      {state, "/lost", `"method":"GET"`, unanswered, "unreachable"},
		"deadline":   {deadline, "/lost", `"method":"GET"`, unanswered, "unreachable"},
		"PUT":        {state, "/lost", `"method":"PUT"`, "unreachable", "unreachable"},
		"500":        {state, "/500", `"method":"GET"`, "http_500", "http_500"},
		"502":        {state, "/502", `"method":"GET"`, "http_502", "http_502"},
		"503":        {state, "/503", `"method":"GET"`, "http_503", "http_503"},
		"504":        {event, "/504", `"method":"GET"`, unanswered, "http_504"},
		"504 of PUT": {event, "/504", `"method":"PUT"`, "http_504", "http_504"},
		"listed 504": {event, "/504", `"retry_on":[504]`, "http_504", "http_504"},
	} {
		t.Run(name, func(t *testing.T) {
			action := newAction(t, "webhook", fmt.Sprintf(`{"url":%q,%s}`, url+test.path, test.params))
			for strict, reason := range map[bool]string{true: test.reason, false: test.earlierReason} {
				_, err := p.Do(t.Context(), &Task{Run: test.run, Action: action, Rule: &rules.Rule{StrictOnce: strict}, BeforeSend: allowSend})
				wantFailure(t, err, reason, reason == unanswered)
			}
		})
	}
}

// No request uses the connection of an earlier request, so net/http repeats none, and a connection
// that the server has closed meanwhile fails none.
func TestRequestsGetNewConnections(t *testing.T) {
	var toggles atomic.Int32
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/toggle" {
			toggles.Add(1)
			panic(http.ErrAbortHandler)
		}
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()

	address := server.Listener.Addr().String()
	fingerprint := fmt.Sprintf("sha256:%x", sha256.Sum256(server.Certificate().Raw))
	p := newFixture(t, Settings{Webhooks: []string{address}, Certificates: map[string]string{address: fingerprint}})
	run := p.newRun(`{"type":"button"}`)

	for range 2 {
		server.CloseClientConnections()
		if err := p.sendOnce(run, "GET", server.URL, allowSend); err != nil {
			t.Fatal(err)
		}
	}
	wantFailure(t, p.sendOnce(run, "GET", server.URL+"/toggle", allowSend), automation.ReasonUnanswered, true)

	full := errors.New("the disk is full")
	if err := p.sendOnce(run, "GET", server.URL+"/toggle", func() error { return full }); !errors.Is(err, full) {
		t.Errorf("got %v, want the error of BeforeSend", err)
	}
	server.Close()
	if n := toggles.Load(); n != 1 {
		t.Errorf("the server got %d toggles, want 1", n)
	}
}
