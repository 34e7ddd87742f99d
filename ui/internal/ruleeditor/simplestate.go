package ruleeditor

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"strings"

	"hearth/relay/automation/rules"
)

// JSON names of the moments at which a state rule fires.
const (
	fireStart = "start"
	fireEnd   = "end"
	fireBoth  = "both"
)

// simpleState is a state pattern as typed into the form.
type simpleState struct {
	byType               bool   // event types start and end the state, not a field
	startTypes, endTypes string // if byType
	is, until            condition
	startWait, endWait   string // may be empty
	fire                 string
	ignoreOffline        *bool // has no control

	parsed string // the result of tests before any edit

	// unfiltered is the result of testsAndWaits for a stored rule without a value filter. The
	// rule gains the filter only when the user edits a test or a wait.
	unfiltered string
}

// stateJSON holds the fields that only a state pattern has.
type stateJSON struct {
	Is       jsontext.Value `json:"is,omitzero"`
	For      string         `json:"for,omitempty"`
	Until    jsontext.Value `json:"until,omitempty"`
	UntilFor string         `json:"until_for,omitempty"`
	Fire     string         `json:"fire,omitempty"`

	IgnoreOffline *bool `json:"ignore_offline,omitzero"` // if nil, the relay chooses
}

func newState() simpleState {
	return simpleState{is: condition{op: opEqual}, until: condition{op: opEqual}, fire: fireStart}
}

// parse reports whether the form can show p for a filter with the given event types.
func (s *simpleState) parse(p stateJSON, types []string) bool {
	s.startWait = formatDuration(p.For)
	s.endWait = formatDuration(p.UntilFor)
	s.fire = cmp.Or(p.Fire, fireStart)
	s.ignoreOffline = p.IgnoreOffline
	if !slices.Contains([]string{fireStart, fireEnd, fireBoth}, s.fire) {
		return false
	}

	s.startTypes, s.byType = parseTypes(p.Is)
	if !s.byType {
		ok := s.parseConditions(p)
		s.parsed = s.tests()
		return ok
	}

	var ok bool
	s.endTypes, ok = parseTypes(p.Until)
	return ok && !s.typesOverlap() && slices.Equal(s.types(), types)
}

func (s *simpleState) parseConditions(p stateJSON) bool {
	is, ok := parseCondition(p.Is)
	if !ok {
		return false
	}
	s.is = *is
	if p.Until == nil || p.Until.Kind() == 'n' {
		s.until.op = endOperator(is.op)
		return true
	}

	until, ok := parseCondition(p.Until)
	if !ok || until.field == "" {
		return false
	}
	s.until = *until
	if until.field == is.field {
		s.until.field = ""
	}
	return true
}

// endOperator returns the usual operator for the end of a state that starts with op.
func endOperator(op string) string {
	switch op {
	case "gt", "ge":
		return "lt"
	case "lt", "le":
		return "gt"
	}
	return opEqual
}

// types returns the event types that start or end the state.
func (s *simpleState) types() []string { return splitNames(s.startTypes + "," + s.endTypes) }

func (s *simpleState) typesOverlap() bool {
	start := splitNames(s.startTypes)
	return slices.ContainsFunc(splitNames(s.endTypes), func(name string) bool { return slices.Contains(start, name) })
}

// endField returns the field that until compares. By default, it is the field of is.
func (s *simpleState) endField() string {
	return cmp.Or(strings.TrimSpace(s.until.field), strings.TrimSpace(s.is.field))
}

// end returns the condition that ends the state, or nil if the user left it blank.
func (s *simpleState) end() *condition {
	until := s.until
	if until.needsValue() && strings.TrimSpace(until.field+until.value) == "" {
		return nil
	}
	until.field = s.endField()
	return &until
}

// needsEnd reports whether the user must say what ends the state. Otherwise any other text,
// such as "unavailable", would end it, because no value filter applies.
func (s *simpleState) needsEnd() bool {
	_, isText := s.is.textTest()
	return isText && s.valueFilter() == nil
}

func (s *simpleState) marshal() stateJSON {
	p := stateJSON{For: strings.TrimSpace(s.startWait), UntilFor: strings.TrimSpace(s.endWait), Fire: s.fire, IgnoreOffline: s.ignoreOffline}
	if s.byType {
		p.Is = marshalFilter(splitNames(s.startTypes))
		p.Until = marshalFilter(splitNames(s.endTypes))
		return p
	}

	p.Is = s.is.marshal()
	if end := s.end(); end != nil {
		p.Until = end.marshal()
	}
	return p
}

// tests returns is and until in a comparable form.
func (s *simpleState) tests() string {
	p := s.marshal()
	return string(p.Is) + string(p.Until)
}

// limitsOverlap reports whether a number can both start and end the state, as with swapped limits.
func (s *simpleState) limitsOverlap() bool {
	if s.endField() != strings.TrimSpace(s.is.field) {
		return false
	}
	start, startErr := strconv.ParseFloat(asciiMinus.Replace(strings.Trim(s.is.value, `" `)), 64)
	end, endErr := strconv.ParseFloat(asciiMinus.Replace(strings.Trim(s.until.value, `" `)), 64)
	if startErr != nil || endErr != nil {
		return false
	}

	switch rules.CELOperators[s.is.op] + " " + rules.CELOperators[s.until.op] {
	case "> <", "> <=", ">= <":
		return end > start
	case "< >", "< >=", "<= >":
		return end < start
	case ">= <=":
		return end >= start
	case "<= >=":
		return end <= start
	}
	return false
}

// endHiddenBy reports whether a condition of the filter passes only reports that start the state.
func (s *simpleState) endHiddenBy(c *condition) bool {
	if s.byType || s.tests() == s.parsed || s.endField() != strings.TrimSpace(c.field) {
		return false
	}
	filter := *c
	filter.encoding = s.is.encoding
	return slices.Equal(filter.marshal(), s.is.marshal())
}

// Paths of a state's fields in the source.
const (
	placeIs       = "when.pattern.is"
	placeFor      = "when.pattern.for"
	placeUntil    = "when.pattern.until"
	placeUntilFor = "when.pattern.until_for"
)

func (s *simpleState) validate(m *mistakes) {
	m.allowDuration(s.startWait, placeFor)
	m.allowDuration(s.endWait, placeUntilFor)
	if s.byType {
		m.require(cmp.Or(splitNames(s.startTypes)...), placeIs, "Choose the event type that starts the condition.")
		m.require(cmp.Or(splitNames(s.endTypes)...), placeUntil, "Choose the event type that ends the condition.")
		if s.typesOverlap() {
			m.add(placeUntil, "An event type cannot both start and end the condition.")
		}
		return
	}

	s.is.validate(m, placeIs)
	switch end := s.end(); {
	case s.tests() == s.parsed: // the relay accepts more than the form advises
	case end == nil && s.needsEnd():
		m.add(placeUntil, "Enter the value that ends the condition, such as closed.")
	case end == nil:
	case slices.Equal(end.marshal(), s.is.marshal()):
		m.add(placeUntil, "The same value cannot both start and end the condition.")
	case s.limitsOverlap():
		m.add(placeUntil, "The limits overlap, so one value could both start and end the condition.")
	default:
		end.validate(m, placeUntil)
	}
}
