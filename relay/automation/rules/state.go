package rules

import (
	"fmt"
	"math"
	"slices"
)

// Member is an envelope that counts towards a firing.
type Member struct {
	Seq   uint64 `json:"seq"`
	TS    int64  `json:"ts"`
	Depth int    `json:"depth,omitempty"`
}

// State is the state of a rule in one scope.
type State struct {
	Scope    Object     `json:"scope"`              // scope fields and their values
	Members  []Member   `json:"members,omitempty"`  // the partial match
	Deadline int64      `json:"deadline,omitempty"` // when an absence fires or a wait ends, in Unix microseconds; 0 if none
	Chain    string     `json:"chain,omitempty"`    // correlation ID of the event that set Deadline
	Graces   int        `json:"graces,omitempty"`   // grace periods since that event
	Seen     []Sighting `json:"seen,omitempty"`     // dedupe keys, oldest first
	Fired    []int64    `json:"fired,omitempty"`    // firing times in the throttle window, oldest first

	// Overdue reports that an absence had already fired for the last match when its rule changed.
	Overdue bool `json:"overdue,omitempty"`

	// The state of a [StatePattern]. Members has the last report with a known result.
	Active  bool     `json:"active,omitempty"`
	Began   uint64   `json:"began,omitempty"`   // position of the first report that counts towards the start
	Since   int64    `json:"since,omitempty"`   // when the current wait began; 0 if there is none
	Unfired bool     `json:"unfired,omitempty"` // a rebuild suppressed the start
	Owed    *OwedEnd `json:"owed,omitempty"`

	seen map[string]bool // index of Seen, built on first use
}

// Sighting is a dedupe key and the time it was first seen.
type Sighting struct {
	Key string `json:"key"`
	At  int64  `json:"at"` // Unix microseconds
}

func (m Member) time() int64   { return m.TS }
func (s Sighting) time() int64 { return s.At }
func identity(at int64) int64  { return at }

func (s *State) empty() bool {
	return len(s.Members) == 0 && s.Deadline == 0 && len(s.Seen) == 0 && len(s.Fired) == 0
}

// Memory stores the states of one rule in one stream, by scope key.
type Memory interface {
	// Load returns a state, or nil if there is none. The caller owns it until Save.
	Load(scope string) (*State, error)

	// Save stores a state. A nil state deletes it.
	Save(scope string, s *State) error

	// Due returns the scope with the earliest deadline at or before at, or "" if there is
	// none. Ties are broken by scope key.
	Due(at int64) (scope string, err error)

	// AllDue returns the scopes with a deadline at or before at, for a grace period. It may
	// limit them to the earliest.
	AllDue(at int64) (scopes []string, err error)
}

// load returns the state of a scope, or nil. It rejects a state that the pattern cannot
// have produced.
func (v *evaluation) load(scope string) (*State, error) {
	s, err := v.memory.Load(scope)
	if s == nil || err != nil {
		return nil, err
	}
	var valid bool
	switch p := v.rule.When.Pattern.(type) {
	case Count:
		valid = s.Deadline == 0 && len(s.Members) < p.AtLeast
	case Sequence:
		valid = s.Deadline == 0 && len(s.Members) < len(p.Steps)
	case Absence:
		valid = (s.Deadline == 0 || p.CountsFromSave()) && len(s.Members) == 0 || s.Deadline != 0 && len(s.Members) == 1
	case StatePattern:
		valid = s.fitsStatePattern()
	default:
		valid = s.Deadline == 0 && len(s.Members) == 0
	}
	if !valid {
		return nil, fmt.Errorf("rule %.100q has corrupt state in scope %.100s", v.rule.Name, scope)
	}
	return s, nil
}

// Expires returns the time from which s, if unchanged, has no effect and can be deleted.
// A state that is active or has a deadline never expires.
func (r *Rule) Expires(s *State) (at int64) {
	if s.Deadline != 0 || s.Active {
		return math.MaxInt64
	}
	switch p := r.When.Pattern.(type) {
	case Count:
		at = expiry(s.Members, Member.time, p.Within)
	case Sequence:
		at = expiry(s.Members[:min(1, len(s.Members))], Member.time, p.Within)
	}
	if d := r.When.Dedupe; d != nil {
		at = max(at, expiry(s.Seen, Sighting.time, d.Within))
	}
	if t := r.When.Throttle; t != nil {
		at = max(at, expiry(s.Fired, identity, t.Per))
	}
	return at
}

// expiry returns the time at which the last item leaves the window, or 0 if list is
// empty.
func expiry[T any](list []T, at func(T) int64, window Duration) int64 {
	if len(list) == 0 {
		return 0
	}
	return at(list[len(list)-1]) + int64(window)
}

// countExpired returns the number of leading items outside the window that ends at now.
func countExpired[T any](list []T, at func(T) int64, now int64, window Duration) int {
	n := slices.IndexFunc(list, func(of T) bool { return now-at(of) < int64(window) })
	if n < 0 {
		return len(list)
	}
	return n
}

const (
	// maxSeen limits the dedupe keys per scope, because the whole state is held in
	// memory. The oldest keys are evicted first.
	maxSeen = 10_000

	// maxKey is the length in bytes above which a dedupe key is stored as a digest.
	maxKey = 100
)

// drops reports whether the envelope's key was seen within the window, and records it if
// not. A duplicate does not extend the window.
func (d *Dedupe) drops(s *State, e *Envelope) (bool, error) {
	values := make(List, len(d.Key))
	for i, name := range d.Key {
		var err error
		if values[i], _, err = e.Event.field(name); err != nil {
			return false, err
		}
	}
	key := Text(values)
	if len(key) > maxKey {
		key = fullDigest(key) // cannot collide with a JSON array
	}
	if s.seen == nil {
		s.seen = make(map[string]bool, len(s.Seen))
		for _, sighting := range s.Seen {
			s.seen[sighting.Key] = true
		}
	}
	s.evictKeys(countExpired(s.Seen, Sighting.time, e.TS, d.Within))
	if s.seen[key] {
		return true, nil
	}
	s.evictKeys(len(s.Seen) - maxSeen + 1)
	s.Seen, s.seen[key] = append(s.Seen, Sighting{key, e.TS}), true
	return false, nil
}

// evictKeys removes the n oldest dedupe keys.
func (s *State) evictKeys(n int) {
	for ; n > 0; n-- {
		delete(s.seen, s.Seen[0].Key)
		s.Seen = s.Seen[1:]
	}
}

// drops reports whether a firing would exceed the limit, and counts it if not.
func (t *Throttle) drops(s *State, at int64) bool {
	s.Fired = s.Fired[countExpired(s.Fired, identity, at, t.Per):]
	if len(s.Fired) >= t.AtMost {
		return true
	}
	s.Fired = append(s.Fired, at)
	return false
}
