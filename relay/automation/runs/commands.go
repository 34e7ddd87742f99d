package runs

import (
	"context"
	"fmt"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Operate implements [automation.Operator]. It retries, skips or cancels a run.
func (p *Pool) Operate(ctx context.Context, c automation.Caller, command store.Command, cmd any) (outcome, earlier []byte, err error) {
	var id string
	var transition func(*store.RuleRun) (store.ReservedEvent, error)
	switch cmd := cmd.(type) {
	case automation.RetryRun:
		id, transition = cmd.RunID, func(run *store.RuleRun) (store.ReservedEvent, error) { return p.requeue(ctx, c.Actor, run) }
	case automation.SkipRun:
		id, transition = cmd.RunID, func(run *store.RuleRun) (store.ReservedEvent, error) { return skip(c.Actor, run, cmd.Reason) }
	case automation.CancelRun:
		id, transition = cmd.RunID, func(run *store.RuleRun) (store.ReservedEvent, error) {
			return cancel(c.Actor, run, p.now(), cmd.Reason)
		}
	default:
		return nil, nil, fmt.Errorf("unsupported run command type %T", cmd)
	}
	ref := store.Ref{Space: command.Space, Name: command.Stream}
	run, earlier, err := p.update(ctx, ref, id, &runCommand{Command: command, caller: c}, transition)
	if err != nil || earlier != nil {
		return nil, earlier, err
	}
	outcome, _ = outcomeOf(c, run)
	return outcome, nil, nil
}

// requeue makes a run pending for an immediate retry, or skips it if it is outdated.
func (p *Pool) requeue(ctx context.Context, actor automation.Actor, run *store.RuleRun) (store.ReservedEvent, error) {
	if run.Status == store.Succeeded {
		return store.ReservedEvent{}, invalidState("the run has succeeded: replay its rule to run it again")
	}
	rule, archived, err := p.rule(ctx, ruleStreamOf(run))
	if err != nil {
		return store.ReservedEvent{}, err
	}
	if archived {
		return store.ReservedEvent{}, invalidState("rule %.100q is archived: install it again to retry its runs", run.Rule)
	}
	outdated, err := p.isOutdated(ctx, run, rule)
	if err != nil {
		return store.ReservedEvent{}, err
	}

	if run.Status == store.Running {
		endAttempt(run, p.now(), "the run was retried manually", "superseded")
	}
	if outdated {
		return markSkipped(actor, run, "outdated: a later run has set the state of this scope")
	}

	if run.Status != store.Pending && run.Status != store.Retrying {
		run.Tried = 0
	}
	if run.Status.Over() {
		run.Reason = "" // the reason for skipping or cancelling
	}
	run.Status, run.Held, run.NextAttemptAt = store.Pending, false, time.Time{}
	run.Requeued = true
	run.Output = outbox.DeliveryOf(run).WithoutRefusals().Output()
	return runEvent(run, actor, "run_requeued", automation.RunRequeued{RunID: run.ID, Rule: run.Rule})
}

// isOutdated reports whether a held or dead-lettered run would undo a later start or end of
// its state. rule may be nil.
func (p *Pool) isOutdated(ctx context.Context, run *store.RuleRun, rule *rules.Rule) (bool, error) {
	if rule == nil || !run.Held && run.Status != store.DeadLettered {
		return false, nil
	}
	if state, _ := rule.When.Pattern.(rules.StatePattern); state.Fire != rules.FireBoth {
		return false, nil
	}

	filter := store.RunFilter{Rule: run.Rule, ScopeKeys: []string{run.ScopeKey}, Status: []store.RunStatus{store.Running, store.Succeeded}}
	newest, err := p.store.RuleRuns(ctx, run.Ref, filter, 1)
	if err != nil || len(newest) == 0 {
		return false, err
	}
	return newest[0].Number > run.Number, nil
}

// skip marks a waiting or dead-lettered run as skipped.
func skip(actor automation.Actor, run *store.RuleRun, reason string) (store.ReservedEvent, error) {
	switch run.Status {
	case store.Pending, store.Retrying, store.DeadLettered:
	case store.Running:
		return store.ReservedEvent{}, invalidState("the run is running: cancel it instead")
	default:
		return store.ReservedEvent{}, invalidState("cannot skip a run with status %v", run.Status)
	}
	return markSkipped(actor, run, reason)
}

// markSkipped is like skip, but does not check the status.
func markSkipped(actor automation.Actor, run *store.RuleRun, reason string) (store.ReservedEvent, error) {
	held := run.Held
	run.Status, run.Held, run.NextAttemptAt, run.Reason = store.Skipped, false, time.Time{}, runText(reason)
	return runEvent(run, actor, "run_skipped", automation.RunSkipped{RunID: run.ID, Rule: run.Rule, Reason: optional(run.Reason), Held: held})
}

// cancel marks a run as cancelled and ends its attempt.
func cancel(actor automation.Actor, run *store.RuleRun, now time.Time, reason string) (store.ReservedEvent, error) {
	if run.Status.Over() {
		return store.ReservedEvent{}, invalidState("cannot cancel a run with status %v", run.Status)
	}
	if run.Status == store.Running {
		endAttempt(run, now, "the run was cancelled", "cancelled")
	}
	run.Status, run.Held, run.NextAttemptAt, run.Reason = store.Cancelled, false, time.Time{}, runText(reason)
	return runEvent(run, actor, "run_cancelled", automation.RunCancelled{RunID: run.ID, Rule: run.Rule, Reason: optional(run.Reason)})
}

func invalidState(format string, args ...any) error {
	return &automation.Rejection{Type: automation.InvalidState, Message: fmt.Sprintf(format, args...)}
}

const (
	// Limits on the matched positions and on each string of a run that is too large for a
	// command result.
	maxResultMatched = 20
	maxResultText    = 200
)

// outcomeOf returns the outcome of a run command and the result to store. It shortens the
// run until the result fits store.MaxResult.
func outcomeOf(c automation.Caller, run store.RuleRun) (outcome, result []byte) {
	run.Output = nil
	for _, shorten := range []func(){
		func() {},
		func() { run.Matched = run.Matched[max(0, len(run.Matched)-maxResultMatched):] },
		func() {
			run.Error = escape.Abbreviate(run.Error, maxResultText)
			run.Reason = escape.Abbreviate(run.Reason, maxResultText)
			run.Step = escape.Abbreviate(run.Step, maxResultText)
		},
		func() { run.Scope = []byte("{}") },
		func() { run.ScopeKey = escape.Abbreviate(run.ScopeKey, maxResultText) },
	} {
		shorten()
		outcome, result = automation.Outcome(automation.RunOutcome{Type: "run", Run: c.ShowRun(run)})
		if len(result) <= store.MaxResult {
			break
		}
	}
	return outcome, result
}
