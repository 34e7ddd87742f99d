package sqlite_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
)

func (s *testStore) run(t testing.TB, ref store.Ref, id string) store.RuleRun {
	t.Helper()
	run, err := s.RuleRun(t.Context(), ref, id)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// updateRun reads a run, applies change and writes it back.
func (s *testStore) updateRun(t testing.TB, ref store.Ref, id string, change func(*store.RuleRun)) {
	t.Helper()
	run := s.run(t, ref, id)
	was := run.Epoch
	change(&run)
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{RuleRun: run, Was: was}}})
}

func (s *testStore) setStatus(t testing.TB, ref store.Ref, id string, status store.RunStatus) {
	t.Helper()
	s.updateRun(t, ref, id, func(r *store.RuleRun) { r.Status = status })
}

// due returns the IDs of the runs that may start by the given time.
func (s *testStore) due(t testing.TB, at time.Time) (list []string) {
	t.Helper()
	runs, _, err := s.DueRuns(t.Context(), store.Due{At: at, Each: noLimit})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range runs {
		list = append(list, r.ID)
	}
	return list
}

func ids(runs []store.RuleRun) (list []string) {
	for _, r := range runs {
		list = append(list, r.ID)
	}
	return list
}

// Over a run's lifecycle, attempts are appended and end once, a checkpoint stays until it
// is replaced, and each change increments the epoch.
func testRunLifecycle(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "alarm")
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{newRuleRun("alarm", "fir_1", 2)}})
	want := s.run(t, ref, "fir_1")
	check := func() {
		t.Helper()
		got := s.run(t, ref, "fir_1")
		want.UpdatedAt = got.UpdatedAt
		equal(t, "run", want, got)
		list, err := s.RuleRuns(t.Context(), ref, store.RunFilter{}, 1)
		if err != nil {
			t.Fatal(err)
		}
		got.Attempts, got.Checkpoint = nil, nil
		equal(t, "listed run", []store.RuleRun{got}, list)
	}
	change := func(change func(*store.RuleRun)) {
		t.Helper()
		s.updateRun(t, ref, "fir_1", change)
		change(&want)
		want.Epoch++
		check()
	}
	change(func(r *store.RuleRun) {
		r.Status, r.Tried, r.Lease = store.Running, 1, baseTime
		r.Attempts = []store.Attempt{{Number: 1, Started: baseTime}}
	})
	change(func(r *store.RuleRun) {
		r.Step, r.Checkpoints, r.Checkpoint, r.CheckpointSize = "one", 1, []byte(`{"at":1}`), 8
	})
	// Renewing a lease keeps the epoch.
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{ID: "fir_1", Status: store.Running, Lease: farFuture, Was: 3, Renew: true}}})
	want.Lease = farFuture
	check()
	change(func(r *store.RuleRun) {
		r.Status, r.NextAttemptAt, r.Error, r.Reason, r.Lease = store.Retrying, baseTime, "no answer", "timeout", time.Time{}
		r.Attempts[0].Ended, r.Attempts[0].Error, r.Attempts[0].Reason = baseTime.Add(time.Second), "no answer", "timeout"
		r.Checkpoint = []byte(`{"at":1}`)
	})
	change(func(r *store.RuleRun) {
		r.Status, r.Tried, r.Lease = store.Running, 2, baseTime
		r.Attempts = append(r.Attempts, store.Attempt{Number: 2, Started: baseTime})
	})
	// An unchanged checkpoint may be omitted, and changes to ended attempts are ignored.
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{
		Was: want.Epoch,
		ID:  "fir_1", Status: store.Succeeded, Tried: 2, Checkpoints: 1, Ordered: true, Step: "two", Output: []byte(`{"ok":true}`), Lease: baseTime,
		Attempts: []store.Attempt{{Number: 1, Started: farFuture, Error: "other"}, {Number: 2, Started: baseTime, Ended: farFuture}},
	}}})
	want.Status, want.Step, want.Output, want.Error, want.Reason = store.Succeeded, "two", []byte(`{"ok":true}`), "", ""
	want.NextAttemptAt, want.Lease, want.Attempts[1].Ended = time.Time{}, time.Time{}, farFuture
	want.Epoch++
	check()
	s.reopen(t)
	check()
	for name, attempts := range map[string][]store.Attempt{
		"skipped number": {{Number: 4, Started: baseTime}},
		"no start time":  {{Number: 3}},
	} {
		_, err := s.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{
			Was: want.Epoch, ID: "fir_1", Status: store.Pending, Attempts: attempts,
		}}})
		if err == nil {
			t.Errorf("%s: the attempt was accepted", name)
		}
	}
	check()
	_, err := s.RuleRun(t.Context(), ref, "fir_2")
	wantEqualError(t, err, &store.UnknownRunError{Ref: ref, ID: "fir_2"})
	_, err = s.RuleRun(t.Context(), named("none"), "fir_1")
	wantEqualError(t, err, &store.UnknownRunError{Ref: named("none"), ID: "fir_1"})
}

