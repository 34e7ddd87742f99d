package runs

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hearth/relay/automation/actions"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// dueBatchSize is the number of due runs read per rule. It exceeds maxRunsPerRule because
// runs that are just starting can still be listed.
const dueBatchSize = 2 * maxRunsPerRule

// forever is later than any start time.
var forever = time.UnixMicro(1 << 60)

// ruleStream identifies a rule in a stream.
type ruleStream struct {
	store.Ref
	rule string
}

// slotKey identifies a slot that admits one attempt at a time: the scope of an ordered
// run, or else the run itself.
type slotKey struct {
	ruleStream
	scope string
	id    string
}

func ruleStreamOf(run *store.RuleRun) ruleStream { return ruleStream{run.Ref, run.Rule} }

func slotOf(run *store.RuleRun) slotKey {
	if run.Ordered {
		return slotKey{ruleStream: ruleStreamOf(run), scope: run.ScopeKey}
	}
	return slotKey{ruleStream: ruleStreamOf(run), id: run.ID}
}

// ruleQueue holds the due runs of a rule in a stream. It is removed when idle.
type ruleQueue struct {
	ruleStream
	running     int             // actions that have not returned
	due         []store.RuleRun // read from the store but not started
	more        bool            // the store may have more due runs
	queued      bool            // in Pool.ready
	dispatching bool            // being dispatched
	cancelling  bool            // cancelArchived is in progress
}

// scanIfNeeded enqueues the rules with due runs if there may be new ones.
func (p *Pool) scanIfNeeded(ctx context.Context) error {
	now := p.now()
	p.mu.Lock()
	needed := p.needScan || !p.next.IsZero() && !p.next.After(now)
	if needed {
		p.needScan, p.next = false, time.Time{}
	}
	p.mu.Unlock()
	if !needed {
		return nil
	}
	if err := p.scan(ctx, now); err != nil {
		p.mu.Lock()
		p.needScan = true
		p.mu.Unlock()
		return fmt.Errorf("finding due runs: %w", err)
	}
	return nil
}

func (p *Pool) scan(ctx context.Context, now time.Time) error {
	list, _, err := p.store.DueRuns(ctx, store.Due{At: forever, Each: 1})
	if err != nil {
		return err
	}
	for i := range list {
		first := &list[i] // the rule's earliest run
		key := ruleStreamOf(first)
		rule, archived, err := p.rule(ctx, key)
		if err != nil {
			return err
		}
		if archived {
			p.cancelArchived(ctx, key)
			continue
		}
		if prolongsEnds(rule) {
			err := p.wakeEnds(ctx, key)
			if err != nil && !isPermanent(err) { // a corrupt stream must not stall the others
				return err
			}
		}

		p.mu.Lock()
		if first.NextAttemptAt.After(now) && !clockSetBack(first, now) {
			p.wakeAt(first.NextAttemptAt)
		} else {
			p.enqueue(p.queueFor(key))
		}
		p.mu.Unlock()
	}
	return nil
}

