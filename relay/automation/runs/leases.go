package runs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

const (
	// maxLeases limits the running runs checked at once, earliest lease first. It covers
	// all local runs and thousands of workers.
	maxLeases = 10_000

	// maxLease is the longest lease that a worker can request. A later expiry means that
	// the clock was set back, and counts as expired.
	maxLease = automation.MaxLease * time.Second

	// abandonBatchSize is the number of attempts abandoned concurrently, so that they
	// share group commits.
	abandonBatchSize = 64
)

// checkLeases abandons orphaned and expired attempts, applies rule changes, and resumes the
// states after a hold. It does nothing before nextLeaseCheck.
func (p *Pool) checkLeases(ctx context.Context) error {
	now := p.now()
	p.mu.Lock()
	early := p.nextLeaseCheck.After(now) && !p.nextLeaseCheck.After(now.Add(maxSleep))
	if !early {
		p.nextLeaseCheck = now.Add(maxSleep)
	}
	p.mu.Unlock()
	if early {
		return nil
	}
	err := p.checkRunning(ctx, now)
	if err != nil {
		p.mu.Lock()
		p.nextLeaseCheck = time.Time{}
		p.mu.Unlock()
		return fmt.Errorf("checking leases: %w", err)
	}
	return nil
}

func (p *Pool) checkRunning(ctx context.Context, now time.Time) error {
	if err := p.applyRuleChanges(ctx); err != nil {
		return err
	}
	list, err := p.store.Leases(ctx, forever, maxLeases)
	if err != nil {
		return err
	}
	var lost []store.RuleRun
	for i := range list {
		run := &list[i]
		_, archived, err := p.rule(ctx, ruleStreamOf(run))
		if err != nil {
			return err
		}
		switch {
		case archived: // already being cancelled
		case run.Lease.IsZero() && p.attempt(run) == nil, !run.Lease.IsZero() && !leaseValid(run.Lease, now):
			lost = append(lost, *run)
		case !run.Lease.IsZero():
			p.watchLease(run.Lease)
		}
	}
	for batch := range slices.Chunk(lost, abandonBatchSize) {
		errs := make([]error, len(batch))
		var wg sync.WaitGroup
		for i := range batch {
			wg.Go(func() { errs[i] = p.abandon(ctx, &batch[i]) })
		}
		wg.Wait()
		if err := errors.Join(errs...); err != nil {
			return err
		}
	}
	return p.resumeStates(ctx)
}

// leaseValid reports whether a lease has not expired.
func leaseValid(lease, now time.Time) bool {
	return lease.After(now) && !lease.After(now.Add(maxLease+maxSleep))
}

// watchLease schedules a check for when a lease expires.
func (p *Pool) watchLease(until time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if until.Before(p.nextLeaseCheck) {
		p.nextLeaseCheck = until
		p.signal() // shorten the current sleep
	}
}

// abandon fails an attempt whose process or worker is gone.
func (p *Pool) abandon(ctx context.Context, lost *store.RuleRun) error {
	rule, _, err := p.rule(ctx, ruleStreamOf(lost))
	if err != nil {
		return err
	}
	cause := errKilled
	if !lost.Lease.IsZero() {
		cause = errLeaseExpired
	}
	_, _, err = p.update(ctx, lost.Ref, lost.ID, nil, func(run *store.RuleRun) (store.ReservedEvent, error) {
		if run.Epoch != lost.Epoch || !run.Lease.Equal(lost.Lease) {
			return store.ReservedEvent{}, errUnchanged
		}
		if isSending(run) {
			return p.fail(ctx, run, rule, p.now(), actions.Unanswered(cause))
		}
		return p.fail(ctx, run, rule, p.now(), cause)
	})
	if isPermanent(err) && !errors.Is(err, store.ErrClosed) {
		p.logger.Warn("updating abandoned run failed", slog.String("space", lost.Space), slog.String("stream", lost.Name),
			slog.String("run", lost.ID), slog.Any("error", err))
		return nil
	}
	if errors.Is(err, errUnchanged) {
		return nil
	}
	return err
}
