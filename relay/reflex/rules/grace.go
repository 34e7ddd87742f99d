package rules

import "time"

// A job cannot report while the relay is off. So a rule_due event that marks the end of a downtime
// postpones the deadline of an absence with FromSave, if it has passed or is near.
const (
	// GraceMargin is how soon after a downtime a deadline counts as near.
	GraceMargin = time.Hour

	// maxGrace limits the first grace period, which lets a daily job reach its next turn. Later
	// ones last GraceMargin at most, so that they end on a computer that runs a few hours a day.
	maxGrace = 26 * time.Hour

	// maxGraces limits the grace periods between two matches, so that restarts cannot hide a
	// silent job.
	maxGraces = 3
)

// unscoped is the scope key of a rule without scope fields.
const unscoped = "[]"

// grantGrace postpones the deadline if the envelope ends a downtime.
func (v *evaluation) grantGrace() error {
	e := v.envelope
	p, _ := v.rule.When.Pattern.(Absence)
	if !p.FromSave || e.Type != ruleDue {
		return nil
	}
	if resumed, _, err := e.Event.field("resumed"); err != nil || resumed != true {
		return err
	}

	s, err := v.load(unscoped)
	if s == nil || err != nil {
		return err
	}
	near := s.Deadline != 0 && s.Deadline <= e.TS+GraceMargin.Microseconds()
	if !near || s.Graces >= maxGraces {
		return nil
	}

	limit := maxGrace
	if s.Graces > 0 {
		limit = GraceMargin
	}
	s.Deadline = max(s.Deadline, e.TS+min(int64(p.Within), limit.Microseconds()))
	s.Graces++
	return v.save(unscoped, s)
}
