package engine

import (
	"fmt"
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

// fieldLog keeps the latest missing field of a rule's filter, or of one test of a state.
type fieldLog struct {
	missing    string
	missingSeq uint64
	evaluated  bool // some event had all the fields that expressions read

	missingField    string
	wrongType       string // see rules.Diagnostics
	missingFieldSeq uint64
	fieldsFound     int  // in the event at missingFieldSeq
	hadFields       bool // some event had all the fields that where filters need
}

// add records the diagnostics of the event at seq.
func (w *warningLog) add(seq uint64, d rules.Diagnostics) {
	if d == (rules.Diagnostics{}) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if d.Test != rules.TestFilter {
		w.tests[rules.TestFilter] = fieldLog{evaluated: true, hadFields: true}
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
		f.setMissingField(seq, d)
	case d.HasFields:
		f.hadFields = true
	}
}

// setMissingField records a missing field. A value of the wrong type says more about the mistake,
// so an event without the field does not replace it.
func (f *fieldLog) setMissingField(seq uint64, d rules.Diagnostics) {
	if f.wrongType != "" && d.WrongType == "" && d.FieldsFound == f.fieldsFound {
		return
	}
	f.missingField = d.MissingField
	f.wrongType = d.WrongType
	f.missingFieldSeq = seq
	f.fieldsFound = d.FieldsFound
}

// confirmStart records that an event has passed the filter and, in a state rule, the test is.
func (w *warningLog) confirmStart() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tests[rules.TestFilter] = fieldLog{evaluated: true, hadFields: true}
	w.tests[rules.TestIs] = fieldLog{evaluated: true, hadFields: true}
}

// latest returns the latest warning, or "". A missing field counts only if it was missing
// from every event, which suggests a misspelled name.
func (w *warningLog) latest() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.warning != "" {
		return fmt.Sprintf("event %d: %s", w.warningSeq, w.warning)
	}
	for _, f := range w.tests {
		switch {
		case f.missing != "" && !f.evaluated:
			return fmt.Sprintf("event %d: %s", f.missingSeq, f.missing)
		case f.wrongType != "" && !f.hadFields:
			return fmt.Sprintf("event %d: %s", f.missingFieldSeq, f.wrongType)
		case f.missingField != "" && !f.hadFields:
			return fmt.Sprintf("event %d: field %q is missing; check its name and its path, such as data.NAME for a hook", f.missingFieldSeq, f.missingField)
		}
	}
	return ""
}

// firstWarning describes the first warning about a definition, or returns "".
func firstWarning(warnings []rules.FieldError) string {
	if len(warnings) == 0 {
		return ""
	}
	return warnings[0].String()
}
