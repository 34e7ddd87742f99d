package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/internal/scopekey"
	"hearth/relay/reflex/rules"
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

// describeUnwatched names the scopes that the dry run knows from past events, but that a new rule
// would not know: see startAbsence. A new state rule has no states at all.
func (r *dryRun) describeUnwatched() []string {
	if r.sim.spec.Start == rules.StartBeginning {
		return nil
	}

	if silent := slices.Sorted(maps.Keys(r.silent)); len(silent) > 0 {
		return []string{"Silent already: " + nameScopes(silent) + ". With a new rule, such a sensor is not watched until it reports again."}
	}

	switch held := r.heldScopes(); {
	case len(held) == 0:
		return nil
	case held[0] == scopekey.Unscoped:
		return []string{"The condition holds already, but a new rule waits for the next report."}
	default:
		return []string{"The condition holds already for " + nameScopes(held) + ", but a new rule waits for the next report."}
	}
}

// heldScopes returns the sorted scopes of a state rule that wait for their start, or that are active
// and do not wait for their end.
func (r *dryRun) heldScopes() (held []string) {
	for scope := range r.sim.memory.scopes {
		s := r.sim.state(scope)
		waits := s.Since != 0
		if r.sim.isState() && s.Active != waits {
			held = append(held, scope)
		}
	}
	slices.Sort(held)
	return held
}

func nameScopes(keys []string) string {
	return scopekey.List(keys[:min(len(keys), maxNamedScopes)], len(keys))
}
