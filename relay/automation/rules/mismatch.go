package rules

import (
	"fmt"
	"strings"

	"hearth/internal/base/escape"
)

// Mismatch explains to a user why the filter rejects an envelope. It returns "" if the
// filter matches or fails.
func (r *Rule) Mismatch(e *Envelope) string {
	e.searchCost, e.expressionCost = 0, 0
	if reason := mismatch(r.When.Filter, e); reason != "" || r.matchesType(e.Type) {
		return reason
	}
	return fmt.Sprintf("no step matches type %s", formatValue(e.Type))
}

// mismatch explains why f rejects an envelope. For All it explains the first rejection.
func mismatch(f Filter, e *Envelope) string {
	e.diagnostics = Diagnostics{}
	if ok, err := f.matches(e); ok || err != nil {
		return ""
	}
	switch f := f.(type) {
	case On:
		return fmt.Sprintf("type is %s, expected %s", formatValue(e.Type), formatAlternatives(stringList(f.Types)))
	case Where:
		return f.mismatch(e)
	case All:
		for _, part := range f.Of {
			if reason := mismatch(part, e); reason != "" {
				return reason
			}
		}
	case Any:
		var all []string
		for _, part := range f.Of {
			if reason := mismatch(part, e); reason != "" && len(all) < maxAlternatives {
				all = append(all, reason)
			}
		}
		return strings.Join(all, "; ")
	case Not:
		return "the event is excluded by a not filter"
	case CEL:
		if e.diagnostics.WrongType != "" {
			return e.diagnostics.WrongType
		}
		if d := e.diagnostics; d.Warning != "" || d.Missing != "" {
			return fmt.Sprintf("expression %s failed", excerpt(f.Expression))
		}
		return fmt.Sprintf("expression %s is not true", excerpt(f.Expression))
	}
	return ""
}

// opPhrases describes the value that each operator expects.
var opPhrases = map[string]string{
	"eq": "", "ne": "anything but ", "lt": "less than ", "le": "at most ", "gt": "more than ", "ge": "at least ",
	"in": "", "contains": "a value containing ", "matches": "a string matching ",
}

func (f Where) mismatch(e *Envelope) string {
	v, found, _ := e.Event.field(f.Field)
	switch {
	case !found:
		return fmt.Sprintf("field %s is missing", formatValue(f.Field))
	case f.Op == "exists":
		return fmt.Sprintf("field %s is present", formatValue(f.Field))
	}
	return fmt.Sprintf("%s is %s, expected %s", formatValue(f.Field), formatValue(v), f.expected())
}

// expected describes the values that pass f, as in "less than 30".
func (f Where) expected() string {
	switch list, _ := f.Value.(List); {
	case f.Op == "in":
		return formatAlternatives(list)
	case f.Op != "exists":
		return opPhrases[f.Op] + formatValue(f.Value)
	case f.Value == true:
		return "present"
	}
	return "missing"
}

const (
	// maxAlternatives limits the alternatives listed in an explanation.
	maxAlternatives = 5

	// maxValueLen limits the bytes of a value quoted in an explanation.
	maxValueLen = 80
)

func formatAlternatives(values List) string {
	if len(values) == 0 {
		return "in an empty list"
	}

	var all []string
	for _, v := range values[:min(len(values), maxAlternatives)] {
		all = append(all, formatValue(v))
	}
	if more := len(values) - len(all); more > 0 {
		all = append(all, fmt.Sprintf("one of %d others", more))
	}
	return strings.Join(all, " or ")
}

func formatValue(v any) string {
	if text, ok := v.(string); ok {
		v = excerpt(text) // avoid encoding a huge string
	}
	return excerpt(string(readable.append(nil, v)))
}

// plainText returns text as it is, and any other value as shortened JSON.
func plainText(v any) string {
	if text, ok := v.(string); ok {
		return text
	}
	return formatValue(v)
}

// excerpt shortens text that an explanation or warning quotes.
func excerpt(text string) string { return escape.Abbreviate(text, maxValueLen) }
