package engine

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// maxDueScopes limits the due scopes of a rule that fire per envelope, so that the
	// results fit in one commit even with the largest scope keys.
	maxDueScopes = 128

	// maxDueSize limits the bytes of state that those scopes rewrite.
	maxDueSize = 2 << 20

	// maxGraceScopes and maxGraceSize limit the scopes of a rule that get a grace period at once,
	// and their bytes of state.
	maxGraceScopes = 10_000
	maxGraceSize   = 3 << 20

	// owedSize estimates the bytes of a rules.OwedEnd without its chain.
	owedSize = 120

	// memberSize, sightingSize and firingSize estimate the bytes of an item in the lists of a state.
	memberSize   = 60
	sightingSize = 150
	firingSize   = 20
)

// never is later than any deadline.
const never = math.MaxInt64

// stateCache is a write-back cache of the state of one rule in one stream. It implements
// [rules.Memory].
type stateCache struct {
	evaluator *evaluator
	rule      string
	stateless bool

	storeErr error // distinguishes read failures from corrupt state

	states     map[string]*rules.State // a nil value means that the scope has no state
	paged      map[string]*pagedRow    // the stored rows that have pages
	sizes      map[string]int          // estimated bytes by cached scope
	dirty      map[string]int          // estimated bytes to write, by uncommitted scope
	size       int                     // sum of sizes
	dirtyBytes int                     // sum of dirty

	waits bool // the rule has deadlines and uses the fields below

	earliest  int64              // lower bound of all deadlines
	due       []store.ScopeState // due scopes in the store; dirty ones are outdated
	dueLoaded bool               // due was read for the current envelope
	dueCount  int                // scopes due at the current envelope
	dueSize   int                // their estimated bytes
}

// pagedRow describes the stored row of a scope that has pages.
type pagedRow struct {
	pages statePages
	size  int // estimated bytes to write the row again and to delete all pages
}

func newStateCache(v *evaluator, r *rules.Rule) *stateCache {
	_, each := r.When.Pattern.(rules.Each)
	m := &stateCache{evaluator: v, rule: r.Name, stateless: each && r.When.Dedupe == nil && r.When.Throttle == nil}
	m.waits = r.Waits()
	m.reset()
	return m
}

// reset drops all cached and uncommitted state.
func (m *stateCache) reset() {
	m.states, m.dirty = make(map[string]*rules.State), make(map[string]int)
	m.paged = make(map[string]*pagedRow)
	m.sizes = make(map[string]int)
	m.size, m.dirtyBytes = 0, 0
	if m.earliest = never; m.waits {
		m.earliest = 0 // unknown
	}
}

// beginEnvelope resets the per-envelope fields.
func (m *stateCache) beginEnvelope() { m.due, m.dueLoaded, m.dueCount, m.dueSize = nil, false, 0, 0 }

// Load implements [rules.Memory].
func (m *stateCache) Load(scope string) (*rules.State, error) {
	if s, ok := m.states[scope]; ok || m.stateless {
		return s, nil
	}
	text, err := m.read(scope)
	if err != nil {
		return nil, err
	}
	if len(text) == 0 {
		m.put(scope, nil)
		return nil, nil
	}

	s, err := m.decode(scope, text)
	if err != nil {
		return nil, fmt.Errorf("decoding state of rule %.100q in scope %.100s: %w", m.rule, scope, err)
	}
	m.put(scope, s)
	return s, nil
}

// read returns the stored JSON of a scope or a page, or nothing.
func (m *stateCache) read(key string) ([]byte, error) {
	stored, err := m.evaluator.engine.store.ScopeState(m.evaluator.ctx, m.evaluator.ref, m.rule, key)
	if err != nil {
		m.storeErr = err
	}
	return stored.State, err
}

// decode returns the whole state of a stored row.
func (m *stateCache) decode(scope string, text []byte) (*rules.State, error) {
	var row stateRow
	if err := json.Unmarshal(text, &row); err != nil {
		return nil, err
	}

	size := sizeOf(scope, &row.State)
	if err := row.join(scope, m.read); err != nil {
		return nil, err
	}
	m.setPages(scope, row.Pages, size)
	return new(row.State), nil
}

// setPages records the stored pages of a scope, and the estimated bytes of its own row.
func (m *stateCache) setPages(scope string, pages statePages, size int) {
	if pages.IsZero() {
		delete(m.paged, scope)
		return
	}
	m.paged[scope] = &pagedRow{pages: pages, size: size + pageKeySize*pages.count()}
}

// put caches a state.
func (m *stateCache) put(scope string, s *rules.State) {
	size := sizeOf(scope, s)
	m.states[scope] = s
	m.size += size - m.sizes[scope]
	m.sizes[scope] = size
}

// Save implements [rules.Memory].
func (m *stateCache) Save(scope string, s *rules.State) error {
	before, known := m.states[scope]
	if s == nil && (m.stateless || known && before == nil) {
		return nil
	}
	m.put(scope, s)

	size := m.sizes[scope]
	if row := m.paged[scope]; row != nil { // an envelope adds at most one item to each list
		size = max(row.size, m.dirty[scope]) + memberSize + sightingSize + firingSize
		if s != nil {
			size += len(s.Chain)
		}
	}
	m.dirtyBytes += size - m.dirty[scope]
	m.dirty[scope] = size
	if s != nil && s.Deadline != 0 {
		m.earliest = min(m.earliest, s.Deadline)
	}
	return nil
}

