package runs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"hearth/relay/automation/actions"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// errNextStep ends an attempt between two steps; see [attempt.save].
var errNextStep = &actions.Failure{Reason: "requeued", Err: errors.New("the alert was delivered, and the next step waits for its turn")}

// usesQueues reports whether a rule's waiting alerts leave the order of their scope. A rule
// with its own policy for retries or dead letters keeps that order.
func usesQueues(rule *rules.Rule) bool { return !rule.SetsRetry() && !blocks(rule) }

// waitForChannel decides whether and when to retry a run whose alert waits for a channel.
func (p *Pool) waitForChannel(run *store.RuleRun, failure *actions.Failure) (retry bool, delay time.Duration) {
	if !outbox.DeliveryOf(run).Failed() && failure != errKilled {
		// The alert was not sent. The outbox wakes the run when it is first in its queue.
		run.Tried--
		p.outbox.Probe(run.Ref, run.Rule)
		return true, outbox.MaxWait
	}
	delay, expired := p.outbox.Backoff(run)
	return !expired, delay
}

// setDelivery stores the progress of a failed attempt's alert in its run. d is zero if the
// attempt failed before or without an alert, so the run no longer waits for a channel.
func setDelivery(run *store.RuleRun, rule *rules.Rule, d outbox.Delivery) {
	stored := outbox.DeliveryOf(run)
	if d.AlertID == "" {
		d = stored.WithoutWaiting()
	}
	if stored.Waiting() && len(d.Undelivered()) == 0 && rule != nil && !rule.SetsRetry() {
		run.Tried = 1 // the wait does not use up the attempts for other failures
	}
	run.Output = d.Output()
}

// detach moves a run with a slow channel from the order of its scope to the outbox, so
// that the next alert reaches the desktop and the other channels.
func (a *attempt) detach(d outbox.Delivery) {
	err := a.tryUpdate(func(run *store.RuleRun) (store.ReservedEvent, error) {
		run.Output = d.Output()
		run.Ordered = false
		return store.ReservedEvent{}, nil
	})
	if err != nil {
		return // the next run waits for the response
	}

	p := a.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.busy[a.slot] == a {
		delete(p.busy, a.slot)
		a.slot.scope = ""
		a.slot.id = a.id
		p.busy[a.slot] = a
	}
	p.enqueue(a.queue)
	p.signal()
}

// loadAlerts fills the outbox with the alerts that were waiting when the relay stopped.
func (p *Pool) loadAlerts(ctx context.Context) error {
	if p.alertsLoaded {
		return nil
	}
	list, err := p.store.UnfinishedRuns(ctx)
	if err != nil {
		return fmt.Errorf("finding waiting alerts: %w", err)
	}
	for _, unfinished := range list {
		err := p.loadAlertsOf(ctx, ruleStream{unfinished.Ref, unfinished.Rule})
		if err != nil && !isPermanent(err) {
			return fmt.Errorf("finding waiting alerts of rule %.100q: %w", unfinished.Rule, err)
		}
	}
	p.outbox.ProbeAll()
	p.alertsLoaded = true
	return nil
}

func (p *Pool) loadAlertsOf(ctx context.Context, key ruleStream) error {
	var alerts []store.RuleRun
	filter := store.RunFilter{Rule: key.rule, Status: []store.RunStatus{store.Running, store.Retrying}}
	for {
		page, err := p.store.RuleRuns(ctx, key.Ref, filter, updateBatchSize)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			break
		}
		filter.Before = page[len(page)-1].Number
		alerts = append(alerts, slices.DeleteFunc(page, func(run store.RuleRun) bool { return run.Output == nil })...)
	}

	for i := range slices.Backward(alerts) {
		p.outbox.Track(&alerts[i], p.now())
	}
	return nil
}

// wakeAlerts moves up the next attempt of each run whose turn has come.
func (p *Pool) wakeAlerts(ctx context.Context) error {
	for _, w := range p.outbox.Wakeups(p.now()) {
		rule, _, err := p.rule(ctx, ruleStream{w.Ref, w.Rule})
		if err != nil {
			return fmt.Errorf("looking up rule %.100q: %w", w.Rule, err)
		}
		if w.Probe && (rule == nil || rule.SetsRetry()) {
			continue // a probe would use up one of its attempts
		}

		run, err := p.retryAt(ctx, w.Ref, w.ID, w.At)
		switch {
		case errors.Is(err, errUnchanged):
			p.outbox.Track(&run, p.now())
		case isPermanent(err) && !errors.Is(err, store.ErrClosed):
			p.logger.Warn("waking an alert failed", slog.String("rule", w.Rule), slog.String("run", w.ID), slog.Any("error", err))
			p.outbox.Forget(w.Ref, w.Rule)
		case err != nil:
			return fmt.Errorf("waking an alert of rule %.100q: %w", w.Rule, err)
		}
	}
	return nil
}
