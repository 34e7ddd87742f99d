package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// latestMatches holds the state that the latest match of an absence rule leaves in each
// scope. It is a [rules.Memory] in which no deadline passes.
type latestMatches map[string]*rules.State

// Load implements [rules.Memory].
func (latestMatches) Load(string) (*rules.State, error) { return nil, nil }

// Due implements [rules.Memory].
func (latestMatches) Due(int64) (string, error) { return "", nil }

// AllDue implements [rules.Memory].
func (latestMatches) AllDue(int64) ([]string, error) { return nil, nil }

// Save implements [rules.Memory].
func (m latestMatches) Save(scope string, s *rules.State) error {
	old := m[scope]
	if s != nil && (old == nil && len(m) < maxRearmedScopes || old != nil && old.Deadline <= s.Deadline) {
		m[scope] = s
	}
	return nil
}

// markOverdue replaces the deadline of a scope by a note that it has passed.
func (m latestMatches) markOverdue(scope string) {
	m[scope] = &rules.State{Scope: m[scope].Scope, Overdue: true}
}

// maxRearmedScopes limits the scopes that stay armed when a rule changes, because their
// states are written in one commit.
const maxRearmedScopes = 10_000

// rearm returns the states of an absence rule that was changed at the position head. It
// counts from the same events as a new rule, and from those at the positions armed, which
// set the deadlines of the previous version. It does not arm a silence that an earlier version has
// reported, unless the new deadline is still ahead.
func (h historyReader) rearm(ctx context.Context, stream store.Stream, v *version, head uint64, armed []uint64) (latestMatches, error) {
	r := rearming{rule: v, armed: armed, states: make(latestMatches), fired: make(map[string]uint64), reported: make(map[uint64]bool)}
	for _, seq := range armed {
		sc := scanner{store: h.store, ref: stream.Ref}
		if err := sc.scan(ctx, seq-1, seq, r.visit); err != nil {
			return nil, err
		}
	}
	start := rules.Progress{Cursor: head}
	if err := h.startAbsence(ctx, stream, v, &start); err != nil {
		return nil, err
	}
	if err := h.search(ctx, stream.Ref, max(start.Cursor, head-min(head, scanLimit(stream))), head, r.visit); err != nil {
		return nil, err
	}

	wasAbsence, err := h.wasAbsence(ctx, stream.Ref, v)
	if !wasAbsence || err != nil {
		return r.states, err
	}
	if len(r.states) == 0 && len(v.spec.Scope.Fields) > 0 {
		return r.states, r.noteOldSilence(ctx, h, stream.Ref, head)
	}

	if len(r.states) == 0 && v.absence().FromSave {
		if r.states, err = h.fromSave(ctx, stream, v); err != nil {
			return nil, err
		}
	}

	changed, err := h.streamTime(ctx, stream, v.At)
	if err != nil {
		return nil, err
	}
	for scope, s := range r.states {
		if r.isReported(scope) && s.Deadline <= max(r.now, changed.UnixMicro()) {
			r.states.markOverdue(scope)
		}
	}
	return r.states, nil
}

// rearming is the state of one call to rearm.
type rearming struct {
	rule     *version
	armed    []uint64
	states   latestMatches
	fired    map[string]uint64 // position of the last rule_fired event, by scope
	reported map[uint64]bool   // positions of the events for which the rule has fired
	now      int64             // time of the last event
}

// isReported reports whether the rule has fired for the silence of a scope, and has no deadline for it.
// A changed filter can select another last event of the same silence.
func (r *rearming) isReported(scope string) bool {
	var last uint64 // 0 if the rule counts from saving
	if members := r.states[scope].Members; len(members) > 0 {
		last = members[0].Seq
	}
	return (r.reported[last] || r.fired[scope] > last) && !slices.Contains(r.armed, last)
}

func (r *rearming) visit(e *envelope) error {
	r.now = e.TS
	if e.Type == ruleFired {
		var event automation.RuleFired
		if err := json.Unmarshal(e.text, &event); err != nil {
			return fmt.Errorf("decoding event %d: %w", e.Seq, err)
		}
		if event.Rule == r.rule.Name && len(event.Matched) <= 1 {
			r.fired[event.ScopeKey] = e.Seq
			for _, seq := range event.Matched {
				r.reported[seq] = true
			}
		}
	}
	if e.Type != ruleDue && !r.rule.matchesType(e.Type) {
		return nil
	}

	if err := e.parseEvent(); err != nil {
		return err
	}
	if e.EndsDowntime() {
		for scope, s := range r.states {
			if s.Members[0].Seq < e.Seq && !r.isReported(scope) {
				r.rule.spec.Postpone(s, e.TS)
			}
		}
	}
	_, err := r.rule.spec.Evaluate(new(rules.Progress), r.states, &e.Envelope, rules.NoDepth)
	return err
}

// noteOldSilence marks the scope of a match that is too old to arm as overdue. Otherwise the rule
// would seem to wait for its first event.
func (r *rearming) noteOldSilence(ctx context.Context, h historyReader, ref store.Ref, head uint64) error {
	last, err := h.lastMatch(ctx, ref, r.rule, head)
	if last == 0 || err != nil {
		return err
	}

	err = h.search(ctx, ref, last-1, last, r.visit)
	for scope := range r.states {
		r.states.markOverdue(scope)
	}
	return err
}

// wasAbsence reports whether the last active version before v was an absence, and the rule was not
// archived since.
func (h historyReader) wasAbsence(ctx context.Context, ref store.Ref, v *version) (bool, error) {
	for number := v.Version - 1; number > 0; number-- {
		old, err := h.version(ctx, ref, versionInfo{rule: v.Name, number: number})
		if old == nil {
			return false, err
		}
		if old.Archived || old.active() {
			return old.active() && old.isAbsence(), nil
		}
	}
	return false, nil
}

// inheritedMatches recovers the armed argument of rearm for a past generation. The states
// of the previous version are gone. Those that rearm would not find anyway were overdue,
// so the rule_fired events that follow the reset name them.
func (h historyReader) inheritedMatches(ctx context.Context, stream store.Stream, v *version, gen generation) (armed []uint64, err error) {
	if gen.changedAt == 0 || !v.isAbsence() {
		return nil, nil
	}
	const searchRange = 4 * maxRearmedScopes // each firing also causes events about its run
	err = h.search(ctx, stream.Ref, gen.resetSeq, min(stream.Head, gen.resetSeq+searchRange), func(e *envelope) error {
		if e.Type != ruleFired && e.Type != ruleReset {
			return nil
		}
		var event automation.RuleFired // a reset sets only Rule
		switch err := json.Unmarshal(e.text, &event); {
		case err != nil:
			return fmt.Errorf("decoding event %d: %w", e.Seq, err)
		case event.Rule != v.Name:
		case len(event.Matched) == 1 && event.Matched[0] <= gen.changedAt:
			armed = append(armed, event.Matched[0])
		default:
			return errStopScan
		}
		return nil
	})
	return armed, err
}
