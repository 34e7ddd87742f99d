package engine

import (
	"context"
	"fmt"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/store"
)

// appendDue sets v.next to the earliest deadline and appends rule_due if it has passed, or
// if the stream's lead must be recorded.
func (v *evaluator) appendDue(ctx context.Context) (appended bool, err error) {
	v.engine.Resume(ctx) // the host may have slept during the evaluation
	v.next = never
	var first *activeRule
	wall := v.engine.now()
	now := v.clock.Time(wall, time.Now()).UnixMicro()
	v.lead.Store(now - wall.UnixMicro())
	for _, m := range v.synced.timed {
		if m.state.earliest <= now { // due or unknown
			if err := m.state.refreshEarliest(); err != nil {
				return false, fmt.Errorf("reading deadlines: %w", err)
			}
		}
		if m.state.earliest < v.next {
			v.next, first = m.state.earliest, m
		}
	}
	if v.next > now {
		first = v.needsLead(wall)
	}
	if first == nil {
		return false, nil
	}
	event, err := dueEvent(v.ref.Name, first.Name, min(v.next, now))
	if err != nil {
		return false, err
	}
	_, err = v.engine.store.UpdateAutomation(ctx, store.AutomationUpdate{
		Ref: v.ref, Revision: v.set.revision, Stream: &store.StreamProgress{Was: v.cursor, Now: v.cursor}, Events: []store.ReservedEvent{event},
	})
	if err != nil {
		return false, fmt.Errorf("appending rule_due for rule %.100q: %w", first.Name, err)
	}
	v.clock.Wall = wall
	v.clock.Mono = time.Now()
	return true, nil
}

// needsLead returns a rule that measures time if the wall clock was set back since the
// latest event, or nil. Only a write tells the store the stream's lead. Without it, the
// silence would not count across a restart, or once the wall clock passes that event.
func (v *evaluator) needsLead(wall time.Time) *activeRule {
	if v.clock.Wall.Sub(wall) <= clock.Tolerance {
		return nil
	}
	for _, m := range v.synced.members {
		if !m.state.stateless {
			return m
		}
	}
	return nil
}

// observeTime records the timestamp of an event, in Unix microseconds.
func (v *evaluator) observeTime(ts int64) {
	if at := time.UnixMicro(ts); at.After(v.clock.Last) {
		v.clock = clock.Stream{Last: at, Wall: v.engine.now(), Mono: time.Now()}
	}
}

// wallTime converts a deadline from stream time to the wall clock. Both are in Unix
// microseconds. It does not need v.mu.
func (v *evaluator) wallTime(deadline int64) int64 {
	if deadline == never {
		return never
	}
	return deadline - v.lead.Load()
}
