package engine

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// This file has the sentences of a dry run about the present. The counts describe only the past.

const (
	// maxSilentScopes limits the silent scopes that a dry run remembers.
	maxSilentScopes = 1000

	// maxNamedScopes limits the scopes that a sentence names.
	maxNamedScopes = 5
)

// describeAges says when an event last passed the filter, and when one last reached a test that none
// has passed. A device that has a new ID has the same counts as a device that works.
func describeAges(c *rules.Counts, now time.Time) (lines []string) {
	if !c.LastPassed.IsZero() {
		lines = append(lines, "An event last passed the filter "+formatAge(c.LastPassed, now)+".")
	}

	for _, test := range c.Unmatched {
		if test.Field != "type" && formatAge(test.LastReached, now) != formatAge(c.LastPassed, now) {
			return append(lines, "The test that "+test.Test+" last saw an event "+formatAge(test.LastReached, now)+".")
		}
	}
	return lines
}

func formatAge(at, now time.Time) string {
	if now.Sub(at) < time.Minute {
		return "less than a minute ago"
	}
	return humanize.RelTime(at, now, "ago", "")
}

// noteSilent records that the deadline of a scope has passed. Its last event is at seq.
func (r *dryRun) noteSilent(scope string, seq uint64) {
	if r.sim.isAbsence() && scope != rules.UnscopedKey && len(r.silent) < maxSilentScopes {
		r.silent[scope] = seq
	}
}

// describeUnwatched names the scopes that the dry run knows from past events, but that the saved
// rule does not know. A new state rule has no states, and startAbsence skips the silent scopes.
func (a *Inspector) describeUnwatched(ctx context.Context, stream store.Stream, run *dryRun) ([]string, error) {
	scopes := run.ongoingScopes()
	if len(scopes) == 0 {
		return nil, nil
	}
	err := a.deleteKnown(ctx, stream, run.sim.version, scopes)
	if len(scopes) == 0 || err != nil {
		return nil, err
	}

	keys := slices.Sorted(maps.Keys(scopes))
	names := rules.ListScopes(keys[:min(len(keys), maxNamedScopes)], len(keys))
	switch {
	case run.sim.absence().CountsFromSave():
		return []string{"Silent already: " + names + ". For such a sensor, the rule counts from when you save it."}, nil
	case run.sim.isAbsence():
		return []string{"Silent already: " + names + ". Such a sensor is not watched until it reports again."}, nil
	case keys[0] == rules.UnscopedKey:
		return []string{"The condition holds already, but the saved rule waits for the next report."}, nil
	}
	return []string{"The condition holds already for " + names + ", but the saved rule waits for the next report."}, nil
}

// deleteKnown deletes the scopes whose last event the saved rule has yet to evaluate, and the scopes
// whose state or deadline it keeps from the installed rule.
func (a *Inspector) deleteKnown(ctx context.Context, stream store.Stream, rule *version, scopes map[string]uint64) error {
	start, err := a.predictStart(ctx, stream, rule)
	if err != nil {
		return err
	}

	// Saving writes an event only to the rule's first stream. In the others, an absence looks back
	// from the newest event, however old that is.
	if slices.Index(rule.spec.Streams, stream.Name) > 0 {
		p := rules.Progress{Cursor: stream.Head}
		if err := a.startAbsence(ctx, stream, rule, &p); err != nil {
			return err
		}
		start = min(start, p.Cursor)
	}
	maps.DeleteFunc(scopes, func(_ string, seq uint64) bool { return seq > start })

	return a.store.EachState(ctx, stream.Ref, rule.spec.Name, func(stored store.ScopeState) bool {
		var s rules.State
		_ = json.Unmarshal(stored.State, &s) // the evaluator reports corrupt state

		begun := s.Active || s.Since != 0
		armed := s.Deadline != 0 // also the wait of a state; see absenceStates
		if rule.isState() && begun || rule.isAbsence() && armed {
			delete(scopes, stored.Scope)
		}
		return true
	})
}

// ongoingScopes returns the scopes of an absence that are silent, or the scopes of a state whose
// condition holds, with the positions of their last events. Such a state waits for its start, or is
// active and does not wait for its end.
func (r *dryRun) ongoingScopes() map[string]uint64 {
	if !r.sim.isState() {
		return r.silent
	}

	ongoing := make(map[string]uint64)
	for scope := range r.sim.memory.scopes {
		s := r.sim.state(scope)
		if waits := s.Since != 0; s.Active != waits {
			ongoing[scope] = s.Members[0].Seq
		}
	}
	return ongoing
}
