package sqlite_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Rule versions are consecutive, also across archiving. Each raises the revision of its
// own space only.
func testRuleVersions(t *testing.T, open opener) {
	s := start(t, open)
	ref, other := named("orders"), store.Ref{Space: "other", Name: "orders"}
	put := func(ref store.Ref, name string, version uint64, archived bool) store.Rule {
		t.Helper()
		r := store.Rule{
			Space: ref.Space, Name: name, Version: version, Archived: archived, Spec: fmt.Appendf(nil, `{"v":%d}`, version),
			Provenance: []byte(`{}`), Actor: []byte(`{"kind":"user"}`), Reason: "why",
		}
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rule: &r})
		return r
	}
	_, before, err := s.Rules(t.Context(), ref.Space)
	if err != nil {
		t.Fatal(err)
	}
	b := []store.Rule{put(ref, "b", 1, false), put(ref, "b", 2, true), put(ref, "b", 3, false)}
	a := put(ref, "a", 1, false)
	theirs := put(other, "b", 1, false)
	check := func() {
		t.Helper()
		list, revision, err := s.Rules(t.Context(), ref.Space)
		if err != nil || revision <= before {
			t.Fatalf("got revision %d, want more than %d: %v", revision, before, err)
		}
		wantRules := func(want, got []store.Rule) {
			t.Helper()
			for i := range got {
				if got[i].At.IsZero() {
					t.Errorf("missing time: %+v", got[i])
				}
				got[i].At = time.Time{}
			}
			equal(t, "rules", want, got)
		}
		wantRules([]store.Rule{a, b[2]}, list)
		list, _, err = s.Rules(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		wantRules([]store.Rule{a, b[2], theirs}, list)
		list, err = s.RuleHistory(t.Context(), ref.Space, "b", 0, 2)
		if err != nil {
			t.Fatal(err)
		}
		wantRules([]store.Rule{b[2], b[1]}, list)
		list, err = s.RuleHistory(t.Context(), ref.Space, "b", 2, 2)
		if err != nil {
			t.Fatal(err)
		}
		wantRules([]store.Rule{b[0]}, list)
		_, err = s.RuleHistory(t.Context(), ref.Space, "c", 0, 1)
		wantEqualError(t, err, &store.UnknownRuleError{Name: "c"})
		// The rule in the other space has not changed this revision.
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Revision: revision})
	}
	check()
	s.reopen(t)
	check()
}

// Exactly one of several concurrent writes of a rule version succeeds.
func testRacingVersions(t *testing.T, open opener) {
	s, ref := start(t, open), named("orders")
	for version := range uint64(10) {
		var mu sync.Mutex
		put := 0
		concurrently(func(int) {
			r := install(ref, "alarm")
			r.Rule.Version = version + 1
			r.Events = []store.ReservedEvent{automationEvent(ref, "installed")}
			_, err := s.UpdateAutomation(t.Context(), r)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				put++
			} else {
				wantEqualError(t, err, &store.StaleError{Ref: ref, What: "rule", Name: "alarm"})
			}
		})
		equal(t, "successful updates", 1, put)
	}
	equal(t, "events", 10, len(s.envelopes(t, ref)))
}

// A synced rule follows the shared cursor and can switch back to its own.
func testSyncedRule(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	synced := store.Progress{InStep: true, Definition: "d"}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Stream: &store.StreamProgress{Now: 2}, Rules: []store.RuleProgress{{Rule: "a", Was: firstProgress, Now: synced}}})
	check := func(want ...store.Progress) {
		t.Helper()
		evaluation, err := s.Standing(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		for i, r := range evaluation.Rules {
			equal(t, "progress of "+r.Rule, want[i], r.Progress)
		}
	}
	at := func(p store.Progress, cursor uint64) store.Progress { p.Cursor = cursor; return p }
	check(at(synced, 2), firstProgress)
	watched, err := s.Watched(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "evaluated streams", []store.Ref{ref}, watched)
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Stream: &store.StreamProgress{Was: 2, Now: 3}})
	check(at(synced, 3), firstProgress)
	// The cursor of a synced rule is ignored on write.
	states := []store.ScopeState{{Scope: "[]", State: []byte("{}")}}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rules: []store.RuleProgress{{Rule: "a", Was: at(synced, 2), Now: at(synced, 7), States: states}}})
	check(at(synced, 3), firstProgress)
	lagging := store.Progress{Cursor: 3, Definition: "d"}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rules: []store.RuleProgress{{Rule: "a", Was: synced, Now: lagging}}})
	check(lagging, firstProgress)
	s.reopen(t)
	check(lagging, firstProgress)
	// A replay moves the cursor back in a new generation.
	back := store.Progress{Cursor: 0, Generation: 1, Definition: "d", SilentThrough: 3}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rules: []store.RuleProgress{{Rule: "a", Was: lagging, Now: back, DropStates: true}}})
	check(back, firstProgress)
	state, err := s.ScopeState(t.Context(), ref, "a", "[]")
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "dropped state", store.ScopeState{Scope: "[]"}, state)
}

