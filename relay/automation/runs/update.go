package runs

import (
	"context"
	"errors"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// maxStale limits consecutive retries of a stale update. A worker can cause conflicts by
// saving checkpoints rapidly.
const maxStale = 20

// errUnchanged reports that a transition is no longer needed.
var errUnchanged = errors.New("run was changed concurrently")

// runCommand is a command on a run, with the caller that gets its result.
type runCommand struct {
	store.Command
	caller automation.Caller
}

// update applies a transition to the current state of a run and retries on conflicts. It
// cancels the run's attempt in this process, if any. If command is not nil, the result is
// stored with it, and a repeated command only returns the earlier result.
func (p *Pool) update(
	ctx context.Context, ref store.Ref, id string, command *runCommand, transition func(*store.RuleRun) (store.ReservedEvent, error),
) (run store.RuleRun, earlier []byte, err error) {
	for stale := 0; ; stale++ {
		run, earlier, err = p.tryUpdate(ctx, ref, id, command, transition)
		if stale == maxStale || !cause.Has[*store.StaleError](err) {
			return run, earlier, err
		}
	}
}

func (p *Pool) tryUpdate(
	ctx context.Context, ref store.Ref, id string, command *runCommand, transition func(*store.RuleRun) (store.ReservedEvent, error),
) (next store.RuleRun, earlier []byte, err error) {
	run, err := p.store.RuleRun(ctx, ref, id)
	if err != nil {
		return run, nil, err
	}
	a := p.attempt(&run)
	if a != nil {
		a.mu.Lock() // exclude the attempt's own updates
		defer a.mu.Unlock()
		if a.ended {
			a = nil
		} else {
			run = a.run
		}
	}
	next = run
	event, err := transition(&next)
	if err != nil {
		return run, nil, err
	}
	r := runUpdate(&run, &next, event)
	next.Epoch++
	if command != nil {
		changed := next
		r.Command, r.Result = &command.Command, func(done store.AutomationResult) []byte {
			changed.UpdatedAt = done.At
			_, result := outcomeOf(command.caller, changed)
			return result
		}
	}
	done, err := p.store.UpdateAutomation(ctx, r)
	if err != nil || done.Earlier != nil {
		return run, done.Earlier, err
	}
	next.UpdatedAt = done.At
	p.outbox.Track(&next, p.now())
	if a != nil {
		a.run, a.ended = next, true
		a.cancel(errSuperseded)
	}
	p.mu.Lock()
	p.wakeAt(next.NextAttemptAt)
	p.enqueue(p.queueFor(ruleStreamOf(&next)))
	p.mu.Unlock()
	p.signal()
	return next, nil, nil
}

// retryAt moves up the next attempt of a retrying run. It returns the run with errUnchanged if the
// run has another status, or starts early enough.
func (p *Pool) retryAt(ctx context.Context, ref store.Ref, id string, at time.Time) (store.RuleRun, error) {
	run, _, err := p.update(ctx, ref, id, nil, func(run *store.RuleRun) (store.ReservedEvent, error) {
		if run.Status != store.Retrying || !run.NextAttemptAt.After(at) {
			return store.ReservedEvent{}, errUnchanged
		}
		run.NextAttemptAt = at.Truncate(time.Microsecond)
		return store.ReservedEvent{}, nil
	})
	return run, err
}
