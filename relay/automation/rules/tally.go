package rules

import (
	"fmt"
	"hash/maphash"
	"slices"
	"time"
)

// Counts says how many events of a dry run reached each step of a rule.
type Counts struct {
	Passed int `json:"passed"` // the events that passed the filter
	Scopes int `json:"scopes"` // the distinct scopes of those events

	LastPassed time.Time `json:"last_passed,omitzero"` // the time of the newest such event

	Starts *int `json:"starts,omitempty"` // how often a state started, with or without a firing; only for a state rule
	Ends   *int `json:"ends,omitempty"`   // how often a state ended, with or without a firing; only for a state rule

	Unmatched []UnmatchedTest `json:"unmatched,omitempty"` // the first five tests that no event passed
}

// UnmatchedTest is a test that events reached but never passed.
type UnmatchedTest struct {
	Part    string       `json:"part"`              // filter, is, until, or a step of a sequence, such as step 2
	Test    string       `json:"test"`              // the test in words
	Events  int          `json:"events"`            // the events that reached the test
	Field   string       `json:"field,omitempty"`   // the field that the test reads, unless it reads several
	Missing int          `json:"missing,omitempty"` // the events without that field
	Values  []ValueCount `json:"values,omitempty"`  // up to five of the field's values

	LastReached time.Time `json:"last_reached,omitzero"` // the time of the newest event that reached the test
}

// ValueCount says how many events had a value.
type ValueCount struct {
	Value  string `json:"value"` // the value as JSON text, shortened to 80 bytes
	Events int    `json:"events"`
}

// Tally counts what a rule does with the events of a dry run. It repeats the rule's tests, so that
// [Rule.Evaluate] collects nothing for a running rule. It keeps a hash of each scope, and its
// other memory is bounded.
type Tally struct {
	rule    *Rule
	types   typeSet // that can pass the filter
	filter  *filterTally
	steps   []*filterTally // is and until, or the steps of a sequence
	senders *senderTally   // nil unless the pattern is a state or an absence
	fields  []*usedField
	scopes  map[uint64]bool

	events     int
	aboutRules int // events that the relay has written about rules and runs
	relevant   int // events with one of the types
	evaluated  int // events that reached the pattern without a failure
	failed     int
	failure    string // the first reason

	lastPassed time.Time

	starts, ends, fired int
	earlyEnds           int // events that matched until before the first start

	example     Firing
	exampleRank int
}

// NewTally returns an empty tally for a rule that [Parse] has returned.
func (r *Rule) NewTally() *Tally {
	t := &Tally{
		rule:   r,
		types:  r.When.Filter.types(),
		filter: newFilterTally(partFilter, outline(r.When.Filter)),
		fields: r.usedFields(),
		scopes: make(map[uint64]bool),
	}

	switch p := r.When.Pattern.(type) {
	case StatePattern:
		var until Filter = Not{Filter: p.Is}
		if p.Until != nil {
			until = outline(p.Until)
		}
		t.senders = newSenderTally(outline(p.Is), inputsOf(p.Is, p.Until).fields)
		t.steps = []*filterTally{newFilterTally(partIs, t.senders.is), newFilterTally(partUntil, until)}
	case Absence:
		t.senders = newSenderTally(nil, nil)
		if r.outline.types() != nil { // sharedTypes judges them
			t.senders.tested = []string{"type"}
		}
	case Sequence:
		for i, step := range p.Steps {
			t.steps = append(t.steps, newFilterTally(fmt.Sprint("step ", i+1), outline(step)))
		}
	}
	return t
}

// AddOutcome counts the outcome of an event or of a deadline.
func (t *Tally) AddOutcome(o Outcome) {
	if t.failed == 0 && len(o.Failures) > 0 {
		t.failure = o.Failures[0].Reason
	}
	if o.Stage != Own && o.Stage != Filtered && o.Stage != Failed {
		t.evaluated++
	}

	if t.starts == 0 && o.Starts > 0 {
		t.earlyEnds = t.steps[1].passed
	}

	t.failed += len(o.Failures)
	t.fired += len(o.Firings)
	t.starts += o.Starts
	t.ends += o.Ends
}

// AddEvent counts an event. If e.Event is nil and the tally needs it, AddEvent reads it from text,
// and can fail like [ReadEvent].
func (t *Tally) AddEvent(e Envelope, text []byte) (err error) {
	t.events++
	if e.Type == ruleDue || isAboutRule(e.Type) {
		t.aboutRules++
	}
	if t.types != nil && !t.types[e.Type] {
		e.Event = nil // the event reaches only the tests of its type
		t.filter.add(&e)
		return nil
	}

	if e.Event == nil {
		if e.Event, err = ReadEvent(text); err != nil {
			return err
		}
	}
	if t.rule.ignores(&e) || t.rule.skipsBookkeeping(&e) {
		return nil
	}

	t.relevant++
	for _, f := range t.fields {
		f.add(e.Event)
	}
	if t.filter.add(&e) == isTrue {
		t.addPassed(&e)
	}
	return nil
}

