package maintenance_test

import (
	"path/filepath"
	"testing"
	"time"

	"hearth/relay"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// A backup includes rules, their state and schedules. Unfinished runs are held after a
// restore, since they may have continued after the backup.
func TestAutomationsBackedUp(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Automation(t, "POST", "streams/orders/events", `{"event":{"type":"order.placed"},"id":"7"}`)
	srv.Stop(t)
	ref := store.Ref{Space: "default", Name: "orders"}
	withStore := func(dir string, f func(s *sqlite.Store)) {
		t.Helper()
		s, err := sqlite.Open(t.Context(), filepath.Join(dir, "hearth.db"), sqlite.Options{})
		if err != nil {
			t.Fatal(err)
		}
		f(s)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	withStore(dir, func(s *sqlite.Store) {
		for _, r := range []store.AutomationUpdate{
			{Rule: &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")}},
			{Rule: &store.Rule{Name: "alarm", Version: 2, Spec: []byte(`{"a":1}`)}},
			{
				Stream: &store.StreamProgress{Now: 1},
				Rules: []store.RuleProgress{{
					Rule: "alarm", Now: store.Progress{InStep: true, Definition: "d"},
					States: []store.ScopeState{{Scope: "[]", State: []byte("{}"), Deadline: time.UnixMicro(7)}},
				}},
				NewRuns:     []store.RuleRun{{ID: "fir_1", Rule: "alarm", ScopeKey: "[]", Scope: []byte("{}"), FiredSeq: 1, Matched: []uint64{1}, Ordered: true}},
				DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 1, Error: "e"}},
			},
			{Schedule: &store.ScheduleChange{Name: "daily", Spec: []byte("{}"), Tick: time.UnixMicro(7)}},
		} {
			r.Ref = ref
			if _, err := s.UpdateAutomation(t.Context(), r); err != nil {
				t.Fatal(err)
			}
		}
	})
	srv = relaytest.Start(t, dir)
	file := srv.BackUp(t)
	other := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: file}, other)
	withStore(other, func(s *sqlite.Store) {
		standing, err := s.Standing(t.Context(), ref)
		if err != nil || len(standing.Rules) != 1 || standing.Cursor != 1 {
			t.Fatalf("Standing = %+v, %v; want one rule at cursor 1", standing, err)
		}
		if r := standing.Rules[0]; !r.InStep || r.Scopes != 1 || r.DeadLetters != 1 || r.Waiting != 1 {
			t.Errorf("rule status = %+v, want synced with one scope, dead letter and waiting run", r)
		}
		rules, _, err := s.Rules(t.Context(), "default")
		if err != nil || len(rules) != 1 || rules[0].Version != 2 {
			t.Errorf("Rules = %+v, %v; want one at version 2", rules, err)
		}
		schedules, err := s.Schedules(t.Context(), "default")
		if err != nil || len(schedules) != 1 || !schedules[0].Ticks["orders"].Equal(time.UnixMicro(7)) {
			t.Errorf("Schedules = %+v, %v; want one with its last tick", schedules, err)
		}
		run, err := s.RuleRun(t.Context(), ref, "fir_1")
		if err != nil || !run.Held {
			t.Errorf("RuleRun = %+v, %v; want a held run", run, err)
		}
	})
}