// States are created, replaced and deleted per scope, and listed by deadline.
func testStates(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	at := func(n int) time.Time { return baseTime.Add(time.Duration(n) * time.Microsecond) }
	put := func(rule string, drop bool, states ...store.ScopeState) {
		t.Helper()
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rules: []store.RuleProgress{{Rule: rule, Was: firstProgress, Now: firstProgress, DropStates: drop, States: states}}})
	}
	state := func(scope, text string, deadline time.Time) store.ScopeState {
		return store.ScopeState{Scope: scope, State: []byte(text), Deadline: deadline}
	}
	due := func(rule string, n, limit int) (scopes []string) {
		t.Helper()
		list, err := s.DueStates(t.Context(), ref, rule, at(n), limit)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range list {
			scopes = append(scopes, s.Scope)
		}
		return scopes
	}
	scopes := func() (list []int) {
		t.Helper()
		evaluation, err := s.Standing(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range evaluation.Rules {
			list = append(list, r.Scopes)
		}
		return list
	}
	put("a", false, state("x", "1", at(5)), state("z", "2", at(3)), state("y", "3", at(3)), state("w", "4", time.Time{}))
	put("b", false, state("x", "5", at(1)))
	for range 2 {
		equal(t, "scope counts", []int{4, 1}, scopes())
		equal(t, "due before", nil, due("a", 2, 9))
		equal(t, "due at", []string{"y", "z"}, due("a", 3, 9))
		equal(t, "due later", []string{"y", "z", "x"}, due("a", 5, 9))
		equal(t, "due first", []string{"y"}, due("a", 5, 1))
		equal(t, "due for another rule", []string{"x"}, due("b", 5, 9))
		got, err := s.ScopeState(t.Context(), ref, "a", "y")
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "state", state("y", "3", at(3)), got)
		deadlines := s.automations(t, ref).Deadlines
		equal(t, "deadlines", []sqlite.Deadline{{Ref: ref, Rule: "a", At: at(3)}, {Ref: ref, Rule: "b", At: at(1)}}, deadlines)
		s.reopen(t)
	}
	put("a", false, state("y", "6", at(9)), state("z", "", time.Time{}), state("none", "", time.Time{}), state("w", "7", at(1)))
	equal(t, "scope counts after the update", []int{3, 1}, scopes())
	equal(t, "due after the update", []string{"w", "x", "y"}, due("a", 9, 9))
	put("a", true, state("v", "8", at(2)))
	equal(t, "scope counts after DropStates", []int{1, 1}, scopes())
	equal(t, "due after DropStates", []string{"v"}, due("a", 9, 9))
	none, err := s.ScopeState(t.Context(), ref, "none", "v")
	equal(t, "state of an unknown rule", store.ScopeState{Scope: "v"}, none)
	if err != nil {
		t.Error(err)
	}
}

