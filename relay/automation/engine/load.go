package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// load reads the stored progress and reconciles it with new, changed, disabled and
// retired rules. It loads nothing if the stream is missing or opaque. If the evaluator is loaded,
// the unchanged rules keep their progress and their cached states.
func (v *evaluator) load(ctx context.Context) error {
	set := v.engine.rules(v.ref.Space)
	stream, err := v.engine.store.Stream(ctx, v.ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); missing {
		v.missing = true
		return v.createStream(ctx, set)
	}
	if err != nil {
		return fmt.Errorf("looking up stream %q: %w", v.ref.Name, err)
	}
	if stream.Kind != store.Events || set == nil {
		return nil
	}
	if v.clock.Last.IsZero() && stream.Head > 0 {
		at, err := historyReader{store: v.engine.store}.eventTime(ctx, v.ref, stream.Head)
		if err != nil {
			return err
		}
		v.clock = clock.Stream{Last: at, Wall: at, Mono: time.Now()} // any lead must be recorded again
	}

	l := loader{evaluator: v, set: set, stream: stream}
	l.history = historyReader{store: v.engine.store, installs: make(map[int64]*installSearch)}
	if v.loaded {
		err = l.readChanges(ctx)
	} else {
		err = l.readAll(ctx)
	}
	if err != nil {
		return fmt.Errorf("reading rule progress: %w", err)
	}

	if err := l.reconcile(ctx); err != nil {
		return err
	}
	v.loaded, v.set, v.cursor, v.missing = true, set, l.cursor, false
	v.synced, v.unsynced = newGroup(nil), l.members
	v.regroup()
	return nil
}

// loader reconciles the stored progress of a stream with its ruleset.
type loader struct {
	*evaluator
	set    *ruleset
	stream store.Stream
	status store.Standing // its rules include all pending rules that have progress
	cursor uint64         // the new shared cursor

	pending []*version // the rules of the stream that need reconciling

	history historyReader

	members    []*activeRule
	anySynced  bool // at least one member stays synced
	progress   []store.RuleProgress
	update     store.AutomationUpdate
	stateBytes int // estimated size of the initial states in updates
}

// readAll makes all rules of the stream pending.
func (l *loader) readAll(ctx context.Context) (err error) {
	l.pending = l.set.streams[l.ref.Name]
	l.status, err = l.engine.store.Standing(ctx, l.ref)
	return err
}

// readChanges keeps the evaluator's unchanged rules, and makes the changed rules pending.
func (l *loader) readChanges(ctx context.Context) error {
	v := l.evaluator
	for _, m := range slices.Concat(v.synced.members, v.unsynced) {
		if l.set.rules[m.Name] == m.version {
			l.members = append(l.members, m)
			l.progress = append(l.progress, store.RuleProgress{Rule: m.Name, Was: m.stored})
			l.anySynced = l.anySynced || m.stored.InStep
		}
	}

	changed := make(map[string]bool)
	for _, rule := range l.set.streams[l.ref.Name] {
		if v.set.rules[rule.Name] != rule {
			l.pending = append(l.pending, rule)
			changed[rule.Name] = true
		}
	}
	for _, old := range slices.Concat(v.set.streams[l.ref.Name], v.set.invalid) { // they may have left the stream
		if l.set.rules[old.Name] != old {
			changed[old.Name] = true
		}
	}

	l.status = store.Standing{Cursor: v.cursor, Head: l.stream.Head}
	for name := range changed {
		row, found, err := l.engine.store.Progress(ctx, l.ref, name)
		if err != nil {
			return err
		}
		if row.InStep {
			row.Cursor = v.cursor
		}
		if found {
			l.status.Rules = append(l.status.Rules, store.RuleStanding{Rule: name, Progress: row})
		}
	}
	return nil
}

func (l *loader) reconcile(ctx context.Context) error {
	l.update = store.AutomationUpdate{Ref: l.ref, Revision: l.set.revision}
	rows := make(map[string]store.Progress, len(l.status.Rules))
	for _, row := range l.status.Rules {
		rows[row.Rule] = row.Progress
	}
	for _, rule := range l.pending {
		row, seen := rows[rule.Name]
		if rule.Archived {
			continue
		}
		delete(rows, rule.Name)
		if !rule.active() || l.engine.corruption(l.ref, rule.Name, rule.Version) != nil {
			l.pause(rule.Name, row)
		} else if err := l.activate(ctx, rule, row, seen); err != nil {
			return err
		}
	}
	for name, row := range rows {
		if rule := l.set.rules[name]; rule != nil && rule.err != nil {
			l.pause(name, row) // unparsable, so its streams are unknown
		} else {
			l.retire(name, row)
		}
	}
	return l.write(ctx)
}

// pause detaches a rule from the shared cursor.
func (l *loader) pause(rule string, row store.Progress) {
	if row.InStep {
		now := row
		now.InStep = false
		l.progress = append(l.progress, store.RuleProgress{Rule: rule, Was: row, Now: now})
	}
}

// retire drops the state of a rule that no longer applies to the stream.
func (l *loader) retire(rule string, row store.Progress) {
	if row.Definition != store.RetiredDefinition {
		now := store.Progress{Cursor: row.Cursor, Generation: row.Generation, Definition: store.RetiredDefinition}
		l.progress = append(l.progress, store.RuleProgress{Rule: rule, Was: row, Now: now, DropStates: true})
	}
}

