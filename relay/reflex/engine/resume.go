package engine

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hearth/internal/clock"
	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// resumeTimeout limits how long a stalled store delays the callers of Resume.
const resumeTimeout = 10 * time.Second

// Resume gives jobs their grace period if the engine has just started or the host has slept.
// Otherwise it returns at once. Call it before publishing, because any event fires the absences
// that are due.
func (e *Engine) Resume(ctx context.Context) {
	e.resumeMu.Lock()
	defer e.resumeMu.Unlock()

	// The ticker calls at least every maxSleep.
	if e.now().Sub(e.lastAwake) > maxSleep+clock.Tolerance {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), resumeTimeout)
		defer cancel()
		if err := e.markResumed(ctx); err != nil {
			e.logger.Warn("jobs get no grace period", slog.Any("error", err))
		}
	}
	e.lastAwake = e.now()
}

// markResumed marks the end of a downtime in each stream in which that can postpone a deadline.
func (e *Engine) markResumed(ctx context.Context) error {
	list, _, err := e.store.Rules(ctx, "")
	if err != nil {
		return err
	}

	var errs []error
	marked := make(map[store.Ref]bool)
	for _, r := range list {
		spec, archived, err := e.Rule(ctx, r.Space, r.Name)
		if err != nil || archived || !spec.Enabled { // Run reports the error
			continue
		}
		if p, _ := spec.When.Pattern.(rules.Absence); !p.FromSave {
			continue
		}
		for _, name := range spec.Streams {
			if ref := (store.Ref{Space: r.Space, Name: name}); !marked[ref] {
				marked[ref], err = e.markIfNear(ctx, ref, r.Name)
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

// markIfNear appends the rule_due event that ends a downtime, if the rule's deadline has passed
// or is near.
func (e *Engine) markIfNear(ctx context.Context, ref store.Ref, rule string) (marked bool, err error) {
	due, err := e.store.DueStates(ctx, ref, rule, e.now().Add(rules.GraceMargin), 1)
	if err != nil || len(due) == 0 {
		return false, err
	}

	event := reflex.RuleDue{Rule: rule, At: due[0].Deadline.UTC(), Resumed: true}
	fact, err := reflex.NewReservedEvent(ref.Name, reactor, ruleDue, event, "", nil)
	if err != nil {
		return false, err
	}
	_, err = e.store.React(ctx, store.Reaction{Ref: ref, Facts: []store.Fact{fact}})
	return err == nil, err
}