// Schedules are created, replaced and deleted, and track ticks per stream. A new
// definition resets the ticks.
func testSchedules(t *testing.T, open opener) {
	s, ref := start(t, open), named("orders")
	later := named("later")
	change := func(ref store.Ref, c store.ScheduleChange, reserved ...store.ReservedEvent) store.AutomationResult {
		t.Helper()
		return applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Schedule: &c, Events: reserved})
	}
	check := func(want ...store.Schedule) {
		t.Helper()
		list, err := s.Schedules(t.Context(), ref.Space)
		if err != nil {
			t.Fatal(err)
		}
		for i := range list {
			if list[i].ChangedAt.IsZero() || list[i].Space != ref.Space {
				t.Errorf("missing time or wrong space: %+v", list[i])
			}
			list[i].ChangedAt, list[i].Space = time.Time{}, ""
		}
		equal(t, "schedules", want, list)
	}
	ticks := func(at ...time.Time) map[string]time.Time {
		all := make(map[string]time.Time)
		for i, name := range []string{ref.Name, later.Name}[:len(at)] {
			all[name] = at[i]
		}
		return all
	}
	check()
	change(ref, store.ScheduleChange{Name: "daily", Spec: []byte(`{"a":1}`)})
	change(ref, store.ScheduleChange{Name: "weekly", Spec: []byte(`{"b":1}`), Tick: baseTime})
	change(ref, store.ScheduleChange{Name: "daily", Tick: baseTime})
	change(later, store.ScheduleChange{Name: "daily", Tick: baseTime})
	weekly := store.Schedule{Name: "weekly", Spec: []byte(`{"b":1}`), Ticks: ticks(baseTime)}
	check(store.Schedule{Name: "daily", Spec: []byte(`{"a":1}`), Ticks: ticks(baseTime, baseTime)}, weekly)

	next := baseTime.Add(time.Second)
	tick := store.ScheduleChange{Name: "daily", Was: baseTime, Tick: next}
	if done := change(ref, tick, automationEvent(ref, "tick", "evt_1")); done.First != 1 {
		t.Errorf("got %+v, want position 1", done)
	}
	wantRefusedUpdate(t, s, store.AutomationUpdate{Ref: ref, Schedule: &tick, Events: []store.ReservedEvent{automationEvent(ref, "tick", "evt_2")}},
		&store.StaleError{Ref: ref, What: "schedule", Name: "daily"})
	change(ref, store.ScheduleChange{Name: "daily", Spec: []byte(`{"a":1}`)}) // unchanged definition
	check(store.Schedule{Name: "daily", Spec: []byte(`{"a":1}`), Ticks: ticks(next, baseTime)}, weekly)
	change(ref, store.ScheduleChange{Name: "daily", Spec: []byte(`{"a":2}`)})
	check(store.Schedule{Name: "daily", Spec: []byte(`{"a":2}`)}, weekly)
	wantRefusedUpdate(t, s, store.AutomationUpdate{Ref: later, Schedule: &store.ScheduleChange{Name: "daily", Was: baseTime, Tick: next}},
		&store.StaleError{Ref: later, What: "schedule", Name: "daily"})
	s.reopen(t)
	check(store.Schedule{Name: "daily", Spec: []byte(`{"a":2}`)}, weekly)
	change(ref, store.ScheduleChange{Name: "weekly", Drop: true})
	check(store.Schedule{Name: "daily", Spec: []byte(`{"a":2}`)})

	var wg sync.WaitGroup
	for i := range store.MaxSchedules - 1 {
		wg.Go(func() { change(ref, store.ScheduleChange{Name: fmt.Sprint(i), Spec: []byte("{}")}) })
	}
	wg.Wait()
	one := store.ScheduleChange{Name: "one more", Spec: []byte("{}")}
	wantRefusedUpdate(t, s, store.AutomationUpdate{Ref: ref, Schedule: &one}, &store.TooManySchedulesError{})
	change(store.Ref{Space: "other", Name: "orders"}, one)
}

// PruneRuns deletes only finished runs beyond the age or count limit, and keeps each
// rule's newest run.
func testPruneRuns(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	statuses := []store.RunStatus{
		store.Pending, store.Succeeded, store.DeadLettered, store.Skipped, store.Cancelled, store.Retrying, store.Succeeded, store.Succeeded,
	}
	for i, status := range statuses {
		r := newRuleRun("a", fmt.Sprint(i), 2)
		r.Ordered = false
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{r}})
		s.updateRun(t, ref, r.ID, func(r *store.RuleRun) {
			r.Status, r.Checkpoints, r.Checkpoint, r.Attempts = status, 1, []byte("{}"), []store.Attempt{{Number: 1, Started: baseTime}}
		})
	}
	check := func(want ...string) {
		t.Helper()
		list, err := s.RuleRuns(t.Context(), ref, store.RunFilter{}, noLimit)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "runs", want, ids(list))
	}
	prune := func(r store.Retention, want int) {
		t.Helper()
		pruned, err := s.PruneRuns(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "pruned runs", want, pruned)
	}
	prune(store.Retention{}, 0)
	prune(store.Retention{Most: 8}, 0)
	check("7", "6", "5", "4", "3", "2", "1", "0")
	prune(store.Retention{Most: 5}, 1)
	check("7", "6", "5", "4", "3", "2", "0")
	prune(store.Retention{Since: s.run(t, ref, "4").UpdatedAt}, 1)
	check("7", "6", "5", "4", "2", "0")
	last := s.run(t, ref, "7")
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{newRuleRun("b", "another", 3)}})
	s.setStatus(t, ref, "another", store.Succeeded)
	another := s.run(t, ref, "another")
	prune(store.Retention{Since: farFuture, Most: 1}, 2)
	check("another", "7", "5", "2", "0")
	s.reopen(t)
	check("another", "7", "5", "2", "0")
	evaluation, err := s.Standing(t.Context(), ref)
	if err != nil || !evaluation.Rules[0].LastRun.Equal(last.CreatedAt) || !evaluation.Rules[1].LastRun.Equal(another.CreatedAt) {
		t.Errorf("want last firings %v and %v, got %+v, %v", last.CreatedAt, another.CreatedAt, evaluation.Rules, err)
	}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{newRuleRun("a", "new", 2)}})
	prune(store.Retention{Since: farFuture}, 1)
	check("new", "another", "5", "2", "0")
}
