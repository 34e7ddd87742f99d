package runs_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// Runs of a scope execute one at a time, in firing order. A dead letter is passed over or
// blocks the scope, as configured.
func TestScopeOrdering(t *testing.T) {
	for _, on := range []string{"continue", "block"} {
		t.Run(on, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				var order []string
				working := 0
				p := newTestPool(t, testActions{"act": func(_ context.Context, task *actions.Task) ([]byte, error) {
					mu.Lock()
					order = append(order, task.Run.ID)
					working++
					if working > 1 {
						t.Errorf("%s overlaps another run", task.Run.ID)
					}
					mu.Unlock()
					time.Sleep(time.Second)
					mu.Lock()
					defer mu.Unlock()
					working--
					if task.Run.ID == "fir_0002" {
						return nil, &actions.Failure{Permanent: true, Err: context.Canceled}
					}
					return nil, nil
				}})
				p.put("act", `,"on_dead_letter":"`+on+`"`)
				ids := p.fire("act", "door", 4, true)
				p.waitStatus(ids[1], store.DeadLettered)
				if on == "block" {
					time.Sleep(time.Hour)
					if run := p.run(ids[2]); run.Status != store.Pending {
						t.Errorf("run after a blocking dead letter is %v, want pending", run.Status)
					}
				} else {
					p.waitStatus(ids[3], store.Succeeded)
				}
				if err := p.operate(automation.SkipRun{RunID: ids[1]}); err != nil {
					t.Error(err)
				}
				p.waitStatus(ids[3], store.Succeeded)
				mu.Lock()
				defer mu.Unlock()
				if !slices.Equal(order, ids) {
					t.Errorf("runs executed out of order: %v", order)
				}
			})
		})
	}
}

// Hung actions occupy only the slots of their rule, even if they ignore cancellation.
// They do not block shutdown, and interrupted attempts do not count.
func TestHungActions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unblock := make(chan struct{})
		var mu sync.Mutex
		started := 0
		p := newTestPool(t, testActions{"works": works, "hangs": hangs, "stuck": func(context.Context, *actions.Task) ([]byte, error) {
			mu.Lock()
			started++
			mu.Unlock()
			<-unblock
			return nil, nil
		}})
		for _, rule := range []string{"works", "hangs", "stuck"} {
			p.put(rule, `,"timeout":"PT1H","retry":{"max_attempts":1}`)
		}
		stuck := append(p.fire("hangs", "a", 1, true), p.fire("stuck", "a", 1, true)...)
		p.fire("hangs", "b", 100, false)
		p.fire("stuck", "b", 100, false)
		for _, id := range stuck {
			p.waitStatus(id, store.Running)
		}
		begin := time.Now()
		for range 3 {
			id := p.fire("works", "a", 1, true)[0]
			if run := p.waitStatus(id, store.Succeeded); run.UpdatedAt.Sub(begin) > time.Second {
				t.Errorf("unrelated run took %v, want at most 1s", run.UpdatedAt.Sub(begin))
			}
		}
		time.Sleep(2*time.Hour + time.Minute) // actions that ignore their timeout keep their slots
		mu.Lock()
		if started != 16 {
			t.Errorf("got %d stuck actions, want 16", started)
		}
		mu.Unlock()
		p.waitStatus(p.fire("works", "a", 1, true)[0], store.Succeeded)
		begin = time.Now()
		p.stop()
		if took := time.Since(begin); took > 4*time.Second {
			t.Errorf("shutdown took %v, want at most 4s", took)
		}
		close(unblock)
		restarted := openTestPool(t, p.path, testActions{"hangs": works, "stuck": works})
		var interrupted []store.RuleRun
		for _, f := range restarted.runEvents() {
			if f.Reason == "interrupted" {
				interrupted = append(interrupted, restarted.waitStatus(f.RunID, store.Succeeded))
			}
		}
		for _, run := range interrupted {
			if run.Tried != 1 || len(run.Attempts) != 2 {
				t.Errorf("%s: Tried = %d with attempts %+v, want 1 counted of 2", run.ID, run.Tried, run.Attempts)
			}
		}
		if len(interrupted) != 16 {
			t.Errorf("got %d interrupted runs, want 16", len(interrupted))
		}
	})
}

// After a crash, running attempts are recorded as abandoned and count toward the limit.
// The retry starts within seconds.
func TestCrashRecovery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"act": hangs, "once": hangs})
		p.put("act", `,"retry":{"backoff":"PT1H","max_backoff":"PT1H"}`)
		p.put("once", `,"retry":{"max_attempts":1}`)
		ids := append(p.fire("act", "a", 2, true), p.fire("once", "a", 1, true)...)
		p.waitStatus(ids[0], store.Running)
		p.waitStatus(ids[2], store.Running)
		path := p.crashCopy(t)
		begin := time.Now()
		restarted := openTestPool(t, path, testActions{"act": works, "once": works})
		run := restarted.waitStatus(ids[0], store.Succeeded)
		if took := run.UpdatedAt.Sub(begin); took > 10*time.Second || run.Tried != 2 || run.Attempts[0].Reason != "abandoned" {
			t.Errorf("after %v got %+v, want an abandoned attempt and a retry within 10s", took, run)
		}
		restarted.waitStatus(ids[1], store.Succeeded)
		if run := restarted.waitStatus(ids[2], store.DeadLettered); run.Reason != "abandoned" {
			t.Errorf("got %+v, want reason abandoned", run)
		}
	})
}

// Blocked runs resume when the rule stops blocking on dead letters or becomes unordered.
func TestRuleChangeUnblocksScope(t *testing.T) {
	for name, change := range map[string]string{
		"continue":  `,"on_dead_letter":"continue"`,
		"unordered": `,"on_dead_letter":"block","ordering":"none"`,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestPool(t, testActions{"act": func(ctx context.Context, task *actions.Task) ([]byte, error) {
					if task.Run.ID == "fir_0001" {
						return fails(ctx, task)
					}
					return works(ctx, task)
				}})
				p.put("act", `,"on_dead_letter":"block","retry":{"max_attempts":1}`)
				ids := p.fire("act", "a", 2, true)
				p.waitStatus(ids[0], store.DeadLettered)
				time.Sleep(time.Hour)
				p.waitStatus(ids[1], store.Pending)
				p.put("act", change)
				p.waitStatus(ids[1], store.Succeeded)
			})
		})
	}
}
