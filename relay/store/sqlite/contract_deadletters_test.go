package sqlite_test

import (
	"fmt"
	"testing"

	"hearth/relay/store"
)

// Dead letters of runs and events exist until they are resolved. Their numbers are never
// reused.
func testDeadLetters(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "a", "b")
	applyUpdate(t, s, store.AutomationUpdate{
		Ref: ref, NewRuns: []store.RuleRun{newRuleRun("a", "fir_1", 2)},
		DeadLetters: []store.DeadLetter{{Rule: "a", Seq: 1, Error: "first"}, {Rule: "b", Seq: 2, Error: "second"}},
	})
	list := func(f store.DeadLetterFilter, limit int) (list []store.DeadLetter) {
		t.Helper()
		list, err := s.DeadLetters(t.Context(), ref, f, limit)
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	check := func(want ...string) {
		t.Helper()
		var got []string
		for _, l := range list(store.DeadLetterFilter{}, noLimit) {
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
	all := list(store.DeadLetterFilter{}, noLimit)
	equal(t, "filtered by rule", all[1:2], list(store.DeadLetterFilter{Rule: "b"}, noLimit))
	equal(t, "first page", all[:2], list(store.DeadLetterFilter{}, 2))
	equal(t, "second page", all[2:], list(store.DeadLetterFilter{Before: all[1].Number}, 2))
	s.updateRun(t, ref, "fir_1", func(r *store.RuleRun) { r.Blocks = true })
	check("a2fir_1nor", "b2second", "a1first")
	s.setStatus(t, ref, "fir_1", store.Pending)
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Settled: []uint64{all[1].Number}})
	check("a1first")
	s.reopen(t)
	check("a1first")
	dead("still not")
	check("a2fir_1still notr", "a1first")
	if n := list(store.DeadLetterFilter{}, 1)[0].Number; n <= all[0].Number {
		t.Errorf("got number %d, want more than %d", n, all[0].Number)
	}
	evaluation, err := s.Standing(t.Context(), ref)
	if err != nil || evaluation.Rules[0].DeadLetters != 2 || evaluation.Rules[1].DeadLetters != 0 {
		t.Errorf("got %+v, %v, want 2 and 0 dead letters", evaluation.Rules, err)
	}
}
