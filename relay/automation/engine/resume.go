package engine

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// resumeTimeout limits how long a stalled store delays the callers of Resume.
const resumeTimeout = 10 * time.Second

// Resume gives rules their grace period if the engine has just started, the host has slept, or
// [Engine.NoteLostEvent] was called. Otherwise it returns at once. Call it before publishing,
// because any event fires the deadlines that are due.
func (e *Engine) Resume(ctx context.Context) {
	e.resumeMu.Lock()
	defer e.resumeMu.Unlock()

	// The ticker calls at least every maxSleep.
	slept := e.now().Sub(e.lastAwake) > maxSleep+clock.Tolerance
	if slept || e.lostEvent {
		e.lostEvent = !e.endDowntime(ctx, func(name string) bool { return name != automation.RelayStream })
	}

	// A nearly full disk still takes system events, so a mark for each lost event would fill it.
	if slept && !e.endDowntime(ctx, func(name string) bool { return name == automation.RelayStream }) {
		return
	}
	e.lastAwake = e.now()
}

// endDowntime calls markResumed. It returns false if the disk is full, so that the downtime continues.
func (e *Engine) endDowntime(ctx context.Context, include func(stream string) bool) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), resumeTimeout)
	defer cancel()

	err := e.markResumed(ctx, include)
	if _, full := errors.AsType[*store.FullError](err); full {
		return false
	}
	if err != nil {
		e.logger.Warn("rules get no grace period", slog.Any("error", err))
	}
	return true
}

// NoteLostEvent tells the engine that the store could not accept an event, which counts as downtime.
func (e *Engine) NoteLostEvent() {
	e.resumeMu.Lock()
	defer e.resumeMu.Unlock()
	e.lostEvent = true
}

// markResumed marks the end of a downtime in each included stream in which that can postpone a deadline.
func (e *Engine) markResumed(ctx context.Context, include func(stream string) bool) error {
	list, _, err := e.store.Rules(ctx, "")
	if err != nil {
		return err
	}

	var errs []error
	marked := make(map[store.Ref]bool)
	for _, r := range list {
		spec, archived, err := e.Rule(ctx, r.Space, r.Name)
		if err != nil || archived || !spec.HasGrace() { // Run reports the error
			continue
		}
		for _, name := range spec.Streams {
			if ref := (store.Ref{Space: r.Space, Name: name}); include(name) && !marked[ref] {
				marked[ref], err = e.markStream(ctx, ref, spec)
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

// markStream appends the rule_due event that ends a downtime. The stored deadlines cannot tell
// whether a rule needs it, because the rule may not have evaluated the latest events. An enabled
// job is the exception, because events only postpone its deadline.
func (e *Engine) markStream(ctx context.Context, ref store.Ref, rule *rules.Rule) (marked bool, err error) {
	due, err := e.store.DueStates(ctx, ref, rule.Name, e.now().Add(rules.GraceMargin), 1)
	if err != nil {
		return false, err
	}

	event := automation.RuleDue{Rule: rule.Name, At: e.now().UTC(), Resumed: true}
	absence, _ := rule.When.Pattern.(rules.Absence)
	switch {
	case len(due) > 0:
		event.At = due[0].Deadline.UTC()
	case absence.FromSave && rule.Enabled:
		return false, nil
	}

	stream, err := e.store.Stream(ctx, ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); missing {
		return false, nil
	}
	if err != nil || stream.Kind != store.Events {
		return false, err
	}

	reserved, err := automation.NewReservedEvent(ref.Name, reactor, ruleDue, event, "", nil)
	if err != nil {
		return false, err
	}
	_, err = e.store.UpdateAutomation(ctx, store.AutomationUpdate{Ref: ref, Events: []store.ReservedEvent{reserved}})
	return err == nil, err
}
