package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// keepsStates reports whether a rule continues with its stored states after a repair. A replay
// would repeat the start of a state. After a cut, which leaves the cursor at the head, it would also
// repeat the deadlines that have fired in the lost events.
func (r *reset) keepsStates() bool {
	return r.rule.isState() || r.rule.isAbsence() && r.previousProgress.Cursor > 0
}

// recover continues a rule with the states that a repair has left. They may name lost events.
func (r *reset) recover(ctx context.Context) error {
	r.progress = r.rule.spec.Rebuild(r.previous(), r.previousProgress.Cursor, r.previousProgress.SilentThrough)
	stored, err := r.remainingStates(ctx)
	if err != nil {
		return err
	}

	if r.rule.isState() {
		return r.recoverStates(ctx, stored)
	}
	return r.recoverAbsence(ctx, stored)
}

// remainingStates returns the stored states, with the items of the pages that a repair has left.
func (r *reset) remainingStates(ctx context.Context) (map[string]*rules.State, error) {
	rows := make(map[string]*stateRow)
	if err := r.eachRow(ctx, func(key string, row *stateRow) { rows[key] = row }); err != nil {
		return nil, err
	}

	var storeErr error
	read := func(key string) ([]byte, error) {
		page, err := r.engine.store.ScopeState(ctx, r.stream.Ref, r.rule.Name, key)
		if err != nil {
			storeErr = err
		}
		return page.State, err
	}

	states := make(map[string]*rules.State, len(rows))
	for key, row := range rows {
		_ = row.join(key, read) // a missing page costs only its own items
		states[key] = &row.State
	}
	return states, storeErr
}

// isLost reports whether the last event of a state is past the cut.
func (r *reset) isLost(s *rules.State) bool {
	return len(s.Members) > 0 && s.Members[0].Seq > r.previousProgress.SilentThrough
}

// recoverStates keeps each active state, so that the next report can end it. A wait ends with its report.
func (r *reset) recoverStates(ctx context.Context, stored map[string]*rules.State) error {
	now, err := historyReader{store: r.engine.store}.eventTime(ctx, r.stream.Ref, r.stream.Head)
	if err != nil {
		return err
	}

	if r.previousProgress.Cursor == 0 {
		if err := r.addStarted(ctx, stored); err != nil {
			return err
		}
	}

	through := r.previousProgress.SilentThrough
	for _, key := range slices.Sorted(maps.Keys(stored)) {
		s := stored[key]
		if r.isLost(s) {
			s.Members[0].Seq = through
			*s = rules.State{Scope: s.Scope, Members: s.Members, Chain: s.Chain, Active: s.Active, Began: min(s.Began, through), Unfired: s.Unfired}
		}
		if r.rule.spec.CarriedKey(s) == key && s.Carry(through, now.UnixMicro(), false) {
			r.keep(key, s)
		}
	}
	return nil
}

// addStarted adds an active state for each lost scope whose last firing in the log is a start. The
// replay then continues from that report.
func (r *reset) addStarted(ctx context.Context, stored map[string]*rules.State) error {
	started := make(map[string]*rules.State)
	head := r.stream.Head
	err := historyReader{store: r.engine.store}.search(ctx, r.stream.Ref, head-min(head, scanLimit(r.stream)), head, func(e *envelope) error {
		if e.Type != ruleFired {
			return nil
		}
		var fired struct {
			automation.RuleFired
			Scope rules.Object `json:"scope"`
		}
		if err := json.Unmarshal(e.text, &fired); err != nil {
			return fmt.Errorf("decoding event %d: %w", e.Seq, err)
		}
		if fired.Rule != r.rule.Name || fired.Active == nil || len(fired.Matched) != 1 {
			return nil
		}

		started[fired.ScopeKey] = &rules.State{Scope: fired.Scope, Active: *fired.Active, Members: []rules.Member{{Seq: fired.Matched[0], TS: e.TS}}}
		return nil
	})

	for key, s := range started {
		if s.Active && stored[key] == nil {
			stored[key] = s
		}
	}
	return err
}

// recoverAbsence keeps the stored deadlines. If the last match of a scope is lost, its latest
// remaining match stands in. A scope without a state has fired, unless that match is recent.
func (r *reset) recoverAbsence(ctx context.Context, stored map[string]*rules.State) error {
	history := historyReader{store: r.engine.store}
	states, err := history.rearm(ctx, r.stream, r.rule, r.previousProgress.SilentThrough, nil)
	if err != nil {
		return err
	}
	now, err := history.streamTime(ctx, r.stream, r.engine.now())
	if err != nil {
		return err
	}

	maps.DeleteFunc(states, func(key string, s *rules.State) bool { return stored[key] == nil && s.Deadline <= now.UnixMicro() })
	for key, s := range stored {
		if r.isLost(s) {
			s.Members = nil
			if remaining := states[key]; remaining != nil {
				s.Members = remaining.Members
			}
		}

		states[key] = s
		if s.Deadline != 0 && len(s.Members) == 0 && !r.rule.absence().CountsFromSave() {
			delete(states, key) // a firing needs an event
		}
	}

	for _, key := range slices.Sorted(maps.Keys(states)) {
		r.keep(key, states[key])
	}
	return nil
}
