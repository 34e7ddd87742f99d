package rules

import (
	"fmt"
	"maps"
	"slices"

	"hearth/relay/automation/sender"
)

// maxSampledScopes limits the scopes in which a dry run looks for several senders.
const maxSampledScopes = 32

// senderTally finds out whether several senders set the state or the deadline of one scope.
type senderTally struct {
	is     Filter   // the outline of a state's test
	tested []string // the fields whose values name no sender
	scopes map[string]*scopeSample
}

type scopeSample struct {
	sender.Sample
	events int
}

func newSenderTally(is Filter, tested []string) *senderTally {
	return &senderTally{is: is, tested: tested, scopes: make(map[string]*scopeSample)}
}

// add samples an event with the given result of the test is, which is true for an absence. It skips the
// senders that cannot start the state, such as a button that only ends it.
func (t *senderTally) add(scope string, e *Envelope, result truth) {
	if result == isUnknown || result == isFalse && droppingPart(t.is, e) == nil {
		return
	}

	s := t.scopes[scope]
	if s == nil && len(t.scopes) == maxSampledScopes {
		return
	}
	if s == nil {
		s = new(scopeSample)
		t.scopes[scope] = s
	}

	s.events++
	for i := range e.Event.members {
		m := &e.Event.members[i]
		m.decode()
		s.addField("", string(m.name), m.value)
	}
}

// addField adds a value, or the members of an object. The prefix is empty or ends with a dot.
func (s *scopeSample) addField(prefix, name string, v any) {
	if object, ok := v.(Object); ok && len(prefix)+len(name) < MaxField {
		prefix += name + "."
		for name, member := range object {
			s.addField(prefix, name, member)
		}
	} else if kindOf(v) != "" && sender.IsField(name) {
		s.Add(prefix+name, plainText(v))
	}
}

// warning names a field that the scope lacks, or returns "". Every report must have that field,
// or the advice would make evaluations fail. t may be nil.
func (t *senderTally) warning(r *Rule) string {
	if t == nil || r.separatesSenders() {
		return ""
	}
	if r.sharedTypes() != "" { // the definition has the warning
		return ""
	}

	for _, scope := range slices.Sorted(maps.Keys(t.scopes)) {
		s := t.scopes[scope]
		for _, f := range s.Fields() {
			if f.Events == s.events && f.SplitsState(t.tested) {
				return r.describeShared(fmt.Sprintf("any of %d senders", f.Senders), f.Path)
			}
		}
	}
	return ""
}

// separatesSenders reports whether the scope or the filter already fixes a sender within a type.
// Other fields may then vary: a radio sensor keeps its channel, but gets a new ID with each battery.
func (r *Rule) separatesSenders() bool {
	fields := slices.Clone(r.Scope.Fields)
	for _, f := range conjuncts(r.outline) {
		if w, ok := f.(Where); ok && w.Op == "eq" && !isStateWord(w.Value) {
			fields = append(fields, w.Field)
		}
	}
	return slices.ContainsFunc(fields, sender.Identifies)
}
