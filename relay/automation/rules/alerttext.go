package rules

import (
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// A new alert without a text gets one that quotes the values that have crossed the rule's limits. The
// text may go to a public server, and a position or a balance is such a value too. So the rule shows
// that text, where its owner can replace it, and a stored rule does not get it.

// SummaryVariable names the variable of an action that describes its firing with [Rule.DescribeValues].
const SummaryVariable = "summary_with_values"

const summaryText = "{{ " + SummaryVariable + " }}"

var defaultText = Default{"text", summaryText, "the alert quotes the value that has crossed a limit"}

// maxReadings limits the values in an alert, which should fit into a line.
const maxReadings = 3

// completeText gives summaryText to each alert that omits its text, if the rule has a limit, and is new
// or has that text already.
func (r *Rule) completeText(old *Rule) (chosen []Default) {
	hasSummary := func(s Step) bool { return s.Members.object("params")["text"] == summaryText }
	if old != nil && !slices.ContainsFunc(old.Then.Steps(), hasSummary) || !r.hasLimits() {
		return nil
	}

	for _, step := range r.Then.Steps() {
		params := step.Members.object("params")
		if step.Members["action"] != "notify" || params.hasAll("text") {
			continue
		}

		if params == nil {
			params = Object{}
			step.Members["params"] = params
		}
		params["text"] = summaryText
		chosen = []Default{defaultText}
	}
	return chosen
}

// hasLimits reports whether some firing of the rule can quote a value.
func (r *Rule) hasLimits() bool {
	p, _ := r.When.Pattern.(StatePattern)
	starts, _ := r.firingLimits(true)
	ends, _ := r.firingLimits(false)
	return len(starts) > 0 && p.Fire != FireEnd || len(ends) > 0 && p.Fire != FireStart
}

// firingLimits returns the limits that an alert may quote. active tells the start of a state from its end. The
// event that fires the rule has passed such a limit, or else has ended a state by failing it.
func (r *Rule) firingLimits(active bool) (limits []limit, passed bool) {
	tests := r.When.Filter
	passed = true
	switch p := r.When.Pattern.(type) {
	case Absence:
		return nil, false
	case Sequence:
		tests = All{Of: []Filter{p.Steps[len(p.Steps)-1], tests}}
	case StatePattern: // its filter passes both the start and the end
		tests = p.Is
		if !active && p.Until != nil {
			tests = p.Until
		}
		passed = active || p.Until != nil
	}
	return slices.DeleteFunc(limitsIn(outline(tests)), func(l limit) bool { return r.testsEquality(l.field) }), passed
}

// celEquality matches the operators with which an expression tests for equality.
var celEquality = lazyregexp.New(`[=!]=|\bin\b`)

// testsEquality reports whether the rule compares a field with a value, which may be a door's code.
func (r *Rule) testsEquality(field string) (isCompared bool) {
	isValue := func(v any) bool { return v != nil && !isOffline(v) }
	combine(outline(Any{Of: r.When.filters()}), func(test Filter) truth {
		expression, _ := test.(CEL)
		compares := slices.ContainsFunc(literals(test), isValue) || celEquality().MatchString(expression.Expression)
		isCompared = isCompared || compares && slices.Contains(inputsOf(test).fields, field)
		return isUnknown
	})
	return isCompared
}

// DescribeValues returns the numbers with which an event has fired the rule, as in "temperature 12.47
// (below 14)", or "". active is false for the end of a state.
func (r *Rule) DescribeValues(e *Event, active bool) string {
	limits, passed := r.firingLimits(active)
	var fields []string
	crossed := make(map[string][]string)
	for _, l := range limits {
		value, ok := e.number(l.field)
		if !ok || l.where().passes(value) != passed {
			continue
		}

		if crossed[l.field] == nil {
			fields = append(fields, l.field)
		}
		crossed[l.field] = append(crossed[l.field], l.String())
	}

	var parts []string
	for _, field := range fields[:min(len(fields), maxReadings)] {
		words := strings.Join(crossed[field], " and ")
		if !passed {
			words = "no longer " + words
		}

		value, _ := e.number(field)
		name := field[strings.LastIndexByte(field, '.')+1:]
		parts = append(parts, name+" "+value.shortText()+" ("+words+")")
	}
	return strings.Join(parts, ", ")
}

// number returns a field as an ordering test reads it.
func (e *Event) number(field string) (n Number, ok bool) {
	value, _, _ := e.field(field) // an unreadable field has no value
	n, ok = Where{Op: "lt", Value: Int(0)}.operand(value).(Number)
	return n, ok
}