// dueRuns returns up to limit due runs of a rule and schedules a wake-up for the next
// one.
func (p *Pool) dueRuns(ctx context.Context, key ruleStream, limit int) (list []store.RuleRun, err error) {
	now := p.now()
	due := store.Due{At: now, Each: limit, Ref: key.Ref, Rule: key.rule}
	list, next, err := p.store.DueRuns(ctx, due)
	if err == nil && len(list) == 0 && !next.IsZero() {
		due.At, due.Each = next, 1
		if list, _, err = p.store.DueRuns(ctx, due); err == nil && len(list) > 0 && clockSetBack(&list[0], now) {
			due.At, due.Each = forever, limit
			list, _, err = p.store.DueRuns(ctx, due)
		}
		list = slices.DeleteFunc(list, func(run store.RuleRun) bool { return !clockSetBack(&run, now) })
	}
	if err != nil {
		return nil, fmt.Errorf("finding due runs of rule %.100q: %w", key.rule, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wakeAt(next)
	return list, nil
}

// clockSetBack reports whether the run's last update is in the future. Such a run starts
// immediately, because it could otherwise wait hours too long.
func clockSetBack(run *store.RuleRun, now time.Time) bool {
	return run.UpdatedAt.After(now.Add(maxSleep))
}

// queueFor returns the queue of a rule, creating it if needed. p.mu must be held.
func (p *Pool) queueFor(key ruleStream) *ruleQueue {
	q := p.queues[key]
	if q == nil {
		q = &ruleQueue{ruleStream: key}
		p.queues[key] = q
	}
	return q
}

// enqueue adds q to the ready list. p.mu must be held.
func (p *Pool) enqueue(q *ruleQueue) {
	if !q.queued {
		q.queued = true
		p.ready = append(p.ready, q)
	}
}

// removeIfIdle removes q if it has no work. p.mu must be held.
func (p *Pool) removeIfIdle(q *ruleQueue) {
	if !q.queued && !q.dispatching && !q.cancelling && q.running == 0 {
		delete(p.queues, q.ruleStream)
	}
}

// wakeAt schedules a scan, unless at is zero. p.mu must be held.
func (p *Pool) wakeAt(at time.Time) {
	if !at.IsZero() && (p.next.IsZero() || at.Before(p.next)) {
		p.next = at
		p.signal() // shorten the current sleep
	}
}

// nextReady returns the next queue to dispatch, or nil if there is none or the pool is
// full. A queue at its limit is skipped until one of its actions returns.
func (p *Pool) nextReady() *ruleQueue {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.ready) > 0 && len(p.busy) < maxRuns {
		q := p.ready[0]
		p.ready, q.queued = p.ready[1:], false
		if q.running < maxRunsPerRule && !q.cancelling {
			q.dispatching = true
			return q
		}
		q.more = true
	}
	return nil
}

// dispatch starts, offers or cancels the runs of a queue, depending on its rule.
func (p *Pool) dispatch(ctx context.Context, q *ruleQueue) error {
	rule, archived, err := p.rule(ctx, q.ruleStream)
	switch {
	case err != nil:
		return fmt.Errorf("looking up rule %.100q: %w", q.rule, err)
	case archived:
		p.cancelArchived(ctx, q.ruleStream)
	case rule == nil || !rule.Enabled:
		// The runs wait until the rule changes.
	case rule.Then.Name == actions.Worker:
		p.offer(q.ruleStream)
	default:
		err = p.startRuns(ctx, q, rule)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if q.dispatching = false; err != nil {
		p.enqueue(q)
	}
	p.removeIfIdle(q)
	return err
}

// startRuns starts as many runs of q as the limits allow.
func (p *Pool) startRuns(ctx context.Context, q *ruleQueue, rule *rules.Rule) error {
	p.mu.Lock()
	cached := len(q.due) > 0
	p.mu.Unlock()
	if !cached {
		list, err := p.dueRuns(ctx, q.ruleStream, dueBatchSize)
		if err != nil {
			return err
		}
		more := len(list) == dueBatchSize

		list, err = p.withoutHeld(ctx, rule, list)
		if err != nil {
			return err
		}
		p.mu.Lock()
		q.due, q.more = list, more
		p.mu.Unlock()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(q.due) > 0 && len(p.busy) < maxRuns && q.running < maxRunsPerRule {
		a := &attempt{pool: p, queue: q, rule: rule, run: q.due[0], id: q.due[0].ID, slot: slotOf(&q.due[0])}
		q.due = q.due[1:]
		if p.busy[a.slot] != nil {
			q.more = true // already starting, or waiting for the slot
			continue
		}
		p.busy[a.slot] = a
		q.running++
		var attemptCtx context.Context
		attemptCtx, a.cancel = context.WithCancelCause(ctx)
		p.wg.Go(func() { a.execute(attemptCtx) })
	}
	if len(q.due) > 0 {
		p.enqueue(q)
	}
	return nil
}

// actionDone frees a slot of the rule after an action returns.
func (p *Pool) actionDone(q *ruleQueue) {
	p.mu.Lock()
	defer p.mu.Unlock()
	q.running--
	if q.running == 0 && len(q.due) > 0 {
		q.due, q.more = nil, true // a queue without running actions caches no runs
	}
	if len(q.due) > 0 || q.more {
		p.enqueue(q)
		p.signal()
	}
	p.removeIfIdle(q)
}

// startFailed frees the slot of a run that could not start. If tryOthers is set, the
// queue continues.
func (p *Pool) startFailed(q *ruleQueue, tryOthers bool) {
	p.mu.Lock()
	if q.more = tryOthers; !tryOthers {
		q.due = nil
	}
	p.mu.Unlock()
	p.actionDone(q)
}

// attemptDone frees the attempt's slot. next is the retry time, or zero. again reports
// that other runs may have become due.
func (p *Pool) attemptDone(a *attempt, next time.Time, again bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.busy, a.slot)
	p.wakeAt(next)
	if q := p.queues[a.queue.ruleStream]; again || q != nil && q.more {
		p.enqueue(p.queueFor(a.queue.ruleStream))
	}
	p.signal()
}

// setWriteError records or clears the commit error of an attempt.
func (p *Pool) setWriteError(a *attempt, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		delete(p.writeErrors, a)
	} else {
		p.writeErrors[a] = err
	}
}

// attempt returns the attempt of a run in this process, or nil.
func (p *Pool) attempt(run *store.RuleRun) *attempt {
	p.mu.Lock()
	defer p.mu.Unlock()
	// An alert changes its slot when it leaves the order of its scope.
	key := ruleStreamOf(run)
	for _, slot := range []slotKey{{ruleStream: key, id: run.ID}, {ruleStream: key, scope: run.ScopeKey}} {
		if a := p.busy[slot]; a != nil && a.id == run.ID {
			return a
		}
	}
	return nil
}
