package rules

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

// sameValues compares numbers by their text and ignores derived fields.
var sameValues = cmp.Options{
	cmp.Comparer(func(a, b Number) bool { return Text(a) == Text(b) }),
	cmpopts.IgnoreUnexported(Rule{}, Where{}, CEL{}, State{}),
	cmpopts.EquateEmpty(),
}

const testMaxDepth = 3

// Firings, failures and final state do not depend on batch sizes or on when state is
// serialized.
func TestEvaluateIsDeterministic(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		log := drawLog(r, rule.Name)
		whole := &testEvaluator{rule: rule, maxDepth: testMaxDepth}
		want := whole.evaluate(t, log, len(log)+1)
		batched := &testEvaluator{rule: rule, maxDepth: testMaxDepth}
		var got Outcome
		for rest := log; len(rest) > 0; {
			n := rapid.IntRange(1, len(rest)).Draw(r, "batch")
			o := batched.evaluate(t, rest[:n], rapid.IntRange(1, n).Draw(r, "save interval"))
			got.Firings, got.Failures = append(got.Firings, o.Firings...), append(got.Failures, o.Failures...)
			rest = rest[n:]
		}
		want.Stage = ""
		if diff := cmp.Diff(want, got, sameValues); diff != "" {
			t.Fatalf("outcome mismatch (-whole +batched):\n%s", diff)
		}
		if diff := cmp.Diff(whole.memory.states, batched.memory.states, sameValues); diff != "" {
			t.Fatalf("state mismatch (-whole +batched):\n%s", diff)
		}
	})
}

// The firings in a scope do not change when the events of other scopes are replaced by
// unrelated ones.
func TestScopesAreIndependent(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		log := drawLog(r, rule.Name)
		all := (&testEvaluator{rule: rule, maxDepth: testMaxDepth}).evaluate(t, log, len(log)+1)
		byScope := make(map[string][]Firing)
		for _, f := range all.Firings {
			byScope[f.ScopeKey] = append(byScope[f.ScopeKey], f)
		}
		keys := slices.Sorted(maps.Keys(byScope))
		if len(keys) == 0 {
			return
		}
		key := rapid.SampledFrom(keys).Draw(r, "scope")
		var alone []*Envelope
		for _, e := range log {
			other := *e
			if of, err := rule.scopeKey(e); err != nil || of != key {
				other.Type, other.Event = "other", readEvent(t, []byte(`{"type":"other"}`)) // in no scope
				if len(rule.Scope.Fields) == 0 {
					other = *e
				}
			}
			alone = append(alone, &other)
		}
		var got []Firing
		for _, f := range (&testEvaluator{rule: rule, maxDepth: testMaxDepth}).evaluate(t, alone, len(log)+1).Firings {
			if f.ScopeKey == key {
				got = append(got, f)
			}
		}
		if diff := cmp.Diff(byScope[key], got, sameValues); diff != "" {
			t.Fatalf("scope %s (-with others +alone):\n%s", key, diff)
		}
	})
}

// A count fires with exactly AtLeast events, all within the window, and uses each event
// once.
func TestCountStaysInItsWindow(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r, "count")
		log := drawLog(r, rule.Name)
		count := rule.When.Pattern.(Count)
		counted := make(map[uint64]bool)
		for _, f := range (&testEvaluator{rule: rule, maxDepth: NoDepth}).evaluate(t, log, len(log)+1).Firings {
			if len(f.Matched) != count.AtLeast || f.Matched[len(f.Matched)-1] != f.Seq || !slices.IsSorted(f.Matched) {
				t.Fatalf("matched %v at %d", f.Matched, f.Seq)
			}
			if log[f.Seq-1].TS-log[f.Matched[0]-1].TS >= int64(count.Within) {
				t.Fatalf("events %v are not within %s", f.Matched, count.Within)
			}
			for _, seq := range f.Matched {
				if counted[seq] {
					t.Fatalf("event %d was counted twice", seq)
				}
				counted[seq] = true
			}
		}
	})
}

