package engine

import (
	"fmt"
	"time"

	"hearth/relay/automation/rules"
)

// describeStage describes to the user how far the evaluation of an envelope has come.
func (sim *simulation) describeStage(e *envelope, o rules.Outcome) string {
	when := &sim.spec.When
	switch o.Stage {
	case rules.Own:
		return "rules ignore rule_due and events about themselves"
	case rules.Filtered:
		return "the filter did not match: " + sim.spec.Mismatch(&e.Envelope)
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
	s := sim.state(sim.memory.scope)
	text, next := "the state is inactive", "starts"
	if s.Active {
		text, next = "the state is active", "ends"
	}
	if s.Since != 0 {
		text += fmt.Sprintf(", and %s at %s unless a report ends the wait", next, formatDeadline(s.Deadline))
	}

	switch {
	case d.HasFields:
		return text
	case d.MissingField != "":
		return fmt.Sprintf("the report was ignored, because field %q is missing; %s", d.MissingField, text)
	case d.WrongType != "":
		return fmt.Sprintf("the report was ignored, because %s; %s", d.WrongType, text)
	}
	return "the report was ignored, because it has no value that the rule can compare; " + text
}

// describePending describes the incomplete pattern after the event at seq.
func (sim *simulation) describePending(seq uint64) string {
	s := sim.state(sim.memory.scope)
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
	return fmt.Sprintf("the rule fires unless another matching event arrives by %s", formatDeadline(s.Deadline))
}

// describeDue describes the firings for deadlines that had passed, as a clause to append.
func (sim *simulation) describeDue(o rules.Outcome) string {
	due := len(o.Firings)
	if o.Stage == rules.Fired {
		due--
	}

	switch {
	case due == 0:
		return ""
	case sim.isState():
		return fmt.Sprintf("; starts and ends that were due: %d", due)
	}
	return fmt.Sprintf("; overdue absences that fired: %d", due)
}

// describeGrace describes the effect of an event that ends a downtime, given the deadlines before it.
func (sim *simulation) describeGrace(before map[string]int64) string {
	count := 0
	earliest := int64(never)
	for scope, deadline := range sim.memory.Deadlines() {
		if deadline > before[scope] {
			count++
			earliest = min(earliest, deadline)
		}
	}

	switch count {
	case 0:
		return "the relay had been off, which postponed no deadline of this rule"
	case 1:
		return "the relay had been off, which postponed the deadline to " + formatDeadline(earliest)
	}
	return fmt.Sprintf("the relay had been off, which postponed the deadlines of %d scopes, the earliest to %s", count, formatDeadline(earliest))
}

func formatDeadline(at int64) string { return time.UnixMicro(at).UTC().Format(time.RFC3339) }