// activate adds a rule to the members. A new rule gets its start position, and a changed
// one is reset.
func (l *loader) activate(ctx context.Context, rule *version, row store.Progress, seen bool) error {
	m := &activeRule{version: rule, stored: row, state: newStateCache(l.evaluator, &rule.spec), warnings: &rule.statusIn(l.ref.Name).warnings}
	m.progress = rules.Progress{
		Cursor: row.Cursor, Generation: int(row.Generation), Definition: row.Definition, SilentThrough: row.SilentThrough,
	}
	l.members = append(l.members, m)
	change := store.RuleProgress{Rule: rule.Name, Was: row}
	switch {
	case !seen:
		start, err := l.start(ctx, rule)
		if err != nil {
			return err
		}
		m.progress = rule.spec.Begin(start.Cursor)
		m.progress.SilentThrough = start.SilentThrough
		states, err := l.arm(ctx, rule, 0)
		if err != nil {
			return err
		}
		change.States, err = encodeStates(rule.Name, states)
		if err != nil {
			return err
		}
	case rule.spec.Changed(m.progress):
		states, err := l.restart(ctx, m)
		if err != nil {
			return err
		}
		change.DropStates = true
		change.States = states
	default:
		l.anySynced = l.anySynced || row.InStep
	}
	l.progress = append(l.progress, change)
	return nil
}

// restart resets a rule whose condition has changed or whose state is lost, and returns its
// initial states.
func (l *loader) restart(ctx context.Context, m *activeRule) (states []store.ScopeState, err error) {
	r := reset{engine: l.engine, stream: l.stream, rule: m.version, previousProgress: m.stored, size: l.stateBytes}
	r.stream.Head = l.status.Head
	reason := reasonChanged
	switch {
	case r.previousProgress.Definition == store.LostDefinition && r.keepsStates():
		reason = reasonReplayed
		err = r.recover(ctx)
		l.stateBytes = r.size
	case r.previousProgress.Definition == store.LostDefinition:
		reason = reasonReplayed
		r.progress = m.spec.Rebuild(m.progress, 0, r.previousProgress.SilentThrough)
		r.states, err = l.arm(ctx, m.version, 0)
	case m.isState():
		err = r.change(ctx)
		l.stateBytes = r.size
	default:
		r.progress = m.spec.Reset(m.progress, l.status.Head)
		r.states, err = l.arm(ctx, m.version, l.status.Head)
	}
	if err != nil {
		return nil, err
	}

	m.progress = r.progress
	return r.record(&l.update, reactor, reason)
}

// start returns the initial progress of a new rule: the beginning of a stream created
// after it, or else the position that its start setting selects.
func (l *loader) start(ctx context.Context, rule *version) (begin rules.Progress, err error) {
	if l.missing {
		return begin, nil
	}
	return l.history.start(ctx, l.stream, rule)
}

// start returns the progress with which a rule has begun in an existing stream.
func (h historyReader) start(ctx context.Context, stream store.Stream, rule *version) (rules.Progress, error) {
	list, err := h.versions(ctx, stream.Ref, rule.Name)
	if err != nil {
		return rules.Progress{}, err
	}
	first, _, err := h.firstGeneration(ctx, stream, sinceArchived(list))
	return first.Progress, err
}

// sinceArchived returns the versions after the last archived one. For a rule without progress in
// a stream, the earlier versions never evaluated it.
func sinceArchived(list []versionInfo) []versionInfo {
	for i, e := range slices.Backward(list) {
		if e.archived {
			return list[i+1:]
		}
	}
	return list
}

// write commits the progress that changed.
func (l *loader) write(ctx context.Context) error {
	l.cursor = l.status.Cursor
	if !l.anySynced {
		l.fastForward()
	}
	byName := make(map[string]*activeRule, len(l.members))
	for _, m := range l.members {
		byName[m.Name] = m
	}
	for _, change := range l.progress {
		if m := byName[change.Rule]; m != nil {
			change.Now = m.storedProgress(l.cursor)
		}
		if change.Now != change.Was || change.DropStates {
			l.update.Rules = append(l.update.Rules, change)
		}
	}
	if len(l.update.Rules) == 0 && l.cursor == l.status.Cursor {
		return nil
	}
	l.update.Stream = &store.StreamProgress{Was: l.status.Cursor, Now: l.cursor}
	if _, err := l.engine.store.UpdateAutomation(ctx, l.update); err != nil {
		return fmt.Errorf("updating rule progress: %w", err)
	}
	return nil
}

// fastForward moves the shared cursor to the nearest rule ahead of it. It is called if no
// rule is synced, so none needs the events in between.
func (l *loader) fastForward() {
	ahead := uint64(never)
	for _, m := range l.members {
		if m.progress.Cursor > l.cursor {
			ahead = min(ahead, m.progress.Cursor)
		}
	}
	if ahead != never {
		l.cursor = ahead
	}
}

// regroup partitions the rules into synced and unsynced after a commit, and trims their caches.
func (v *evaluator) regroup() {
	changed := false
	all := slices.Concat(v.synced.members, v.unsynced)
	var synced, unsynced []*activeRule
	for _, m := range all {
		was := m.stored.InStep
		m.stored = m.storedProgress(v.cursor)
		changed = changed || m.stored.InStep != was
		if m.stored.InStep {
			synced = append(synced, m)
		} else {
			unsynced = append(unsynced, m)
		}
	}
	trimCaches(all, maxCachedState)

	if changed || len(synced) != len(v.synced.members) {
		slices.SortFunc(synced, func(a, b *activeRule) int { return compareRules(a.version, b.version) })
		v.synced = newGroup(synced)
	}
	slices.SortFunc(unsynced, func(a, b *activeRule) int { return compareRules(a.version, b.version) })
	v.unsynced = unsynced
}
