//go:build unix

package faulttest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// killRetry allows more attempts than there are kills: on a slow machine, every kill can
// abandon the same run.
const killRetry = `"retry":{"backoff":0.1,"multiplier":1,"max_attempts":1000}`

// killRules has a two-step rule whose runs are ordered per room, and an absence rule that
// fires once per order.
var killRules = []string{
	`{"name":"carry on","streams":["orders"],"when":{"filter":{"kind":"on","types":["order"]}},"scope":{"fields":["room"]},
		"then":{"action":"steps","params":{"steps":[
			{"name":"first","action":"publish","params":{"stream":"done","event":{"type":"first","n":"{{event.n}}","room":"{{event.room}}"}}},
			{"name":"second","action":"publish","params":{"stream":"done","event":{"type":"second","n":"{{event.n}}","room":"{{event.room}}"}}}]}},
		` + killRetry + `}`,
	`{"name":"no more","streams":["orders"],"when":{"filter":{"kind":"on","types":["order"]},"pattern":{"kind":"absence","within":0.5}},
		"scope":{"fields":["n"]},"then":{"action":"publish","params":{"stream":"done","event":{"type":"missed","n":"{{event.n}}"}}},
		` + killRetry + `}`,
}

// owner sends requests to a relay process with the owner token.
type owner struct {
	*process
	t      *testing.T
	client *http.Client
}

// send returns an error only if no response arrives.
func (o owner) send(method, path, body string) (status int, answer []byte, err error) {
	o.t.Helper()
	request, err := http.NewRequest(method, "http://"+o.address+"/reflex/v1"+path, bytes.NewReader([]byte(body)))
	if err != nil {
		o.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+o.token)
	request.Header.Set("Content-Type", "application/json")
	response, err := o.client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	answer, err = io.ReadAll(response.Body)
	return response.StatusCode, answer, err
}

// call decodes the response to a request that must succeed. It returns an error only if
// no response arrives.
func (o owner) call(method, path, body string, result any) error {
	o.t.Helper()
	status, text, err := o.send(method, path, body)
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		o.t.Fatalf("%s %s: status %d: %s", method, path, status, text)
	}
	if err := json.Unmarshal(text, result); err != nil {
		o.t.Fatalf("%s %s: %v in %s", method, path, err, text)
	}
	return nil
}

// command sends a command that must be accepted.
func (o owner) command(id, command string) {
	o.t.Helper()
	if err := o.call(http.MethodPost, "/streams/orders/commands", fmt.Sprintf(`{"command_id":%q,"command":%s}`, id, command), new(any)); err != nil {
		o.t.Fatal(err)
	}
}

// order publishes order n and returns the HTTP status.
func (o owner) order(n int) (status int, err error) {
	o.t.Helper()
	event := fmt.Sprintf(`{"event":{"type":"order","n":%d,"room":"r%d"},"id":"order-%d"}`, n, n%3, n)
	status, _, err = o.send(http.MethodPost, "/streams/orders/events", event)
	return status, err
}

// installAutomations installs killRules and a schedule.
func (o owner) installAutomations() {
	o.t.Helper()
	for i, rule := range killRules {
		o.command(fmt.Sprint("rule-", i), `{"type":"install_rule","rule":`+rule+`}`)
	}
	o.command("schedule", `{"type":"put_schedule","schedule":{"name":"beat","every":0.1,"catch_up":"all"}}`)
}

type orderEvent struct {
	Seq   uint64
	Event struct {
		Type, Room, Schedule, At string
		N                        int
	}
}

// events reads a whole stream.
func (o owner) events(stream string) (all []orderEvent) {
	o.t.Helper()
	for after := uint64(0); ; {
		var page []orderEvent
		if err := o.call(http.MethodGet, fmt.Sprintf("/streams/%s/events?after_seq=%d", stream, after), "", &page); err != nil {
			o.t.Fatal(err)
		}
		if len(page) == 0 {
			return all
		}
		all = append(all, page...)
		after = page[len(page)-1].Seq
	}
}

// waitIdle waits until all events are evaluated and all runs have finished. A status
// is not one snapshot and can miss a deadline that turns into a run, so it must be idle
// twice in a row.
func (o owner) waitIdle() {
	o.t.Helper()
	sent := len(o.events("orders"))
	for idle := 0; idle < 2; {
		var statuses []struct{ Cursor, Scopes, Waiting, Running int }
		if err := o.call(http.MethodGet, "/streams/orders/rules", "", &statuses); err != nil {
			o.t.Fatal(err)
		}
		idle++
		for _, s := range statuses {
			if s.Cursor < sent || s.Scopes+s.Waiting+s.Running > 0 {
				idle = 0
			}
		}
		time.Sleep(10 * time.Millisecond) // bounded by the test timeout
	}
}

// TestKillWithAutomations repeatedly kills a relay with active rules, runs and a
// schedule. Every effect must occur exactly once and in order, although the client
// resends only unanswered requests.
func TestKillWithAutomations(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	rounds := max(killCount(t)/10, 2)
	dir, sent := t.TempDir(), 0
	for round := range rounds + 1 {
		transport := &http.Transport{}
		o := owner{process: startProcess(t, dir), t: t, client: &http.Client{Transport: transport}}
		if round == 0 {
			o.installAutomations()
		}
		if round == rounds {
			defer transport.CloseIdleConnections()
			o.waitIdle()
			checkEffects(t, o, sent)
			return
		}
		died, sentBefore := make(chan struct{}), sent
		for err := error(nil); err == nil; {
			if sent == sentBefore+5 { // some runs are now active and others queued
				time.AfterFunc(time.Duration(rand.IntN(500))*time.Millisecond, func() {
					defer close(died)
					o.kill()
				})
			}
			var status int
			if status, err = o.order(sent); err == nil {
				if status != http.StatusOK {
					t.Fatalf("order %d: status %d, want 200", sent, status)
				}
				sent++
			}
		}
		<-died
		transport.CloseIdleConnections()
	}
}

// checkEffects checks that each order took effect exactly once and in order.
func checkEffects(t *testing.T, o owner, orders int) {
	t.Helper()
	counts, last := make(map[string]map[int]int), make(map[string]int)
	for _, e := range o.events("done") {
		kind := e.Event.Type
		if counts[kind] == nil {
			counts[kind] = make(map[int]int)
		}
		counts[kind][e.Event.N]++
		if key := kind + " " + e.Event.Room; kind != "missed" {
			if before, ok := last[key]; ok && before >= e.Event.N {
				t.Errorf("%s: order %d follows order %d", key, e.Event.N, before)
			}
			last[key] = e.Event.N
		}
	}
	written, ticks := 0, []string{}
	for _, e := range o.events("orders") {
		switch e.Event.Type {
		case "order":
			written++
		case "tick":
			ticks = append(ticks, e.Event.At)
		}
	}
	for _, kind := range []string{"first", "second", "missed"} {
		for n := range written {
			if got := counts[kind][n]; got != 1 {
				t.Errorf("%s of order %d occurred %d times, want 1", kind, n, got)
			}
		}
	}
	if !slices.IsSorted(ticks) || len(slices.Compact(slices.Clone(ticks))) != len(ticks) || len(ticks) == 0 {
		t.Errorf("ticks are unordered, duplicated or missing: %q", ticks)
	}
	if written < orders || written == 0 {
		t.Errorf("got %d orders, want at least %d", written, orders)
	}
	t.Logf("%d orders, %d ticks", written, len(ticks))
}
