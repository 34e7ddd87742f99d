package engine

import (
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// setBackDelay is how long a clock must stay set back before a schedule's stored time
// follows it. Otherwise the correction of a stale clock at boot would look like downtime.
const setBackDelay = 30 * time.Minute

// timetable is the state of one schedule in one stream.
type timetable struct {
	spec   *rules.Schedule
	stored time.Time // last tick or start time in the store; zero before the start
	last   time.Time // ticks after this are due; earlier than stored if the clock was set back
	next   time.Time // next tick; zero if there is none

	peak      time.Time // highest value of last before the clock was set back
	setBackAt time.Time // when that was noticed, on the monotonic clock
}

// ready reports whether dueSteps has work to do.
func (m *timetable) ready(now time.Time) bool {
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

// dueSteps adapts the timetable to a changed clock, and returns the steps up to now, oldest first.
func (m *timetable) dueSteps(now time.Time) (steps []scheduleStep) {
	switch {
	case m.stored.IsZero():
		m.setLast(now)
	case m.clockSetBack(now):
		if m.last.After(m.peak) {
			m.peak = m.last
		}
		m.setLast(now)
		m.setBackAt = time.Now()
	case m.clockReturned(now):
		m.setLast(m.peak)
	}

	if m.shouldStore(m.last) { // or each restart would begin the schedule anew
		steps = append(steps, scheduleStep{table: m, at: m.last})
	}
	for _, at := range m.spec.Due(m.last, now) {
		steps = append(steps, scheduleStep{table: m, at: at, tick: true})
	}
	return steps
}

func (m *timetable) setLast(last time.Time) {
	m.last = last
	m.next = m.spec.Next(last)
}

// change returns the update that moves the schedule to last. Its commit fails if the schedule
// was deleted.
func (m *timetable) change(last time.Time) *store.ScheduleChange {
	if !m.shouldStore(last) {
		return &store.ScheduleChange{Name: m.spec.Name}
	}
	return &store.ScheduleChange{Name: m.spec.Name, Was: m.stored, Tick: last}
}

// advance records that the result of change was committed.
func (m *timetable) advance(last time.Time, change *store.ScheduleChange) {
	m.setLast(last)
	if !change.Tick.IsZero() {
		m.stored = last
	}
}
