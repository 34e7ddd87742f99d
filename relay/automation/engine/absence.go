package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"hearth/relay/admin/jobs/jobrule"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// startAbsence moves the start of a new absence rule back to its last match, within the
// scan limits. "No backup for a day" counts from the last backup, even if that precedes
// the rule. A scoped rule ignores scopes that are already overdue, because long-silent
// sources have usually been removed.
func (h historyReader) startAbsence(ctx context.Context, stream store.Stream, v *version, p *rules.Progress) error {
	absence, waits := v.spec.When.Pattern.(rules.Absence)
	if p.Cursor == 0 || !waits { // includes invalid rules, which are reported elsewhere
		return nil
	}
	if len(v.spec.Scope.Fields) == 0 {
		last, err := h.lastMatch(ctx, stream.Ref, v, p.Cursor)
		if err != nil {
			return err
		}

		created, isJob, err := h.jobStart(ctx, stream, v)
		if last > 0 || isJob {
			p.Cursor = min(p.Cursor, max(last, created+1)-1)
		}
		return err
	}
	now, err := h.eventTime(ctx, stream.Ref, p.Cursor)
	if err != nil {
		return err
	}
	from, err := h.position(ctx, stream, now.Add(-absence.Within.Time()))
	if err == nil && from < p.Cursor {
		p.Cursor, p.SilentThrough = from, p.Cursor
	}
	return err
}

// jobStart returns the position after which the absence of a job counts matches, because a deleted
// job may have had its name. It returns 0 for another rule.
func (h historyReader) jobStart(ctx context.Context, stream store.Stream, v *version) (after uint64, isJob bool, err error) {
	first, err := h.firstOfJob(ctx, stream.Ref, v)
	if first == nil || !v.isAbsence() {
		return 0, false, err
	}
	after, err = h.installPosition(ctx, stream, *first)
	return after, true, err
}

// firstOfJob returns the version with which the rule of a job was installed, or nil for another rule.
func (h historyReader) firstOfJob(ctx context.Context, ref store.Ref, v *version) (*versionInfo, error) {
	if v.Version == 0 || !jobrule.Is(v.Name, v.spec.Streams, v.types) { // a dry run has no version
		return nil, nil
	}

	list, err := h.versions(ctx, ref, v.Name)
	list = sinceArchived(slices.DeleteFunc(list, func(e versionInfo) bool { return e.number > v.Version }))
	if len(list) == 0 || inFuture(list[0].at) {
		return nil, err
	}
	return &list[0], nil
}

// lastMatch returns the position of the rule's last match up to upTo, or 0 if there is
// none within the scan limits.
func (h historyReader) lastMatch(ctx context.Context, ref store.Ref, v *version, upTo uint64) (last uint64, err error) {
	sc := scanner{store: h.store, ref: ref}
	for after, end := range backwardRanges(upTo) {
		sim := simulation{version: v, maxDepth: rules.NoDepth}
		err := sc.scan(ctx, after, end, func(e *envelope) error {
			outcome, err := sim.step(e)
			if outcome.Stage == rules.Incomplete {
				last = e.Seq
			}
			return err
		})
		if errors.Is(err, errBudgetExceeded) { // a later match may have been missed
			return 0, nil
		}
		if err != nil || last > 0 {
			return last, err
		}
	}
	return 0, nil
}

// initialStates returns the states with which a generation of a rule starts. changedAt is
// the position at which a change reset the rule, or 0 for a new or replayed rule. For
// armed, see rearm.
func (h historyReader) initialStates(ctx context.Context, stream store.Stream, v *version, changedAt uint64, armed []uint64) (states latestMatches, err error) {
	if changedAt > 0 && v.isAbsence() {
		states, err = h.rearm(ctx, stream, v, changedAt, armed)
	}
	if err != nil || !v.absence().CountsFromSave() || v.absence().FromSave && len(states) > 0 {
		return states, err
	}

	unmatched, err := h.fromSave(ctx, stream, v)
	if err != nil {
		return nil, err
	}
	for scope, s := range states {
		if s.Deadline != 0 || unmatched[scope] == nil {
			unmatched[scope] = s
		}
	}
	return unmatched, nil
}

