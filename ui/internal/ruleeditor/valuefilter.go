package ruleeditor

import (
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
)

// A report that fails the awaited test of a state cancels the wait, even if the report only says
// "unavailable". So the form ends the rule's filter with a value filter, which passes only the
// reports that start or end the state. The form derives that filter and shows no row for it.

// valueFilter returns the value filter, or nil if the state has none.
func (s *simpleState) valueFilter() jsontext.Value {
	end := s.end()
	if s.byType || end == nil || s.testsAndWaits() == s.unfiltered {
		return nil
	}

	is, isText := s.is.textTest()
	until, untilText := end.textTest()
	if !isText || !untilText || is.Field != until.Field {
		return nil
	}
	if is.Op == opNotEqual || until.Op == opNotEqual { // the test asks for all other values
		return nil
	}

	starts := is.values()
	ends := until.values()
	if starts == nil || ends == nil {
		return encode(allJSON{"any", []jsontext.Value{encode(is), encode(until)}})
	}
	return encode(whereJSON{Kind: "where", Field: is.Field, Op: opIn, Value: encode(slices.Concat(starts, ends))})
}

// testsAndWaits returns is, until and their waits in a comparable form.
func (s *simpleState) testsAndWaits() string {
	return strings.Join([]string{s.tests(), s.startWait, s.endWait}, "\n")
}

// values returns the values that pass w, or nil if w does not list them.
func (w whereJSON) values() (list []jsontext.Value) {
	if w.Op == opEqual {
		return []jsontext.Value{w.Value}
	}
	if w.Op != opIn || !decode(w.Value, &list) {
		return nil
	}
	return list
}

// cutValueFilter returns a rule's filter without the value filter, and reports whether it had one.
func cutValueFilter(when whenJSON) (rest jsontext.Value, found bool) {
	var all allJSON
	if !decode(when.Filter, &all) || all.Kind != "all" || len(all.Of) < 2 {
		return when.Filter, false
	}

	s := newState()
	last := len(all.Of) - 1
	if !s.parseConditions(when.Pattern.stateJSON) || !equalJSON(all.Of[last], s.valueFilter()) {
		return when.Filter, false
	}

	if last == 1 {
		return all.Of[0], true
	}
	return encode(allJSON{"all", all.Of[:last]}), true
}
