package sqlite_test

import (
	"fmt"
	"sync"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// After a kill between commit and response, the events, cursors, state and runs all
// reflect the same last update.
func TestKilledInAutomationUpdate(t *testing.T) {
	t.Parallel()
	const reactions = 60
	path := tempPath(t)
	ref := named("events")
	var mu sync.Mutex
	var killed []string // snapshots of the files
	var heads []uint64  // published head at each snapshot
	commits := 0
	s := open(t, path, sqlite.Options{Publish: func(moves []store.Moved) {
		mu.Lock()
		defer mu.Unlock()
		if commits++; commits%7 == 0 {
			killed, heads = append(killed, snapshot(t, path)), append(heads, moves[0].Head)
		}
	}})
	// Update n writes event n, state n and run n, finishes run n-1, and sets the cursors
	// to n+1.
	publish(t, s, publishRequest("events", "first"))
	react(t, s, store.Reaction{Ref: ref, Rule: &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")}})
	was := store.Progress{}
	for n := range uint64(reactions) {
		now := store.Progress{Cursor: n + 1, Definition: "d"}
		r := store.Reaction{
			Ref: ref, Stream: &store.StreamProgress{Was: n, Now: n + 1},
			Rules: []store.RuleProgress{{Rule: "alarm", Was: was, Now: now, States: []store.ScopeState{
				{Scope: "[]", State: fmt.Append(nil, n)},
			}}},
			NewRuns: []store.RuleRun{newRun(fmt.Sprint(n), true)},
			Facts:   []store.Fact{{ID: fmt.Sprint("fact ", n), Origin: publishRequest("events").Origin, JSON: []byte(`{"type":"rule_fired"}`)}},
		}
		if n > 0 {
			run := newRun(fmt.Sprint(n-1), true)
			run.Status = store.Succeeded
			r.Runs = []store.RunChange{{RuleRun: run, Was: 1}}
		}
		react(t, s, r)
		was = now
	}
	closeStore(t, s)
	if len(killed) < reactions/8 {
		t.Fatalf("got only %d snapshots", len(killed))
	}
	for i, path := range killed {
		s := open(t, path, sqlite.Options{})
		n := heads[i] - 2 // the last update; the first event is not from an update
		status, err := s.Standing(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		state, err := s.ScopeState(t.Context(), ref, "alarm", "[]")
		if err != nil {
			t.Fatal(err)
		}
		due, _, err := s.DueRuns(t.Context(), store.Due{At: status.Rules[0].LastRun, Each: 9})
		if err != nil || len(due) != 1 {
			t.Fatalf("got %d due runs, %v, want 1", len(due), err)
		}
		fact, err := s.Find(t.Context(), ref, fmt.Sprint("fact ", n))
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(status.Head, fact.Seq, status.Cursor, status.Rules[0].Cursor, string(state.State), due[0].ID, status.Rules[0].Waiting)
		if want := fmt.Sprint(n+2, n+2, n+1, n+1, fmt.Sprint(n), fmt.Sprint(n), 1); got != want {
			t.Errorf("killed at head %d: got %s, want %s", heads[i], got, want)
		}
		if v := mustVerify(t, s, store.Verify{}); !v.Sound() {
			t.Errorf("Verify found faults: %v", v.Faults)
		}
		// The last update cannot be repeated, and the next one succeeds.
		again := store.Reaction{Ref: ref, Stream: &store.StreamProgress{Was: n, Now: n + 1}, NewRuns: []store.RuleRun{newRun(fmt.Sprint(n), true)}}
		if _, err := s.React(t.Context(), again); err == nil {
			t.Error("a committed update was applied twice")
		}
		run := due[0]
		run.Status = store.Succeeded
		react(t, s, store.Reaction{Ref: ref, Runs: []store.RunChange{{RuleRun: run, Was: run.Epoch}}})
		closeStore(t, s)
	}
}
