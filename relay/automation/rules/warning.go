package rules

import (
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"hearth/internal/base/lazyregexp"
)

// Diagnostics reports why a rule may have missed an envelope by mistake. Unlike a
// [Failure], it has no effect on the evaluation.
type Diagnostics struct {
	// Warning describes the first probable mistake, such as a number that arrives as text.
	Warning string

	// Missing describes an expression that read a missing field. This is normal in a
	// stream with several event types, unless no envelope is ever Evaluated.
	Missing string

	// Evaluated reports that an expression had a result.
	Evaluated bool

	// MissingField names a field that the rule's [Where] filters need and the envelope lacks.
	// This too is normal, unless no envelope ever HasFields. [FieldCheck] covers more fields.
	MissingField string

	// WrongType describes a value that a test cannot compare, or for which an expression fails.
	// This is normal if several devices send the field, unless no envelope is ever Compared.
	WrongType string

	// WrongTypeIn has a bit for the test that WrongType describes. Compared has the bits of the
	// tests that could compare their value.
	WrongTypeIn, Compared uint64

	// FieldsFound counts the needed fields that precede MissingField. The envelope with the most
	// names the mistaken field; the others may be unrelated events.
	FieldsFound int

	// HasFields reports that the rule needs such fields, and the envelope has them.
	HasFields bool

	// Test is the part of the rule that all fields but Warning describe.
	Test int
}

// Values of Diagnostics.Test. For the tests of a [StatePattern], the filter has matched, and
// HasFields reports that the result is known.
const (
	TestFilter = iota
	TestIs
	TestUntil
)

// warn records the first warning for the current rule.
func (e *Envelope) warn(format string, args ...any) {
	if e.diagnostics.Warning == "" {
		e.diagnostics.Warning = fmt.Sprintf(format, args...)
	}
}

// diagnoseFields records whether an envelope of a relevant type has the fields that the rule's
// filter needs. matched is the result of that filter.
func (r *Rule) diagnoseFields(e *Envelope, matched bool) {
	if !r.needsFields || !matched && isAboutRule(e.Type) {
		return
	}

	if !matched {
		e.diagnostics.MissingField = missingField(r.When.Filter, e.hasField)
	}
	e.diagnostics.HasFields = e.diagnostics.MissingField == ""
}

// hasField reports whether the envelope has the field of f, and counts it in the diagnostics.
func (e *Envelope) hasField(f Where) bool {
	_, found, err := e.Event.field(f.Field)
	if !found && err == nil {
		return false
	}

	e.diagnostics.FieldsFound++
	return true
}

// missingField returns a field whose absence keeps f from matching, or "". A field under Not, or
// in only some alternatives of Any, is optional.
func missingField(f Filter, has func(Where) bool) (field string) {
	switch f := f.(type) {
	case Where:
		if f.Op != "exists" && !has(f) {
			return f.Field
		}
	case All:
		for _, part := range f.Of {
			field = missingField(part, has)
			if field != "" {
				break
			}
		}
	case Any:
		for _, part := range f.Of {
			field = missingField(part, has)
			if field == "" {
				break
			}
		}
	}
	return field
}

// warn records that a value is valid but probably a mistake.
func (p node) warn(kind, format string, args ...any) {
	if len(p.v.warnings) < maxErrors {
		p.v.warnings = append(p.v.warnings, FieldError{Loc: p.loc, Msg: fmt.Sprintf(format, args...), Type: kind})
	}
}

// fault is like warn for a value with which the rule all but certainly cannot work. Only a stored
// rule may keep it; see [Rule.CheckSpelling].
func (p node) fault(kind, format string, args ...any) {
	p.warn(kind, format, args...)
	if len(p.v.faults) < maxErrors {
		p.v.faults = append(p.v.faults, FieldError{Loc: p.loc, Msg: fmt.Sprintf(format, args...), Type: kind})
	}
}

// A reporter is node.warn or node.fault.
type reporter func(p node, kind, format string, args ...any)

// quantity matches text that is meant as a number, such as "30", "30,5" or "30 °C", but
// not dates and times of day.
var quantity = lazyregexp.New(`^[\s\p{Zs}]*[+-]?\d+([.,]\d+)?\D*$`)