// No window contains more firings than the throttle allows.
func TestThrottleLimit(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		log := drawLog(r, rule.Name)
		fired := make(map[string][]int64)
		for _, f := range (&testEvaluator{rule: rule, maxDepth: NoDepth}).evaluate(t, log, len(log)+1).Firings {
			fired[f.ScopeKey] = append(fired[f.ScopeKey], log[f.Seq-1].TS)
		}
		throttle := rule.When.Throttle
		if throttle == nil {
			return
		}
		for scope, times := range fired {
			for i := throttle.AtMost; i < len(times); i++ {
				if times[i]-times[i-throttle.AtMost] < int64(throttle.Per) {
					t.Fatalf("scope %s fired too often: %v", scope, times)
				}
			}
		}
	})
}

// An absence fires once per long enough gap, at the first envelope past the deadline, and
// matches the event before the gap.
func TestAbsenceFiresOncePerGap(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r, "absence")
		rule.When.Dedupe, rule.When.Throttle = nil, nil
		log := drawLog(r, rule.Name)
		within := int64(rule.When.Pattern.(Absence).Within)

		type gap struct{ Match, At uint64 }
		var want, got []gap
		last := make(map[string]*Envelope) // last match by scope
		for _, e := range log {
			for key, m := range last {
				if e.TS-m.TS >= within {
					want = append(want, gap{m.Seq, e.Seq})
					delete(last, key)
				}
			}
			if isAboutRule(e.Type) || !rule.matchesType(e.Type) { // drawLog always names this rule
				continue
			}
			if ok, err := rule.When.Filter.matches(e); !ok || err != nil {
				continue
			}
			if key, err := rule.scopeKey(e); err == nil {
				last[key] = e
			}
		}
		for _, f := range (&testEvaluator{rule: rule, maxDepth: NoDepth}).evaluate(t, log, len(log)+1).Firings {
			got = append(got, gap{f.Matched[0], f.Seq})
		}
		less := cmpopts.SortSlices(func(a, b gap) bool { return a.Match < b.Match })
		if diff := cmp.Diff(want, got, less, cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("gaps mismatch (-want +got):\n%s", diff)
		}
	})
}

// It is enough to evaluate the envelopes that have one of the rule's types or reach a
// deadline.
func TestEventTypesAreSufficient(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		log := drawLog(r, rule.Name)
		types, all := rule.EventTypes()
		selective := &testEvaluator{rule: rule, maxDepth: testMaxDepth}
		var got Outcome
		for _, e := range log {
			due, _ := selective.memory.Due(e.TS)
			if due != "" && !rule.Waits() {
				t.Fatalf("rule has a deadline, but Waits = false")
			}
			if !all && !slices.Contains(types, e.Type) && due == "" {
				continue
			}
			o := selective.evaluate(t, []*Envelope{e}, 1)
			got.Firings, got.Failures = append(got.Firings, o.Firings...), append(got.Failures, o.Failures...)
		}
		// Without a type set, the rule filters every event.
		untyped := rule
		untyped.types = nil
		every := &testEvaluator{rule: untyped, maxDepth: testMaxDepth}
		want := every.evaluate(t, log, len(log)+1)
		want.Stage = ""
		if diff := cmp.Diff(want, got, sameValues); diff != "" {
			t.Fatalf("types %v (-all events +selected events):\n%s", types, diff)
		}
	})
}

// Deleting expired state does not change later outcomes.
func TestExpiredStateHasNoEffect(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		log := drawLog(r, rule.Name)
		keeping := &testEvaluator{rule: rule, maxDepth: testMaxDepth}
		pruning := &testEvaluator{rule: rule, maxDepth: testMaxDepth}
		for _, e := range log {
			for scope, s := range pruning.memory.states {
				if rule.Expires(s) <= e.TS {
					_ = pruning.memory.Save(scope, nil)
				}
			}
			want, got := keeping.evaluate(t, []*Envelope{e}, 1), pruning.evaluate(t, []*Envelope{e}, 1)
			if diff := cmp.Diff(want, got, sameValues); diff != "" {
				t.Fatalf("seq %d (-kept +deleted):\n%s", e.Seq, diff)
			}
		}
	})
}

func TestRuleRoundTrip(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		text, err := json.Marshal(rule)
		if err != nil {
			t.Fatal(err)
		}
		again, err := Parse(text)
		if err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		if diff := cmp.Diff(rule, again, sameValues); diff != "" || rule.Definition() != again.Definition() {
			t.Fatalf("%s (-written +read):\n%s", text, diff)
		}
		if twice, err := json.Marshal(again); err != nil || !bytes.Equal(text, twice) {
			t.Fatalf("%v: round trip changed %s to %s", err, text, twice)
		}
	})
}
