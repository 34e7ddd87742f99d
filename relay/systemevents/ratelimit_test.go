package systemevents

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/relay/automation"
	"hearth/relay/store"
)

var startTime = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func headChange(name string, before, head uint64) store.Moved {
	return store.Moved{Space: "default", Name: name, Head: head, Before: before}
}

// Events are emitted once, as early as the limits allow. A creation absorbs simultaneous
// writes; heads are coalesced per second and refusals per minute.
func TestPendingEvents(t *testing.T) {
	t.Parallel()
	q := newPendingEvents()
	expect := func(after time.Duration, more bool, want ...automation.SystemEvent) {
		t.Helper()
		got, later := q.take(startTime.Add(after))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("after %v (-want +got):\n%s", after, diff)
		}
		if later != more {
			t.Errorf("after %v: unexpected more = %v", after, later)
		}
	}
	key := refusalKey{code: "epoch_behind", key: "k1"}

	expect(0, false)
	q.addHead(startTime, headChange("notes", 0, 1), true, true)
	q.addHead(startTime, headChange("notes", 1, 3), true, true)
	q.addRefusal(startTime, key, "write", "notes")
	q.add(automation.DiskLow{Free: 7})
	expect(0, false,
		automation.DiskLow{Free: 7},
		automation.DeviceRefused{Code: "epoch_behind", Action: "write", Stream: "notes", Key: "k1", Count: 1},
		automation.StreamCreated{Stream: "notes", Holds: "entries", Identity: "00000000000000000000000000000000", Head: 3},
	)

	q.addHead(startTime, headChange("notes", 3, 4), true, true)
	q.addHead(startTime, headChange("notes", 4, 9), true, true)
	q.addRefusal(startTime, key, "write", "tasks")
	q.addRefusal(startTime, key, "read", "notes")
	expect(streamInterval-1, true)
	expect(streamInterval, true, automation.StreamMoved{Stream: "notes", Head: 9, Moves: 2})
	expect(refusalInterval-1, true)
	expect(refusalInterval, false, automation.DeviceRefused{Code: "epoch_behind", Action: "read", Stream: "notes", Key: "k1", Count: 2})
	expect(time.Hour, false)

	// Disabled kinds are ignored.
	later := startTime.Add(time.Hour)
	q.addHead(later, headChange("notes", 9, 10), true, false)
	q.addHead(later, headChange("tasks", 0, 1), false, false)
	expect(time.Hour, false)
	q.addHead(later, headChange("lists", 0, 2), false, true)
	expect(time.Hour, false, automation.StreamMoved{Stream: "lists", Head: 2, Moves: 1})
}

// For any input, the rate and memory are bounded, and each occurrence is either published
// once or counted as dropped.
func TestPendingEventsBounded(t *testing.T) {
	t.Parallel()
	keys := make([]string, 2*maxPending)
	for i := range keys {
		keys[i] = fmt.Sprint(i)
	}
	rapid.Check(t, func(t *rapid.T) {
		q := newPendingEvents()
		now := startTime
		heads := make(map[string]uint64)   // actual heads
		known := make(map[string]uint64)   // published heads
		last := make(map[string]time.Time) // last emission per key
		var moves, refusals, others uint64
		var gotMoves, gotRefusals, gotOthers, dropped uint64
		total := 0

		once := func(what string, every time.Duration) {
			if before, ok := last[what]; ok && now.Sub(before) < every {
				t.Fatalf("%s emitted again after only %v", what, now.Sub(before))
			}
			last[what] = now
		}
		take := func() bool {
			got, more := q.take(now)
			total += len(got)
			if limit := burst + int(now.Sub(startTime)/refillInterval); total > limit {
				t.Fatalf("%d events in %v exceed the rate limit", total, now.Sub(startTime))
			}
			for _, event := range got {
				switch event := event.(type) {
				case automation.StreamCreated:
					once(event.Stream, streamInterval)
					gotMoves += event.Head - known[event.Stream]
					known[event.Stream] = event.Head
				case automation.StreamMoved:
					once(event.Stream, streamInterval)
					gotMoves += event.Moves
					known[event.Stream] = event.Head
				case automation.DeviceRefused:
					once("refusal "+event.Code, refusalInterval)
					gotRefusals += event.Count
				case automation.LeftOut:
					dropped += event.Count
				default:
					gotOthers++
				}
			}
			return more
		}
		t.Repeat(map[string]func(*rapid.T){
			"move": func(t *rapid.T) {
				first := rapid.IntRange(0, 2*maxPending).Draw(t, "first")
				for i := range rapid.SampledFrom([]int{1, 10, 3 * maxPending}).Draw(t, "times") {
					name := keys[(first+i)%len(keys)]
					q.addHead(now, headChange(name, heads[name], heads[name]+1), true, true)
					heads[name]++
					moves++
				}
			},
			"refuse": func(t *rapid.T) {
				first := rapid.IntRange(0, 2*maxPending).Draw(t, "first")
				for i := range rapid.SampledFrom([]int{1, 10, 3 * maxPending}).Draw(t, "times") {
					code := keys[(first+i)%len(keys)]
					q.addRefusal(now, refusalKey{code: code}, "write", "notes")
					refusals++
				}
			},
			"other": func(t *rapid.T) {
				for range rapid.IntRange(1, 3*maxPending).Draw(t, "times") {
					q.add(automation.DiskLow{})
					others++
				}
			},
			"wait": func(t *rapid.T) {
				now = now.Add(time.Duration(rapid.Int64Range(0, int64(2*refusalInterval)).Draw(t, "time")))
			},
			"take": func(*rapid.T) { take() },
			"": func(t *rapid.T) {
				if len(q.streams.items) > maxPending || len(q.refusals.items) > maxPending || len(q.others) > maxPending {
					t.Fatal("a queue exceeds maxPending")
				}
			},
		})
		for take() {
			now = now.Add(burst * refillInterval)
		}
		if got := gotMoves + gotRefusals + gotOthers + dropped; got != moves+refusals+others {
			t.Fatalf("added %d heads, %d refusals and %d others; published %d, %d and %d; dropped %d",
				moves, refusals, others, gotMoves, gotRefusals, gotOthers, dropped)
		}
		if dropped == 0 {
			if diff := cmp.Diff(heads, known); diff != "" {
				t.Fatalf("published heads (-want +got):\n%s", diff)
			}
		}
		if now = now.Add(time.Hour); !q.idle(now) {
			t.Fatal("not idle after an hour")
		}
	})
}
