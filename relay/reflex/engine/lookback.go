package engine

import (
	"fmt"
	"time"

	"hearth/relay/reflex/rules"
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
	if l.outcome, err = l.sim.evaluate(e); err != nil {
		return err
	}
	l.at, l.detail = e.Time(), l.sim.detail(e, l.outcome)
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

// detail describes an outcome to the user.
func (sim *simulation) detail(e *envelope, o rules.Outcome) string {
	text, own := sim.describeStage(e, o), 0
	if o.Stage == rules.Fired {
		own = 1
	}
	if due := len(o.Firings) - own; due > 0 && sim.isState() {
		text += fmt.Sprintf("; starts and ends that were due: %d", due)
	} else if due > 0 {
		text += fmt.Sprintf("; overdue absences that fired: %d", due)
	}
	return text
}

func (sim *simulation) describeStage(e *envelope, o rules.Outcome) string {
	when := &sim.spec.When
	switch o.Stage {
	case rules.Own:
		return "rules ignore rule_due and events about themselves"
	case rules.Filtered:
		return "the filter did not match: " + sim.spec.Refusal(&e.Envelope)
	case rules.Failed:
		if len(o.Failures) > 0 {
			return "evaluation failed: " + reasonOf(o.Failures[len(o.Failures)-1])
		}
		return "evaluation failed during a rebuild"
	case rules.Deduped:
		return fmt.Sprintf("duplicate: an event with the same key arrived less than %v earlier", when.Dedupe.Within)
	case rules.Throttled:
		return fmt.Sprintf("the rule matched but had reached its throttle limit of %d per %v", when.Throttle.AtMost, when.Throttle.Per)
	case rules.Silent:
		return "the rule matched but was being rebuilt"
	case rules.Fired:
		return "the rule fired" + describeEdge(o.Firings[len(o.Firings)-1].Active)
	}
	if sim.isState() {
		return sim.describeState(o.Diagnostics)
	}
	return sim.describePending(e.Seq)
}

func describeEdge(active *bool) string {
	switch {
	case active == nil:
		return ""
	case *active:
		return ": the state started"
	}
	return ": the state ended"
}

// describeState describes the scope of a state rule after a report that did not fire.
func (sim *simulation) describeState(d rules.Diagnostics) string {
	s, _ := sim.memory.MapMemory.Load(sim.memory.scope) // MapMemory never fails
	if s == nil {
		s = new(rules.State)
	}
	text, next := "the state is inactive", "starts"
	if s.Active {
		text, next = "the state is active", "ends"
	}
	if s.Since != 0 {
		text += fmt.Sprintf(", and %s at %s unless a report ends the wait", next, time.UnixMicro(s.Deadline).UTC().Format(time.RFC3339))
	}

	switch {
	case d.HasFields:
		return text
	case d.MissingField != "":
		return fmt.Sprintf("the report was ignored, because field %q is missing; %s", d.MissingField, text)
	}
	return "the report was ignored, because it has no value that the rule can compare; " + text
}

// describePending describes the incomplete pattern after the event at seq.
func (sim *simulation) describePending(seq uint64) string {
	s, _ := sim.memory.MapMemory.Load(sim.memory.scope) // MapMemory never fails
	if s == nil {
		s = new(rules.State)
	}
	counts := len(s.Members) > 0 && s.Members[len(s.Members)-1].Seq == seq
	switch p := sim.spec.When.Pattern.(type) {
	case rules.Count:
		return fmt.Sprintf("counted %d of %d events within %v", len(s.Members), p.AtLeast, p.Within)
	case rules.Sequence:
		if counts {
			return fmt.Sprintf("matched step %d of %d", len(s.Members), len(p.Steps))
		}
		return fmt.Sprintf("no step matched; waiting for step %d of %d", len(s.Members)+1, len(p.Steps))
	}
	return fmt.Sprintf("the rule fires unless another matching event arrives by %s", time.UnixMicro(s.Deadline).UTC().Format(time.RFC3339))
}
