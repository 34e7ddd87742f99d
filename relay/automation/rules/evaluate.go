package rules

import (
	"fmt"
	"time"
)

// Envelope is an event with the metadata that rules need.
type Envelope struct {
	Seq   uint64
	TS    int64 // Unix microseconds; never decreases within a stream
	Type  string
	Event *Event
	Depth int    // causation depth; 0 unless a run published the event
	Chain string // correlation ID

	// Budget used by the current rule.
	searchCost     int    // limited by maxSearch
	expressionCost uint64 // limited by maxCost

	diagnostics Diagnostics // of the current rule
	terms       Terms       // of the current rule
	mixedKind   string      // the kind of value that the current expression compared with text, if any
	faultyTest  uint64      // the bit of its comparison that has failed or had such operands, if any
	valueAsText bool        // that text reads as a number or a state
	strict      bool        // the current expression is the test of a state
}

// Progress is a rule's position in a stream.
type Progress struct {
	Cursor        uint64 `json:"cursor"`     // last evaluated position
	Generation    int    `json:"generation"` // number of resets
	Definition    string `json:"definition"` // a digest of the condition and scope
	SilentThrough uint64 `json:"silent_through"`
}

// Firing is one complete match of a rule.
type Firing struct {
	ID       string
	Seq      uint64 // position at which the rule fired
	Scope    Object
	ScopeKey string
	Matched  []uint64 // positions of the matched events
	Depth    int      // highest causation depth among them
	Chain    string   // correlation ID of the last one
	Active   *bool    // true at the start of a state, false at its end, and nil for other patterns

	// Cause is the time of the event, the deadline, or the scheduled time of a tick, in Unix
	// microseconds.
	Cause int64
}

// Failure is an envelope that could not be evaluated.
type Failure struct {
	Seq    uint64
	Reason string
}

// Stage is the point at which the evaluation of an envelope ended.
type Stage string

// Evaluation stages.
const (
	Own        Stage = "own"       // ignored: rule_due, or an event about the rule itself
	Filtered   Stage = "filtered"  // the filter did not match
	Failed     Stage = "failed"    // evaluation failed
	Deduped    Stage = "deduped"   // dropped as a duplicate
	Incomplete Stage = "held"      // the pattern is not complete yet
	Throttled  Stage = "throttled" // the throttle suppressed the firing
	Silent     Stage = "silent"    // a rebuild suppressed the firing
	Fired      Stage = "fired"
)

// Outcome is the result of evaluating one envelope.
type Outcome struct {
	Stage       Stage // refers to the envelope, not to deadlines that it made due
	Firings     []Firing
	Failures    []Failure
	Diagnostics Diagnostics

	Starts, Ends int // states that started or ended, with or without a firing
}

// NoDepth disables the causation depth limit.
const NoDepth = -1

// Evaluate applies the rule to the next envelope, updates the state in m and advances p.
// It is deterministic. Callers may skip irrelevant envelopes; see [Rule.EventTypes]. It
// returns an error only if m fails or holds invalid state.
func (r *Rule) Evaluate(p *Progress, m Memory, e *Envelope, maxDepth int) (Outcome, error) {
	v := evaluation{rule: r, progress: p, memory: m, envelope: e, maxDepth: maxDepth}
	p.Cursor = e.Seq
	e.searchCost, e.expressionCost, e.diagnostics = 0, 0, Diagnostics{}
	e.terms = r.Terms
	if err := v.grantGrace(); err != nil {
		return Outcome{}, err
	}
	if err := v.fireDue(); err != nil {
		return Outcome{}, err
	}
	err := v.match()
	if r.ofJob { // its reports can have any data
		e.diagnostics = Diagnostics{HasFields: e.diagnostics.HasFields, Test: e.diagnostics.Test}
	}
	v.outcome.Diagnostics = e.diagnostics
	return v.outcome, err
}

// evaluation is the state of one call to Evaluate.
type evaluation struct {
	rule     *Rule
	progress *Progress
	memory   Memory
	envelope *Envelope
	maxDepth int
	outcome  Outcome
}

// fireDue handles the deadlines that have passed at the envelope's time.
func (v *evaluation) fireDue() error {
	if !v.rule.Waits() {
		return nil
	}
	for {
		key, err := v.memory.Due(v.envelope.TS)
		if err != nil || key == "" {
			return err
		}
		s, err := v.load(key)
		if err != nil {
			return err
		}
		if s == nil || s.Deadline == 0 {
			return fmt.Errorf("scope %.100s of rule %.100q is due but has no deadline", key, v.rule.Name)
		}
		if p, ok := v.rule.When.Pattern.(StatePattern); ok {
			err = v.completeWait(&p, key, s)
		} else {
			err = v.fireAbsence(key, s)
		}
		if err != nil {
			return err
		}
	}
}

func (v *evaluation) fireAbsence(key string, s *State) error {
	t := trigger{members: s.Members, chain: s.Chain, causeTime: s.Deadline}
	if len(t.members) == 0 { // counted from saving
		t.chain = v.envelope.Chain
	}
	s.Members, s.Deadline, s.Chain = nil, 0, ""
	v.fire(key, s, t)
	return v.save(key, s)
}

