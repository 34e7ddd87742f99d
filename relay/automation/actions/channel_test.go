package actions

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	"hearth/relay/automation/outbox"
)

// pushServer records requests and answers with a receipt, or echoes them with a settable
// error status.
type pushServer struct {
	url      string
	status   atomic.Int32
	requests chan string
}

func newPushServer(t *testing.T, status int32) *pushServer {
	t.Helper()
	s := &pushServer{requests: make(chan string, 10)}
	s.status.Store(status)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		line := strings.Join([]string{r.Method, r.RequestURI, r.Header.Get(contentType), r.Header.Get("Authorization"), r.Header.Get("X-Gotify-Key"), string(body)}, "|")
		s.requests <- line
		switch status := int(s.status.Load()); {
		case status != http.StatusOK:
			http.Error(w, line, status)
		case r.URL.Path == "/":
			fmt.Fprint(w, `{"id":"a1","event":"message"}`)
		default:
			fmt.Fprint(w, `{"id":1,"appid":1}`)
		}
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func TestChannelRequests(t *testing.T) {
	s := newPushServer(t, http.StatusOK)
	p := newFixture(t, Settings{Channels: map[string]Channel{
		"open":   {Type: "ntfy", URL: s.url, Topic: "a"},
		"keyed":  {Type: "ntfy", URL: s.url + "/", Topic: "door", Token: "tk_1"},
		"gotify": {Type: "gotify", URL: s.url + "/push/", Token: "A.b-1"},
	}})
	for _, c := range []struct{ channel, text, want string }{
		{"open", `a\n\"b\"`, `POST|/|application/json|||{"message":"a\n\"b\"","title":"Tür 🚪","topic":"a"}`},
		{"keyed", `{{secret.token}}`, `POST|/|application/json|Bearer tk_1||{"message":"{{secret.token}}","title":"Tür 🚪","topic":"door"}`},
		{"gotify", ` `, `POST|/push/message|application/json||A.b-1|{"message":"Tür 🚪","priority":5,"title":"Tür 🚪"}`},
	} {
		run := p.newRun(`{"type":"door","text":"` + c.text + `"}`)
		output, err := p.try(&run, "notify", `{"title":"Tür 🚪","text":"{{event.text}}","channels":["`+c.channel+`"]}`)
		if err != nil || output != `{"channels":["`+c.channel+`"]}` {
			t.Fatalf("%s: got %s, %v", c.channel, output, err)
		}
		if got := <-s.requests; got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
	if err := p.Check(newAction(t, "webhook", `{"url":"`+s.url+`"}`)); err == nil {
		t.Error("a channel opened its server to webhooks")
	}
}

func TestPriority(t *testing.T) {
	s := newPushServer(t, http.StatusOK)
	p := newFixture(t, Settings{Channels: map[string]Channel{
		"ntfy": {Type: "ntfy", URL: s.url, Topic: "t"}, "gotify": {Type: "gotify", URL: s.url, Token: "secret"},
	}})
	for _, c := range []struct {
		priority     string
		ntfy, gotify int
		warns        bool
	}{
		{`"min"`, 1, 0, false},
		{`"low"`, 2, 2, false},
		{`"default"`, 0, 5, false},
		{`4`, 4, 8, false},
		{`"urgent"`, 5, 10, false},
		{`"{{ event.level }}"`, 5, 10, false},
		{`"{{ event.missing }}"`, 0, 5, true},
		{`"{{ type }}"`, 0, 5, true},
	} {
		for channel, want := range map[string]int{"ntfy": c.ntfy, "gotify": c.gotify} {
			p.warnings = nil
			run := p.newRun(`{"type":"leak","level":5}`)
			if _, err := p.try(&run, "notify", `{"text":"x","priority":`+c.priority+`,"channels":["`+channel+`"]}`); err != nil {
				t.Fatal(err)
			}
			if got := sentMessage(t, s).Priority; got != want || (p.warnings != nil) != c.warns {
				t.Errorf("%s to %s: got %d and warnings %q, want %d", c.priority, channel, got, p.warnings, want)
			}
		}
	}
	for _, priority := range []string{`"loud"`, `0`, `6`, `2.5`, `true`} {
		if err := p.Check(newAction(t, "notify", `{"priority":`+priority+`}`)); err == nil {
			t.Errorf("priority %s was accepted", priority)
		}
	}
}

type pushBody struct {
	Message  string
	Priority int
}

func sentMessage(t *testing.T, s *pushServer) (body pushBody) {
	t.Helper()
	request := strings.SplitN(<-s.requests, "|", 6)
	if err := json.Unmarshal([]byte(request[5]), &body); err != nil {
		t.Fatal(err)
	}
	return body
}

// A late, long log keeps its start, its end and its time, within the size that ntfy accepts.
func TestLongLateMessage(t *testing.T) {
	s := newPushServer(t, http.StatusOK)
	p := newFixture(t, Settings{Channels: map[string]Channel{"phone": {Type: "ntfy", URL: s.url, Topic: "t"}}})
	run := p.newRun(`{"type":"log","data":"start\n` + strings.Repeat(`größe\n`, 3000) + `\u001b[1;31merror\u001b(B\u001b[m"}`)
	run.CreatedAt = time.Date(2020, 3, 5, 3, 0, 7, 0, time.Local)
	if _, err := p.try(&run, "notify", `{"text":"{{event.data}}","channels":["phone"]}`); err != nil {
		t.Fatal(err)
	}

	footer := "\n\nDelayed. This happened on Thu 5 Mar 03:00:07 " + run.CreatedAt.Format("MST") + "."
	sent := sentMessage(t, s).Message
	if len(sent) > maxPushText || !strings.HasSuffix(sent, footer) {
		t.Errorf("got %d bytes ending in %q", len(sent), sent[len(sent)-100:])
	}
	for _, text := range []string{strings.TrimSuffix(sent, footer), p.notifications[0].Text} {
		if !strings.HasPrefix(text, "start\n") || !strings.HasSuffix(text, "größe\nerror") || !strings.Contains(text, "[…]") || !utf8.ValidString(text) {
			t.Errorf("got %q", text)
		}
	}
}

func TestDeliveryNeedsReceipt(t *testing.T) {
	for _, body := range []string{"<html>Sign in</html>", "", "null", `{"ok":true}`, `{"id":"1"}`, `{"id":0}`} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }))
		defer server.Close()
		set := New(Options{Settings: func() Settings { return Settings{} }})
		for want, channel := range map[string]Channel{
			"is not an ntfy server":  {Type: "ntfy", URL: server.URL, Topic: "t"},
			"is not a Gotify server": {Type: "gotify", URL: server.URL, Token: "token"},
		} {
			f := wantFailure(t, set.Push(t.Context(), channel, "title", "text"), "no_receipt", true)
			if !strings.Contains(f.Error(), want) {
				t.Errorf("%q: got %v, want %q", body, f, want)
			}
		}
	}
}

