package rules

import (
	"fmt"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// A new alert without a text gets one that quotes the values that have crossed the rule's limits. The
// text may go to a public server, and a position or a balance is such a value too. So the text is a
// template in the rule, where its owner can read and change it, and a stored rule does not get it.

// maxReadings limits the values in an alert, which should fit into a line.
const maxReadings = 3

// completeText gives each alert of a new rule that omits its text the result of alertText. It keeps
// such a text in step with the limits when the rule changes.
func (r *Rule) completeText(old *Rule) (chosen []Default) {
	var before string
	getsText := old == nil
	if old != nil {
		before = old.alertText()
		getsText = slices.ContainsFunc(old.Then.Steps(), func(s Step) bool { return s.Members.object("params")["text"] == before && before != "" })
	}

	text := r.alertText()
	for _, step := range r.Then.Steps() {
		params := step.Members.object("params")
		written, _ := params["text"].(string)
		isDefault := written != "" && written == before || text != "" && withoutLimits(written) == withoutLimits(text)
		isOmitted := getsText && !params.hasAll("text")
		if step.Members["action"] != "notify" || !isDefault && !isOmitted {
			continue
		}

		delete(params, "text")
		if text == "" {
			continue
		}
		if params == nil {
			params = Object{}
			step.Members["params"] = params
		}
		params["text"] = text
		chosen = []Default{{"text", text, "the alert quotes the value that has crossed the limit"}}
	}
	return chosen
}

// describedLimit matches the result of limit.String.
var describedLimit = lazyregexp.New(`(below|at most|above|at least) [-+.\de]+`)

func withoutLimits(text string) string { return describedLimit().ReplaceAllString(text, "") }

// alertText returns the template for an alert such as "attic: temperature 12.47 (below 14), Sun 05:31."
// It returns "" unless the event that fires the rule is certain to have a number that the rule orders.
func (r *Rule) alertText() string {
	var values string
	switch p := r.When.Pattern.(type) {
	case Each:
		values = r.readings().template()
	case Sequence:
		values = r.readings(p.Steps[len(p.Steps)-1]).template()
	case Count:
		if last := r.readings().template(); last != "" {
			values = fmt.Sprintf("%d events, the last with %s", p.AtLeast, last)
		}
	case StatePattern:
		values = r.stateValues(p)
	}
	if values == "" {
		return ""
	}

	var scope []string
	for _, field := range r.Scope.Fields {
		if field != "type" {
			scope = append(scope, "{{ scope["+Text(field)+"] }}")
		}
	}
	if len(scope) > 0 {
		return "{{ type }} (" + strings.Join(scope, ", ") + "): " + values + ", {{ shortTime(ts) }}."
	}
	return "{{ type }}: " + values + ", {{ shortTime(ts) }}."
}

// stateValues returns the template for the values that start or end a state, or "".
func (r *Rule) stateValues(p StatePattern) string {
	start := r.readings(p.Is)
	var end readings
	if l, isLimit := limitOf(p.Is); p.Until != nil {
		end = r.readings(p.Until)
	} else if isLimit && r.mayQuote(l.field) {
		end = readings{{l.field, "no longer " + l.String()}}
	}

	switch {
	case p.Fire == FireStart:
		return start.template()
	case p.Fire == FireEnd:
		return end.template()
	case len(start) == 0 && len(end) == 0:
		return ""
	case len(start) == 1 && len(end) == 1 && start[0].field == end[0].field && start[0] != end[0]:
		return readings{{start[0].field, "{{ active ? '" + start[0].limits + "' : '" + end[0].limits + "' }}"}}.template()
	}
	return "{{ active ? " + start.expression("started") + " : " + end.expression("ended") + " }}"
}

// A reading is a field that an alert quotes, with the limits that its value has passed.
type reading struct{ field, limits string }

type readings []reading

// readings returns the fields that hold a number whenever an event passes the given tests and the
// rule's filter.
func (r *Rule) readings(tests ...Filter) (list readings) {
	for _, part := range conjuncts(outline(All{Of: append(tests, r.When.Filter)})) {
		found, ok := readingOf(part)
		i := slices.IndexFunc(list, func(earlier reading) bool { return earlier.field == found.field })
		switch {
		case !ok || !r.mayQuote(found.field):
		case i >= 0:
			list[i].limits += " and " + found.limits
		case len(list) < maxReadings:
			list = append(list, found)
		}
	}
	return list
}

// readingOf reports whether f is a limit, or a choice among the limits of one field.
func readingOf(f Filter) (found reading, ok bool) {
	alternatives := []Filter{f}
	if choice, isChoice := f.(Any); isChoice {
		alternatives = choice.Of
	}

	var limits []string
	for i, alternative := range alternatives {
		l, isLimit := limitOf(alternative)
		if !isLimit || i > 0 && l.field != found.field {
			return reading{}, false
		}
		found.field = l.field
		limits = append(limits, l.String())
	}
	found.limits = strings.Join(limits, " or ")
	return found, true
}

// celEquality matches the operators with which an expression tests for equality.
var celEquality = lazyregexp.New(`[=!]=|\bin\b`)

// mayQuote reports whether a template can select a field, and the rule does not test it for equality
// with a value. Such a value may be a door's code.
func (r *Rule) mayQuote(field string) bool {
	isValue := func(v any) bool { return v != nil && !isOffline(v) }
	isCompared := false
	combine(outline(Any{Of: r.When.filters()}), func(test Filter) truth {
		expression, _ := test.(CEL)
		testsEquality := slices.ContainsFunc(literals(test), isValue) || celEquality().MatchString(expression.Expression)
		isCompared = isCompared || testsEquality && slices.Contains(inputsOf(test).fields, field)
		return isUnknown
	})
	return !isCompared && filterLanguage.parse(CELSelector(field)) != nil
}

// name returns the last part of the field's path.
func (r reading) name() string { return r.field[strings.LastIndexByte(r.field, '.')+1:] }

// value returns the expression for the field. It fails for a text that is not a number, and so cannot quote it.
// Rounding spares a whole number its ".0".
func (r reading) value() string { return "math.round(double(" + CELSelector(r.field) + "), 6)" }

// template returns a template for "temperature 12.47 (below 14)".
func (list readings) template() string {
	var parts []string
	for _, r := range list {
		parts = append(parts, fmt.Sprintf("%s {{ %s }} (%s)", r.name(), r.value(), r.limits))
	}
	return strings.Join(parts, ", ")
}

// expression is like template, but returns an operand in the spelling that the form splits into a
// start and an end. An empty list yields the fallback.
func (list readings) expression(fallback string) string {
	if len(list) == 0 {
		return "'" + fallback + "'"
	}

	var formats, values []string
	for _, r := range list {
		formats = append(formats, r.name()+" %s ("+r.limits+")")
		values = append(values, r.value())
	}
	return fmt.Sprintf("dyn('%s'.format([%s]))", strings.Join(formats, ", "), strings.Join(values, ", "))
}
