package engine

import (
	"context"
	"time"

	"hearth/relay/automation/rules"
)

// lookBack simulates a rule up to the event being explained.
type lookBack struct {
	sim simulation
	seq uint64 // position of that event

	// exact reports that events before the scanned range cannot affect the result. It
	// becomes true at the time exactAfter, when all earlier state has expired.
	exact      bool
	exactAfter int64

	outcome rules.Outcome // for the explained event
	at      time.Time
	detail  string
}

func (l *lookBack) visit(e *envelope) (err error) {
	if l.exactAfter == 0 {
		l.exactAfter = e.TS + l.horizon()
	}
	if e.Seq < l.seq {
		if _, err = l.sim.step(e); err != nil {
			return err
		}
		if e.EndsDowntime() && l.sim.spec.HasGrace() { // it may have postponed an earlier deadline
			l.exactAfter = e.TS + l.horizon()
		}
		l.updateExact(e.TS)
		return nil
	}

	before := l.sim.memory.Deadlines()
	if l.outcome, err = l.sim.evaluate(e); err != nil {
		return err
	}
	l.at = e.Time()
	l.detail = l.sim.describeStage(e, l.outcome)
	if e.EndsDowntime() {
		l.detail = l.sim.describeGrace(before)
	}
	l.detail += l.sim.describeDue(l.outcome)

	if !l.sim.spec.Waits() {
		l.exact = l.exact || l.sim.memory.scope == "" || l.horizon() == 0
		l.updateExact(e.TS)
	}
	return nil
}

// horizon returns the rule's longest window in microseconds, or 0 if the rule is
// stateless.
func (l *lookBack) horizon() int64 {
	when, longest := &l.sim.spec.When, rules.Duration(0)
	switch p := when.Pattern.(type) {
	case rules.Count:
		longest = p.Within
	case rules.Sequence:
		longest = p.Within
	case rules.Absence:
		longest = p.Within
	}
	if when.Dedupe != nil {
		longest = max(longest, when.Dedupe.Within)
	}
	if when.Throttle != nil {
		longest = max(longest, when.Throttle.Per)
	}
	return int64(longest)
}

// updateExact accounts for an event at the given time. An event in the explained scope
// may depend on earlier state, and so extends its influence.
func (l *lookBack) updateExact(at int64) {
	when := &l.sim.spec.When
	switch {
	case l.sim.isState(): // an active scope never expires
	case l.sim.isAbsence():
		// Each match replaces the previous one and every deadline passes. Only dedupe and
		// throttle carry state further.
		l.exact = l.exact || at >= l.exactAfter && when.Dedupe == nil && when.Throttle == nil
	case l.sim.memory.scope == "" || l.sim.memory.scope != l.sim.memory.onlyScope:
	case at >= l.exactAfter:
		l.exact = true
	default:
		l.exactAfter = at + l.horizon()
	}
}

// postponement continues the simulation after the explained event, for as long as the deadline of its
// scope is pending. It returns the deadline that later downtime has set instead, or 0.
func (l *lookBack) postponement(ctx context.Context, sc *scanner, head uint64) (postponed int64) {
	scope := l.sim.memory.scope
	deadline := l.sim.state(scope).Deadline
	if deadline == 0 || l.outcome.Stage != rules.Incomplete || !l.sim.spec.HasGrace() {
		return 0
	}

	_ = sc.scan(ctx, l.seq, head, func(e *envelope) error { // the explanation holds without this addition
		if _, err := l.sim.step(e); err != nil {
			return err
		}

		switch now := l.sim.state(scope).Deadline; {
		case now == deadline:
		case now > deadline && e.EndsDowntime():
			deadline = now
			postponed = now
		default:
			return errStopScan
		}
		return nil
	})
	return postponed
}
