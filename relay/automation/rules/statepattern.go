package rules

// StatePattern is the pattern "state". A scope is inactive at first. It becomes active once Is has been
// true for For, and inactive once Until has been true for UntilFor. A report that fails the awaited
// test ends the wait, a repeat does not restart it, and a report with an unknown result is ignored.
type StatePattern struct {
	Is       Filter
	For      Duration // 0 means at once
	Until    Filter   // nil means that Is is false
	UntilFor Duration // 0 means at once
	Fire     string   // FireStart, FireEnd or FireBoth

	// IgnoreOffline makes a word for "offline" an unknown result; see offline.go. Nil means false.
	IgnoreOffline *bool
	isWhileActive Filter // if not nil, it replaces Is in an active scope
}

// Values of StatePattern.Fire.
const (
	FireStart = "start"
	FireEnd   = "end"
	FireBoth  = "both"
)

// test applies the test that an active or inactive scope awaits.
func (p *StatePattern) test(e *Envelope, active bool) (result truth, err error) {
	d := &e.diagnostics
	*d = Diagnostics{Warning: d.Warning, Test: TestIs}
	switch {
	case !active:
		result, err = p.Is.test(e)
	case p.isWhileActive != nil:
		result, err = Not{p.isWhileActive}.test(e)
	case p.Until == nil:
		result, err = Not{p.Is}.test(e)
	default:
		d.Test = TestUntil
		result, err = p.Until.test(e)
	}

	d.HasFields = result != isUnknown
	if d.HasFields {
		d.MissingField = ""
	}
	return result, err
}

// wait returns how long the test that an active or inactive scope awaits must hold.
func (p *StatePattern) wait(active bool) int64 {
	if active {
		return int64(p.UntilFor)
	}
	return int64(p.For)
}

// report applies the envelope to the state of its scope, which may be nil.
func (v *evaluation) report(p *StatePattern, key string, s *State) error {
	e := v.envelope
	v.outcome.Stage = Incomplete
	if s != nil && len(s.Members) > 0 && e.Seq <= s.Members[0].Seq { // a carried state includes it
		return nil
	}

	result, err := p.test(e, s != nil && s.Active)
	if err != nil {
		v.fail("state: %v", err)
		return nil
	}
	if s == nil && result == isTrue {
		s = &State{Scope: v.rule.scopeOf(e)}
	}
	if s == nil {
		return nil
	}
	if result == isUnknown && s.Owed == nil && !s.Unfired { // saving would rewrite the same state
		return nil
	}

	v.settle(p, key, s)
	if result != isUnknown {
		s.setLastReport(e)
	}
	if s.Active && result == isTrue && p.Until != nil {
		p.checkOverlap(e)
	}
	if s.Unfired && result != isTrue {
		v.confirmStart(p, key, s)
	}

	if result == isTrue && s.idle() {
		s.Began = e.Seq
	}
	switch {
	case result == isFalse:
		s.endWait()
	case result == isUnknown, s.Since != 0:
	case p.wait(s.Active) > 0:
		s.Since = e.TS
		s.Deadline = e.TS + p.wait(s.Active)
	default:
		v.outcome.Stage = v.toggle(p, key, s, e.cause())
	}
	return v.saveState(key, s)
}

// confirmStart fires a start that a rebuild suppressed, if the envelope is a new report of it.
func (v *evaluation) confirmStart(p *StatePattern, key string, s *State) {
	e := v.envelope
	if v.silent() {
		return
	}
	if result, err := p.test(e, false); result != isTrue || err != nil {
		return
	}

	s.Unfired = false
	s.setLastReport(e)
	v.outcome.Stage = v.fireEdge(p, key, s, trigger{members: s.Members, chain: s.Chain, causeTime: e.cause(), edge: edgeStart})
}

// completeWait handles a scope whose deadline has passed.
func (v *evaluation) completeWait(p *StatePattern, key string, s *State) error {
	v.settle(p, key, s)
	if s.Since != 0 {
		v.toggle(p, key, s, s.Deadline)
	}
	return v.saveState(key, s)
}

// toggle starts or ends the state.
func (v *evaluation) toggle(p *StatePattern, key string, s *State, cause int64) Stage {
	s.endWait()
	s.Active = !s.Active
	s.Unfired = s.Active && v.silent() && s.Owed == nil
	switch {
	case !v.silent(), p.Fire == FireStart: // without an end to fire, the next start is a new one
		s.Owed = nil
	case s.Owed != nil && !s.Active:
		s.Owed.Report = s.Members[0]
		s.Owed.Chain = s.Chain
	}

	t := trigger{members: s.Members, chain: s.Chain, causeTime: cause, edge: edgeEnd}
	if s.Active {
		t.edge = edgeStart
		v.outcome.Starts++
	} else {
		v.outcome.Ends++
	}
	return v.fireEdge(p, key, s, t)
}

// fireEdge fires for a start or an end, if the pattern selects it.
func (v *evaluation) fireEdge(p *StatePattern, key string, s *State, t trigger) Stage {
	if p.Fire != FireBoth && (p.Fire == FireStart) != (t.edge == edgeStart) {
		return Incomplete
	}
	return v.fire(key, s, t)
}

// saveState saves a state. An idle scope needs one only if it owes an end.
func (v *evaluation) saveState(key string, s *State) error {
	switch {
	case !s.idle():
	case s.Owed == nil:
		s = nil
	default:
		s.Deadline = max(s.Owed.At, v.envelope.TS) + 1
	}
	return v.memory.Save(key, s)
}

func (s *State) setLastReport(e *Envelope) {
	s.Members = append(s.Members[:0], Member{Seq: e.Seq, TS: e.TS, Depth: e.Depth})
	s.Chain = e.Chain
}

// idle reports whether the scope is inactive and has no wait.
func (s *State) idle() bool { return !s.Active && s.Since == 0 }

func (s *State) endWait() { s.Since, s.Deadline, s.Graces = 0, 0, 0 }

// fitsStatePattern reports whether a state pattern can have produced s.
func (s *State) fitsStatePattern() bool {
	if s.idle() {
		return s.Owed != nil && s.Deadline != 0 && len(s.Members) <= 1
	}
	return len(s.Members) == 1 && (s.Since != 0) == (s.Deadline != 0)
}
