package rules

import (
	"reflect"
	"slices"
)

// truth is the result of a test in three-valued logic. The values are ordered so that "and" is
// the minimum and "or" the maximum, as in SQL.
type truth int

const (
	isFalse truth = iota - 1
	isUnknown
	isTrue
)

func truthOf(b bool) truth {
	if b {
		return isTrue
	}
	return isFalse
}

func (t truth) not() truth { return -t }

func (f On) test(e *Envelope) (truth, error) { return truthOf(slices.Contains(f.Types, e.Type)), nil }

func (f All) test(e *Envelope) (truth, error) {
	result := isTrue
	for _, part := range f.Of {
		t, err := part.test(e)
		if t == isFalse || err != nil {
			return t, err
		}
		result = min(result, t)
	}
	return result, nil
}

func (f Any) test(e *Envelope) (truth, error) {
	result := isFalse
	for _, part := range f.Of {
		t, err := part.test(e)
		if t == isTrue || err != nil {
			return t, err
		}
		result = max(result, t)
	}
	return result, nil
}

func (f Not) test(e *Envelope) (truth, error) {
	t, err := f.Filter.test(e)
	return t.not(), err
}

func (f CEL) test(e *Envelope) (truth, error) { return f.evaluate(e, true) }

func (f Where) test(e *Envelope) (truth, error) {
	v, found, err := e.Event.field(f.Field)
	switch {
	case err != nil:
		return isUnknown, err
	case f.ignored != nil && hasWord(f.ignored, v):
		return isUnknown, nil
	case f.Op == "exists":
		return truthOf(found == (f.Value == true)), nil
	case !found:
		e.diagnostics.MissingField = f.Field
		return isUnknown, nil
	}

	operand := f.operand(v)
	ok, err := f.matchesValue(e, operand)
	if f.accepts(operand) {
		return truthOf(ok), err
	}

	e.noteWrongType(f.bit, f.describeWrongType(e.terms, operand))
	if kindOf(operand) != kindOf(v) { // "0" is a real reading, so it ends a state that "true" has started
		return truthOf(ok), err
	}
	return isUnknown, err
}

// accepts reports whether the field value v has a type that the filter can compare.
func (f Where) accepts(v any) bool {
	hasType := func(other any) bool { return reflect.TypeOf(other) == reflect.TypeOf(v) }
	switch f.Op {
	case "eq", "ne":
		return f.Value == nil || hasType(f.Value) // like SQL's IS NULL
	case "in":
		list, _ := f.Value.(List)
		return slices.ContainsFunc(list, hasType)
	case "contains":
		_, isList := v.(List)
		return isList || kindOf(v) == kindText && hasType(f.Value)
	}
	return v != nil && hasType(f.Value)
}
