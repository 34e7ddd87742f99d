package runs

import (
	"context"
	"errors"
	"fmt"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/outbox"
	"hearth/relay/store"
)

// Report implements [automation.WorkQueue]. The epoch that a worker sends is its attempt
// number, which checkpoints do not change. Completion and failure reports are idempotent,
// so a worker can resend them.
func (p *Pool) Report(ctx context.Context, c automation.Caller, stream, id string, report any) (lease time.Time, err error) {
	ref := store.Ref{Space: c.Space, Name: stream}
	var transition func(*store.RuleRun) (store.ReservedEvent, error)
	switch report := report.(type) {
	case automation.Heartbeat:
		return p.renew(ctx, ref, id, report.Epoch)
	case automation.Checkpoint:
		transition = func(run *store.RuleRun) (store.ReservedEvent, error) { return p.applyCheckpoint(run, report) }
	case automation.Completion:
		transition = func(run *store.RuleRun) (store.ReservedEvent, error) { return p.applyCompletion(run, report) }
	case automation.Breakdown:
		transition = func(run *store.RuleRun) (store.ReservedEvent, error) { return p.applyFailure(ctx, run, report) }
	default:
		return lease, fmt.Errorf("unsupported worker report type %T", report)
	}
	run, _, err := p.update(ctx, ref, id, nil, transition)
	if errors.Is(err, errUnchanged) {
		return lease, nil
	}
	if err != nil {
		return lease, err
	}
	return run.Lease, nil
}

// renew extends a lease after a heartbeat.
func (p *Pool) renew(ctx context.Context, ref store.Ref, id string, epoch uint64) (lease time.Time, err error) {
	for stale := 0; ; stale++ {
		run, err := p.store.RuleRun(ctx, ref, id)
		if err == nil {
			err = checkLease(&run, epoch)
		}
		if err != nil {
			return lease, err
		}
		was := run.Epoch
		run.Lease = p.now().Add(leaseOf(lastAttempt(&run)))
		run.Attempts, run.Checkpoint = nil, nil
		_, err = p.store.UpdateAutomation(ctx, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{RuleRun: run, Was: was, Renew: true}}})
		if err == nil {
			return run.Lease.UTC(), nil
		}
		if stale == maxStale || !cause.Has[*store.StaleError](err) {
			return lease, err
		}
	}
}

func (p *Pool) applyCheckpoint(run *store.RuleRun, c automation.Checkpoint) (store.ReservedEvent, error) {
	if err := checkLease(run, c.Epoch); err != nil {
		return store.ReservedEvent{}, err
	}
	if err := validateCheckpoint(c.State); err != nil {
		return store.ReservedEvent{}, &automation.Rejection{Type: automation.ValidationFailed, Message: err.Error()}
	}
	run.Lease = p.now().Add(leaseOf(lastAttempt(run))).UTC()
	return checkpoint(run, c.Step, c.State)
}

func (p *Pool) applyCompletion(run *store.RuleRun, c automation.Completion) (store.ReservedEvent, error) {
	if run.Status == store.Succeeded && lastAttempt(run).Number == attemptNumber(c.Epoch) {
		return store.ReservedEvent{}, errUnchanged
	}
	if err := checkLease(run, c.Epoch); err != nil {
		return store.ReservedEvent{}, err
	}
	if len(c.Output) > store.MaxOutput || len(c.Output) > 0 && !c.Output.IsValid() {
		return store.ReservedEvent{}, &automation.Rejection{Type: automation.ValidationFailed, Message: fmt.Sprintf(
			"output must be valid JSON of at most %d bytes without duplicate member names (got %d bytes)", store.MaxOutput, len(c.Output))}
	}
	return succeed(run, p.now(), c.Output, automation.Responses{})
}

func (p *Pool) applyFailure(ctx context.Context, run *store.RuleRun, b automation.Breakdown) (store.ReservedEvent, error) {
	for _, a := range run.Attempts {
		if a.Number == attemptNumber(b.Epoch) && !a.Ended.IsZero() && a.Error == runText(b.Error) && a.Reason == runText(b.Reason) {
			return store.ReservedEvent{}, errUnchanged
		}
	}
	if err := checkLease(run, b.Epoch); err != nil {
		return store.ReservedEvent{}, err
	}
	rule, _, err := p.rule(ctx, ruleStreamOf(run))
	if err != nil {
		return store.ReservedEvent{}, err
	}
	setDelivery(run, rule, outbox.Delivery{})
	return p.fail(ctx, run, rule, p.now(), &actions.Failure{Reason: b.Reason, Permanent: b.Permanent, Err: errors.New(b.Error)})
}

// checkLease returns a rejection unless epoch names the run's current leased attempt.
func checkLease(run *store.RuleRun, epoch uint64) error {
	if run.Status == store.Running && !run.Lease.IsZero() && lastAttempt(run).Number == attemptNumber(epoch) {
		return nil
	}
	return cause.With(cause.RunEnded, invalidState("attempt %d has ended and the run is %v: stop working on it", epoch, run.Status))
}

// attemptNumber converts an epoch without overflow. Oversized values match no attempt.
func attemptNumber(epoch uint64) int { return int(min(epoch, 1<<31-1)) }
