package runs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// errExpired reports that a run was skipped instead of started.
var errExpired = errors.New("run expired")

// expiry returns the time at which a run expires, or zero if it never does. rule may be nil.
func expiry(run *store.RuleRun, rule *rules.Rule) time.Time {
	// A run of a state can be left over from an earlier version of the rule.
	exempt := run.Requeued || run.Active != nil
	if rule == nil || rule.MaxAge == 0 || exempt {
		return time.Time{}
	}
	return causeTime(run).Add(rule.MaxAge.Time())
}

// causeTime returns the time of a run's cause, or of its firing if the cause is unknown.
func causeTime(run *store.RuleRun) time.Time { return cmp.Or(run.CausedAt, run.CreatedAt) }

// expiryReason returns the reason for skipping an expired run, or "" if the run may start.
//
// The age follows the wall clock, because only that counts sleep and downtime. A cause far
// in the future expires too, or a clock that was set back could keep the run for years.
func expiryReason(run *store.RuleRun, rule *rules.Rule, now time.Time) string {
	at := expiry(run, rule)
	switch {
	case at.IsZero():
		return ""
	case !now.Before(at):
		return fmt.Sprintf("expired: not done within %v of its cause", rule.MaxAge.Time())
	case causeTime(run).Sub(now) > rule.MaxAge.Time():
		return "expired: the clock was set back, so its age is unknown"
	}
	return ""
}

// sweepExpired starts skipping a rule's expired runs in the background, unless that is in
// progress. It reaches the runs that nothing tries to start: held, blocked and unclaimed
// runs, and the runs of a disabled rule.
func (p *Pool) sweepExpired(ctx context.Context, key ruleStream) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sweeping[key] {
		return
	}
	p.sweeping[key] = true

	p.wg.Go(func() {
		filter := store.RunFilter{Rule: key.rule, Status: []store.RunStatus{store.Pending, store.Retrying}}
		_ = p.inBatches(ctx, key, "skipping expired runs", func() (bool, error) { // the next sweep tries again
			list, err := p.store.RuleRuns(ctx, key.Ref, filter, updateBatchSize)
			if err != nil || len(list) == 0 {
				return false, err
			}
			if err := p.skipExpired(ctx, key, list); err != nil {
				return false, err
			}
			filter.Before = list[len(list)-1].Number
			return true, nil
		})

		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.sweeping, key)
	})
}

// skipExpired skips the expired runs in a list of waiting runs, in one commit.
func (p *Pool) skipExpired(ctx context.Context, key ruleStream, list []store.RuleRun) error {
	rule, _, err := p.rule(ctx, key)
	if err != nil {
		return err
	}

	now := p.now()
	r := store.AutomationUpdate{Ref: key.Ref}
	for _, run := range list {
		reason := expiryReason(&run, rule, now)
		if reason == "" {
			continue
		}
		event, err := markSkipped(reactor, &run, reason)
		if err != nil {
			return err
		}
		r.Runs = append(r.Runs, store.RunChange{RuleRun: run, Was: run.Epoch})
		r.Events = append(r.Events, event)
	}
	if len(r.Runs) == 0 {
		return nil
	}

	if _, err := p.store.UpdateAutomation(ctx, r); err != nil {
		return err
	}
	for i := range r.Runs {
		p.outbox.Track(&r.Runs[i].RuleRun, now)
	}
	p.Wake() // for the next runs of their scopes
	return nil
}
