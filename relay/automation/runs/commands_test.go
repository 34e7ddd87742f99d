package runs_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// TestCommandTransitions checks the resulting status and event for every command in every
// status.
func TestCommandTransitions(t *testing.T) {
	const rejected = store.RunStatus(99)
	statuses := []store.RunStatus{
		store.Pending, store.Running, store.Retrying, store.DeadLettered, store.Succeeded, store.Skipped, store.Cancelled,
	}
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"hangs": hangs, "fails": fails, "works": works, "dead": func(context.Context, *actions.Task) ([]byte, error) {
			return nil, &actions.Failure{Permanent: true, Err: errors.New("no")}
		}})
		p.put("off", `,"enabled":false`)
		p.put("hangs", "")
		p.put("fails", `,"retry":{"backoff":"P1D","max_backoff":"P1D"}`)
		p.put("works", "")
		p.put("dead", "")
		newRun := map[store.RunStatus]func() string{ // creates a run in each status
			store.Pending:      func() string { return p.fire("off", "a", 1, false)[0] },
			store.Running:      func() string { return p.fire("hangs", "a", 1, false)[0] },
			store.Retrying:     func() string { return p.fire("fails", "a", 1, false)[0] },
			store.DeadLettered: func() string { return p.fire("dead", "a", 1, false)[0] },
			store.Succeeded:    func() string { return p.fire("works", "a", 1, false)[0] },
			store.Skipped: func() string {
				id := p.fire("off", "a", 1, false)[0]
				return id + map[bool]string{true: "", false: "?"}[p.operate(automation.SkipRun{RunID: id}) == nil]
			},
			store.Cancelled: func() string {
				id := p.fire("off", "a", 1, false)[0]
				return id + map[bool]string{true: "", false: "?"}[p.operate(automation.CancelRun{RunID: id, Reason: "why"}) == nil]
			},
		}
		for _, c := range []struct {
			name  string
			cmd   func(id string) any
			event string
			want  []store.RunStatus // indexed like statuses
		}{
			{"retry", func(id string) any { return automation.RetryRun{RunID: id} }, "run_requeued", []store.RunStatus{
				store.Pending, store.Running, store.Retrying, store.DeadLettered, rejected, store.Pending, store.Pending,
			}},
			{"skip", func(id string) any { return automation.SkipRun{RunID: id, Reason: "why"} }, "run_skipped", []store.RunStatus{
				store.Skipped, rejected, store.Skipped, store.Skipped, rejected, rejected, rejected,
			}},
			{"cancel", func(id string) any { return automation.CancelRun{RunID: id, Reason: "why"} }, "run_cancelled", []store.RunStatus{
				store.Cancelled, store.Cancelled, store.Cancelled, store.Cancelled, rejected, rejected, rejected,
			}},
		} {
			for i, status := range statuses {
				id := newRun[status]()
				p.waitStatus(id, status)
				err := p.operate(c.cmd(id))
				var events []string
				for _, f := range p.runEvents() {
					if f.RunID == id {
						events = append(events, f.Type)
					}
				}
				if c.want[i] == rejected {
					if r, ok := errors.AsType[*automation.Rejection](err); !ok || r.Type != automation.InvalidState || slices.Contains(events[max(0, len(events)-1):], c.event) && status != store.Skipped && status != store.Cancelled {
						t.Errorf("%s of a %v run: got %v, want an invalid_state rejection and no event", c.name, status, err)
					}
					continue
				}
				if err != nil || !slices.Contains(events, c.event) {
					t.Errorf("%s of a %v run: got %v and events %v, want success and its event", c.name, status, err, events)
				}
				run := p.waitStatus(id, c.want[i]) // a retried run reaches the same status again
				if run.Reason == "why" != (c.name != "retry") {
					t.Errorf("%s of a %v run: unexpected reason %q", c.name, status, run.Reason)
				}
			}
		}
		if _, ok := errors.AsType[*store.UnknownRunError](p.operate(automation.RetryRun{RunID: "none"})); !ok {
			t.Error("retry of an unknown run: want UnknownRunError")
		}
	})
}