// Due implements [rules.Memory].
func (m *stateCache) Due(at int64) (string, error) {
	if m.earliest > at || m.dueCount == maxDueScopes || m.dueSize > maxDueSize {
		return "", nil
	}
	if !m.dueLoaded {
		var err error
		if m.due, err = m.evaluator.engine.store.DueStates(m.evaluator.ctx, m.evaluator.ref, m.rule, time.UnixMicro(at), len(m.dirty)+maxDueScopes); err != nil {
			m.storeErr = err
			return "", err
		}
		m.dueLoaded = true
	}
	scope, deadline := m.next(m.due)
	if deadline > at {
		return "", m.refreshEarliest()
	}
	s, err := m.Load(scope)
	m.dueCount++
	m.dueSize += sizeOf(scope, s)
	return scope, err
}

// AllDue returns the scopes with a deadline at or before at, for their grace period.
func (m *stateCache) AllDue(at int64) ([]string, error) {
	stored, err := m.evaluator.engine.store.DueStates(m.evaluator.ctx, m.evaluator.ref, m.rule, time.UnixMicro(at), len(m.dirty)+maxGraceScopes)
	if err != nil {
		m.storeErr = err
		return nil, err
	}

	deadlines := make(map[string]int64)
	for _, s := range stored {
		deadlines[s.Scope] = s.Deadline.UnixMicro()
	}
	for scope := range m.dirty {
		delete(deadlines, scope)
		if s := m.states[scope]; s != nil && s.Deadline != 0 {
			deadlines[scope] = s.Deadline
		}
	}
	return earliestScopes(m, deadlines, at)
}

// earliestScopes returns the scopes that are due at the given time, within the limits of a grace
// period.
func earliestScopes(m rules.Memory, deadlines map[string]int64, at int64) ([]string, error) {
	scopes := slices.SortedFunc(maps.Keys(deadlines), func(a, b string) int {
		return cmp.Or(cmp.Compare(deadlines[a], deadlines[b]), cmp.Compare(a, b))
	})

	size := 0
	for i, scope := range scopes {
		if deadlines[scope] > at || i == maxGraceScopes || size > maxGraceSize {
			return scopes[:i], nil
		}
		s, err := m.Load(scope)
		if err != nil {
			return nil, err
		}
		size += sizeOf(scope, s)
	}
	return scopes, nil
}

// next returns the stored or dirty scope with the earliest deadline.
func (m *stateCache) next(stored []store.ScopeState) (scope string, deadline int64) {
	deadline = never
	for _, s := range stored {
		if _, changed := m.dirty[s.Scope]; !changed {
			scope, deadline = s.Scope, s.Deadline.UnixMicro()
			break
		}
	}
	for name := range m.dirty {
		s := m.states[name]
		if s == nil || s.Deadline == 0 {
			continue
		}
		if s.Deadline < deadline || s.Deadline == deadline && name < scope {
			scope, deadline = name, s.Deadline
		}
	}
	return scope, deadline
}

// refreshEarliest sets m.earliest to the next deadline.
func (m *stateCache) refreshEarliest() error {
	stored, err := m.evaluator.engine.store.DueStates(m.evaluator.ctx, m.evaluator.ref, m.rule, time.UnixMicro(never), len(m.dirty)+1)
	if err != nil {
		m.storeErr = err
		return err
	}
	_, m.earliest = m.next(stored)
	return nil
}

// changes encodes the dirty states. If they are not committed, the cache must be dropped.
func (m *stateCache) changes() ([]store.ScopeState, error) {
	var list []store.ScopeState
	for scope := range m.dirty {
		s := m.states[scope]
		var row stateRow
		if s != nil {
			row.State = *s
		}
		if stored := m.paged[scope]; stored != nil {
			row.Pages = stored.pages
		}

		pages, err := row.split(scope)
		if err != nil {
			return nil, fmt.Errorf("encoding pages of rule %.100q in scope %.100s: %w", m.rule, scope, err)
		}
		m.setPages(scope, row.Pages, sizeOf(scope, &row.State))

		own := store.ScopeState{Scope: scope}
		if s != nil {
			own, err = encodeRow(m.rule, scope, &row)
		}
		if err != nil {
			return nil, err
		}
		list = append(list, own)
		list = append(list, pages...)
	}
	return list, nil
}

// encodeStates converts the initial states of a generation to their stored form. They get their
// pages when they first change.
func encodeStates(rule string, states map[string]*rules.State) ([]store.ScopeState, error) {
	var list []store.ScopeState
	for scope, s := range states {
		if s == nil {
			continue
		}

		stored, err := encodeRow(rule, scope, &stateRow{State: *s})
		if err != nil {
			return nil, err
		}
		list = append(list, stored)
	}
	return list, nil
}

// encodeRow converts the row of a scope to its stored form.
func encodeRow(rule, scope string, row *stateRow) (store.ScopeState, error) {
	text, err := json.Marshal(row)
	if err != nil {
		return store.ScopeState{}, fmt.Errorf("encoding state of rule %.100q in scope %.100s: %w", rule, scope, err)
	}

	stored := store.ScopeState{Scope: scope, State: text}
	if row.Deadline != 0 {
		stored.Deadline = time.UnixMicro(row.Deadline)
	}
	return stored, nil
}

// markClean records that the dirty states are committed.
func (m *stateCache) markClean() {
	clear(m.dirty)
	m.dirtyBytes = 0
}

// sizeOf returns a high estimate of the stored size of a state in bytes.
func sizeOf(scope string, s *rules.State) int {
	const base = 100
	size := base + len(scope)
	if s != nil {
		size += 2*len(scope) + len(s.Chain) + memberSize*len(s.Members) + sightingSize*len(s.Seen) + firingSize*len(s.Fired)
	}
	if s != nil && s.Owed != nil {
		size += owedSize + len(s.Owed.Chain)
	}
	return size
}
