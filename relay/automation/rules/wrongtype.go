package rules

import (
	"cmp"
	"fmt"
	"slices"
)

// This file judges the values that a test cannot compare. Text that reads as a number or a state
// causes a warning at once, because its sender means the value that the rule waits for. Any other
// value may come from another device, or from a sensor that is offline. It matters only if the
// test never finds a value that it can compare.

// Names of the types that are commonly confused.
const (
	kindText    = "text"
	kindNumber  = "number"
	kindBoolean = "boolean"
)

// kindOf returns kindText, kindNumber, kindBoolean or "" for a JSON value.
func kindOf(v any) string {
	switch v.(type) {
	case string:
		return kindText
	case Number:
		return kindNumber
	case bool:
		return kindBoolean
	}
	return ""
}

// mixedWithText returns kindNumber or kindBoolean if one of a and b is that kind and the other
// is text. Otherwise it returns "".
func mixedWithText(a, b string) string {
	if b == kindText {
		a, b = b, a
	}
	if a == kindText && (b == kindNumber || b == kindBoolean) {
		return b
	}
	return ""
}

// asksIfOffline reports whether a test's value, or an element of it, is a word for "offline".
func asksIfOffline(v any) bool {
	list, _ := v.(List)
	return isOffline(v) || slices.ContainsFunc(list, isOffline)
}

// mixedKind applies mixedWithText to the field value v and the filter's value. A list counts only
// if each element is mixed.
func (f Where) mixedKind(v any) (kind string) {
	one, others := v, f.Value
	if f.Op == "contains" {
		one, others = others, one
	}
	list, ok := others.(List)
	if !ok {
		return mixedWithText(kindOf(one), kindOf(others))
	}

	for _, other := range list {
		kind = mixedWithText(kindOf(one), kindOf(other))
		if kind == "" {
			break
		}
	}
	return kind
}

// diagnose records whether f can compare the field's value v. Devices send null for "nothing
// happened", and ne passes a value of any type.
func (f Where) diagnose(e *Envelope, v any) {
	kind := f.mixedKind(v)
	switch {
	case kind != "" && (isValueAsText(v) || readsAs(f.Value, kind)):
		f.warnOfMixed(e, v, kind)
	case kind == "" && f.accepts(v):
		e.diagnostics.Compared |= f.bit
	case asksIfOffline(f.Value): // the sensor may never have failed
	case kind != "" && !isOffline(v), v != nil && f.Op != "ne":
		e.noteWrongType(f.bit, f.describeWrongType(e.terms, v))
	}
}

// warnOfMixed warns that f compares text with a value of the given kind. The field's value is v.
func (f Where) warnOfMixed(e *Envelope, v any, kind string) {
	if e.diagnostics.Warning != "" {
		return
	}

	var cure string
	text, _ := v.(string)
	if _, isDecimal := parseDecimalText(text); isDecimal {
		cure = f.conversionCure(e.terms)
	} else if f.isQuotedLiteral() {
		cure = "; remove the quotes"
	}
	e.warn("%s compares text with a %s: field %s is %s, the rule has %s%s", e.terms.pick(f.Op, "the test"), kind, formatValue(f.Field), formatValue(v), formatValue(f.Value), cure)
}

// isQuotedLiteral reports whether f compares its field with the text of a number or a boolean.
func (f Where) isQuotedLiteral() bool {
	text, _ := f.Value.(string)
	isBoolean := (text == "true" || text == "false") && (f.Op == "eq" || f.Op == "ne")
	return isBoolean || decimal().MatchString(text) && CELOperators[f.Op] != ""
}

// describeWrongType describes a value v that f does not accept.
func (f Where) describeWrongType(t Terms, v any) string {
	return fmt.Sprintf("field %s is %s, which %s cannot compare with %s", formatValue(f.Field), formatValue(v), t.pick(f.Op, "the test"), formatValue(f.Value))
}

// readsAs reports whether v is text that stands for a value of the given kind, such as "21.5 °C"
// or "on". For a list, one element suffices.
func readsAs(v any, kind string) bool {
	switch v := v.(type) {
	case List:
		return slices.ContainsFunc(v, func(element any) bool { return readsAs(element, kind) })
	case string:
		if kind == kindBoolean {
			return isStateWord(v)
		}
		return len(v) <= maxValueLen && quantity().MatchString(v)
	}
	return false
}

// isValueAsText reports whether v is text that reads as a number or a state.
func isValueAsText(v any) bool { return readsAs(v, kindNumber) || readsAs(v, kindBoolean) }

// valueAsTextError is the failure of an expression for text that reads as a number or a state.
type valueAsTextError struct{ error }

// testBit returns the bit of a new test in Diagnostics.Compared. After 64 tests, the bits repeat.
func (v *validator) testBit() uint64 {
	v.testCount++
	return 1 << (v.testCount % 64)
}

// shareBits makes the alternatives that read one field count as one test, because a rule may list
// several spellings of a value, such as true and 1.
func shareBits(alternatives []Filter) {
	bits := make(map[string]uint64)
	for i, f := range alternatives {
		if w, ok := f.(Where); ok {
			w.bit = cmp.Or(bits[w.Field], w.bit)
			bits[w.Field] = w.bit
			alternatives[i] = w
		}
	}
}

// noteWrongType records that the test with the given bit cannot compare a value.
func (e *Envelope) noteWrongType(bit uint64, description string) {
	e.diagnostics.WrongType = description
	e.diagnostics.WrongTypeIn = bit
}
