package storetest

import (
	"fmt"
	"testing"

	"hearth/relay/store"
)

// Dead letters of runs and events exist until they are resolved. Their numbers are never
// reused.
func testDeadLetters(t *testing.T, open Open) {
	s, ref := startWithRules(t, open, "a", "b")
	s.react(t, store.Reaction{
		Ref: ref, NewRuns: []store.RuleRun{newRun("a", "fir_1", 2)},
		Letters: []store.Letter{{Rule: "a", Seq: 1, Error: "first"}, {Rule: "b", Seq: 2, Error: "second"}},
	})
	list := func(f store.LetterFilter, limit int) (list []store.Letter) {
		t.Helper()
		list, err := s.Letters(t.Context(), ref, f, limit)
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	check := func(want ...string) {
		t.Helper()
		var got []string
		for _, l := range list(store.LetterFilter{}, noLimit) {
			got = append(got, fmt.Sprint(l.Rule, l.Seq, l.RunID, l.Error, l.Reason))
		}
		equal(t, "dead letters", want, got)
	}
	check("b2second", "a1first")
	dead := func(cause string) {
		t.Helper()
		s.updateRun(t, ref, "fir_1", func(r *store.RuleRun) { r.Status, r.Error, r.Reason = store.DeadLettered, cause, "r" })
	}
	dead("no")
	check("a2fir_1nor", "b2second", "a1first")
	all := list(store.LetterFilter{}, noLimit)
	equal(t, "filtered by rule", all[1:2], list(store.LetterFilter{Rule: "b"}, noLimit))
	equal(t, "first page", all[:2], list(store.LetterFilter{}, 2))
	equal(t, "second page", all[2:], list(store.LetterFilter{Before: all[1].Number}, 2))
	s.updateRun(t, ref, "fir_1", func(r *store.RuleRun) { r.Blocks = true })
	check("a2fir_1nor", "b2second", "a1first")
	s.setStatus(t, ref, "fir_1", store.Pending)
	s.react(t, store.Reaction{Ref: ref, Settled: []uint64{all[1].Number}})
	check("a1first")
	s.reopen(t)
	check("a1first")
	dead("still not")
	check("a2fir_1still notr", "a1first")
	if n := list(store.LetterFilter{}, 1)[0].Number; n <= all[0].Number {
		t.Errorf("got number %d, want more than %d", n, all[0].Number)
	}
	evaluation, err := s.Standing(t.Context(), ref)
	if err != nil || evaluation.Rules[0].Letters != 2 || evaluation.Rules[1].Letters != 0 {
		t.Errorf("got %+v, %v, want 2 and 0 dead letters", evaluation.Rules, err)
	}
}

// PruneRuns deletes only finished runs beyond the age or count limit, and keeps each
// rule's newest run.
func testPruneRuns(t *testing.T, open Open) {
	s, ref := startWithRules(t, open, "a", "b")
	statuses := []store.RunStatus{
		store.Pending, store.Succeeded, store.DeadLettered, store.Skipped, store.Cancelled, store.Retrying, store.Succeeded, store.Succeeded,
	}
	for i, status := range statuses {
		r := newRun("a", fmt.Sprint(i), 2)
		r.Ordered = false
		s.react(t, store.Reaction{Ref: ref, NewRuns: []store.RuleRun{r}})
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
	s.react(t, store.Reaction{Ref: ref, NewRuns: []store.RuleRun{newRun("b", "another", 3)}})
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
	s.react(t, store.Reaction{Ref: ref, NewRuns: []store.RuleRun{newRun("a", "new", 2)}})
	prune(store.Retention{Since: farFuture}, 1)
	check("new", "another", "5", "2", "0")
}
