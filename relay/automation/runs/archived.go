package runs

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/store"
)

// updateBatchSize is the number of runs updated per transaction. It blocks other writers
// for about 20 ms.
const updateBatchSize = 500

// archivedReason is the reason of runs that are cancelled with their rule.
const archivedReason = "the rule is archived"

// applyRuleChanges cancels the runs of archived rules, including held runs, which are
// never due. For other rules it updates whether dead letters block, and skips expired runs.
func (p *Pool) applyRuleChanges(ctx context.Context) error {
	list, err := p.store.UnfinishedRuns(ctx)
	if err != nil {
		return err
	}
	policies := make(map[ruleStream]bool)
	for _, unfinished := range list {
		key := ruleStream{unfinished.Ref, unfinished.Rule}
		rule, archived, err := p.rule(ctx, key)
		switch {
		case err != nil:
			return err
		case archived:
			p.cancelArchived(ctx, key)
		case rule != nil:
			policies[key] = blocks(rule)
			if rule.MaxAge > 0 {
				p.sweepExpired(ctx, key)
			}
		}
	}
	p.updateBlocking(ctx, policies)
	return nil
}

// cancelArchived starts cancelling the runs of an archived rule in the background, unless
// that is in progress.
func (p *Pool) cancelArchived(ctx context.Context, key ruleStream) {
	p.mu.Lock()
	defer p.mu.Unlock()
	q := p.queueFor(key)
	if q.cancelling {
		return
	}
	q.cancelling, q.due = true, nil
	p.wg.Go(func() {
		err := p.inBatches(ctx, q.ruleStream, "cancelling runs of an archived rule", func() (bool, error) { return p.cancelBatch(ctx, q.ruleStream) })
		p.mu.Lock()
		q.cancelling = false
		p.removeIfIdle(q)
		p.mu.Unlock()
		if err == nil {
			p.Wake() // the rule may have been reinstalled and fired
		}
	})
}

// inBatches calls batch until it reports no more work or ctx is done. It retries stale
// batches, and logs the error that it returns.
func (p *Pool) inBatches(ctx context.Context, key ruleStream, operation string, batch func() (more bool, err error)) error {
	for stale := 0; ctx.Err() == nil; {
		more, err := batch()
		if cause.Has[*store.StaleError](err) && stale < maxStale {
			stale++
			continue
		}
		if err != nil && ctx.Err() == nil {
			p.logger.Warn("updating runs failed", slog.String("doing", operation), slog.String("space", key.Space),
				slog.String("stream", key.Name), slog.String("rule", key.rule), slog.Any("error", err))
		}
		if err != nil || !more {
			return err
		}
		stale = 0
	}
	return nil
}

// cancelBatch cancels one batch of runs if the rule is still archived, and reports
// whether more may remain.
func (p *Pool) cancelBatch(ctx context.Context, key ruleStream) (more bool, err error) {
	if _, archived, err := p.rule(ctx, key); err != nil || !archived {
		return false, err
	}
	list, err := p.store.RuleRuns(ctx, key.Ref, store.RunFilter{
		Rule: key.rule, Status: []store.RunStatus{store.Pending, store.Running, store.Retrying},
	}, updateBatchSize)
	if err != nil || len(list) == 0 {
		return false, err
	}
	r := store.AutomationUpdate{Ref: key.Ref}
	for _, run := range slices.Backward(list) {
		if run.Status == store.Running {
			if err := p.cancelRunning(ctx, &run); err != nil {
				return false, err
			}
			continue
		}
		next := run
		event, err := cancel(reactor, &next, p.now(), archivedReason)
		if err != nil {
			return false, err
		}
		one := runUpdate(&run, &next, event)
		r.Runs, r.Events = append(r.Runs, one.Runs...), append(r.Events, one.Events...)
	}
	if len(r.Runs) == 0 {
		return true, nil
	}
	if _, err := p.store.UpdateAutomation(ctx, r); err != nil {
		return true, err
	}
	for i := range r.Runs {
		p.outbox.Track(&r.Runs[i].RuleRun, p.now())
	}
	return true, nil
}

// cancelRunning cancels a run and its current attempt.
func (p *Pool) cancelRunning(ctx context.Context, run *store.RuleRun) error {
	_, _, err := p.update(ctx, run.Ref, run.ID, nil, func(run *store.RuleRun) (store.ReservedEvent, error) {
		if !run.Status.Unfinished() {
			return store.ReservedEvent{}, errUnchanged
		}
		return cancel(reactor, run, p.now(), archivedReason)
	})
	if errors.Is(err, errUnchanged) {
		return nil
	}
	return err
}
