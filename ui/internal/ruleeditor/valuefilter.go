package ruleeditor

import (
	"encoding/json/jsontext"
	"regexp"
	"slices"
	"strings"
)

// A report that fails the awaited test of a state cancels the wait, even if the report only says
// "unavailable". So if a state compares text, the form ends the rule's filter with a value filter
// that drops such reports. The form derives that filter and shows no row for it.

// offlineValues are the values that bridges report for a device that does not respond.
var offlineValues = []string{"unavailable", "unknown"}

// valueFilter returns the value filter, or nil if the state has none.
func (s *simpleState) valueFilter() jsontext.Value {
	is, isText := s.is.textTest()
	if s.byType || !isText || s.testsAndWaits() == s.unfiltered {
		return nil
	}
	if is.Op == opNotEqual { // the user asks for all other values
		return nil
	}

	end := s.end()
	if end == nil {
		return dropOffline(is)
	}

	until, isText := end.textTest()
	if !isText || is.Field != until.Field {
		return nil
	}
	if until.Op == opNotEqual {
		return dropOffline(is)
	}
	return passEither(is, until)
}

// passEither returns a filter that passes the reports that pass one of two tests of a field.
func passEither(is, until whereJSON) jsontext.Value {
	starts := is.values()
	ends := until.values()
	if starts == nil || ends == nil {
		return encode(allJSON{"any", []jsontext.Value{encode(is), encode(until)}})
	}
	return encode(whereJSON{Kind: "where", Field: is.Field, Op: opIn, Value: encode(slices.Concat(starts, ends))})
}

type notJSON struct {
	Kind   string    `json:"kind"`
	Filter whereJSON `json:"filter"`
}

// dropOffline returns a filter that drops the offline values, except those that start the state.
// It returns nil if none remains, or if the field may also hold numbers or Booleans, for which the
// filter would cause a warning.
func dropOffline(is whereJSON) jsontext.Value {
	dropped := slices.DeleteFunc(slices.Clone(offlineValues), is.passes)
	mixed := slices.ContainsFunc(is.values(), func(v jsontext.Value) bool { return v.Kind() != '"' })
	if len(dropped) == 0 || mixed {
		return nil
	}
	return encode(notJSON{"not", whereJSON{Kind: "where", Field: is.Field, Op: opIn, Value: encode(dropped)}})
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

// passes reports whether a field with the given text may pass w.
func (w whereJSON) passes(text string) bool {
	if list := w.values(); list != nil {
		return slices.ContainsFunc(list, func(v jsontext.Value) bool { return equalJSON(v, encode(text)) })
	}

	var operand string
	if !decode(w.Value, &operand) {
		return true
	}
	if w.Op == opMatches {
		matched, _ := regexp.MatchString(operand, text) // the relay reports an invalid expression
		return matched
	}
	return w.Op != opContains || strings.Contains(text, operand)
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
