package ruleeditor

import (
	"strings"

	"hearth/ui/internal/widgets"
)

var stateSources = []widgets.Option[bool]{
	{Value: false, Name: "A field's value"},
	{Value: true, Name: "Two event types"},
}

var fireNames = []widgets.Option[string]{
	{Value: fireStart, Name: "At the start"},
	{Value: fireEnd, Name: "At the end"},
	{Value: fireBoth, Name: "At the start and at the end"},
}

const (
	optionalEndHint = "Optional. Without a value, the condition ends when it no longer holds."
	requiredEndHint = "With a value here, other reports such as unavailable do not end the condition."
	offlineEndHint  = "Optional. Any other value ends the condition, except unavailable and unknown."
	filteredEndHint = "The rule ignores all other values, such as unavailable."
	onlyIfHint      = "A report that fails these tests cannot end the condition. For a test such as “only when dark”, choose Edit as text, and follow the recipe “Motion light”."
	notEqualHint    = "“is not” also matches unavailable and unknown. To ignore them, choose “is one of”."
)

// stateForm is the part of the rule form that edits a simpleState.
type stateForm struct {
	state                *simpleState
	startTypes, endTypes *widgets.SuggestEntry
	is, until            conditionRow
	endHint              *widgets.Paragraph
	endWait              *row // the last row of the condition
}

func newStateForm(f *form, r *simpleRule) *stateForm {
	s := &r.state
	v := &stateForm{state: s, endHint: widgets.SmallPrint(optionalEndHint)}
	byField := func() bool { return r.isState() && !s.byType }

	v.startTypes = f.add("Starts with", placeIs, r.isStateByType).tickEntry(&s.startTypes, "Such as door.opened")
	v.is = newConditionRow(f.add("Starts if", placeIs, byField), &s.is, "Field")
	f.add("Start after", placeFor, r.isState).duration(&s.startWait, "At once")

	v.endTypes = f.add("Ends with", placeUntil, r.isStateByType).tickEntry(&s.endTypes, "Such as door.closed")
	v.until = newConditionRow(f.add("Ends if", placeUntil, byField), &s.until, "The same field")
	v.until.control.Add(v.endHint)
	v.endWait = f.add("End after", placeUntilFor, r.isState)
	v.endWait.duration(&s.endWait, "At once")

	addChoice(f.add("Fire", "when.pattern.fire", r.isState), &s.fire, fireNames)
	return v
}

// update adapts the rows to an edit.
func (v *stateForm) update(recent *samples) {
	s := v.state
	if op := endOperator(s.is.op); op != s.until.op && !v.until.edited && s.end() == nil {
		s.until.op = op
		v.until.operator.Selected = widgets.OptionName(operators, op, "")
		v.until.operator.Refresh()
	}
	v.is.value.Hidden = !s.is.needsValue()
	v.until.value.Hidden = !s.until.needsValue()

	field := strings.TrimSpace(s.is.field)
	if v.is.edited {
		s.is.adapt(field, recent)
	}
	if v.until.edited || v.is.edited && s.endField() == field {
		s.until.adapt(s.endField(), recent)
	}

	v.endHint.Set(endHint(s))
}

// endHint explains what ends the state, and how the rule treats other reports.
func endHint(s *simpleState) string {
	_, isText := s.is.textTest()
	filtered := s.valueFilter() != nil
	otherValuesEnd := s.end() == nil || s.until.op == opNotEqual

	switch {
	case filtered && otherValuesEnd:
		return offlineEndHint
	case filtered:
		return filteredEndHint
	case isText && s.is.op == opNotEqual:
		return notEqualHint
	case isText && s.until.op == opEqual:
		return requiredEndHint
	}
	return optionalEndHint
}

func (v *stateForm) suggest(recent *samples, types, paths []string) {
	offer(v.startTypes, types)
	offer(v.endTypes, types)
	offer(v.is.field, paths)
	offer(v.until.field, paths)
	offer(v.is.value, recent.values(v.state.is.field))
	offer(v.until.value, recent.values(v.state.endField()))
}
