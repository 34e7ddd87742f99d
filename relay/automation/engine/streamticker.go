package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// maxTicks limits the ticks per commit.
const maxTicks = maxBatch

// scheduler is the actor of tick events.
var scheduler = automation.Actor{Kind: automation.System, Name: "scheduler"}

// tickType is the type of tick events; see [automation.ReservedEvents].
const tickType = "tick"

// streamTicker writes the ticks of all schedules of one stream in the order of their times.
// After an error all of them wait, so that no tick overtakes an earlier tick.
type streamTicker struct {
	store.Ref
	tables []*timetable // by schedule name

	err      error     // error of the last attempt
	stale    bool      // err is due to a schedule change
	disabled bool      // err is due to an opaque stream
	retryAt  time.Time // monotonic clock
	backoff  wake.Backoff
}

// scheduleStep moves a timetable to a new time.
type scheduleStep struct {
	table *timetable
	at    time.Time
	tick  bool // false if the schedule only starts or restarts at that time
}

// ready reports whether tick has work to do.
func (t *streamTicker) ready(now time.Time) bool {
	switch {
	case t.disabled:
		return false
	case t.err != nil:
		return time.Until(t.retryAt) <= 0
	}
	return slices.ContainsFunc(t.tables, func(m *timetable) bool { return m.ready(now) })
}

// tick publishes the due ticks. After the clock is set back, the store drops repeated
// ticks by their ID.
func (t *streamTicker) tick(ctx context.Context, s Store, now time.Time) error {
	var steps []scheduleStep
	for _, m := range t.tables {
		if m.ready(now) {
			steps = append(steps, m.dueSteps(now)...)
		}
	}
	slices.SortStableFunc(steps, func(a, b scheduleStep) int { return a.at.Compare(b.at) })

	for batch := range slices.Chunk(steps, maxTicks) {
		if err := t.write(ctx, s, batch); err != nil {
			return fmt.Errorf("writing ticks of schedule %.100q: %w", batch[0].table.spec.Name, err)
		}
	}
	return nil
}

// write commits ticks together with the new times of their schedules.
func (t *streamTicker) write(ctx context.Context, s Store, steps []scheduleStep) (err error) {
	var tables []*timetable
	var ticks []store.ReservedEvent
	last := make(map[*timetable]time.Time)
	for _, step := range steps {
		if last[step.table].IsZero() {
			tables = append(tables, step.table)
		}
		last[step.table] = step.at
		if !step.tick {
			continue
		}

		name := step.table.spec.Name
		reserved, err := automation.NewReservedEvent(t.Name, scheduler, tickType, automation.Tick{Schedule: name, At: step.at.UTC()}, "", nil)
		if err != nil {
			return err
		}
		reserved.ID = rules.TickID(name, step.at)
		ticks = append(ticks, reserved)
	}

	updates := make([]store.AutomationUpdate, len(tables))
	for i, m := range tables {
		updates[i] = store.AutomationUpdate{Ref: t.Ref, Schedule: m.change(last[m])}
	}
	updates[len(updates)-1].Events = ticks

	if len(updates) > 1 {
		_, err = s.UpdateAutomations(ctx, updates)
	} else {
		_, err = s.UpdateAutomation(ctx, updates[0])
	}
	if err != nil {
		return err
	}

	for i, m := range tables {
		m.advance(last[m], updates[i].Schedule)
	}
	return nil
}
