package runs

import (
	"context"
	"errors"
	"slices"

	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// The end of a state often switches a device off, and no later report repeats it. With the default
// retry policy, an end therefore gets more attempts while it is the newest run of its scope. An
// older end gets none, or a device that returns would get every start and end of its outage.

const (
	// overdueFailures is the number of failures that make an end overdue. They use up the
	// attempts of the default policy.
	overdueFailures = 5

	// maxEndAttempts lasts about a day with the default backoff. Unlike a deadline, a count
	// excludes the time in which the relay is off or the rule is disabled.
	maxEndAttempts = 400

	// maxOverdueEnds is the number of a rule's newest started runs in a stream that are searched
	// for overdue ends. An older end notices a newer run at its next attempt.
	maxOverdueEnds = 100
)

// canSwitchOff reports whether a rule's ends may be commands for a device. rule may be nil.
func canSwitchOff(rule *rules.Rule) bool {
	if rule == nil {
		return false
	}
	_, isState := rule.When.Pattern.(rules.StatePattern)
	return isState && rule.Then.Name != "notify"
}

// prolongsEnds reports whether a rule's ends get more attempts. rule may be nil.
func prolongsEnds(rule *rules.Rule) bool { return canSwitchOff(rule) && !rule.SetsRetry() }

// isOverdueEnd reports whether a run is an end that keeps failing. It excludes the runs that
// wait for an operator or in the outbox.
func isOverdueEnd(run *store.RuleRun, failures int) bool {
	if run.Active == nil || *run.Active || run.Held {
		return false
	}
	return failures >= overdueFailures && !outbox.DeliveryOf(run).Waiting()
}

// retriesEnd reports whether a run whose attempt has failed is an end that gets another attempt
// beyond those of its rule. rule may be nil.
func (p *Pool) retriesEnd(ctx context.Context, run *store.RuleRun, rule *rules.Rule) bool {
	if !prolongsEnds(rule) || !isOverdueEnd(run, run.Tried) || run.Tried >= maxEndAttempts {
		return false
	}

	newer, err := p.hasNewerRun(ctx, run)
	return err != nil || !newer // the next attempt asks again
}

// hasNewerRun reports whether the scope of a run has a later run.
func (p *Pool) hasNewerRun(ctx context.Context, run *store.RuleRun) (bool, error) {
	filter := store.RunFilter{Rule: run.Rule, ScopeKeys: []string{run.ScopeKey}}
	newest, err := p.store.RuleRuns(ctx, run.Ref, filter, 1)
	return len(newest) > 0 && newest[0].Number > run.Number, err
}

// wakeEnds starts the last attempt of each overdue end that delays a newer run of a rule.
func (p *Pool) wakeEnds(ctx context.Context, key ruleStream) error {
	ends, err := p.overdueEndsOf(ctx, key)
	if err != nil {
		return err
	}

	now := p.now()
	for i := range ends {
		end := &ends[i]
		if !end.NextAttemptAt.After(now) {
			continue
		}
		newer, err := p.hasNewerRun(ctx, end)
		if err == nil && newer {
			_, err = p.retryAt(ctx, end.Ref, end.ID, now)
		}
		if err != nil && !errors.Is(err, errUnchanged) {
			return err
		}
	}
	return nil
}

// overdueEndsOf returns the overdue ends of a rule in a stream.
func (p *Pool) overdueEndsOf(ctx context.Context, key ruleStream) ([]store.RuleRun, error) {
	filter := store.RunFilter{Rule: key.rule, Status: []store.RunStatus{store.Running, store.Retrying}}
	list, err := p.store.RuleRuns(ctx, key.Ref, filter, maxOverdueEnds)
	return slices.DeleteFunc(list, func(run store.RuleRun) bool {
		failures := run.Tried
		if run.Status == store.Running {
			failures--
		}
		return !isOverdueEnd(&run, failures)
	}), err
}

// OverdueEnds returns the unfinished ends of states that have failed at least five times, with any
// retry policy. It omits the runs that it cannot read, because a failing store is reported elsewhere.
func (p *Pool) OverdueEnds(ctx context.Context) (all []store.RuleRun) {
	list, _ := p.store.UnfinishedRuns(ctx)
	for _, unfinished := range list {
		key := ruleStream{unfinished.Ref, unfinished.Rule}
		rule, archived, _ := p.rule(ctx, key)
		if archived || !canSwitchOff(rule) {
			continue
		}

		ends, _ := p.overdueEndsOf(ctx, key)
		all = append(all, ends...)
	}
	return all
}
