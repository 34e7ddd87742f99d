package engine

import (
	"context"
	"fmt"
	"time"

	"hearth/internal/clock"
	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// maxTicks limits the ticks per commit.
const maxTicks = maxBatch

// scheduler is the actor of tick events.
var scheduler = reflex.Actor{Kind: reflex.System, Name: "scheduler"}

// tickType is the type of tick events; see [reflex.ReservedEvents].
const tickType = "tick"

// timetable is the state of one schedule in one stream.
type timetable struct {
	store.Ref
	spec   *rules.Schedule
	stored time.Time // last tick or start time in the store; zero before the start
	peak   time.Time // highest value of stored before the clock was set back
	next   time.Time // next tick; zero if there is none

	err      error         // error of the last attempt
	stale    bool          // err is due to a schedule change
	disabled bool          // err is due to an opaque stream
	retryAt  time.Time     // monotonic clock
	backoff  time.Duration // current retry delay
}

// ready reports whether tick has work to do.
func (m *timetable) ready(now time.Time) bool {
	switch {
	case m.disabled:
		return false
	case m.err != nil:
		return time.Until(m.retryAt) <= 0
	}
	return m.stored.IsZero() || m.clockSetBack(now) || !m.next.IsZero() && !m.next.After(now)
}

// clockSetBack reports whether the clock was set back far enough to delay the next tick.
func (m *timetable) clockSetBack(now time.Time) bool { return m.stored.Sub(now) > m.spec.Every.Time() }

// clockReturned reports whether a clock that was set back has jumped forward past the
// peak. The ticks before the peak were not missed.
func (m *timetable) clockReturned(now time.Time) bool {
	return m.stored.Before(m.peak) && !now.Before(m.peak) && now.Sub(m.next) > clock.Tolerance
}

// tick publishes the due ticks. After the clock is set back, the store drops repeated
// ticks by their ID.
func (m *timetable) tick(ctx context.Context, s Store, now time.Time) error {
	if m.stored.IsZero() {
		if err := m.write(ctx, s, now, nil); err != nil {
			return err
		}
	}
	if m.clockSetBack(now) {
		// Store the earlier time, or each restart would begin the schedule anew.
		if m.stored.After(m.peak) {
			m.peak = m.stored
		}
		if err := m.write(ctx, s, now, nil); err != nil {
			return err
		}
	} else if m.clockReturned(now) {
		if err := m.write(ctx, s, m.peak, nil); err != nil {
			return err
		}
	}
	for {
		due := m.spec.Due(m.stored, now)
		if len(due) == 0 {
			m.next = m.spec.Next(m.stored)
			return nil
		}
		due = due[:min(len(due), maxTicks)]
		if err := m.write(ctx, s, due[len(due)-1], due); err != nil {
			return err
		}
	}
}

// write commits ticks together with the new last tick time.
func (m *timetable) write(ctx context.Context, s Store, last time.Time, ticks []time.Time) error {
	change := store.ScheduleChange{Name: m.spec.Name, Was: m.stored, Tick: last} // the commit fails if the schedule was deleted
	r := store.Reaction{Ref: m.Ref, Schedule: &change}
	for _, at := range ticks {
		fact, err := reflex.NewReservedEvent(m.Name, scheduler, tickType, reflex.Tick{Schedule: m.spec.Name, At: at.UTC()}, "", nil)
		if err != nil {
			return err
		}
		fact.ID = rules.TickID(m.spec.Name, at)
		r.Facts = append(r.Facts, fact)
	}
	if _, err := s.React(ctx, r); err != nil {
		return fmt.Errorf("writing ticks of schedule %.100q: %w", m.spec.Name, err)
	}
	m.stored = last
	return nil
}
