package engine

import (
	"fmt"
	"math"
	"strings"
	"sync"

	"hearth/relay/reflex/rules"
)

// warningLog keeps the latest warning of a rule. It is safe for concurrent use.
type warningLog struct {
	mu         sync.Mutex
	warning    string
	warningSeq uint64
	tests      [rules.TestUntil + 1]fieldLog // by Diagnostics.Test
}

// fieldLog keeps what a rule's filter, or one test of a state, has found in the fields of events.
type fieldLog struct {
	missing    string
	missingSeq uint64
	evaluated  bool // some event had all the fields that expressions read

	missingField    string
	missingFieldSeq uint64
	fieldsFound     int  // in the event at missingFieldSeq
	hadFields       bool // some event had all the fields that where filters need

	wrongType    string // see rules.Diagnostics
	wrongTypeSeq uint64
	wrongTypeIn  uint64
	compared     uint64 // the bits of the tests that have compared some event
}

// confirmed is the log of a test that an event has passed.
var confirmed = fieldLog{evaluated: true, hadFields: true, compared: math.MaxUint64}

// add records the diagnostics of the event at seq.
func (w *warningLog) add(seq uint64, d rules.Diagnostics) {
	if d == (rules.Diagnostics{}) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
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

	switch {
	case d.MissingField != "" && d.FieldsFound >= f.fieldsFound:
		f.missingField = d.MissingField
		f.missingFieldSeq = seq
		f.fieldsFound = d.FieldsFound
	case d.HasFields, d.MissingField == "" && d.WrongType != "":
		f.hadFields = true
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

// describe names a field that every event lacked, and a test that could compare no event.
// It returns "" if there is neither.
func (f *fieldLog) describe() string {
	var faults []string
	switch {
	case f.missing != "" && !f.evaluated:
		faults = append(faults, fmt.Sprintf("event %d: %s", f.missingSeq, f.missing))
	case f.missingField != "" && !f.hadFields:
		const format = "event %d: field %q is missing; check its name and its path, such as data.NAME for a hook"
		faults = append(faults, fmt.Sprintf(format, f.missingFieldSeq, f.missingField))
	}

	if f.neverCompared() {
		faults = append(faults, fmt.Sprintf("event %d: %s", f.wrongTypeSeq, f.wrongType))
	}
	return strings.Join(faults, "; ")
}

// confirmStart records that an event has passed the filter and, in a state rule, the test is.
func (w *warningLog) confirmStart() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tests[rules.TestFilter] = confirmed
	w.tests[rules.TestIs] = confirmed
}

// latest returns the latest warning, or "". It also reports whether one suitable event would
// refute that warning.
func (w *warningLog) latest() (warning string, refutable bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.warning != "" {
		return fmt.Sprintf("event %d: %s", w.warningSeq, w.warning), false
	}
	for _, f := range w.tests {
		if text := f.describe(); text != "" {
			return text, true
		}
	}
	return "", false
}

// firstWarning describes the first warning about a definition, or returns "".
func firstWarning(warnings []rules.FieldError) string {
	if len(warnings) == 0 {
		return ""
	}
	return warnings[0].String()
}
