package maintenance_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// seedEvents adds events, a type and commands. It returns the responses to a set of
// idempotent requests, and a function that repeats them.
func seedEvents(t *testing.T, srv *relaytest.Server) (answers map[string]string, query func(*relaytest.Server) map[string]string) {
	t.Helper()
	srv.Automation(t, "PUT", "types/order.paid", `{"type":"object","required":["total"]}`)
	const events = "streams/orders/events"
	srv.Automation(t, "POST", events, `{"events":[{"event":{"type":"order.placed","n":1e400},"id":"7"},{"event":{"type":"order.placed","n":2}}]}`)
	srv.Automation(t, "POST", events, `{"event":{"type":"order.paid","total":3}}`)
	query = func(srv *relaytest.Server) map[string]string {
		answers := make(map[string]string)
		for name, request := range map[string][3]string{
			"command":          {"POST", "streams/orders/commands", `{"command_id":"c1","command":{"type":"publish","event":{"type":"a"}}}`},
			"rejected command": {"POST", "streams/orders/commands", `{"command_id":"c2","command":{"type":"publish","event":{"type":"order.paid"}}}`},
			"duplicate":        {"POST", events, `{"event":{"type":"b"},"id":"7"}`},
			"type":             {"GET", "types/order.paid", ""},
		} {
			answers[name] = srv.Automation(t, request[0], request[1], request[2])
		}
		answers["events"] = srv.Automation(t, "GET", events, "")
		return answers
	}
	return query(srv), query
}

// A backup preserves event IDs, types and command results, so resent requests get the
// same responses after a restore.
func TestAutomationBackedUp(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	want, query := seedEvents(t, srv)
	if got := query(srv); !cmp.Equal(want, got) {
		t.Fatalf("repeated requests (-first +second):\n%s", cmp.Diff(want, got))
	}
	file := srv.BackUp(t)
	dir := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: file}, dir)
	restored := relaytest.Start(t, dir)
	if diff := cmp.Diff(want, query(restored)); diff != "" {
		t.Errorf("after the restore (-before +after):\n%s", diff)
	}
	if v, err := restored.Owner().Verify(t.Context(), admin.StreamRef{}, nil); err != nil || !v.Sound() {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}

// An export preserves the stream kind and event IDs. It does not include command results.
func TestAutomationExported(t *testing.T) {
	from, to := relaytest.Start(t, t.TempDir()), relaytest.Start(t, t.TempDir())
	want, _ := seedEvents(t, from)
	file := from.Export(t, "orders")
	for _, before := range []uint64{0, 4} {
		got := to.Import(t, file)
		if diff := cmp.Diff([]admin.Imported{{StreamRef: relaytest.Ref("orders"), Archived: 4, Before: before, Head: 4}}, got); diff != "" {
			t.Fatalf("imported (-want +got):\n%s", diff)
		}
	}
	if got := to.Automation(t, "GET", "streams/orders/events", ""); got != want["events"] {
		t.Errorf("events: source has %s, target has %s", want["events"], got)
	}
	if got := to.Automation(t, "POST", "streams/orders/events", `{"event":{"type":"b"},"id":"7"}`); got != want["duplicate"] {
		t.Errorf("duplicate: source answers %s, target answers %s", want["duplicate"], got)
	}
	to.Append(t, "notes", 1, []byte("one"))
	if v, err := to.Owner().Verify(t.Context(), admin.StreamRef{}, nil); err != nil || !v.Sound() {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}

// After a restore, a reader with an invalidated cursor gets a reset and reads from the
// start; other readers resume. Only commands missing from the backup run again.
func TestEventsAfterRestore(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	for _, stream := range []string{"same", "back", "diverged"} {
		srv.Publish(t, stream, "one", "two")
	}
	srv.PublishCommand(t, "same", "known", true)
	old := srv.BackUp(t)
	same := srv.Cursor(t, "same")
	for _, stream := range []string{"back", "diverged", "gone"} {
		srv.Publish(t, stream, "lost")
	}
	srv.PublishCommand(t, "back", "lost", true)
	back, diverged, gone := srv.Cursor(t, "back"), srv.Cursor(t, "diverged"), srv.Cursor(t, "gone")
	srv.Stop(t)
	relaytest.Restore(t, relay.Restore{File: old, Force: true}, dir)

	srv = relaytest.Start(t, dir)
	srv.PublishCommand(t, "same", "known", false)
	srv.Publish(t, "same", "new")
	srv.Publish(t, "diverged", "new", "newer")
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
		types, reset := srv.EventsAfter(t, test.stream, test.cursor)
		if diff := cmp.Diff(test.types, types); diff != "" || reset != test.reset {
			t.Errorf("%s: reset %q, want %q %s", test.stream, reset, test.reset, diff)
		}
	}
	srv.PublishCommand(t, "back", "lost", true)
	srv.Publish(t, "gone", "another")
	if _, reset := srv.EventsAfter(t, "gone", gone); reset != "stream_replaced" {
		t.Errorf("recreated stream: reset %q, want stream_replaced", reset)
	}
}
