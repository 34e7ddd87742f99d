package engine

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/internal/cause"
	"hearth/internal/scopekey"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// This file has the sentences of a dry run about the present. The counts describe only the past.

const (
	// maxSilentScopes limits the silent scopes that a dry run remembers.
	maxSilentScopes = 1000

	// maxNamedScopes limits the scopes that a sentence names.
	maxNamedScopes = 5
)

// describeLastPassed says when an event last passed the filter. A device that has a new ID has the
// same counts as a device that works.
func describeLastPassed(at, now time.Time) []string {
	if at.IsZero() {
		return nil
	}

	when := "less than a minute ago"
	if now.Sub(at) >= time.Minute {
		when = humanize.RelTime(at, now, "ago", "")
	}
	return []string{"An event last passed the filter " + when + "."}
}

// noteSilent records that the deadline of a scope has passed.
func (r *dryRun) noteSilent(scope string) {
	if r.sim.isAbsence() && scope != scopekey.Unscoped && len(r.silent) < maxSilentScopes {
		r.silent[scope] = true
	}
}

// describeUnwatched names the scopes that the dry run knows from past events, but that the saved
// rule does not know. A new state rule has no states, and startAbsence skips the silent scopes. An
// edit keeps the states and the deadlines that the installed rule has.
func (h historyReader) describeUnwatched(ctx context.Context, ref store.Ref, run *dryRun) ([]string, error) {
	scopes := run.ongoingScopes()
	if len(scopes) == 0 {
		return nil, nil
	}
	replays, err := h.replaysAll(ctx, ref, run.sim.version)
	if replays || err != nil {
		return nil, err
	}

	if lister, ok := h.store.(stateLister); ok {
		err = lister.EachState(ctx, ref, run.sim.spec.Name, func(stored store.ScopeState) bool {
			var s rules.State
			if json.Unmarshal(stored.State, &s) == nil && (s.Active || s.Deadline != 0) {
				delete(scopes, stored.Scope)
			}
			return true
		})
	}
	if len(scopes) == 0 || err != nil {
		return nil, err
	}

	keys := slices.Sorted(maps.Keys(scopes))
	names := scopekey.List(keys[:min(len(keys), maxNamedScopes)], len(keys))
	switch {
	case run.sim.isAbsence():
		return []string{"Silent already: " + names + ". Such a sensor is not watched until it reports again."}, nil
	case scopes[scopekey.Unscoped]:
		return []string{"The condition holds already, but the saved rule waits for the next report."}, nil
	}
	return []string{"The condition holds already for " + names + ", but the saved rule waits for the next report."}, nil
}

// replaysAll reports whether the saved rule evaluates the past events too. An edit never does.
func (h historyReader) replaysAll(ctx context.Context, ref store.Ref, v *version) (bool, error) {
	if v.spec.Start != rules.StartBeginning {
		return false, nil
	}
	latest, err := h.store.RuleHistory(ctx, ref.Space, v.spec.Name, 0, 1)
	if cause.Has[*store.UnknownRuleError](err) {
		return true, nil
	}
	if len(latest) == 0 {
		return false, err
	}

	saved := newVersion(latest[0])
	return saved.Version == 1 && saved.spec.Definition() == v.spec.Definition(), nil
}

// ongoingScopes returns the scopes of an absence that are silent, or the scopes of a state whose
// condition holds. Such a state waits for its start, or is active and does not wait for its end.
func (r *dryRun) ongoingScopes() map[string]bool {
	if !r.sim.isState() {
		return r.silent
	}

	held := make(map[string]bool)
	for scope := range r.sim.memory.scopes {
		s := r.sim.state(scope)
		if waits := s.Since != 0; s.Active != waits {
			held[scope] = true
		}
	}
	return held
}