func TestRetrySkipsReachedChannels(t *testing.T) {
	up, down := newPushServer(t, http.StatusOK), newPushServer(t, http.StatusServiceUnavailable)
	p := newFixture(t, Settings{Channels: map[string]Channel{
		"up": {Type: "ntfy", URL: up.url, Topic: "topic"}, "down": {Type: "ntfy", URL: down.url, Topic: "hidden1", Token: "hidden2"},
	}})
	const params = `{"text":"x","channels":["down","up","up"]}`
	run := p.newRun(`{"type":"door"}`)
	_, err := p.try(&run, "notify", params)
	if text := wantFailure(t, err, "http_503", false).Error(); !strings.HasPrefix(text, `channel "down"`) || strings.Contains(text, "hidden") || len(p.notifications) != 1 {
		t.Errorf("got %d notices and error %s", len(p.notifications), text)
	}
	down.status.Store(http.StatusForbidden)
	_, err = p.try(&run, "notify", params)
	_ = wantFailure(t, err, "http_403", true)
	down.status.Store(http.StatusOK)
	_, err = p.try(&run, "notify", params)
	_ = wantFailure(t, err, "refused", true)
	run.Output = outbox.DeliveryOf(&run).WithoutRefusals().Output() // as the retry command does
	if _, err := p.try(&run, "notify", params); err != nil || len(up.requests) != 1 || len(down.requests) != 3 {
		t.Errorf("got %d and %d requests, %v; want 1 and 3", len(up.requests), len(down.requests), err)
	}
}

func TestMissingResources(t *testing.T) {
	s := newPushServer(t, http.StatusOK)
	p := newFixture(t, Settings{Channels: map[string]Channel{"restored": {Type: "ntfy", URL: s.url}}})
	for _, c := range []struct{ action, params, reason, want string }{
		{"notify", `{"text":"x","channels":["restored"]}`, "invalid_channel", "the topic is missing: " + restoreHint},
		{"notify", `{"text":"x","channels":["deleted"]}`, "invalid_channel", `channel "deleted": not found`},
		{"webhook", `{"url":"` + s.url + `/{{secret.path}}"}`, invalidParams, `no secret "path": ` + restoreHint},
	} {
		_, err := p.Do(t.Context(), &Task{Action: newAction(t, c.action, c.params)})
		if f := wantFailure(t, err, c.reason, true); !strings.Contains(f.Error(), c.want) {
			t.Errorf("got %v, want %s", f, c.want)
		}
	}
}
