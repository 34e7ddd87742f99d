package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Reasons of a rule_reset event.
const (
	reasonChanged  = "changed"
	reasonReplayed = "replayed"
)

// maxCarriedSize limits the estimated bytes of the states that survive the resets of one commit.
// The commit holds them twice: as states and in rule_reset events.
const maxCarriedSize = maxCommitSize / 3

// reset is the start of a new generation of a rule in a stream.
type reset struct {
	engine           *Engine
	stream           store.Stream
	rule             *version
	previousProgress store.Progress

	progress rules.Progress
	states   map[string]*rules.State // initial states
	carried  bool                    // the log alone does not yield them, so rule_reset records them
	size     int                     // estimated bytes of carried states, including other rules' in the commit
	dropped  int                     // scopes beyond maxCarriedSize
}

// previous returns the part of the previous progress that the next one depends on.
func (r *reset) previous() rules.Progress {
	return rules.Progress{Generation: int(r.previousProgress.Generation)}
}

// change continues a state rule whose condition has changed, so that it misses no report. Like any
// changed rule, it does not fire for the events that arrived while it was disabled.
func (r *reset) change(ctx context.Context) error {
	if !r.previousProgress.InStep || r.previousProgress.Cursor < r.previousProgress.SilentThrough {
		return r.skip(ctx)
	}
	r.progress = r.rule.spec.Reset(r.previous(), r.previousProgress.Cursor)
	return r.carry(ctx, r.previousProgress.Cursor)
}

// replay evaluates the events after from again.
func (r *reset) replay(ctx context.Context, from uint64, refire bool) error {
	created, _, err := historyReader{store: r.engine.store}.jobStart(ctx, r.stream, r.rule)
	if err != nil {
		return err
	}

	from = max(from, created)
	if refire {
		r.progress = r.rule.spec.Refire(r.previous(), from)
	} else {
		r.progress = r.rule.spec.Rebuild(r.previous(), from, r.stream.Head)
	}
	if !r.rule.isState() {
		r.states, err = historyReader{store: r.engine.store}.initialStates(ctx, store.Stream{Ref: r.stream.Ref}, r.rule, 0, nil)
		return err
	}

	err = r.carry(ctx, r.stream.Head)
	if len(r.states) > 0 && r.previousProgress.Cursor < from { // the events in between can end a state
		r.progress.Cursor = r.previousProgress.Cursor
		r.progress.SilentThrough = max(r.progress.SilentThrough, from)
	}
	return err
}

// skip passes the events that wait for the rule, and the deadlines up to now, without firing.
func (r *reset) skip(ctx context.Context) error {
	head := r.stream.Head
	r.progress = r.rule.spec.Rebuild(r.previous(), head, head)
	evaluated := r.previousProgress != store.Progress{} && r.previousProgress.Definition != store.RetiredDefinition
	switch {
	case r.rule.isAbsence():
		return r.skipAbsence(ctx)
	case r.rule.isState() && evaluated:
		// The next event, which is usually rule_reset, advances the rule's clock to now.
		r.progress = r.rule.spec.Rebuild(r.previous(), r.previousProgress.Cursor, head+1)
		return r.carry(ctx, head+1)
	}
	return nil
}

// skipAbsence counts from the latest matches, and marks the deadlines that have passed as overdue.
func (r *reset) skipAbsence(ctx context.Context) error {
	states, err := r.engine.absenceStates(ctx, r.stream, r.rule, r.stream.Head)
	if err != nil {
		return err
	}
	now, err := historyReader{store: r.engine.store}.streamTime(ctx, r.stream, r.engine.now())
	if err != nil {
		return err
	}

	for _, key := range slices.Sorted(maps.Keys(states)) {
		if states[key].Deadline <= now.UnixMicro() {
			states.markOverdue(key)
		}
		r.keep(key, states[key])
	}
	return nil
}

