package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// maxActiveKeys limits the scopes that [automation.ActiveScopes] lists.
const maxActiveKeys = 20

// streamStatus is the in-memory status of a rule version in one stream.
type streamStatus struct {
	warnings         warningLog
	warningsRecalled atomic.Bool
	savedAt          atomic.Pointer[time.Time] // cached by historyReader.savedAt
}

func (v *version) statusIn(stream string) *streamStatus {
	s, ok := v.statuses.Load(stream)
	if !ok {
		s, _ = v.statuses.LoadOrStore(stream, &streamStatus{warnings: warningLog{fields: v.spec.NewFieldCheck()}})
	}
	return s.(*streamStatus)
}

// Warn records a warning about the event at seq for [Engine.RuleHealth].
func (e *Engine) Warn(ctx context.Context, ref store.Ref, rule string, seq uint64, warning string) error {
	set, err := e.current(ctx, ref.Space)
	if err != nil {
		return err
	}
	if v := set.rules[rule]; v != nil {
		v.statusIn(ref.Name).warnings.set(seq, warning)
	}
	return nil
}

// StreamRules implements [automation.RuleOperator].
func (e *Engine) StreamRules(ctx context.Context, ref store.Ref, only string) ([]store.Rule, error) {
	if e.rules(ref.Space) == nil { // the engine must not remember every space that a client names
		stored, _, err := e.store.Rules(ctx, ref.Space)
		if err != nil || len(stored) == 0 {
			return nil, err
		}
	}

	set, err := e.current(ctx, ref.Space)
	if err != nil {
		return nil, err
	}

	var list []store.Rule
	for _, v := range slices.Concat(set.streams[ref.Name], set.invalid) {
		if !v.Archived && (only == "" || v.Name == only) {
			list = append(list, v.Rule)
		}
	}
	slices.SortFunc(list, func(a, b store.Rule) int { return cmp.Compare(a.Name, b.Name) })
	return list, nil
}

// RuleHealth implements [automation.RuleOperator].
func (e *Engine) RuleHealth(ctx context.Context, ref store.Ref, rule string, lastFired time.Time) (health automation.RuleHealth, err error) {
	set, err := e.current(ctx, ref.Space)
	if err != nil {
		return health, err
	}
	v := set.rules[rule]
	if v == nil || v.Archived {
		return health, nil
	}

	var lastReport time.Time
	health.Active, lastReport, err = e.activeScopes(ctx, ref, v)
	if err != nil || !v.active() {
		health.Warning = v.withMissingDefaults("") // they matter once the rule is enabled again
		return health, err
	}

	e.recallWarnings(ctx, ref, v, set)
	health.Warning, err = e.warning(ctx, ref, v, lastFired, lastReport)
	if hidden := hiddenOutputWarning(v, set.streams[ref.Name]); hidden != "" { // it explains a missing field
		health.Warning = hidden
	}
	health.Warning = v.withMissingDefaults(health.Warning)
	if err != nil || !v.spec.Waits() {
		return health, err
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
		health.Absence = automation.AbsenceArmed
	default:
		health.Absence, err = e.unarmedStatus(ctx, ref, v, lastFired)
	}
	return health, err
}

// activeScopes returns the scopes of a state rule that have started and not ended, or nil. It also
// returns the time of the newest report in any state.
func (e *Engine) activeScopes(ctx context.Context, ref store.Ref, v *version) (active *automation.ActiveScopes, lastReport time.Time, err error) {
	if !v.isState() {
		return nil, time.Time{}, nil
	}

	var scopes automation.ActiveScopes
	var newest int64
	err = e.store.EachState(ctx, ref, v.Name, func(stored store.ScopeState) bool {
		var s rules.State
		_ = json.Unmarshal(stored.State, &s) // the evaluator reports corrupt state
		if len(s.Members) > 0 {
			newest = max(newest, s.Members[0].TS)
		}
		if !s.Active && s.Owed == nil {
			return true
		}

		scopes.Count++
		if len(scopes.Keys) < maxActiveKeys {
			scopes.Keys = append(scopes.Keys, stored.Scope)
		}
		return true
	})
	if err != nil {
		return nil, time.Time{}, fmt.Errorf("reading states: %w", err)
	}

	if scopes.Count > 0 {
		active = &scopes
	}
	return active, time.UnixMicro(newest), nil
}

// warning returns the warning of an enabled rule, or "". The relay forgets at a restart that the
// rule has found its fields, but a firing or a report since the last edit of the condition proves it.
func (e *Engine) warning(ctx context.Context, ref store.Ref, v *version, lastFired, lastReport time.Time) (string, error) {
	proof := lastFired
	if v.spec.Waits() { // it can also fire for a report from before the edit
		proof = lastReport
	}

	log := &v.statusIn(ref.Name).warnings
	if _, refutable := log.latest(); refutable {
		saved, err := historyReader{store: e.store}.savedAt(ctx, ref, v)
		if err != nil {
			return "", err
		}
		if proof.After(saved) {
			log.confirmStart()
		}
	}

	warning, _ := log.latest()
	return cmp.Or(warning, firstWarning(v.warnings())), nil
}

// withMissingDefaults appends the rule's [rules.Rule.MissingDefaults] to a warning, which may be empty.
// No other warning may hide them, because the steps of an upgrade rely on them.
func (v *version) withMissingDefaults(warning string) string {
	if v.err != nil {
		return warning
	}

	warnings := v.missingDefaults()
	if warning != "" {
		warnings = slices.Concat([]string{warning}, warnings)
	}
	return strings.Join(warnings, ". Also, ")
}

// unarmedStatus returns the status of an absence rule without a deadline.
func (e *Engine) unarmedStatus(ctx context.Context, ref store.Ref, v *version, lastFired time.Time) (string, error) {
	saved, err := historyReader{store: e.store}.savedAt(ctx, ref, v)
	if err != nil || !lastFired.Before(saved) {
		return automation.AbsenceOverdue, err
	}

	var first rules.State
	err = e.store.EachState(ctx, ref, v.Name, func(stored store.ScopeState) bool {
		return json.Unmarshal(stored.State, &first) != nil
	})
	if first.Overdue {
		return automation.AbsenceOverdue, err
	}
	return automation.AbsenceWaiting, err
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
