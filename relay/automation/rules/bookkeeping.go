package rules

import (
	"fmt"
	"slices"
)

// bookkeepingTypes are the types of the events that the relay writes about rules and their runs.
// Stored filters contain this list, so a change would make unchanged files differ from their rules.
var bookkeepingTypes = []string{
	"rule_fired", "rule_errored", "rule_reset", "rule_installed", "rule_archived",
	"run_started", "run_progressed", "run_retrying", "run_succeeded",
	"run_dead_lettered", "run_cancelled", "run_skipped", "run_requeued",
	"noticed", "feedback_given",
}

// blankType is not a valid event type, so no filter asks for it.
const blankType = "\x00"

// excludeBookkeeping keeps a filter that passes a blank event from passing the bookkeeping of other
// rules, because two such rules would trigger each other. It spares the types that the rule asks
// for, and the filter of old, the rule's current version. It reports whether it has changed r.
func (r *Rule) excludeBookkeeping(old *Rule) bool {
	if r.When.Filter.types() != nil { // most rules need no outline
		return false
	}

	filter := outline(r.When.Filter)
	if passesBare(filter, bareEnvelope(blankType)) == isFalse {
		return false
	}

	if old != nil && Text(old.When.Filter.canonical()) == Text(r.When.Filter.canonical()) {
		return false
	}

	everyTest := outline(Any{Of: r.When.filters()})
	excluded := slices.DeleteFunc(slices.Clone(bookkeepingTypes), func(name string) bool {
		e := bareEnvelope(name)
		return passesBare(filter, e) == isFalse || asksFor(everyTest, e, bareEnvelope(blankType))
	})
	if len(excluded) == 0 {
		return false
	}

	r.When.Filter = All{Of: []Filter{Not{Filter: On{Types: excluded}}, r.When.Filter}}
	return true
}

// WrittenFilter returns the rule's filter without the test that excludes all bookkeeping.
func (r *Rule) WrittenFilter() Filter {
	if !slices.Equal(r.excludedTypes(), bookkeepingTypes) {
		return r.When.Filter
	}
	return r.When.Filter.(All).Of[1]
}

// excludedTypes returns the excluded types if the filter has the form that excludeBookkeeping gives it.
func (r *Rule) excludedTypes() []string {
	all, _ := r.When.Filter.(All)
	if len(all.Of) != 2 {
		return nil
	}

	not, _ := all.Of[0].(Not)
	on, _ := not.Filter.(On)
	return on.Types
}

// skipsBookkeeping reports whether the envelope is bookkeeping that the filter excludes.
func (r *Rule) skipsBookkeeping(e *Envelope) bool {
	return slices.Contains(r.excludedTypes(), e.Type) && slices.Contains(bookkeepingTypes, e.Type)
}

// bareEnvelope returns an event that has only a type. Its tests share one cost limit.
func bareEnvelope(eventType string) *Envelope {
	event, _ := ReadEvent(fmt.Appendf(nil, `{"type":%s}`, Text(eventType))) // it is valid
	return &Envelope{Type: eventType, Event: event}
}

// passesBare tests a bare envelope. The result is unknown if it depends on the time.
func passesBare(f Filter, e *Envelope) truth {
	return combine(f, func(test Filter) truth {
		if in := inputsOf(test); in.time && len(in.fields) == 0 {
			return isUnknown
		}

		ok, _ := test.matches(e) // false after an error
		return truthOf(ok)
	})
}

// asksFor reports whether a test in f passes the bare envelope e, but not the blank one.
func asksFor(f Filter, e, blank *Envelope) bool {
	var parts []Filter
	switch f := f.(type) {
	case All:
		parts = f.Of
	case Any:
		parts = f.Of
	default:
		return passesBare(f, e) == isTrue && passesBare(f, blank) == isFalse
	}
	return slices.ContainsFunc(parts, func(part Filter) bool { return asksFor(part, e, blank) })
}