// carry takes over the states of a state rule, so that it repeats no start and omits no end. through
// is the last position that the new generation replays.
func (r *reset) carry(ctx context.Context, through uint64) error {
	if err := r.readStates(ctx); err != nil {
		return err
	}
	now, err := historyReader{store: r.engine.store}.eventTime(ctx, r.stream.Ref, r.stream.Head)
	if err != nil {
		return err
	}

	changed := r.previousProgress.Definition != r.progress.Definition
	refires := r.progress.SilentThrough == 0
	for key, s := range r.states {
		if changed && len(s.Members) > 0 {
			if err := r.retest(ctx, s, s.Members[0].Seq); err != nil {
				return err
			}
		}
		if !s.Carry(through, now.UnixMicro(), refires && s.Began > r.progress.Cursor) {
			delete(r.states, key)
		}
	}
	return nil
}

// eachRow visits the rows of the rule's stored states. It omits corrupt rows, because a reset is their repair.
func (r *reset) eachRow(ctx context.Context, visit func(key string, row *stateRow)) error {
	return r.engine.store.EachState(ctx, r.stream.Ref, r.rule.Name, func(stored store.ScopeState) bool {
		row := new(stateRow)
		if json.Unmarshal(stored.State, row) == nil {
			visit(stored.Scope, row)
		}
		return true
	})
}

// readStates keeps the stored states with which a state rule can continue.
func (r *reset) readStates(ctx context.Context) error {
	return r.eachRow(ctx, func(_ string, row *stateRow) {
		if !row.Pages.IsZero() { // it belongs to another pattern
			return
		}

		s := &row.State
		if len(s.Members) > 0 && s.Members[0].Seq > r.stream.Head {
			return
		}
		if key := r.rule.spec.CarriedKey(s); key != "" {
			r.keep(key, s)
		}
	})
}

// retest applies the changed condition to the report at seq.
func (r *reset) retest(ctx context.Context, s *rules.State, seq uint64) error {
	sc := scanner{store: r.engine.store, ref: r.stream.Ref}
	return sc.scan(ctx, seq-1, seq, func(e *envelope) error {
		if err := e.parseEvent(); err != nil {
			return err
		}
		r.rule.spec.Retest(s, &e.Envelope)
		return nil
	})
}

// keep adds a carried state, if it fits.
func (r *reset) keep(key string, s *rules.State) {
	size := sizeOf(key, s)
	if s.Active && s.Owed == nil {
		size += owedSize + len(s.Chain)
	}
	if r.size+size > maxCarriedSize {
		r.dropped++
		return
	}

	if !r.carried {
		r.states = make(map[string]*rules.State)
		r.carried = true
	}
	r.states[key] = s
	r.size += size
}

// record adds the rule_reset event to an update, and returns the initial states for storing.
func (r *reset) record(update *store.AutomationUpdate, actor automation.Actor, reason string) ([]store.ScopeState, error) {
	event := automation.RuleReset{
		Rule: r.rule.Name, Generation: uint64(r.progress.Generation), Reason: reason,
		FromSeq: r.progress.Cursor, SilentThrough: r.progress.SilentThrough,
	}
	if r.carried {
		text, err := json.Marshal(r.states)
		if err != nil {
			return nil, fmt.Errorf("encoding the states of rule %.100q: %w", r.rule.Name, err)
		}
		event.Carried = new(json.RawMessage(text))
	}
	reserved, err := automation.NewReservedEvent(r.stream.Name, actor, ruleReset, event, "", nil)
	if err != nil {
		return nil, err
	}
	update.Events = append(update.Events, reserved)

	if r.dropped > 0 {
		text := fmt.Sprintf("the rule has too many scopes, and lost the state of %d when it was %s; replay it to rebuild them", r.dropped, reason)
		update.DeadLetters = append(update.DeadLetters, store.DeadLetter{Rule: r.rule.Name, Seq: r.stream.Head, Error: text})
	}
	return encodeStates(r.rule.Name, r.states)
}
