package runs_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// A timeout, a stop and a kill end a run only while a request that must not be repeated is under way.
func TestRequestUnderWay(t *testing.T) {
	sends := func(ctx context.Context, task *actions.Task) ([]byte, error) {
		if err := task.BeforeSend(); err != nil {
			return nil, err
		}
		<-ctx.Done()
		return nil, actions.Unanswered(ctx.Err())
	}
	losesResult := func(ctx context.Context, task *actions.Task) ([]byte, error) {
		_, _ = sends(ctx, task)
		return nil, errors.New("the checkpoint was not saved")
	}
	isInNextStep := func(ctx context.Context, task *actions.Task) ([]byte, error) {
		if err := errors.Join(task.BeforeSend(), task.Save(ctx, "toggle", []byte("[]"))); err != nil {
			return nil, err
		}
		return hangs(ctx, task)
	}

	for name, test := range map[string]struct {
		first func(context.Context, *actions.Task) ([]byte, error)
		want  store.RunStatus
	}{
		"sent":       {sends, store.DeadLettered},
		"not saved":  {losesResult, store.DeadLettered},
		"connecting": {hangs, store.Succeeded},
		"next step":  {isInNextStep, store.Succeeded},
	} {
		do := testActions{"toggle": func(ctx context.Context, task *actions.Task) ([]byte, error) {
			if task.Attempt == 1 {
				return test.first(ctx, task)
			}
			return works(ctx, task)
		}}

		for _, end := range []string{"timeout", "stop", "kill"} {
			t.Run(name+"/"+end, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					p := newTestPool(t, do)
					p.put("toggle", `,"safe_to_repeat":false`)
					id := p.fire("toggle", "a", 1, true)[0]
					p.waitStatus(id, store.Running)

					switch end {
					case "stop":
						p.stop()
						p = openTestPool(t, p.path, do)
					case "kill":
						p = openTestPool(t, p.crashCopy(t), do)
					default:
						time.Sleep(6 * time.Minute)
					}

					run := p.waitStatus(id, test.want)
					if test.want == store.Succeeded {
						return
					}
					events := p.runEvents()
					public := events[len(events)-1].Error
					if run.Reason != automation.ReasonUnanswered || len(run.Attempts) != 1 || !strings.Contains(public, "may have been carried out") {
						t.Errorf("got %+v and the event's error %q, want one unanswered attempt", run, public)
					}
				})
			})
		}
	}
}

// A backup can catch a request under way. Its restored run waits for the owner, and does not start
// to block its scope, because the runs behind it would then escape a hold.
func TestRestoredRequestUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"toggle": func(ctx context.Context, task *actions.Task) ([]byte, error) {
			if err := task.BeforeSend(); err != nil {
				return nil, err
			}
			return hangs(ctx, task)
		}})
		p.put("toggle", `,"safe_to_repeat":false,"on_dead_letter":"block"`)
		ids := p.fire("toggle", "a", 2, true) // they do not block, as after a restore that starts a hold
		p.waitStatus(ids[0], store.Running)
		p.hold(ids[0])

		p = openTestPool(t, p.crashCopy(t), testActions{"toggle": works})
		sleep(time.Minute)
		p.wantStatus(store.Succeeded, ids[1])
		if run := p.run(ids[0]); !run.Held || run.Reason != automation.ReasonUnanswered || len(run.Attempts) != 1 {
			t.Errorf("got %+v, want a held run with one unanswered attempt", run)
		}
	})
}