// These match the minus signs and quotation marks that text from a web page or a word processor has.
var (
	typographicMinus  = lazyregexp.New(`^[\s\p{Zs}]*[‐‑‒–—−﹣－][\s\p{Zs}]*\d+([.,]\d+)?\D*$`)
	typographicQuotes = lazyregexp.New(`^[“”„‘’‚«»‹›].*[“”‘’«»‹›"']$`)
)

// checkTypography reports such text in a value, or in the elements of a list.
func (p node) checkTypography(report reporter) {
	switch v := p.value.(type) {
	case List:
		for i, element := range v {
			p.child(strconv.Itoa(i), element, true).checkTypography(report)
		}
	case string:
		if typographicMinus().MatchString(v) {
			report(p, "comparison", "%s is text and never matches a number; write its sign as a plain -, as in -12", formatValue(v))
		}
		if typographicQuotes().MatchString(v) {
			report(p, "comparison", `the curly quotes in %s are part of the text; write straight quotes (") or none`, formatValue(v))
		}
	}
}

// checkOrdered reports an unsuitable value for lt, le, gt or ge.
func (p node) checkOrdered(f Where) {
	const noNumber = "%s is text and never matches a number; write a number without quotes or unit, such as 30.5"

	switch v := p.value.(type) {
	case Number:
	case string:
		if decimal().MatchString(strings.TrimPrefix(v, "+")) {
			p.warn("comparison", "%s is text, which never matches a JSON number; to compare numbers, remove the quotes", formatValue(v))
		} else if _, isDecimal := parseDecimalText(v); v == "" || isDecimal && quantity().MatchString(v) { // it can order a field's text
			p.warn("comparison", noNumber, formatValue(v))
		} else if quantity().MatchString(v) {
			p.fault("comparison", noNumber, formatValue(v))
		}
	default:
		p.fault("comparison", "%s never matches with the value %s; write a number, such as 30.5", p.v.terms.pick(f.Op, "the test"), formatValue(v))
	}
}

// decimal matches a number that both JSON and CEL can read.
var decimal = lazyregexp.New(`^-?(0|[1-9]\d{0,14})(\.\d{1,15})?$`)

// conversionCure returns the end of a warning, with a filter that compares the field as a number
// even if it arrives as text. It returns "" unless f compares the field with a number or its text.
func (f Where) conversionCure(t Terms) string {
	number := plainText(f.Value)
	if CELOperators[f.Op] == "" || !decimal().MatchString(number) {
		return ""
	}
	return t.pick(fmt.Sprintf("; replace this test with {kind: cel, expression: %q}", CELComparison("double", f.Field, f.Op, number)),
		"; enter the number again, and the form converts the text")
}

// wildcard matches the wildcards of shells, and those of MQTT, which are whole levels of a topic.
var wildcard = lazyregexp.New(`\*|(^|/)[+#](/|$)`)

// checkTypes reports event types that are written as patterns.
func (p node) checkTypes(types []string) {
	for _, name := range types {
		if symbol := strings.Trim(wildcard().FindString(name), "/"); symbol != "" {
			cure := p.v.terms.pick("list each type, or use a where filter with field: type and op: matches", "tick each type in the list")
			p.fault("wildcard", "the %s in %s is not a wildcard; %s", symbol, formatValue(name), cure)
		}
	}
}

// Warnings returns the probable mistakes that only the YAML source shows: parameters of the
// action without a written value, which become null.
func (d *Draft) Warnings() []FieldError {
	root := node{v: new(validator)}
	if source, ok := d.source.(yamlValue); ok {
		root.checkWritten(source.Node)
	}
	return root.v.warnings
}

// checkWritten warns about each value below then.params that n omits.
func (p node) checkWritten(n *yaml.Node) {
	switch n.Kind {
	case yaml.MappingNode:
		for i := 0; i < len(n.Content); i += 2 {
			p.child(excerpt(n.Content[i].Value), nil, true).checkWritten(n.Content[i+1])
		}
	case yaml.SequenceNode:
		for i, element := range n.Content {
			p.child(strconv.Itoa(i), nil, true).checkWritten(element)
		}
	case yaml.ScalarNode:
		inParams := len(p.loc) > 2 && p.loc[0] == "then" && p.loc[1] == "params"
		if inParams && n.Value == "" && n.Style == 0 {
			p.warn("no_value", "has no value and becomes null; put text with a comma or # in quotes, write a number as in 21.5, or write null")
		}
	}
}
