package engine

import (
	"fmt"
	"math"
	"sync"

	"hearth/relay/automation/rules"
)

// warningLog keeps the latest warning of a rule. It is safe for concurrent use.
type warningLog struct {
	mu         sync.Mutex
	warning    string
	warningSeq uint64
	tests      [rules.TestUntil + 1]fieldLog // by Diagnostics.Test
	fields     *rules.FieldCheck
}

// fieldLog keeps what a rule's filter, or one test of a state, has found in the fields of events.
type fieldLog struct {
	missing    string // for a field that only the evaluation can name, such as one in a list
	missingSeq uint64
	evaluated  bool // some event had all the fields that expressions read

	wrongType    string // describes a value that a test cannot compare
	wrongTypeSeq uint64
	wrongTypeIn  uint64
	compared     uint64 // the bits of the tests that have compared some event
}

// confirmed is the log of a test that an event has passed.
var confirmed = fieldLog{evaluated: true, compared: math.MaxUint64}

// set records a warning about the event at seq.
func (w *warningLog) set(seq uint64, warning string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.warning, w.warningSeq = warning, seq
}

// add records the outcome of an event.
func (w *warningLog) add(e *envelope, o *rules.Outcome) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fields.Add(&e.Envelope, o.Stage)

	seq, d := e.Seq, &o.Diagnostics
	if d.Test != rules.TestFilter {
		w.tests[rules.TestFilter] = confirmed
	}

	f := &w.tests[d.Test]
	switch {
	case d.Warning != "":
		w.warning, w.warningSeq = d.Warning, seq
	case d.Missing != "":
		f.missing, f.missingSeq = d.Missing, seq
	case d.Evaluated:
		f.evaluated = true
	}

	f.compared |= d.Compared
	if d.WrongType != "" && !f.neverCompared() {
		f.wrongType = d.WrongType
		f.wrongTypeSeq = seq
		f.wrongTypeIn = d.WrongTypeIn
	}
}

// neverCompared reports whether the test that wrongType describes could compare no event.
func (f *fieldLog) neverCompared() bool { return f.wrongTypeIn&^f.compared != 0 }

// confirmStart records that an event has passed the filter and, in a state rule, the test is.
func (w *warningLog) confirmStart() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tests[rules.TestFilter] = confirmed
	w.tests[rules.TestIs] = confirmed
	w.fields.Confirm()
}

// latest returns the latest warning, followed by the fields that every event lacked, or "". It also
// reports whether suitable events would refute a part of that text.
func (w *warningLog) latest() (warning string, refutable bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	missing := w.fields.Warning()
	if w.warning != "" {
		return joinFaults(describeAt(w.warningSeq, w.warning), missing), missing != ""
	}

	var wrongType string
	for _, f := range w.tests {
		if missing == "" && !f.evaluated {
			missing = describeAt(f.missingSeq, f.missing)
		}
		if wrongType == "" && f.neverCompared() {
			wrongType = describeAt(f.wrongTypeSeq, f.wrongType)
		}
	}
	warning = joinFaults(missing, wrongType)
	return warning, warning != ""
}

// describeAt adds an event's position to a fault, unless the fault is empty.
func describeAt(seq uint64, fault string) string {
	if fault == "" {
		return ""
	}
	return fmt.Sprintf("event %d: %s", seq, fault)
}

func joinFaults(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; " + b
}

// firstWarning describes the first warning about a definition, or returns "".
func firstWarning(warnings []rules.FieldError) string {
	if len(warnings) == 0 {
		return ""
	}
	return warnings[0].String()
}
