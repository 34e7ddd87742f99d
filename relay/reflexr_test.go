package relay_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/console"
)

// Publish publishes one event of each type over HTTP.
func (h *testServer) Publish(t *testing.T, stream string, types ...string) {
	t.Helper()
	var events []string
	for _, name := range types {
		events = append(events, fmt.Sprintf(`{"event":{"type":%q}}`, name))
	}
	response, err := h.Client.Post(h.URL+"/reflex/v1/streams/"+stream+"/events", "application/json",
		strings.NewReader(`{"events":[`+strings.Join(events, ",")+`]}`))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("publishing: status %d", response.StatusCode)
	}
}

// EventsAfter returns the types of the events after a cursor, and the Hearth-Reset
// header.
func (h *testServer) EventsAfter(t *testing.T, stream, cursor string) (types []string, reset string) {
	t.Helper()
	target := h.URL + "/reflex/v1/streams/" + stream + "/events?resume_cursor=" + cursor
	response, err := h.Client.Get(target)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var page []struct{ Event struct{ Type string } }
	if err := json.NewDecoder(response.Body).Decode(&page); err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: status %d, %v", target, response.StatusCode, err)
	}
	for _, e := range page {
		types = append(types, e.Event.Type)
	}
	return types, response.Header.Get("Hearth-Reset")
}

// After a restore, a reader with an invalidated cursor gets a reset and reads from the
// start; other readers resume. Only commands missing from the backup run again.
func TestEventsAfterRestore(t *testing.T) {
	dir := t.TempDir()
	h := testStart(t, dir)
	for _, stream := range []string{"same", "back", "diverged"} {
		h.Publish(t, stream, "one", "two")
	}
	h.PublishCommand(t, "same", "known", true)
	old := h.BackUp(t)
	same := h.Cursor(t, "same")
	for _, stream := range []string{"back", "diverged", "gone"} {
		h.Publish(t, stream, "lost")
	}
	h.PublishCommand(t, "back", "lost", true)
	back, diverged, gone := h.Cursor(t, "back"), h.Cursor(t, "diverged"), h.Cursor(t, "gone")
	h.Stop(t)
	testRestore(t, relay.Restore{File: old, Force: true}, dir)

	h = testStart(t, dir)
	h.PublishCommand(t, "same", "known", false)
	h.Publish(t, "same", "new")
	h.Publish(t, "diverged", "new", "newer")
	for _, test := range []struct {
		stream, cursor string
		types          []string
		reset          string
	}{
		{"same", same, []string{"new"}, ""},
		{"back", back, []string{"one", "two"}, "cursor_ahead"},
		{"diverged", diverged, []string{"one", "two", "new", "newer"}, "cursor_diverged"},
		{"gone", gone, nil, "cursor_ahead"},
	} {
		types, reset := h.EventsAfter(t, test.stream, test.cursor)
		if diff := cmp.Diff(test.types, types); diff != "" || reset != test.reset {
			t.Errorf("%s: reset %q, want %q %s", test.stream, reset, test.reset, diff)
		}
	}
	h.PublishCommand(t, "back", "lost", true)
	h.Publish(t, "gone", "another")
	if _, reset := h.EventsAfter(t, "gone", gone); reset != "stream_replaced" {
		t.Errorf("recreated stream: reset %q, want stream_replaced", reset)
	}
}

// PublishCommand sends a publish command and checks whether it adds an event.
func (h *testServer) PublishCommand(t *testing.T, stream, id string, adds bool) {
	t.Helper()
	before := h.head(t, stream)
	response, err := h.Client.Post(h.URL+"/reflex/v1/streams/"+stream+"/commands", "application/json",
		strings.NewReader(fmt.Sprintf(`{"command_id":%q,"command":{"type":"publish","event":{"type":"commanded"}}}`, id)))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("command %s: status %d, want 200", id, response.StatusCode)
	}
	if added := h.head(t, stream) > before; added != adds {
		t.Errorf("command %s added an event: %t, want %t", id, added, adds)
	}
}

// head returns a stream's last position.
func (h *testServer) head(t *testing.T, stream string) uint64 {
	t.Helper()
	s, err := h.Console().Stream(t.Context(), console.StreamRef{Space: "default", Name: stream})
	if err != nil {
		t.Fatal(err)
	}
	return s.Head
}

// Event requests appear in the metrics and the activity history.
func TestEventsAreCounted(t *testing.T) {
	h := testStart(t, t.TempDir())
	h.Publish(t, "house", "one", "two")
	h.PublishCommand(t, "house", "c1", true)
	if _, reset := h.EventsAfter(t, "house", "0."+strings.Repeat("0", 32)+"."+strings.Repeat("0", 64)); reset == "" {
		t.Error("an unknown cursor caused no reset")
	}
	refused, err := h.Client.Get(h.URL + "/reflex/v1/streams/house/events?limit=all")
	if err != nil {
		t.Fatal(err)
	}
	if err := refused.Body.Close(); err != nil || refused.StatusCode != http.StatusUnprocessableEntity {
		t.Errorf("status %d, %v", refused.StatusCode, err)
	}
	response, err := h.Client.Get(h.URL + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	for _, want := range []string{
		"hearth_events_published_total 3", "hearth_event_duplicates_total 0", "hearth_events_read_total 3",
		`hearth_commands_total{result="ok"} 1`, `hearth_commands_total{result="forbidden"} 0`,
		`hearth_refusals_total{code="invalid_state"} 0`, `hearth_refusals_total{code="validation_failed"} 1`, "hearth_live_sockets 0",
	} {
		if !slices.Contains(lines, want) {
			t.Errorf("metrics lack %s", want)
		}
	}
	a, err := h.Console().Activity(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if m := a.Minutes[len(a.Minutes)-1]; m.Writes != 2 || m.Entries != 3 || m.Refused != 1 {
		t.Errorf("last minutes = %+v, want 2 writes, 3 entries and 1 refusal", m)
	}
	if len(a.Devices) != 1 || a.Devices[0].Client != "127.0.0.1" || a.Devices[0].Writes != 2 {
		t.Errorf("devices = %+v, want one with 2 writes", a.Devices)
	}
}

// Events wake v1 long polls and can be read as entries.
func TestEventsWakeWaits(t *testing.T) {
	h := testStart(t, t.TempDir())
	h.Publish(t, "house", "one")
	f := &testFollower{Stream: "house"}
	f.CatchUp(t, h.Client, h.URL)
	waited := make(chan testHeads, 1)
	go func() {
		var heads testHeads
		status, err := testRequest(h.Client, http.MethodGet, fmt.Sprintf("%s/v1/wait?timeout=60&watch=house:%d.%x.%x", h.URL, f.seq, f.identity, f.link), nil, &heads)
		if err != nil || status != http.StatusOK {
			t.Errorf("long poll: status %d, %v", status, err)
		}
		waited <- heads
	}()
	for waiting := 0; waiting == 0; {
		o, err := h.Console().Overview(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		waiting = o.Waiting
	}
	h.Publish(t, "house", "two", "three")
	if heads := <-waited; len(heads.Heads) != 1 || heads.Heads[0].Head != 3 {
		t.Errorf("long poll = %+v, want head 3", heads)
	}
	if rest := f.CatchUp(t, h.Client, h.URL); len(rest) != 2 || !rest[1].EndsBatch || rest[0].EndsBatch {
		t.Errorf("got %d entries %+v, want one batch of 2", len(rest), rest)
	}
}
