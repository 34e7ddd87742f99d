package engine

import (
	"context"
	"fmt"
	"time"

	"hearth/relay/store"
)

// appendDue sets v.next to the earliest deadline and appends rule_due if it has passed.
func (v *evaluator) appendDue(ctx context.Context) (appended bool, err error) {
	v.next = never
	var first *activeRule
	now := v.clock()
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
		return false, nil
	}
	event, err := dueEvent(v.ref.Name, first.Name, v.next)
	if err != nil {
		return false, err
	}
	_, err = v.engine.store.React(ctx, store.Reaction{
		Ref: v.ref, Revision: v.set.revision, Stream: &store.StreamProgress{Was: v.cursor, Now: v.cursor}, Facts: []store.Fact{event},
	})
	if err != nil {
		return false, fmt.Errorf("appending rule_due for rule %.100q: %w", first.Name, err)
	}
	return true, nil
}

// observeTime records the timestamp of an event.
func (v *evaluator) observeTime(ts int64) {
	if ts >= v.latest {
		v.latest, v.latestSeen = ts, time.Now()
	}
}

// clock returns the stream time in Unix microseconds, normally the wall clock. If that
// was set back, time advances from the newest event at half speed, as in the store.
func (v *evaluator) clock() int64 {
	now := v.engine.now().UnixMicro()
	if now < v.latest {
		now = v.latest + time.Since(v.latestSeen).Microseconds()/2
	}
	return now
}
