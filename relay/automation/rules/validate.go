package rules

import (
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"hearth/internal/base/input"
)

// FieldError is a validation error at one location.
type FieldError struct {
	Loc  []string // path of member names and list indexes
	Msg  string
	Type string // machine-readable code
}

// String returns the dotted location and the message.
func (e FieldError) String() string { return strings.Join(e.Loc, ".") + ": " + e.Msg }

// InvalidError reports an invalid rule or schedule, with up to 20 field errors.
type InvalidError struct {
	What   string // for example "rule"
	Errors []FieldError
}

func (e *InvalidError) Error() string {
	first := e.Errors[0]
	text := "invalid " + e.What
	if len(first.Loc) > 0 {
		text += " at " + strings.Join(first.Loc, ".")
	}
	text += ": " + first.Msg
	if more := len(e.Errors) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// maxErrors limits the number of field errors, to keep the report readable.
const maxErrors = 20

// validator collects the errors found while parsing a rule or schedule.
type validator struct {
	errors      []FieldError
	warnings    []FieldError
	faults      []FieldError // the warnings that are all but certain
	terms       Terms        // of the warnings
	nodes       int          // filters so far
	expressions int          // CEL expressions so far
	testCount   int
}

// node is a JSON value and its location. Its methods convert the value and record
// validation errors.
type node struct {
	v       *validator
	loc     []string
	value   any
	present bool // false if the member is missing
}

func (p node) fail(kind, format string, args ...any) {
	if len(p.v.errors) < maxErrors {
		p.v.errors = append(p.v.errors, FieldError{Loc: p.loc, Msg: fmt.Sprintf(format, args...), Type: kind})
	}
}

func (p node) child(step string, value any, present bool) node {
	return node{p.v, append(slices.Clip(p.loc), step), value, present}
}

// object checks that the value is an object with no members other than names, and returns
// an accessor for them.
func (p node) object(names ...string) (member func(name string) node, ok bool) {
	o, ok := p.value.(Object)
	if !ok {
		p.failType("an object")
		return nil, false
	}
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if _, err := strconv.Atoi(name); err == nil && o[name] == nil { // YAML splits {value: 30,5} at the comma
			p.child(name, nil, true).fail("unknown_field", "unknown field; if this is part of a number, write a decimal point, as in 30.5")
		} else if !slices.Contains(names, name) {
			p.child(name, nil, true).fail("unknown_field", "unknown field; allowed fields: %s", strings.Join(names, ", "))
		}
	}
	return func(name string) node {
		v, present := o[name]
		return p.child(name, v, present)
	}, true
}

// at returns the named member of p, which need not be an object.
func (p node) at(name string) node {
	object, _ := p.value.(Object)
	value, present := object[name]
	return p.child(excerpt(name), value, present)
}

// parts returns the members or elements of p.
func (p node) parts() iter.Seq[node] {
	return func(yield func(node) bool) {
		list, _ := p.value.(List)
		for i, element := range list {
			if !yield(p.child(strconv.Itoa(i), element, true)) {
				return
			}
		}

		object, _ := p.value.(Object)
		for _, name := range slices.Sorted(maps.Keys(object)) {
			if !yield(p.at(name)) {
				return
			}
		}
	}
}

// visitScalars calls visit for each value in p that is not a list or an object, at any depth.
func (p node) visitScalars(visit func(node)) {
	switch p.value.(type) {
	case List, Object:
		for part := range p.parts() {
			part.visitScalars(visit)
		}
	default:
		visit(p)
	}
}

// checkFinite rejects numbers that overflowed, at any depth.
func (p node) checkFinite() {
	p.visitScalars(func(scalar node) {
		if n, ok := scalar.value.(Number); ok && n.infinite() {
			scalar.fail("range", "number is out of range; if it is an ID, put it in quotes")
		}
	})
}

// failType records that the value is missing or has the wrong type.
func (p node) failType(want string) {
	if !p.present {
		p.fail("missing", "missing; expected %s", want)
		return
	}
	p.fail("type", "must be %s", want)
}

func (p node) text(limit int) string {
	s, ok := p.value.(string)
	switch {
	case !ok:
		p.failType("a string")
	case runeCount(s) > limit:
		p.fail("too_long", "must be at most %d characters", limit)
	}
	return s
}

// name returns a non-empty string without control characters. Names appear in URLs,
// terminals and lists.
func (p node) name() string {
	s := p.text(MaxName)
	switch {
	case p.value == "":
		p.fail("empty", "must not be empty")
	case strings.ContainsFunc(s, unicode.IsControl):
		p.fail("control", "must not contain control characters")
	}
	return s
}

func (p node) boolean() bool {
	b, ok := p.value.(bool)
	if !ok {
		p.failType("true or false")
	}
	return b
}

// flag returns a boolean that is false if it is absent.
func (p node) flag() bool { return p.present && p.boolean() }

// optionalFlag returns a boolean, or nil if it is absent.
func (p node) optionalFlag() *bool {
	if !p.present {
		return nil
	}
	return new(p.boolean())
}

// count returns an integer from 1 to limit.
func (p node) count(limit int) int {
	n, ok := p.value.(Number)
	if !ok {
		p.failType("an integer")
		return 1
	}
	f := n.Float64()
	switch {
	case f != math.Trunc(f):
		p.fail("type", "must be an integer")
	case f < 1 || f > float64(limit):
		p.fail("range", "must be between 1 and %d", limit)
	default:
		return int(f)
	}
	return 1
}

// duration returns a positive duration.
func (p node) duration() Duration {
	if !p.present {
		p.failType("a duration such as 90m, 1d, 3 hours or PT5M")
		return Second
	}
	d, err := durationOf(p.value)
	switch {
	case err != nil:
		p.fail("duration", "%v", err)
	case d <= 0:
		p.fail("duration", "must be at least one microsecond")
	}
	text, _ := p.value.(string)
	if warning := input.DurationWarning(text); warning != "" {
		p.warn("duration", "%s", warning)
	}
	return d
}

// oneOf returns a string that is one of choices.
func (p node) oneOf(choices ...string) string {
	s, ok := p.value.(string)
	switch {
	case !ok:
		p.failType("one of " + strings.Join(choices, ", "))
	case !slices.Contains(choices, s):
		p.fail("unknown_word", "%.100q is not one of %s", s, strings.Join(choices, ", "))
	default:
		return s
	}
	return choices[0]
}

// list returns the elements of a list and checks its length.
func (p node) list(minLen, limit int) []node {
	l, ok := p.value.(List)
	switch {
	case !ok:
		p.failType("a list")
	case len(l) < minLen:
		p.fail("too_short", "has %d elements, minimum is %d", len(l), minLen)
	case len(l) > limit:
		p.fail("too_long", "has %d elements, maximum is %d", len(l), limit)
		l = nil
	}
	elements := make([]node, len(l))
	for i, v := range l {
		elements[i] = p.child(strconv.Itoa(i), v, true)
	}
	return elements
}

// stringList returns a list of strings of at most maxChars characters each.
func (p node) stringList(minLen, limit, maxChars int) []string {
	texts := []string{}
	for _, e := range p.list(minLen, limit) {
		texts = append(texts, e.text(maxChars))
	}
	return texts
}
