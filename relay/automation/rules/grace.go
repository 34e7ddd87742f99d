package rules

import (
	"time"
)

// Nothing can report while the relay is off. So a rule_due event that marks the end of a downtime
// postpones the deadlines that have passed or are near.
const (
	// GraceMargin is how soon after a downtime a deadline counts as near.
	GraceMargin = time.Hour

	// maxGrace limits the first grace period, which lets a daily job reach its next turn. Later
	// ones last GraceMargin at most, so that they end on a computer that runs a few hours a day.
	maxGrace = 26 * time.Hour

	// maxWaitGrace limits the grace period of a state's wait, which may have missed the report
	// that ended it.
	maxWaitGrace = 10 * time.Minute

	// maxGraces limits the grace periods of a deadline, so that restarts cannot postpone it
	// forever.
	maxGraces = 3
)

// HasGrace reports whether downtime postpones the rule's deadlines.
func (r *Rule) HasGrace() bool {
	switch p := r.When.Pattern.(type) {
	case Absence:
		return p.FromSave || p.Grace
	case StatePattern:
		return p.For > 0 || p.UntilFor > 0
	}
	return false
}

// EndsDowntime reports whether e marks that the relay has started or woken up.
func (e *Envelope) EndsDowntime() bool {
	if e.Type != ruleDue {
		return false
	}
	resumed, _, _ := e.Event.field("resumed") // the relay's own events are within the limits
	return resumed == true
}

// grantGrace postpones the near deadlines if the envelope ends a downtime.
func (v *evaluation) grantGrace() error {
	e := v.envelope
	if !e.EndsDowntime() || !v.rule.HasGrace() {
		return nil
	}

	scopes, err := v.memory.AllDue(e.TS + GraceMargin.Microseconds())
	if err != nil {
		return err
	}

	for _, key := range scopes {
		s, err := v.load(key)
		if err != nil {
			return err
		}
		if s == nil || !v.rule.Postpone(s, e.TS) {
			continue
		}
		if err := v.save(key, s); err != nil {
			return err
		}
	}
	return nil
}

// Postpone gives s its grace period for a downtime that ended at the given time, and reports
// whether s has changed.
func (r *Rule) Postpone(s *State, at int64) bool {
	near := s.Deadline != 0 && s.Deadline <= at+GraceMargin.Microseconds()
	if !near || s.Graces >= maxGraces || !r.HasGrace() {
		return false
	}

	switch p := r.When.Pattern.(type) {
	case Absence:
		limit := maxGrace
		if s.Graces > 0 {
			limit = GraceMargin
		}
		s.Deadline = max(s.Deadline, at+min(int64(p.Within), limit.Microseconds()))
	case StatePattern:
		end := at + min(p.wait(s.Active), maxWaitGrace.Microseconds())
		if s.Since == 0 || s.Deadline >= end {
			return false
		}
		s.Deadline = end
	}
	s.Graces++
	return true
}
