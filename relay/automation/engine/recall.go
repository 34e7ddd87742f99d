package engine

import (
	"context"
	"time"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Limits of recallWarnings. They keep the first status quick, and let a rare fault be forgotten.
const (
	maxRecalledEvents = 5000
	maxRecalledAge    = 7 * 24 * time.Hour
)

// recallWarnings adds recent events to a rule's warnings, once. Otherwise a restart or an edit would
// hide a state's warning until the next report, which a sensor may send only at a change. And the
// first event of another device would make the fields of a right rule look wrong.
//
// The same scan serves the stream's other rules in set, because a list asks for them next.
func (e *Engine) recallWarnings(ctx context.Context, ref store.Ref, v *version, set *ruleset) {
	if !v.needsRecall(ref.Name) {
		return
	}

	e.recallMu.Lock()
	defer e.recallMu.Unlock()

	var pending []*version
	for _, other := range set.streams[ref.Name] {
		if other.needsRecall(ref.Name) {
			pending = append(pending, other)
		}
	}

	stream, err := e.store.Stream(ctx, ref)
	if err == nil && stream.Kind == store.Events {
		e.recallAll(ctx, stream, pending)
	}
	if ctx.Err() != nil {
		return // the next status tries again
	}

	for _, done := range pending {
		done.statusIn(ref.Name).warningsRecalled.Store(true)
	}
}

// needsRecall reports whether earlier events of a stream can still change the rule's warning.
func (v *version) needsRecall(stream string) bool {
	if !v.active() {
		return false
	}

	status := v.statusIn(stream)
	if status.warningsRecalled.Load() {
		return false
	}

	_, refutable := status.warnings.latest()
	return refutable || v.isState()
}

// recallAll shows the recent events to rules. If their common scan fails or exceeds a limit, each
// half of the rules gets its own scan, so that no rule loses events to another rule.
func (e *Engine) recallAll(ctx context.Context, stream store.Stream, list []*version) {
	err := e.recallTogether(ctx, stream, list)
	if err == nil || len(list) == 1 || ctx.Err() != nil {
		return // the evaluator reports unreadable events
	}

	half := len(list) / 2
	e.recallAll(ctx, stream, list[:half])
	e.recallAll(ctx, stream, list[half:])
}

// recallTogether shows the recent events to rules in one scan. The rules share the limits of one
// scan and of one simulation.
func (e *Engine) recallTogether(ctx context.Context, stream store.Stream, list []*version) error {
	if len(list) == 0 {
		return nil
	}

	from := stream.Head - min(stream.Head, maxRecalledEvents)
	history := historyReader{store: e.store, installs: make(map[int64]*installSearch)}
	recalls := make([]recall, len(list))
	for i, v := range list {
		start, err := history.start(ctx, stream, v)
		if err != nil {
			return err
		}
		recalls[i] = recall{
			sim:   simulation{version: v, progress: v.spec.Begin(from), maxDepth: rules.NoDepth},
			log:   &v.statusIn(stream.Name).warnings,
			start: start.Cursor,
		}
	}

	oldest := e.now().Add(-maxRecalledAge).UnixMicro()
	sc := scanner{store: e.store, ref: stream.Ref}
	return sc.scan(ctx, from, stream.Head, func(event *envelope) error {
		if event.TS < oldest {
			return nil
		}

		size := 0
		for i := range recalls {
			if err := recalls[i].add(event); err != nil {
				return err
			}

			size += recalls[i].sim.memory.growth
			if size > maxSimulationState {
				return errBudgetExceeded
			}
		}
		return nil
	})
}

// recall is one rule's simulation of recent events.
type recall struct {
	sim   simulation
	log   *warningLog
	start uint64 // the position after which the rule has started
}

// add evaluates an event and logs the outcome. Some events can only refute a warning: those before
// the rule's start, and all events of a rule that is not a state.
func (r *recall) add(event *envelope) error {
	outcome, err := r.sim.step(event)
	if !r.sim.isState() || event.Seq <= r.start {
		outcome.Diagnostics.Warning = ""
		outcome.Diagnostics.WrongType = ""
	}
	r.log.add(event, &outcome)
	return err
}