// Ordered runs of a scope start in firing order. Other scopes, other rules and unordered
// runs do not wait.
func testRunOrder(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	in := func(rule, id, scope string, seq uint64) store.RuleRun {
		r := newRuleRun(rule, id, seq)
		r.ScopeKey = scope
		return r
	}
	free := in("b", "free 1", "x", 2)
	free.Ordered = false
	also := free
	also.ID = "free 2"
	also.NextAttemptAt = baseTime
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{
		in("a", "x 3", "x", 3), in("a", "x 2", "x", 2), in("a", "x 3 again", "x", 3), in("a", "y 3", "y", 3), in("b", "b 3", "x", 3), free, also,
	}})
	check := func(want ...string) {
		t.Helper()
		got := s.due(t, farFuture)
		slices.Sort(got)
		slices.Sort(want)
		equal(t, "due runs", want, got)
	}
	check("x 2", "y 3", "b 3", "free 1", "free 2")
	equal(t, "immediately due runs", []string{"x 2", "y 3", "b 3", "free 1"}, s.due(t, baseTime.Add(-1)))
	_, next, err := s.DueRuns(t.Context(), store.Due{At: baseTime.Add(-time.Microsecond), Each: 1})
	if err != nil || !next.Equal(baseTime) {
		t.Errorf("got next due time %v, %v, want baseTime", next, err)
	}
	one, _, err := s.DueRuns(t.Context(), store.Due{At: farFuture, Each: 1})
	equal(t, "one per rule", []string{"x 2", "b 3"}, ids(one))
	if err != nil {
		t.Error(err)
	}
	one, _, err = s.DueRuns(t.Context(), store.Due{At: farFuture, Each: 9, Ref: ref, Rule: "b"})
	equal(t, "filtered by rule", []string{"b 3", "free 1", "free 2"}, ids(one))
	if err != nil {
		t.Error(err)
	}

	s.setStatus(t, ref, "x 2", store.Running)
	s.setStatus(t, ref, "free 1", store.Running)
	check("y 3", "b 3", "free 2")
	s.updateRun(t, ref, "x 2", func(r *store.RuleRun) { r.Status, r.NextAttemptAt = store.Retrying, farFuture })
	check("x 2", "y 3", "b 3", "free 2")
	equal(t, "due runs before the retry", []string{"y 3", "b 3", "free 2"}, s.due(t, baseTime))
	s.setStatus(t, ref, "x 2", store.Running)
	s.updateRun(t, ref, "x 2", func(r *store.RuleRun) { r.Status, r.Blocks, r.Error = store.DeadLettered, true, "e" })
	check("y 3", "b 3", "free 2")
	s.setStatus(t, ref, "x 2", store.Skipped)
	check("x 3", "y 3", "b 3", "free 2")
	s.setStatus(t, ref, "x 3", store.Running)
	s.updateRun(t, ref, "x 3", func(r *store.RuleRun) { r.Status, r.Blocks, r.Error = store.DeadLettered, false, "e" })
	check("x 3 again", "y 3", "b 3", "free 2")
	// A requeued run keeps its queue position, but waits for a running one.
	s.setStatus(t, ref, "x 2", store.Pending)
	check("x 2", "y 3", "b 3", "free 2")
	s.setStatus(t, ref, "x 2", store.Cancelled)
	s.setStatus(t, ref, "x 3 again", store.Running)
	s.setStatus(t, ref, "x 2", store.Pending)
	check("y 3", "b 3", "free 2")
	s.setStatus(t, ref, "x 3 again", store.Succeeded)
	check("x 2", "y 3", "b 3", "free 2")
	// A held run that blocks neither starts nor lets later runs start.
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{in("a", "x 4", "x", 3)}})
	s.updateRun(t, ref, "x 2", func(r *store.RuleRun) { r.Held = true })
	s.reopen(t)
	check("y 3", "b 3", "free 2")
	s.updateRun(t, ref, "x 2", func(r *store.RuleRun) { r.Held = false })
	check("x 2", "y 3", "b 3", "free 2")
	// A run can leave and rejoin the queue.
	s.updateRun(t, ref, "x 2", func(r *store.RuleRun) { r.Ordered = false })
	check("x 2", "x 4", "y 3", "b 3", "free 2")
	s.updateRun(t, ref, "x 2", func(r *store.RuleRun) { r.Ordered = true })
	check("x 2", "y 3", "b 3", "free 2")
}