var scopeSeed = maphash.MakeSeed()

// addPassed counts an event that has passed the filter.
func (t *Tally) addPassed(e *Envelope) {
	t.lastPassed = e.Time()
	key, err := t.rule.scopeKey(e)
	if err != nil {
		return // the outcome has the failure
	}
	t.scopes[maphash.String(scopeSeed, key)] = true

	if _, isAbsence := t.rule.When.Pattern.(Absence); isAbsence {
		t.senders.add(key, e, isTrue)
	}

	rank := 0
	for _, step := range t.steps {
		result := step.add(e)
		if step.part == partIs {
			t.senders.add(key, e, result)
		}
		if step == t.firingStep() {
			rank = slices.Index([]truth{isUnknown, isFalse, isTrue}, result)
		}
	}

	if rank >= t.exampleRank {
		t.exampleRank = rank
		t.example = Firing{Seq: e.Seq, Scope: t.rule.scopeOf(e), ScopeKey: key, Cause: e.TS}
	}
}

// firingStep returns the step whose event the action receives first.
func (t *Tally) firingStep() *filterTally {
	if p, ok := t.rule.When.Pattern.(StatePattern); ok && p.Fire != FireEnd {
		return t.steps[0]
	}
	return t.steps[len(t.steps)-1]
}

// Example returns an invented firing with which to preview the action. It uses the newest of the
// events that came closest to firing the rule. ok is false if a step has no such event.
func (t *Tally) Example() (f Firing, ok bool) {
	f = t.example
	f.Matched = []uint64{f.Seq}

	switch p := t.rule.When.Pattern.(type) {
	case StatePattern:
		f.Active = new(p.Fire != FireEnd)
	case Count:
		f.Matched = slices.Repeat(f.Matched, p.AtLeast)
	case Sequence:
		f.Matched = nil
		for _, step := range t.steps {
			f.Matched = append(f.Matched, step.newest)
		}
	}
	return f, !slices.Contains(f.Matched, 0)
}

// maxUnmatched limits Counts.Unmatched.
const maxUnmatched = 5

// leaves returns the single tests of the filter and the pattern.
func (t *Tally) leaves() []*filterTally {
	all := t.filter.leaves()
	for _, step := range t.steps {
		all = append(all, step.leaves()...)
	}
	return all
}

// unmatched returns the first tests that no event has passed.
func (t *Tally) unmatched() []*filterTally {
	p, _ := t.rule.When.Pattern.(StatePattern)
	tests := slices.DeleteFunc(t.leaves(), func(test *filterTally) bool {
		repeatsIs := test.part == partUntil && p.Until == nil && t.steps[0].passed == 0
		return repeatsIs || !test.isUnmatched()
	})
	return tests[:min(len(tests), maxUnmatched)]
}

// Counts returns the counts so far.
func (t *Tally) Counts() Counts {
	c := Counts{Passed: t.filter.passed, Scopes: len(t.scopes), LastPassed: t.lastPassed}
	if _, isState := t.rule.When.Pattern.(StatePattern); isState {
		c.Starts = new(t.starts)
		c.Ends = new(t.ends)
	}

	for _, test := range t.unmatched() {
		c.Unmatched = append(c.Unmatched, UnmatchedTest{
			Part: test.part, Test: test.describe(), Events: test.reached, LastReached: test.lastReached,
			Field: test.field, Missing: test.values.missing, Values: test.values.closest(test.unseen),
		})
	}
	return c
}

// AllFailed reports whether every evaluation has failed. [Tally.Warnings] then gives the reason.
func (t *Tally) AllFailed() bool {
	return t.failed > 0 && (t.failed == t.relevant || t.filter.passed > 0 && t.evaluated == 0)
}

// Warnings returns the probable mistakes that the counts show. A count of zero is not among them,
// because the awaited event may never have happened.
func (t *Tally) Warnings() []string {
	var warnings []string
	if t.AllFailed() {
		warnings = append(warnings, "every evaluation failed, so the rule cannot fire: "+t.failure)
	}

	if t.rule.ofJob {
		return warnings
	}

	leaves := t.leaves()
	for _, test := range leaves {
		if w := test.caseWarning(leaves); w != "" && !slices.Contains(warnings, w) && len(warnings) < maxErrors {
			warnings = append(warnings, w)
		}
	}
	if w := t.senders.warning(t.rule); w != "" {
		warnings = append(warnings, w)
	}
	return warnings
}
