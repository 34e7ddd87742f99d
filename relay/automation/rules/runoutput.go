package rules

import (
	"slices"
	"strings"
)

const runSucceeded = "run_succeeded"

// OutputPaths returns what the rule reads of the field output in the event run_succeeded. Each path
// starts with "output". The parents of a path are omitted.
func (r *Rule) OutputPaths() []string {
	if !r.matchesType(runSucceeded) {
		return nil
	}

	paths := slices.DeleteFunc(r.readFields(), func(path string) bool { return !isOutput(path) })
	return slices.DeleteFunc(slices.Clone(paths), func(parent string) bool {
		return slices.ContainsFunc(paths, func(path string) bool { return path != parent && isWithin(path, parent) })
	})
}

// readFields returns the fields that the condition and the scope read, and those of the action's
// expressions that mention an output.
func (r *Rule) readFields() []string {
	fields := slices.Concat(inputsOf(r.When.filters()...).fields, r.Scope.Fields)
	if r.When.Dedupe != nil {
		fields = append(fields, r.When.Dedupe.Key...)
	}

	params := node{value: r.Then.Params}
	for _, template := range params.templates() {
		for _, path := range template.pathsWith("output") {
			if field, inEvent := strings.CutPrefix(path, "event."); inEvent {
				fields = append(fields, field)
			} else if path == "events" { // a path cannot express what is read of an element
				fields = append(fields, "output")
			}
		}
	}
	return fields
}

func isOutput(path string) bool { return isWithin(path, "output") }

// isWithin reports whether a dotted path is parent or lies below it.
func isWithin(path, parent string) bool { return strings.HasPrefix(path+".", parent+".") }

// MayMatchSuccess reports whether the filter can pass the event run_succeeded of the named rule, with
// a suitable output.
func (r *Rule) MayMatchSuccess(rule string) bool {
	event, err := ReadEvent([]byte(Text(Object{"type": runSucceeded, "rule": rule})))
	if err != nil || rule == r.Name {
		return false
	}

	success := &Envelope{Type: runSucceeded, Event: event}
	judge := func(f Filter) truth {
		result, err := f.test(success)
		if err != nil || slices.ContainsFunc(inputsOf(f).fields, isOutput) {
			return isUnknown
		}
		return result
	}
	return combine(outline(r.When.Filter), judge) != isFalse
}