// Exactly one of several concurrent starts of a run succeeds.
func testRacingRuns(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a")
	for round := range 10 {
		id := fmt.Sprint(round)
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{newRuleRun("a", id, 2)}})
		var mu sync.Mutex
		starts := 0
		concurrently(func(int) {
			_, err := s.UpdateAutomation(t.Context(), store.AutomationUpdate{
				Ref: ref, Events: []store.ReservedEvent{automationEvent(ref, "begun "+id)},
				Runs: []store.RunChange{{ID: id, Status: store.Running, Ordered: true, Lease: baseTime, Was: 1}},
			})
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				starts++
			} else {
				wantEqualError(t, err, &store.StaleError{Ref: ref, What: "run", Name: id})
			}
		})
		equal(t, "successful starts", 1, starts)
		s.setStatus(t, ref, id, store.Succeeded)
	}
	equal(t, "events", 13, len(s.envelopes(t, ref)))
}

// Runs are listed newest first, page by page, by rule, scope and status.
func testRuleRuns(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	other := named("other")
	publish(t, s, publishTo(other, newEvent("a")))
	applyUpdate(t, s, store.AutomationUpdate{Ref: other, NewRuns: []store.RuleRun{newRuleRun("a", "theirs", 1)}})
	var runs []store.RuleRun
	for i := range 40 {
		r := newRuleRun([]string{"a", "b"}[i%2], fmt.Sprint(i), 2)
		r.ScopeKey = fmt.Sprint(i % 3)
		r.Ordered, r.Held = false, i%5 == 0
		runs = append(runs, r)
	}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: runs})
	for i := range runs {
		switch runs[i].Status = store.RunStatus(i % 7); runs[i].Status {
		case store.Pending:
			continue
		case store.Running:
			if runs[i].Held {
				runs[i].Status = store.Pending
				continue
			}
		}
		s.setStatus(t, ref, runs[i].ID, runs[i].Status)
	}
	for name, f := range map[string]store.RunFilter{
		"all":              {},
		"rule":             {Rule: "b"},
		"scope":            {ScopeKeys: []string{"2"}},
		"rule and scope":   {Rule: "a", ScopeKeys: []string{"1"}},
		"scopes":           {Rule: "a", ScopeKeys: []string{"2", "none", "0", "2"}},
		"status":           {Status: []store.RunStatus{store.Succeeded}},
		"statuses":         {Status: []store.RunStatus{store.Cancelled, store.Pending, store.DeadLettered, store.Pending}},
		"status and rule":  {Status: []store.RunStatus{store.Skipped, store.Succeeded}, Rule: "a"},
		"status and scope": {Status: []store.RunStatus{store.Pending}, Rule: "a", ScopeKeys: []string{"0"}},
		"held":             {Held: true},
		"held and status":  {Held: true, Status: []store.RunStatus{store.Pending}},
		"unknown rule":     {Rule: "none"},
	} {
		var want []string
		for _, r := range slices.Backward(runs) {
			if (f.Rule == "" || f.Rule == r.Rule) && (f.ScopeKeys == nil || slices.Contains(f.ScopeKeys, r.ScopeKey)) &&
				(len(f.Status) == 0 || slices.Contains(f.Status, r.Status)) && (!f.Held || r.Held) {
				want = append(want, r.ID)
			}
		}
		for _, limit := range []int{1, 3, noLimit} {
			var got []string
			for f := f; ; {
				page, err := s.RuleRuns(t.Context(), ref, f, limit)
				if err != nil {
					t.Fatal(err)
				}
				if len(page) > limit {
					t.Fatalf("got %d runs, want at most %d", len(page), limit)
				}
				if got = append(got, ids(page)...); len(page) == 0 {
					break
				}
				f.Before = page[len(page)-1].Number
			}
			equal(t, name, want, got)
		}
	}
	none, err := s.RuleRuns(t.Context(), named("none"), store.RunFilter{}, 9)
	if err != nil || len(none) > 0 {
		t.Errorf("missing stream: got %+v, %v, want none", none, err)
	}
}