// match filters the envelope and applies it to its scope.
func (v *evaluation) match() error {
	e, when := v.envelope, &v.rule.When
	if v.rule.ignores(e) {
		v.outcome.Stage = Own
		return nil
	}
	if !v.rule.matchesType(e.Type) {
		v.outcome.Stage = Filtered
		return nil
	}

	ok, err := when.Filter.matches(e)
	if err != nil {
		v.fail("filter: %v", err)
		return nil
	}
	v.rule.diagnoseFields(e, ok)
	if !ok {
		v.outcome.Stage = Filtered
		if p, isState := when.Pattern.(StatePattern); isState {
			return v.checkDropped(&p)
		}
		return nil
	}

	key, err := v.rule.scopeKey(e)
	if err != nil {
		v.fail("%v", err)
		return nil
	}
	s, err := v.load(key)
	if err != nil {
		return err
	}
	if p, ok := when.Pattern.(StatePattern); ok {
		return v.report(&p, key, s)
	}
	if s == nil {
		s = &State{Scope: v.rule.scopeOf(e)}
	}
	if err := v.matchInScope(key, s); err != nil {
		v.fail("%v", err)
	}
	return v.save(key, s)
}

// matchInScope runs the dedupe and pattern stages.
func (v *evaluation) matchInScope(key string, s *State) error {
	if d := v.rule.When.Dedupe; d != nil {
		duplicate, err := d.drops(s, v.envelope)
		if err != nil {
			return err
		}
		if duplicate {
			v.outcome.Stage = Deduped
			return nil
		}
	}
	v.outcome.Stage = Incomplete
	members, complete, err := v.advance(s)
	if err != nil {
		return fmt.Errorf("sequence step: %w", err)
	}
	if complete {
		v.outcome.Stage = v.fire(key, s, trigger{members: members, chain: v.envelope.Chain, causeTime: v.envelope.cause()})
	}
	return nil
}

// advance feeds the envelope to the pattern. If the pattern is complete, it returns the
// matched events.
func (v *evaluation) advance(s *State) (members []Member, complete bool, err error) {
	e := v.envelope
	current := Member{Seq: e.Seq, TS: e.TS, Depth: e.Depth}
	switch p := v.rule.When.Pattern.(type) {
	case Count:
		s.Members = s.Members[countExpired(s.Members, Member.time, e.TS, p.Within):]
		s.Members = append(s.Members, current)
		complete = len(s.Members) >= p.AtLeast
	case Sequence:
		if len(s.Members) > 0 && e.TS-s.Members[0].TS >= int64(p.Within) {
			s.Members = nil
		}
		if err := v.step(p, s, current); err != nil {
			return nil, false, err
		}
		complete = len(s.Members) == len(p.Steps)
	case Absence:
		s.Members, s.Deadline, s.Chain = []Member{current}, e.TS+int64(p.Within), e.Chain
		s.Graces = 0
		s.Overdue = false
	default:
		return []Member{current}, true, nil
	}
	if complete {
		members, s.Members = s.Members, nil
	}
	return members, complete, nil
}

// step advances a sequence if the envelope matches the next step, or else restarts it if
// the envelope matches the first.
func (v *evaluation) step(p Sequence, s *State, current Member) error {
	ok, err := p.Steps[len(s.Members)].matches(v.envelope)
	if err != nil {
		return err
	}
	if ok {
		s.Members = append(s.Members, current)
		return nil
	}
	if len(s.Members) == 0 {
		return nil
	}
	if ok, err = p.Steps[0].matches(v.envelope); ok {
		s.Members = []Member{current}
	}
	return err
}

// trigger is a completed pattern.
type trigger struct {
	members   []Member
	chain     string // correlation ID of the last member
	causeTime int64  // the time of the event, deadline or tick, in Unix microseconds
	edge      string // empty unless the pattern is a state
}

// Edges of a state. They are part of the firing ID, because all three can fire at one position.
const (
	edgeStart   = "start"
	edgeEnd     = "end"
	edgeOwedEnd = "owed end"
)

// fire records a firing unless the depth limit, the throttle or a rebuild suppresses it.
func (v *evaluation) fire(key string, s *State, t trigger) Stage {
	e := v.envelope
	f := Firing{Seq: e.Seq, Scope: s.Scope, ScopeKey: key, Matched: make([]uint64, len(t.members)), Chain: t.chain, Cause: t.causeTime}
	for i, m := range t.members {
		f.Matched[i] = m.Seq
		f.Depth = max(f.Depth, m.Depth)
	}
	silent := v.silent()
	if v.maxDepth != NoDepth && f.Depth+1 > v.maxDepth {
		if silent {
			return Silent
		}
		v.fail("causation depth would exceed %d: rules are triggering each other", v.maxDepth)
		return Failed
	}
	if throttle := v.rule.When.Throttle; throttle != nil && throttle.drops(s, e.TS) {
		return Throttled
	}
	if silent {
		return Silent
	}
	if t.edge != "" {
		f.Active = new(t.edge == edgeStart)
	}
	f.ID = firingID(v.rule.Name, v.progress.Generation, key+t.edge, e.Seq)
	v.outcome.Firings = append(v.outcome.Firings, f)
	return Fired
}

// silent reports whether a rebuild suppresses firings.
func (v *evaluation) silent() bool { return v.envelope.Seq <= v.progress.SilentThrough }

func (v *evaluation) fail(format string, args ...any) {
	v.outcome.Stage = Failed
	if !v.silent() {
		v.outcome.Failures = append(v.outcome.Failures, Failure{v.envelope.Seq, fmt.Sprintf(format, args...)})
	}
}

func (v *evaluation) save(key string, s *State) error {
	if s.empty() {
		s = nil
	}
	return v.memory.Save(key, s)
}

// Time returns when an envelope was published.
func (e *Envelope) Time() time.Time { return time.UnixMicro(e.TS).UTC() }

// cause returns the envelope's time, or the scheduled time of a tick, which can be written late.
func (e *Envelope) cause() int64 {
	if e.Type != tickType {
		return e.TS
	}

	value, _, _ := e.Event.field("at") // the relay's own events are within the limits
	text, _ := value.(string)
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		return e.TS
	}
	return at.UnixMicro()
}
