package runs_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// runModel is the state of a run as reconstructed from the log.
type runModel struct {
	status   store.RunStatus
	attempts []string // error of each attempt; "" unless it failed
	steps    int
}

// apply applies an event and rejects invalid transitions.
func (s *runModel) apply(f runEvent) error {
	running := s.status == store.Running
	end := func(status store.RunStatus, cause string) error {
		if !running || f.Attempt > 0 && f.Attempt != len(s.attempts) {
			return fmt.Errorf("unexpected %v in status %v, attempt %d", f, s.status, len(s.attempts))
		}
		s.status, s.attempts[len(s.attempts)-1] = status, cause
		return nil
	}
	switch f.Type {
	case "run_started":
		if s.status != store.Pending && s.status != store.Retrying || f.Attempt != len(s.attempts)+1 {
			return fmt.Errorf("unexpected %v in status %v after %d attempts", f, s.status, len(s.attempts))
		}
		s.status, s.attempts = store.Running, append(s.attempts, "")
	case "run_progressed":
		s.steps++
		if !running {
			return fmt.Errorf("unexpected %v in status %v", f, s.status)
		}
	case "run_succeeded":
		return end(store.Succeeded, "")
	case "run_retrying":
		return end(store.Retrying, f.Error)
	case "run_dead_lettered":
		return end(store.DeadLettered, f.Error)
	case "run_requeued":
		s.status = store.Pending
	case "run_skipped":
		s.status = store.Skipped
	case "run_cancelled":
		s.status = store.Cancelled
	}
	return nil
}

// Under random failures, commands, restarts and crashes, the log agrees with the stored
// runs, and every attempt starts and ends exactly once.
func TestLogMatchesRuns(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		type step struct {
			do  string
			run int
		}
		steps := rapid.SliceOfN(rapid.Custom(func(rt *rapid.T) step {
			return step{
				rapid.SampledFrom([]string{"retry", "skip", "cancel", "wait", "sleep", "stop", "kill", "archive", "fire"}).Draw(rt, "do"),
				rapid.IntRange(0, 5).Draw(rt, "run"),
			}
		}), 1, 15).Draw(rt, "steps")
		behaviors := rapid.SliceOfN(rapid.IntRange(0, 5), 1, 20).Draw(rt, "behaviors")
		synctest.Test(t, func(t *testing.T) {
			var mu sync.Mutex
			at := 0
			do := testActions{"act": func(ctx context.Context, task *actions.Task) ([]byte, error) {
				mu.Lock()
				at++
				behavior := behaviors[at%len(behaviors)]
				mu.Unlock()
				switch behavior {
				case 0:
					return nil, errors.New("no answer")
				case 1:
					return nil, &actions.Failure{Permanent: true, Err: errors.New("never")}
				case 2:
					return hangs(ctx, task)
				case 3:
					time.Sleep(100 * time.Millisecond)
					return nil, errors.Join(task.Save(ctx, "step", []byte("1")), errors.New("after a step"))
				case 4:
					panic("help")
				}
				return works(ctx, task)
			}}
			p := newTestPool(t, do)
			p.put("act", `,"retry":{"max_attempts":3},"timeout":"PT10S"`)
			ids := append(p.fire("act", "a", 3, true), p.fire("act", "b", 3, false)...)
			for _, s := range steps {
				switch s.do {
				case "retry":
					_ = p.operate(automation.RetryRun{RunID: ids[s.run]}) // rejections are expected here and below
				case "skip":
					_ = p.operate(automation.SkipRun{RunID: ids[s.run]})
				case "cancel":
					_ = p.operate(automation.CancelRun{RunID: ids[s.run]})
				case "wait":
					time.Sleep(50 * time.Millisecond)
				case "sleep":
					time.Sleep(5 * time.Second)
				case "archive":
					p.putVersion("act", "act", `,"retry":{"max_attempts":3},"timeout":"PT10S"`, s.run%2 == 0)
				case "fire":
					ids = append(ids, p.fire("act", "a", 1, true)...)
				default:
					path := p.path
					if s.do == "kill" {
						synctest.Wait()
						path = p.crashCopy(t)
					}
					p.stop()
					known, fired := p.versions, p.lastID
					p = openTestPool(t, path, do)
					p.versions, p.lastID = known, fired
				}
			}
			time.Sleep(time.Hour)
			p.stop()
			p.checkLog(ids)
		})
	})
}

// checkLog compares the log with the stored runs.
func (p *testPool) checkLog(ids []string) {
	p.t.Helper()
	p = openTestPool(p.t, p.path, testActions{})
	models := make(map[string]*runModel)
	for _, id := range ids {
		models[id] = new(runModel)
	}
	for _, f := range p.runEvents() {
		if err := models[f.RunID].apply(f); err != nil {
			p.t.Errorf("log of %s: %v", f.RunID, err)
		}
	}
	for id, s := range models {
		run := p.run(id)
		var attempts []string
		for _, a := range run.Attempts {
			cause := a.Error
			if a.Reason == "superseded" || a.Reason == "cancelled" {
				cause = ""
			}
			attempts = append(attempts, cause)
			if a.Ended.IsZero() {
				p.t.Errorf("%s has an unfinished attempt: %+v", id, run.Attempts)
			}
		}
		if run.Status != s.status || run.Checkpoints != s.steps || !slices.Equal(attempts, s.attempts) || run.Status == store.Running {
			p.t.Errorf("run %s is %v with attempts %q and %d checkpoints, but the log says %+v", id, run.Status, attempts, run.Checkpoints, *s)
		}
	}
}
