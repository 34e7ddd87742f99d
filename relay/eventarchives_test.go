package relay_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/console"

	"github.com/google/go-cmp/cmp"
)

// Reflex sends a reflexr.v1 request as the owner and returns the status and the body,
// separated by a space.
func (h *testServer) Reflex(t *testing.T, method, path, body string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, h.URL+"/reflex/v1/"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Authorization", "Bearer "+h.OwnerToken())
	response, err := h.Client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(response.StatusCode, " ", strings.TrimSpace(string(text)))
}

// seedEvents adds events, a type and commands. It returns the responses to a set of
// idempotent requests, and a function that repeats them.
func seedEvents(t *testing.T, h *testServer) (answers map[string]string, query func(*testServer) map[string]string) {
	t.Helper()
	h.Reflex(t, "PUT", "types/order.paid", `{"type":"object","required":["total"]}`)
	const events = "streams/orders/events"
	h.Reflex(t, "POST", events, `{"events":[{"event":{"type":"order.placed","n":1e400},"id":"7"},{"event":{"type":"order.placed","n":2}}]}`)
	h.Reflex(t, "POST", events, `{"event":{"type":"order.paid","total":3}}`)
	query = func(h *testServer) map[string]string {
		answers := make(map[string]string)
		for name, request := range map[string][3]string{
			"command":          {"POST", "streams/orders/commands", `{"command_id":"c1","command":{"type":"publish","event":{"type":"a"}}}`},
			"rejected command": {"POST", "streams/orders/commands", `{"command_id":"c2","command":{"type":"publish","event":{"type":"order.paid"}}}`},
			"duplicate":        {"POST", events, `{"event":{"type":"b"},"id":"7"}`},
			"type":             {"GET", "types/order.paid", ""},
		} {
			answers[name] = h.Reflex(t, request[0], request[1], request[2])
		}
		answers["events"] = h.Reflex(t, "GET", events, "")
		return answers
	}
	return query(h), query
}

// A backup preserves event IDs, types and command results, so resent requests get the
// same responses after a restore.
func TestReflexBackedUp(t *testing.T) {
	h := testStart(t, t.TempDir())
	want, query := seedEvents(t, h)
	if got := query(h); !cmp.Equal(want, got) {
		t.Fatalf("repeated requests (-first +second):\n%s", cmp.Diff(want, got))
	}
	file := h.BackUp(t)
	dir := t.TempDir()
	testRestore(t, relay.Restore{File: file}, dir)
	restored := testStart(t, dir)
	if diff := cmp.Diff(want, query(restored)); diff != "" {
		t.Errorf("after the restore (-before +after):\n%s", diff)
	}
	if v, err := restored.Console().Verify(t.Context(), console.StreamRef{}, nil); err != nil || !v.Sound() {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}

// An export preserves the stream kind and event IDs. It does not include command results.
func TestReflexExported(t *testing.T) {
	from, to := testStart(t, t.TempDir()), testStart(t, t.TempDir())
	want, _ := seedEvents(t, from)
	file := from.Export(t, "orders")
	for _, before := range []uint64{0, 4} {
		got := to.Import(t, file)
		if diff := cmp.Diff([]console.Imported{{StreamRef: testRef("orders"), Archived: 4, Before: before, Head: 4}}, got); diff != "" {
			t.Fatalf("imported (-want +got):\n%s", diff)
		}
	}
	if got := to.Reflex(t, "GET", "streams/orders/events", ""); got != want["events"] {
		t.Errorf("events: source has %s, target has %s", want["events"], got)
	}
	if got := to.Reflex(t, "POST", "streams/orders/events", `{"event":{"type":"b"},"id":"7"}`); got != want["duplicate"] {
		t.Errorf("duplicate: source answers %s, target answers %s", want["duplicate"], got)
	}
	to.Append(t, "notes", 1, []byte("one"))
	if v, err := to.Console().Verify(t.Context(), console.StreamRef{}, nil); err != nil || !v.Sound() {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}
