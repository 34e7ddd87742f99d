package rules

import (
	"fmt"
	"regexp"
	"slices"
)

// Diagnostics reports why a rule may have missed an envelope by mistake. Unlike a
// [Failure], it has no effect on the evaluation.
type Diagnostics struct {
	// Warning describes the first failed expression or comparison of text with a number.
	Warning string

	// Missing describes an expression that read a missing field. This is normal in a
	// stream with several event types, unless no envelope is ever Evaluated.
	Missing string

	// Evaluated reports that an expression had a result.
	Evaluated bool
}

// warn records the first warning for the current rule.
func (e *Envelope) warn(format string, args ...any) {
	if e.diagnostics.Warning == "" {
		e.diagnostics.Warning = fmt.Sprintf(format, args...)
	}
}

// Names of the two types that are commonly confused.
const (
	kindText   = "text"
	kindNumber = "number"
)

// kindOf returns kindText, kindNumber or "" for a JSON value.
func kindOf(v any) string {
	switch v.(type) {
	case string:
		return kindText
	case Number:
		return kindNumber
	}
	return ""
}

func textAndNumber(a, b string) bool {
	return a == kindText && b == kindNumber || a == kindNumber && b == kindText
}

// comparesTextWithNumber reports whether the filter compares the field value v only with
// values of the other type.
func (f Where) comparesTextWithNumber(v any) bool {
	one, others := v, f.Value
	if f.Op == "contains" {
		one, others = others, one
	}
	if list, ok := others.(List); ok {
		return len(list) > 0 && !slices.ContainsFunc(list, func(other any) bool { return !textAndNumber(kindOf(one), kindOf(other)) })
	}
	return textAndNumber(kindOf(one), kindOf(others))
}

// warn records that a value is valid but probably a mistake.
func (p node) warn(kind, format string, args ...any) {
	if len(p.v.warnings) < maxErrors {
		p.v.warnings = append(p.v.warnings, FieldError{Loc: p.loc, Msg: fmt.Sprintf(format, args...), Type: kind})
	}
}

// quantity matches text that is meant as a number, such as "30", "30,5" or "30 °C", but
// not dates and times of day.
var quantity = regexp.MustCompile(`^\s*[+-]?\d+([.,]\d+)?\D*$`)

// checkOrdered warns about an unsuitable value for lt, le, gt or ge.
func (p node) checkOrdered(op string) {
	switch v := p.value.(type) {
	case Number:
	case string:
		if v == "" || quantity.MatchString(v) {
			p.warn("comparison", "%s is text and never matches a number; write a number without quotes or unit, such as 30.5", formatValue(v))
		}
	default:
		p.warn("comparison", "%s never matches with the value %s; write a number, such as 30.5", op, formatValue(v))
	}
}
