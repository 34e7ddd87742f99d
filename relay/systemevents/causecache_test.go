package systemevents

import (
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// A stream_moved event carries the deepest recent causation, even if other writes follow.
// Otherwise a rule that reacts to its own writes would loop forever.
func TestStreamMovedCausation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.StreamsMoved)
		ref := store.Ref{Space: "default", Name: "notes"}
		move := func(streams ...string) {
			for _, name := range streams {
				f.append(t, ref.Space, name)
			}
			time.Sleep(10 * time.Second)
		}
		move("notes", "lists")
		f.publisher.causes.record(ref, automation.Causation{FiringID: "f", RunID: "deep", Depth: 3})
		f.publisher.causes.record(ref, automation.Causation{FiringID: "f", RunID: "flat", Depth: 1})
		move("notes", "lists")
		move("notes")
		time.Sleep(causeTTL)
		move("notes")
		counts := map[string]int{}
		for _, e := range readEnvelopes(t, f.Store, ref.Space) {
			counts[string(e.Causation)]++
		}
		const deep = `{"firing_id":"f","run_id":"deep","depth":3}`
		if counts[deep] != 2 || counts["null"] != 4 || len(counts) != 2 {
			t.Errorf("events by causation = %v, want 2 deep and 4 null", counts)
		}
	})
}

// A report that waits a whole minute still carries the causation.
func TestDelayedStreamMovedCausation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.StreamsMoved)
		ref := store.Ref{Space: "default", Name: "sensor"}
		f.publish(t, ref)
		synctest.Wait()

		f.publisher.ReportCause(ref, automation.Causation{FiringID: "f", RunID: "r", Depth: 3})
		f.publish(t, ref)
		time.Sleep(eventStreamInterval + 1500*time.Millisecond)

		list := readEnvelopes(t, f.Store, ref.Space)
		if len(list) != 2 || string(list[1].Causation) != `{"firing_id":"f","run_id":"r","depth":3}` {
			t.Errorf("got %d events, want 2 and a causation in the second", len(list))
		}
	})
}
