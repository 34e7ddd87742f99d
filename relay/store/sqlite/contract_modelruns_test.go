package sqlite_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
)

// modelRuns holds the expected runs of a stream in creation order.
type modelRuns []store.RuleRun

// due returns the sorted IDs of the runs that may start by the given time.
func (m modelRuns) due(at time.Time) (list []string) {
	for i, r := range m {
		if m.mayStart(i) && !r.NextAttemptAt.After(at) {
			list = append(list, r.ID)
		}
	}
	slices.Sort(list)
	return list
}

// mayStart reports whether run i may start, ignoring NextAttemptAt.
func (m modelRuns) mayStart(i int) bool {
	r := m[i]
	if r.Held || r.Status != store.Pending && r.Status != store.Retrying {
		return false
	}
	for j, other := range m {
		if !r.Ordered || !other.Ordered || i == j || other.Rule != r.Rule || other.ScopeKey != r.ScopeKey {
			continue
		}
		waited := other.Status.Unfinished() && (!other.Held || other.Blocks) || other.Status == store.DeadLettered && other.Blocks
		before := other.FiredSeq < r.FiredSeq || other.FiredSeq == r.FiredSeq && j < i
		if other.Status == store.Running || waited && before {
			return false
		}
	}
	return true
}

// Stored runs, due runs and dead letters match the model for random histories.
func testRunModel(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	histories := 0
	rapid.Check(t, func(rt *rapid.T) {
		histories++
		ref := store.Ref{Space: fmt.Sprint("space-", histories), Name: "orders"}
		publish(t, s, publishTo(ref, newEvent("a"), newEvent("b"), newEvent("c")))
		for _, rule := range []string{"a", "b"} {
			applyUpdate(t, s, install(ref, rule))
		}
		var m modelRuns
		at := func() time.Time {
			return baseTime.Add(time.Duration(rapid.IntRange(0, 2).Draw(rt, "time")) * time.Second)
		}
		rt.Repeat(map[string]func(*rapid.T){
			"fire": func(rt *rapid.T) {
				r := store.AutomationUpdate{Ref: ref}
				for range rapid.IntRange(1, 3).Draw(rt, "runs") {
					run := newRuleRun(rapid.SampledFrom([]string{"a", "b"}).Draw(rt, "rule"), fmt.Sprint(len(m)+len(r.NewRuns)), rapid.Uint64Range(1, 3).Draw(rt, "seq"))
					run.ScopeKey = rapid.SampledFrom([]string{"x", "y"}).Draw(rt, "scope")
					run.Ordered = rapid.IntRange(0, 3).Draw(rt, "ordered") > 0
					run.NextAttemptAt = at()
					r.NewRuns = append(r.NewRuns, run)
				}
				done, err := s.UpdateAutomation(t.Context(), r)
				matchError(rt, nil, err)
				m = append(m, done.Runs...)
			},
			"change": func(rt *rapid.T) {
				if len(m) == 0 {
					rt.Skip("no runs")
				}
				i := rapid.IntRange(0, len(m)-1).Draw(rt, "run")
				change := store.RunChange{RuleRun: m[i], Was: m[i].Epoch}
				change.Status = store.RunStatus(rapid.IntRange(0, 6).Draw(rt, "status"))
				if may := m.due(farFuture); len(may) > 0 && rapid.Bool().Draw(rt, "begin") {
					i = slices.IndexFunc(m, func(r store.RuleRun) bool { return r.ID == may[0] })
					change = store.RunChange{RuleRun: m[i], Was: m[i].Epoch}
					change.Status = store.Running
				}
				change.Held = rapid.IntRange(0, 5).Draw(rt, "held") == 0
				change.Blocks = rapid.Bool().Draw(rt, "blocks")
				change.Ordered = rapid.IntRange(0, 3).Draw(rt, "ordered") > 0
				change.NextAttemptAt = at()
				change.Error = rapid.SampledFrom([]string{"", "e"}).Draw(rt, "error")
				begins := change.Status == store.Running && m[i].Status != store.Running
				_, err := s.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{change}})
				if begins && !m.mayStart(i) {
					matchError(rt, &store.StaleError{Ref: ref, What: "run", Name: m[i].ID}, err)
					return
				}
				matchError(rt, nil, err)
				if change.Status == store.Running && !m[i].Ordered {
					change.Ordered = false
				}
				m[i] = change.RuleRun
				m[i].Epoch++
			},
			"reopen": func(rt *rapid.T) {
				if rapid.IntRange(0, 11).Draw(rt, "really") > 0 {
					rt.Skip("reopening is slow, so do it rarely")
				}
				s.reopen(t)
			},
			"": func(rt *rapid.T) {
				for _, when := range []time.Time{baseTime, baseTime.Add(time.Second), farFuture} {
					var got []string
					for _, rule := range []string{"a", "b"} {
						list, _, err := s.DueRuns(t.Context(), store.Due{At: when, Each: noLimit, Ref: ref, Rule: rule})
						matchError(rt, nil, err)
						got = append(got, ids(list)...)
					}
					slices.Sort(got)
					if want := m.due(when); !slices.Equal(want, got) {
						rt.Fatalf("want due runs %v, got %v", want, got)
					}
				}
				list, err := s.RuleRuns(t.Context(), ref, store.RunFilter{}, noLimit)
				matchError(rt, nil, err)
				if len(list) != len(m) {
					rt.Fatalf("want %d runs, got %d", len(m), len(list))
				}
				slices.Reverse(list)
				dead := 0
				for i := range list {
					list[i].UpdatedAt = m[i].UpdatedAt
					if m[i].Status == store.DeadLettered {
						dead++
					}
				}
				if diff := diffValues([]store.RuleRun(m), list); diff != "" {
					rt.Fatalf("runs (-want +got):\n%s", diff)
				}
				deadLetters, err := s.DeadLetters(t.Context(), ref, store.DeadLetterFilter{}, noLimit)
				matchError(rt, nil, err)
				if len(deadLetters) != dead {
					rt.Fatalf("want %d dead letters, got %d", dead, len(deadLetters))
				}
			},
		})
	})
}
