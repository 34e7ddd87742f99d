package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// streamStatus is the in-memory status of a rule version in one stream.
type streamStatus struct {
	warnings warningLog
	savedAt  atomic.Pointer[time.Time] // cached by historyReader.savedAt
}

func (v *version) statusIn(stream string) *streamStatus {
	s, _ := v.statuses.LoadOrStore(stream, new(streamStatus))
	return s.(*streamStatus)
}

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
		f.missingField, f.missingFieldSeq = d.MissingField, seq
		f.fieldsFound = d.FieldsFound
	case d.HasFields:
		f.hadFields = true
	}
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

// Warn records a warning about the event at seq for [Engine.RuleHealth].
func (e *Engine) Warn(ctx context.Context, ref store.Ref, rule string, seq uint64, warning string) error {
	set, err := e.current(ctx, ref.Space)
	if err != nil {
		return err
	}
	if v := set.rules[rule]; v != nil {
		v.statusIn(ref.Name).warnings.add(seq, rules.Diagnostics{Warning: warning})
	}
	return nil
}

var _ reflex.HealthReporter = (*Engine)(nil)

// RuleHealth implements [reflex.HealthReporter].
func (e *Engine) RuleHealth(ctx context.Context, ref store.Ref, rule string, lastFired time.Time) (health reflex.RuleHealth, err error) {
	set, err := e.current(ctx, ref.Space)
	if err != nil {
		return health, err
	}
	v := set.rules[rule]
	if v == nil || !v.active() {
		return health, nil
	}
	health.Warning = cmp.Or(v.statusIn(ref.Name).warnings.latest(), firstWarning(v.spec.Warnings))
	if !v.spec.Waits() {
		return health, nil
	}
	next, err := e.store.DueStates(ctx, ref, rule, time.UnixMicro(never), 1)
	if err != nil {
		return health, fmt.Errorf("reading deadlines: %w", err)
	}
	if len(next) > 0 {
		health.Due = e.wallTime(ref, next[0].Deadline)
	}
	switch {
	case v.isState():
	case len(next) > 0:
		health.Absence = reflex.AbsenceArmed
	default:
		health.Absence, err = e.unarmedStatus(ctx, ref, v, lastFired)
	}
	return health, err
}

// unarmedStatus returns the status of an absence rule without a deadline.
func (e *Engine) unarmedStatus(ctx context.Context, ref store.Ref, v *version, lastFired time.Time) (string, error) {
	saved, err := historyReader{e.store}.savedAt(ctx, ref, v)
	if err != nil || !lastFired.Before(saved) {
		return reflex.AbsenceOverdue, err
	}

	var first rules.State
	if lister, ok := e.store.(stateLister); ok {
		err = lister.EachState(ctx, ref, v.Name, func(stored store.ScopeState) bool {
			return json.Unmarshal(stored.State, &first) != nil
		})
	}
	if first.Overdue {
		return reflex.AbsenceOverdue, err
	}
	return reflex.AbsenceWaiting, err
}

// wallTime converts a deadline in a stream to the wall clock.
func (e *Engine) wallTime(ref store.Ref, deadline time.Time) time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	at := deadline.UnixMicro()
	if v := e.evaluators[ref]; v != nil {
		at = v.wallTime(at)
	}
	return time.UnixMicro(at).UTC()
}
