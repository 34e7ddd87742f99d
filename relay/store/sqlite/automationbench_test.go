package sqlite_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// runEvents is appended with each status change of a run.
var runEvents = []store.Fact{{Origin: publishRequest("events").Origin, JSON: []byte(`{"type":"run_started","run_id":"fir_0123456789abcdef","rule":"alarm"}`)}}

// withRule opens a store with the stream "events" and the rule "alarm".
func withRule(b *testing.B) *sqlite.Store {
	b.Helper()
	s := open(b, tempPath(b), sqlite.Options{})
	publish(b, s, publishRequest("events", ""))
	react(b, s, store.Reaction{Ref: named("events"), Rule: &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")}})
	return s
}

// completeRun creates, starts and finishes a run, with one event per step.
func completeRun(s store.Store, n int64) error {
	run := newRun(fmt.Sprint("fir_", n), true)
	run.ScopeKey = fmt.Sprint("[", n%1000, "]")
	steps := []store.Reaction{{NewRuns: []store.RuleRun{run}}}
	run.Status, run.Attempts = store.Running, []store.Attempt{{Number: 1, Started: time.Now()}}
	steps = append(steps, store.Reaction{Runs: []store.RunChange{{RuleRun: run, Was: 1}}})
	run.Status, run.Attempts = store.Succeeded, []store.Attempt{{Number: 1, Started: time.Now(), Ended: time.Now()}}
	steps = append(steps, store.Reaction{Runs: []store.RunChange{{RuleRun: run, Was: 2}}})
	for _, r := range steps {
		r.Ref, r.Facts = named("events"), runEvents
		if _, err := s.React(context.Background(), r); err != nil {
			return err
		}
	}
	return nil
}

// BenchmarkRun measures the durable writes of a run that succeeds on its first attempt.
func BenchmarkRun(b *testing.B) {
	for _, workers := range []int{1, 32} {
		b.Run(fmt.Sprintf("workers=%d", workers), func(b *testing.B) {
			s := withRule(b)
			var next atomic.Int64
			var working sync.WaitGroup
			b.ResetTimer()
			for range workers {
				working.Go(func() {
					for n := next.Add(1); n <= int64(b.N); n = next.Add(1) {
						if err := completeRun(s, n); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			working.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
		})
	}
}

// BenchmarkStoredRuns measures how finished runs affect finding due runs, listing runs
// and completing a run.
func BenchmarkStoredRuns(b *testing.B) {
	for _, finished := range []int64{0, 1_000_000} {
		b.Run(fmt.Sprintf("over=%d", finished), func(b *testing.B) {
			s := withRule(b)
			const batchSize = 1000
			for first := int64(1); first <= finished; first += batchSize {
				begun, done := store.Reaction{Ref: named("events")}, store.Reaction{Ref: named("events")}
				for n := first; n < first+batchSize; n++ {
					run := newRun(fmt.Sprint("fir_", n), true)
					run.ScopeKey = fmt.Sprint("[", n%batchSize, "]")
					begun.NewRuns = append(begun.NewRuns, run)
					run.Status = store.Succeeded
					done.Runs = append(done.Runs, store.RunChange{RuleRun: run, Was: 1})
				}
				react(b, s, begun)
				react(b, s, done)
			}
			react(b, s, store.Reaction{Ref: named("events"), NewRuns: []store.RuleRun{newRun("fir_due", false)}})
			measure := func(what string, do func(n int64) error) {
				b.Run(what, func(b *testing.B) {
					for b.Loop() {
						finished++
						if err := do(finished); err != nil {
							b.Fatal(err)
						}
					}
				})
			}
			measure("due", func(int64) error {
				list, _, err := s.DueRuns(b.Context(), store.Due{At: time.Now(), Each: 16})
				if err == nil && len(list) != 1 {
					err = fmt.Errorf("got %d due runs, want 1", len(list))
				}
				return err
			})
			measure("newest", func(int64) error {
				_, err := s.RuleRuns(b.Context(), named("events"), store.RunFilter{Rule: "alarm"}, 100)
				return err
			})
			measure("run", func(n int64) error { return completeRun(s, n) })
		})
	}
}
