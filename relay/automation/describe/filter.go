package describe

import (
	"encoding/json"
	"strings"

	"hearth/relay/admin/render"
	"hearth/relay/automation/rules"
)

// selection describes the events that a filter matches.
type selection struct {
	types      []string // empty means any type
	conditions []string
}

// splitFilter splits a filter into event types and other conditions.
func splitFilter(f rules.Filter) (e selection) {
	parts := []rules.Filter{f}
	if all, ok := f.(rules.All); ok {
		parts = all.Of
	}
	for _, part := range parts {
		if types := typesOf(part); types != nil && e.types == nil {
			e.types = types
			continue
		}
		e.conditions = append(e.conditions, twoValued.condition(part, len(parts) > 1))
	}
	return e
}

// typesOf returns the event types that f matches, or nil if f tests anything else.
func typesOf(f rules.Filter) (types []string) {
	switch f := f.(type) {
	case rules.On:
		return f.Types
	case rules.Where:
		if text, ok := f.Value.(string); ok && f.Field == "type" && f.Op == "eq" {
			return []string{text}
		}
	case rules.Any:
		for _, part := range f.Of {
			of := typesOf(part)
			if of == nil {
				return nil
			}
			types = append(types, of...)
		}
	}
	return types
}

// phrase describes the events. It uses noun if they can have any type.
func (e selection) phrase(noun string) string {
	if len(e.types) > 0 {
		noun = joinList(displayNames(e.types), "or")
	}
	return noun + e.with()
}

func (e selection) with() string {
	if len(e.conditions) == 0 {
		return ""
	}
	return " with " + render.Line(strings.Join(e.conditions, " and "), maxConditionLen)
}

// logic says how a test treats a missing field.
type logic int

const (
	twoValued   logic = iota // in a filter, the test is false, so its negation is true
	threeValued              // in a state, the test and its negation are unknown
)

// condition describes a filter as a property of an event. If nested is set, compound
// conditions are parenthesized.
func (l logic) condition(f rules.Filter, nested bool) string {
	switch f := f.(type) {
	case rules.On:
		return "type " + joinList(displayNames(f.Types), "or")
	case rules.Where:
		return where(f)
	case rules.All:
		return l.joinConditions(f.Of, " and ", nested)
	case rules.Any:
		return l.joinConditions(f.Of, " or ", nested)
	case rules.Not:
		return l.negation(f.Filter, nested)
	case rules.CEL:
		return "“" + f.Expression + "”"
	}
	return ""
}

// negation describes the events that f rejects.
func (l logic) negation(f rules.Filter, nested bool) string {
	switch f := f.(type) {
	case rules.On:
		return "a type other than " + joinList(displayNames(f.Types), "or")
	case rules.Where:
		switch f.Op {
		case "exists":
			f.Value = f.Value != true
			return where(f)
		case "eq":
			return l.unlike(f, "not", nested)
		case "in":
			return l.unlike(f, "other than", nested)
		}
	}
	return "not " + l.condition(f, true)
}

// unlike describes the events without the values of w. word precedes those values.
func (l logic) unlike(w rules.Where, word string, nested bool) string {
	field := render.Line(w.Field, maxNameLen)
	values := word + " " + operand(w)
	if l == threeValued || w.Field == "type" {
		return field + " " + values
	}

	text := field + " missing or " + values
	if nested {
		return "(" + text + ")"
	}
	return text
}

func (l logic) joinConditions(filters []rules.Filter, conjunction string, nested bool) string {
	if len(filters) == 1 {
		return l.condition(filters[0], nested)
	}
	var parts []string
	for _, f := range filters {
		parts = append(parts, l.condition(f, true))
	}
	text := strings.Join(parts, conjunction)
	if nested {
		return "(" + text + ")"
	}
	return text
}

// comparisons maps operators other than exists and in to words.
var comparisons = map[string]string{
	"eq": "", "ne": "not ", "lt": "below ", "le": "at most ", "gt": "above ", "ge": "at least ",
	"contains": "containing ", "matches": "matching ",
}

func where(w rules.Where) string {
	field := render.Line(w.Field, maxNameLen)
	if w.Op == "exists" {
		if w.Value == true {
			return "any " + field
		}
		return "no " + field
	}
	return field + " " + operand(w)
}

// operand describes the values that w compares its field with.
func operand(w rules.Where) string {
	if w.Op == "in" {
		list, _ := w.Value.(rules.List)
		var values []string
		for _, v := range list {
			values = append(values, value(v))
		}
		return joinList(values, "or")
	}
	return comparisons[w.Op] + value(w.Value)
}

// value formats a string in quotes and anything else as JSON.
func value(v any) string {
	if text, ok := v.(string); ok {
		return "“" + render.Line(text, maxNameLen) + "”"
	}
	text, _ := json.Marshal(v) // v was decoded from JSON
	return render.Line(string(text), maxNameLen)
}