// Paging by the byte limit skips no run, even when scopes with small and large runs are
// merged.
func testRuleRunsBytes(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s, ref := startWithRules(t, open, "a")
	const each, count = store.MaxOutput, 140
	for i := range count {
		r := newRuleRun("a", fmt.Sprint(i), 2)
		r.Ordered, r.Output = false, bytes.Repeat([]byte{' '}, each)
		if i%20 == 0 {
			r.ScopeKey, r.Output = "[]", nil
		}
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{r}})
	}
	for _, f := range []store.RunFilter{{}, {Status: []store.RunStatus{store.Pending, store.Running}}, {ScopeKeys: []string{"[]", `["auth"]`}}} {
		first, err := s.RuleRuns(t.Context(), ref, f, noLimit)
		if err != nil {
			t.Fatal(err)
		}
		if len(first) == 0 || len(first) == count {
			t.Errorf("got %d of %d runs, want a partial page", len(first), count)
		}
		f.Before = first[len(first)-1].Number
		second, err := s.RuleRuns(t.Context(), ref, f, noLimit)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "runs in both pages", count, len(first)+len(second))
	}
}

// Leases lists only running runs, including held ones, by expiry.
func testLeases(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a")
	for i := range 5 {
		r := newRuleRun("a", fmt.Sprint(i), 2)
		r.Ordered = false
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{r}})
		if i < 4 {
			s.updateRun(t, ref, r.ID, func(r *store.RuleRun) {
				r.Status, r.Lease, r.Held = store.Running, baseTime.Add(time.Duration(-i)*time.Second), i == 2
			})
		}
	}
	s.setStatus(t, ref, "1", store.Succeeded)
	for range 2 {
		for at, want := range map[time.Time][]string{
			farFuture:                      {"3", "2", "0"},
			baseTime:                       {"3", "2"},
			baseTime.Add(-3 * time.Second): nil,
		} {
			list, err := s.Leases(t.Context(), at, 9)
			if err != nil {
				t.Fatal(err)
			}
			equal(t, "leases", want, ids(list))
		}
		one, err := s.Leases(t.Context(), farFuture, 1)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "first lease", []string{"3"}, ids(one))
		s.reopen(t)
	}
}

// Unfinished runs, including held ones, are counted per rule and stream.
func testUnfinishedRuns(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	other := named("other")
	publish(t, s, publishTo(other, newEvent("a")))
	applyUpdate(t, s, store.AutomationUpdate{Ref: other, NewRuns: []store.RuleRun{newRuleRun("a", "theirs", 1)}})
	for status := store.Pending; status <= store.Cancelled; status++ {
		for _, rule := range []string{"a", "b"} {
			r := newRuleRun(rule, fmt.Sprint(rule, status), 2)
			r.Ordered, r.Held = false, status == store.Pending
			applyUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{r}})
			if status != store.Pending {
				s.setStatus(t, ref, r.ID, status)
			}
		}
	}
	s.setStatus(t, ref, "brunning", store.Succeeded)
	list, err := s.UnfinishedRuns(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(list, func(a, b store.Unfinished) int { return strings.Compare(a.Name+a.Rule, b.Name+b.Rule) })
	equal(t, "unfinished runs", []store.Unfinished{{Ref: ref, Rule: "a", Runs: 3}, {Ref: ref, Rule: "b", Runs: 2}, {Ref: other, Rule: "a", Runs: 1}}, list)
}
