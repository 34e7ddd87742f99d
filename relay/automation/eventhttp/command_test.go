package eventhttp_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A repeated command ID returns the first result, even with a different body or after a
// restart.
func TestCommandIsIdempotent(t *testing.T) {
	dir := t.TempDir()
	h := open(t, dir, options)
	first, status := h.command(t, "house", publishFrame("c1", `{"type":"a"}`))
	if status != http.StatusOK || !first.OK || *first.CommandID != "c1" || first.Outcome.Seq != 1 || first.Outcome.Type != "published" {
		t.Fatalf("got %d %+v, want c1 published at 1", status, first)
	}
	refused, status := h.command(t, "house", publishFrame("c2", `{"type":"tick"}`))
	if status != http.StatusForbidden || refused.Rejection.Type != "forbidden" || *refused.CommandID != "c2" {
		t.Fatalf("got %d %+v, want c2 forbidden", status, refused)
	}
	again := func() {
		t.Helper()
		if got, status := h.command(t, "house", publishFrame("c1", `{"type":"b"}`)); status != http.StatusOK || !cmp.Equal(got, first) {
			t.Errorf("status %d (-want +got):\n%s", status, cmp.Diff(first, got))
		}
		if got, status := h.command(t, "house", publishFrame("c2", `{"type":"b"}`)); status != http.StatusForbidden || !cmp.Equal(got, refused) {
			t.Errorf("status %d (-want +got):\n%s", status, cmp.Diff(refused, got))
		}
	}
	again()
	// Command IDs are scoped by stream, space and actor.
	if got, _ := h.command(t, "garden", publishFrame("c1", `{"type":"a"}`)); !got.OK || got.Outcome.Seq != 1 {
		t.Errorf("other stream: got %+v, want seq 1", got)
	}
	a := h.do(t, http.MethodPost, commandsOf("house"), jsonHeaderWith("Hearth-Space", "other"), strings.NewReader(publishFrame("c1", `{"type":"a"}`)))
	if got := decode[result](t, a.body); !got.OK || got.Outcome.Seq != 1 {
		t.Errorf("other space: got %+v, want seq 1", got)
	}
	a = h.do(t, http.MethodPost, commandsOf("house"), jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken()), strings.NewReader(publishFrame("c1", `{"type":"a"}`)))
	if got := decode[result](t, a.body); !got.OK || got.Outcome.Seq != 2 {
		t.Errorf("other actor: got %+v, want seq 2", got)
	}
	h.stop()
	h = open(t, dir, options)
	again()
	list, _ := h.page(t, "house", "")
	var actors []string
	for _, e := range list {
		actors = append(actors, e.Actor.Kind+":"+e.Actor.ID)
	}
	if diff := cmp.Diff([]string{"user:local", "user:owner"}, actors); diff != "" {
		t.Error(diff)
	}
}

// Concurrent duplicates run once and all get the same result.
func TestConcurrentDuplicateCommands(t *testing.T) {
	h := start(t)
	const copies, rounds = 16, 20
	for round := range rounds {
		results := make([]result, copies)
		begin := make(chan struct{})
		var sending sync.WaitGroup
		for i := range copies {
			sending.Go(func() {
				<-begin
				results[i], _ = h.command(t, "copies", publishFrame(fmt.Sprint("c", round), fmt.Sprintf(`{"type":"copy","n":%d}`, i)))
			})
		}
		close(begin)
		sending.Wait()
		for _, r := range results {
			if !cmp.Equal(r, results[0]) || !r.OK {
				t.Fatalf("round %d: %s", round, cmp.Diff(results[0], r))
			}
		}
	}
	if list, _ := h.page(t, "copies", ""); len(list) != rounds {
		t.Errorf("got %d events, want %d", len(list), rounds)
	}
}

// A publish command reports duplicate event IDs and unknown chains.
func TestCommandWithEventID(t *testing.T) {
	h := start(t)
	h.publish(t, "house", `{"event":{"type":"a"},"id":"e1"}`)
	got, _ := h.command(t, "house", `{"command_id":"c1","command":{"type":"publish","event":{"type":"b"},"id":"e1"}}`)
	if diff := cmp.Diff(&published{"published", 1, "e1", true}, got.Outcome); diff != "" {
		t.Error(diff)
	}
	got, _ = h.command(t, "house", `{"command_id":"c2","command":{"type":"publish","event":{"type":"b"},"correlation_id":"nowhere"}}`)
	if r := got.Rejection; r == nil || r.Type != "not_found" || r.Entity != "chain" || r.ID != "nowhere" {
		t.Errorf("got %+v, want not_found for the chain", got)
	}
}
