package rules

import (
	"cmp"
	"slices"
)

// OwedEnd marks a scope that was active when a replay began. If the scope is inactive after the
// replay, the rule fires its end. If it is active, the rule does not repeat its start.
type OwedEnd struct {
	After  uint64 `json:"after"`           // last position of the replay
	At     int64  `json:"at"`              // stream time when the replay began, in Unix microseconds
	Report Member `json:"report"`          // the report that ended the state
	Chain  string `json:"chain,omitempty"` // its correlation ID
}

// CarriedKey returns the key under which a state rule continues with a state from before a
// reset. It returns "" if the state belongs to another pattern or to other scope fields.
func (r *Rule) CarriedKey(s *State) string {
	if !s.fitsStatePattern() {
		return ""
	}

	values := List{}
	seen := make(map[string]bool)
	for _, name := range r.Scope.Fields {
		value, ok := s.Scope[name]
		if !ok {
			return ""
		}
		if !seen[name] {
			values = append(values, value)
		}
		seen[name] = true
	}
	if len(seen) != len(s.Scope) {
		return ""
	}
	return Text(values)
}

// LosesEnd reports whether a state of r that is active in a stream loses its end once next replaces r.
// The end is also lost if next only raises an alert instead, or calls another device.
func (r *Rule) LosesEnd(next *Rule, stream string) bool {
	carried := next.FiresEnds() && r.HasScopeOf(next) && slices.Contains(next.Streams, stream)
	becomesAlert := r.Then.Name != "notify" && next.Then.Name == "notify"
	devices := next.Then.devices()
	dropsDevice := slices.ContainsFunc(r.Then.devices(), func(d string) bool { return !slices.Contains(devices, d) })
	return r.FiresEnds() && (!carried || becomesAlert || dropsDevice)
}

// LeavesDeviceOn is like [Rule.LosesEnd] for an end that may switch a device off.
func (r *Rule) LeavesDeviceOn(next *Rule, stream string) bool {
	return r.Then.Name != "notify" && r.LosesEnd(next, stream)
}

// HasScopeOf reports whether two rules have the same scope fields, in any order.
func (r *Rule) HasScopeOf(other *Rule) bool {
	return slices.Equal(slices.Sorted(slices.Values(r.Scope.Fields)), slices.Sorted(slices.Values(other.Scope.Fields)))
}

// Retest adapts a carried state to the changed condition of a state rule, given the state's last
// report. A wait keeps its beginning. Call [State.Carry] afterwards.
func (r *Rule) Retest(s *State, last *Envelope) {
	p, _ := r.When.Pattern.(StatePattern)
	result := isUnknown
	matches, _ := r.When.Filter.matches(last) // false after an error
	switch {
	case matches:
		if t, err := p.test(last, s.Active); err == nil {
			result = t
		}
	case s.Active && p.Fire == FireBoth: // no report may ever end it
		result = isTrue
	}

	awaitsEnd := s.Active && s.Since != 0
	if result == isFalse || result == isUnknown && !awaitsEnd {
		s.endWait()
		return
	}

	s.Since = cmp.Or(s.Since, last.TS)
	deadline := s.Since + p.wait(s.Active)
	if s.Graces == 0 || deadline > s.Deadline {
		s.Deadline = deadline
	}
}

// Carry prepares a carried state for a replay that ends at the position through, and that begins
// at the stream time at. If forget is set, the replay recomputes the state. Carry reports
// whether the state is still needed.
func (s *State) Carry(through uint64, at int64, forget bool) bool {
	if s.Active && !s.Unfired {
		s.Owed = &OwedEnd{Report: s.Members[0], Chain: s.Chain}
	}
	if forget {
		*s = State{Scope: s.Scope, Owed: s.Owed}
	}

	if s.Owed == nil {
		return !s.idle()
	}
	s.Owed.After, s.Owed.At = through, at
	if s.idle() {
		s.Deadline = at + 1
	}
	return true
}

// settle fires the end that a scope owes, once the replay is over.
func (v *evaluation) settle(p *StatePattern, key string, s *State) {
	owed := s.Owed
	if owed == nil || v.envelope.Seq <= owed.After {
		return
	}

	s.Owed = nil
	if !s.Active {
		v.fireEdge(p, key, s, trigger{members: []Member{owed.Report}, chain: owed.Chain, causeTime: v.envelope.TS, edge: edgeOwedEnd})
	}
}