// Retrying or cancelling a running run cancels its action immediately and discards the
// result. A repeated command has no further effect.
func TestCommandsCancelActions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ended := make(chan time.Time, 9)
		p := newTestPool(t, testActions{"act": func(ctx context.Context, task *actions.Task) ([]byte, error) {
			<-ctx.Done()
			ended <- time.Now()
			if err := task.Save(ctx, "late", []byte(`1`)); err == nil {
				t.Error("Save succeeded in a superseded attempt")
			}
			return []byte(`"late"`), nil
		}})
		p.put("act", "")
		id := p.fire("act", "a", 1, true)[0]
		p.waitStatus(id, store.Running)
		command := store.Command{Space: home.Space, Actor: testUser.Actor.Participant(), Stream: home.Name, ID: "again"}
		begin := time.Now()
		outcome, _, err := p.Operate(t.Context(), testUser, command, automation.RetryRun{RunID: id})
		if err != nil || (<-ended).Sub(begin) > time.Second {
			t.Errorf("retry did not cancel the action within 1s: %s, %v", outcome, err)
		}
		time.Sleep(time.Second)
		if run := p.waitStatus(id, store.Running); len(run.Attempts) != 2 || run.Attempts[0].Reason != "superseded" || run.Step != "" {
			t.Errorf("got %+v, want a superseded first attempt and no checkpoint", run)
		}
		_, earlier, err := p.Operate(t.Context(), testUser, command, automation.RetryRun{RunID: id})
		if err != nil || string(earlier) != `{"outcome":`+string(outcome)+`}` {
			t.Errorf("repeated command: got %s, %v, want the earlier result", earlier, err)
		}
		time.Sleep(time.Second)
		if run := p.run(id); len(run.Attempts) != 2 {
			t.Errorf("attempts after the repeated command = %+v, want 2", run.Attempts)
		}
		if err := p.operate(automation.CancelRun{RunID: id}); err != nil {
			t.Error(err)
		}
		<-ended
		time.Sleep(time.Minute)
		if run := p.run(id); run.Status != store.Cancelled || run.Output != nil || len(run.Attempts) != 2 {
			t.Errorf("got %+v, want a cancelled run with 2 attempts and no output", run)
		}
	})
}

// Archiving a rule cancels its pending, running and held runs. Runs of a disabled rule
// wait until it is enabled.
func TestArchivedRules(t *testing.T) {
	const numRuns = 1200 // several batches
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"act": hangs, "works": works})
		p.put("act", "")
		p.put("works", `,"enabled":false`)
		waiting := p.fire("works", "a", 3, true)
		p.put("restored", `,"enabled":false`)
		held := p.fire("restored", "a", 1, true)[0]
		p.hold(held)
		ids := append(p.fire("act", "a", numRuns/2, true), p.fire("act", "b", numRuns/2, false)...)
		p.waitStatus(ids[0], store.Running)
		p.waitStatus(ids[numRuns-1], store.Pending)
		p.putVersion("act", "act", "", true)
		p.putVersion("restored", "restored", "", true)
		time.Sleep(10 * time.Second)
		standing, err := p.store.Standing(t.Context(), home)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range standing.Rules {
			if s.Waiting+s.Running > 0 {
				t.Errorf("got %d waiting and %d running runs of rule %s, want none", s.Waiting, s.Running, s.Rule)
			}
		}
		left, err := p.store.RuleRuns(t.Context(), home, store.RunFilter{Rule: "act", Status: []store.RunStatus{store.Pending, store.Running}}, 1)
		if err != nil || len(left) > 0 {
			t.Errorf("unfinished runs = %+v, %v, want none", left, err)
		}
		p.waitStatus(held, store.Cancelled)
		p.waitStatus(waiting[0], store.Pending)
		p.put("works", "")
		for _, id := range waiting {
			p.waitStatus(id, store.Succeeded)
		}
	})
}
