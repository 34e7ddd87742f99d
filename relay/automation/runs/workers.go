package runs

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// defaultLease applies if a worker requests none. minLease allows for brief stalls of
	// a busy host.
	defaultLease = 30 * time.Second
	minLease     = time.Second

	// maxConcurrentClaims limits the claims that query the store at once. An offer can
	// wake thousands of workers; the first ones take the run, and the rest find no offer
	// in memory.
	maxConcurrentClaims = 8

	// claimCandidates is the number of runs read per rule and claim, because other
	// workers may take some.
	claimCandidates = 8
)

// offer records that a rule has runs for workers and wakes the waiting claims.
func (p *Pool) offer(key ruleStream) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.offers[key]++
	close(p.newOffer)
	p.newOffer = make(chan struct{})
}

// Claim implements [automation.WorkQueue]. It returns [store.ErrClosed] after the pool has
// stopped.
func (p *Pool) Claim(ctx context.Context, c automation.Caller, stream string, claim automation.Claim) (*automation.Work, error) {
	timeout := time.NewTimer(min(seconds(claim.Wait), automation.MaxWait*time.Second))
	defer timeout.Stop()
	for {
		p.mu.Lock()
		newOffer := p.newOffer
		p.mu.Unlock()
		select {
		case p.claims <- struct{}{}:
		case <-p.stopped:
			return nil, store.ErrClosed
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		work, err := p.assign(ctx, c, store.Ref{Space: c.Space, Name: stream}, claim)
		<-p.claims
		if work != nil || err != nil {
			return work, err
		}
		select {
		case <-newOffer:
		case <-timeout.C:
			return nil, nil
		case <-p.stopped:
			return nil, store.ErrClosed
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// assign leases the oldest due run of a stream to a worker. It returns nil if there is
// none.
func (p *Pool) assign(ctx context.Context, c automation.Caller, ref store.Ref, claim automation.Claim) (*automation.Work, error) {
	for {
		list, err := p.offered(ctx, ref, claim.Rules)
		if err != nil {
			return nil, err
		}
		conflict := false // another worker won or a run expired, and unlisted runs may remain
		for i := range list {
			work, err := p.lease(ctx, c, &list[i], claim)
			if cause.Has[*store.StaleError](err) || errors.Is(err, errExpired) {
				conflict = true
				continue
			}
			if work != nil || err != nil {
				return work, err
			}
		}
		if !conflict {
			return nil, nil
		}
	}
}

// offered returns the due runs for workers, oldest first.
func (p *Pool) offered(ctx context.Context, ref store.Ref, names []string) (list []store.RuleRun, err error) {
	for key, count := range p.offersIn(ref, names) {
		due, err := p.dueRuns(ctx, key, claimCandidates)
		if err != nil {
			return nil, err
		}
		list = append(list, due...)
		p.mu.Lock()
		if len(due) == 0 && p.offers[key] == count {
			delete(p.offers, key)
		}
		p.mu.Unlock()
	}
	slices.SortFunc(list, func(a, b store.RuleRun) int { return cmp.Compare(a.Number, b.Number) })
	return list, nil
}

// offersIn returns the offers in a stream, filtered by rule name unless names is empty.
func (p *Pool) offersIn(ref store.Ref, names []string) map[ruleStream]uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	offers := make(map[ruleStream]uint64)
	for key, count := range p.offers {
		if key.Ref == ref && (len(names) == 0 || slices.Contains(names, key.rule)) {
			offers[key] = count
		}
	}
	return offers
}

// lease starts an attempt for a worker. It returns nil if the rule no longer uses
// workers, errExpired if it skipped the run, and a *store.StaleError if another worker
// took the run.
func (p *Pool) lease(ctx context.Context, c automation.Caller, listed *store.RuleRun, claim automation.Claim) (*automation.Work, error) {
	rule, archived, err := p.rule(ctx, ruleStreamOf(listed))
	if err != nil || archived || rule == nil || !rule.Enabled || rule.Then.Name != actions.Worker {
		return nil, err
	}
	if expiryReason(listed, rule, p.now()) != "" {
		if err := p.skipExpired(ctx, ruleStreamOf(listed), []store.RuleRun{*listed}); err != nil {
			return nil, err
		}
		return nil, errExpired
	}

	run, err := p.store.RuleRun(ctx, listed.Ref, listed.ID)
	if err != nil {
		return nil, err
	}
	work, err := p.loadWork(ctx, &run, rule) // before the lease, so that an error leaves the run unclaimed
	if err != nil {
		return nil, err
	}
	lease := defaultLease
	if claim.Lease > 0 {
		lease = min(max(seconds(claim.Lease), minLease), maxLease)
	}
	now := p.now()
	next := run
	event, err := begin(&next, now, now.Add(lease), leaseLabel(claim.Worker, lease))
	if err != nil {
		return nil, err
	}
	r := runUpdate(&run, &next, event)
	r.Runs[0].Was = listed.Epoch
	done, err := p.store.UpdateAutomation(ctx, r)
	if err != nil {
		return nil, err
	}
	next.UpdatedAt = done.At
	p.watchLease(next.Lease)
	work.Run, work.Epoch, work.LeaseUntil = c.ShowRun(next), uint64(lastAttempt(&next).Number), next.Lease.UTC()
	return work, nil
}

// loadWork loads the inputs that a worker needs for a run.
func (p *Pool) loadWork(ctx context.Context, run *store.RuleRun, rule *rules.Rule) (*automation.Work, error) {
	params, err := automation.PlainJSON(rule.Then.Params)
	if err != nil {
		return nil, fmt.Errorf("encoding parameters of rule %.100q: %w", run.Rule, err)
	}
	matched, err := actions.Matched(ctx, p.store, *run)
	if err != nil {
		return nil, err
	}
	work := &automation.Work{
		Params: params, Events: make([]automation.Envelope, len(matched)), Checkpoint: json.RawMessage("null"),
		Idempotency: actions.Key(run, rule),
	}
	for i, text := range matched {
		if err := json.Unmarshal(text, &work.Events[i]); err != nil {
			return nil, fmt.Errorf("decoding event of run %.100q: %w", run.ID, err)
		}
	}
	if run.Checkpoints > 0 {
		var responses automation.Responses // of the steps that the rule had before it used workers
		if err := responses.AddVersions(ctx, p.store, run); err != nil {
			return nil, err
		}
		work.Checkpoint = responses.HideCheckpoint(run.Checkpoint)
	}
	return work, nil
}

// lastAttempt returns the latest attempt. The run must have one.
func lastAttempt(run *store.RuleRun) *store.Attempt { return &run.Attempts[len(run.Attempts)-1] }

// leaseLabel names the worker and the lease duration. It is stored as the reason of a
// running attempt, so that it survives a restart and is visible to users.
func leaseLabel(worker string, lease time.Duration) string {
	return runText(fmt.Sprintf("worker %.256s", worker)) + ", " + lease.String()
}

// leaseOf parses the lease duration from an attempt's leaseLabel.
func leaseOf(a *store.Attempt) time.Duration {
	lease, err := time.ParseDuration(a.Reason[strings.LastIndexByte(a.Reason, ' ')+1:])
	if err != nil {
		return defaultLease
	}
	return lease
}

// seconds returns a number of seconds as a duration, up to an hour.
func seconds(n float64) time.Duration {
	return time.Duration(max(0, min(n, maxLease.Seconds())) * float64(time.Second))
}