// fromSave returns the deadlines of the scopes that count from saving while they have no match. An edit
// does not postpone the deadline of a job.
func (h historyReader) fromSave(ctx context.Context, stream store.Stream, v *version) (latestMatches, error) {
	saved, err := h.savedAt(ctx, stream.Ref, v)
	if err != nil {
		return nil, err
	}

	first, err := h.firstOfJob(ctx, stream.Ref, v)
	if err != nil {
		return nil, err
	}
	if first != nil {
		saved = first.at
	}

	saved, err = h.streamTime(ctx, stream, saved)
	states := make(latestMatches)
	for key, scope := range v.spec.ScopesFromSave() {
		states[key] = &rules.State{Scope: scope, Deadline: saved.UnixMicro() + int64(v.absence().Within)}
	}
	return states, err
}

// absence returns the rule's pattern, or the zero value if it is of another kind.
func (v *version) absence() rules.Absence {
	p, _ := v.spec.When.Pattern.(rules.Absence)
	return p
}

// savedAt returns when the condition of v took effect in a stream. Later versions that
// keep the condition do not count.
func (h historyReader) savedAt(ctx context.Context, ref store.Ref, v *version) (time.Time, error) {
	cache := &v.statusIn(ref.Name).savedAt
	if at := cache.Load(); at != nil {
		return *at, nil
	}
	at, definition := v.At, v.spec.Definition()
	for number := v.Version - 1; number > 0; number-- {
		old, err := h.version(ctx, ref, versionInfo{rule: v.Name, number: number})
		if old == nil {
			return at, err
		}
		if err != nil || old.Archived || !slices.Contains(old.spec.Streams, ref.Name) || old.spec.Definition() != definition {
			break
		}
		if old.active() {
			at = old.At
		}
	}
	cache.Store(&at)
	return at, nil //nolint:nilerr // an invalid older version only ends the search
}

// absenceStates is like initialStates, for a generation that starts now.
func (e *Engine) absenceStates(ctx context.Context, stream store.Stream, rule *version, changedAt uint64) (latestMatches, error) {
	old, err := e.store.DueStates(ctx, stream.Ref, rule.Name, time.UnixMicro(never), maxRearmedScopes)
	if err != nil {
		return nil, fmt.Errorf("reading deadlines: %w", err)
	}
	var armed []uint64
	for _, stored := range old {
		var s rules.State
		if json.Unmarshal(stored.State, &s) == nil && len(s.Members) == 1 { // a change also repairs corrupt state
			armed = append(armed, s.Members[0].Seq)
		}
	}
	return historyReader{store: e.store}.initialStates(ctx, stream, rule, changedAt, armed)
}

// arm returns the initial states of a new or changed absence rule that fit into the commit.
func (l *loader) arm(ctx context.Context, rule *version, changedAt uint64) (latestMatches, error) {
	if !rule.isAbsence() {
		return latestMatches{}, nil
	}
	states, err := l.engine.absenceStates(ctx, l.stream, rule, changedAt)
	if err != nil {
		return nil, err
	}
	found := len(states)
	maps.DeleteFunc(states, func(scope string, s *rules.State) bool {
		l.stateBytes += sizeOf(scope, s)
		return l.stateBytes > maxCommitSize/2
	})
	if len(states) < found || found == maxRearmedScopes {
		l.engine.logger.Warn("changed rule has too many scopes; replay it to arm all of them", slog.String("stream", l.ref.Name), slog.String("rule", rule.Name))
	}
	return states, nil
}

// createStream starts a missing stream with a rule_due event if one of its rules counts
// from saving, because a deadline can be stored only in an existing stream.
func (v *evaluator) createStream(ctx context.Context, set *ruleset) error {
	if set == nil {
		return nil
	}
	for _, rule := range set.streams[v.ref.Name] {
		if !rule.active() || !rule.absence().CountsFromSave() {
			continue
		}
		event, err := dueEvent(v.ref.Name, rule.Name, rule.At.UnixMicro())
		if err == nil {
			_, err = v.engine.store.UpdateAutomation(ctx, store.AutomationUpdate{Ref: v.ref, Events: []store.ReservedEvent{event}})
		}
		return err
	}
	return nil
}
