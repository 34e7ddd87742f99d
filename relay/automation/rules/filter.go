package rules

import (
	"slices"
	"strings"
)

type (
	// On matches events of the given types.
	On struct {
		Types []string
	}

	// Where matches events by the value of a field. A missing field matches only the
	// operator exists with the value false.
	Where struct {
		Field string // dotted path
		Op    string // one of [Ops]
		Value any

		pattern *limitedRegexp // set if Op is "matches"
		bit     uint64         // the test's bit in Diagnostics.Compared
		ignored List           // the words for "offline" whose result is unknown
	}

	// All matches if every filter matches.
	All struct {
		Of []Filter
	}

	// Any matches if at least one filter matches.
	Any struct {
		Of []Filter
	}

	// Not negates a filter.
	Not struct {
		Filter Filter
	}
)

// ops lists the operators of Where. Ordering applies to two numbers or two strings. A field's
// text can count as a number or a boolean; see [Where.operand]. contains applies to lists
// and strings, and matches searches a string with an RE2 expression.
var ops = []string{"eq", "ne", "lt", "le", "gt", "ge", "in", "contains", "matches", "exists"}

// Ops returns the operators of [Where].
func Ops() []string { return slices.Clone(ops) }

func (f On) matches(e *Envelope) (bool, error) { return slices.Contains(f.Types, e.Type), nil }

func (f All) matches(e *Envelope) (bool, error) {
	for _, f := range f.Of {
		if ok, err := f.matches(e); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}

func (f Any) matches(e *Envelope) (bool, error) {
	for _, f := range f.Of {
		if ok, err := f.matches(e); ok || err != nil {
			return ok, err
		}
	}
	return false, nil
}

func (f Not) matches(e *Envelope) (bool, error) {
	ok, err := f.Filter.matches(e)
	return !ok && err == nil, err
}

func (f Where) matches(e *Envelope) (bool, error) {
	v, found, err := e.Event.field(f.Field)
	switch {
	case err != nil:
		return false, err
	case f.Op == "exists":
		return found == (f.Value == true), nil
	case !found:
		return false, nil
	}
	return f.matchesValue(e, f.operand(v))
}

// orders reports whether the operator is lt, le, gt or ge.
func (f Where) orders() bool { return f.Op == "lt" || f.Op == "le" || f.Op == "gt" || f.Op == "ge" }

// matchesValue compares v, the operand from the envelope's field.
func (f Where) matchesValue(e *Envelope, v any) (bool, error) {
	f.diagnose(e, v)
	if f.Op == "matches" {
		text, ok := v.(string)
		if !ok {
			return false, nil
		}
		return f.pattern.find(text, &e.searchCost)
	}
	return f.passes(v), nil
}

// passes applies the operator to v.
func (f Where) passes(v any) bool {
	switch f.Op {
	case "eq":
		return equal(v, f.Value)
	case "ne":
		return !equal(v, f.Value)
	case "in":
		list, _ := f.Value.(List)
		return contains(list, v)
	case "contains":
		switch v := v.(type) {
		case List:
			return contains(v, f.Value)
		case string:
			part, ok := f.Value.(string)
			return ok && strings.Contains(v, part)
		}
		return false
	}
	order, ok := compare(v, f.Value)
	if !ok {
		return false
	}
	switch f.Op {
	case "lt":
		return order < 0
	case "le":
		return order <= 0
	case "gt":
		return order > 0
	default:
		return order >= 0
	}
}

func contains(list List, v any) bool {
	return slices.ContainsFunc(list, func(element any) bool { return equal(element, v) })
}

// compare orders two numbers or two strings. Strings are ordered by code point, unless both are
// decimal. Other values are unordered.
func compare(a, b any) (order int, ok bool) {
	switch a := a.(type) {
	case Number:
		if b, ok := b.(Number); ok {
			return a.compare(b), true
		}
	case string:
		if b, ok := b.(string); ok {
			if order, ok := compareDecimalTexts(a, b); ok {
				return order, true
			}
			return strings.Compare(a, b), true
		}
	}
	return 0, false
}

func (f On) canonical() record { return record{{"kind", "on"}, {"types", stringList(f.Types)}} }

func (f Where) canonical() record {
	return record{{"kind", "where"}, {"field", f.Field}, {"op", f.Op}, {"value", f.Value}}
}

func (f All) canonical() record { return record{{"kind", "all"}, {"of", filterList(f.Of)}} }
func (f Any) canonical() record { return record{{"kind", "any"}, {"of", filterList(f.Of)}} }
func (f Not) canonical() record { return record{{"kind", "not"}, {"filter", f.Filter.canonical()}} }
