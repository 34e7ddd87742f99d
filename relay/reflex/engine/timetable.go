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

// setBackDelay is how long a clock must stay set back before a schedule's stored time
// follows it. Otherwise the correction of a stale clock at boot would look like downtime.
const setBackDelay = 30 * time.Minute

// scheduler is the actor of tick events.
var scheduler = reflex.Actor{Kind: reflex.System, Name: "scheduler"}

// tickType is the type of tick events; see [reflex.ReservedEvents].
const tickType = "tick"

// timetable is the state of one schedule in one stream.
type timetable struct {
	store.Ref
	spec   *rules.Schedule
	stored time.Time // last tick or start time in the store; zero before the start
	last   time.Time // ticks after this are due; earlier than stored if the clock was set back
	next   time.Time // next tick; zero if there is none

	peak      time.Time // highest value of last before the clock was set back
	setBackAt time.Time // when that was noticed, on the monotonic clock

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
	return m.stored.IsZero() || m.clockSetBack(now) || m.shouldStore(m.last) || !m.next.IsZero() && !m.next.After(now)
}

// clockSetBack reports whether the clock was set back far enough to delay the next tick.
func (m *timetable) clockSetBack(now time.Time) bool { return m.last.Sub(now) > m.spec.Every.Time() }

// clockReturned reports whether a clock that was set back has jumped forward past the
// peak. The ticks before the peak were not missed.
func (m *timetable) clockReturned(now time.Time) bool {
	return m.last.Before(m.peak) && !now.Before(m.peak) && now.Sub(m.next) > clock.Tolerance
}

// shouldStore reports whether last should replace the stored time.
func (m *timetable) shouldStore(last time.Time) bool {
	return last.After(m.stored) || last.Before(m.stored) && time.Since(m.setBackAt) >= setBackDelay
}

// tick publishes the due ticks. After the clock is set back, the store drops repeated
// ticks by their ID.
func (m *timetable) tick(ctx context.Context, s Store, now time.Time) error {
	if m.stored.IsZero() {
		if err := m.write(ctx, s, now, nil); err != nil {
			return err
		}
	}
	switch {
	case m.clockSetBack(now):
		if m.last.After(m.peak) {
			m.peak = m.last
		}
		m.last = now
		m.setBackAt = time.Now()
	case m.clockReturned(now):
		m.last = m.peak
	}
	if m.shouldStore(m.last) { // or each restart would begin the schedule anew
		if err := m.write(ctx, s, m.last, nil); err != nil {
			return err
		}
	}

	for {
		due := m.spec.Due(m.last, now)
		if len(due) == 0 {
			m.next = m.spec.Next(m.last)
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
	change := store.ScheduleChange{Name: m.spec.Name} // the commit fails if the schedule was deleted
	if m.shouldStore(last) {
		change.Was = m.stored
		change.Tick = last
	}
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
	m.last = last
	if !change.Tick.IsZero() {
		m.stored = last
	}
	return nil
}
