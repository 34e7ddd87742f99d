package engine

import (
	"cmp"
	"slices"
)

const (
	// maxCachedState is the approximate limit on the memory of the cached states per stream, in
	// bytes. It holds 22 scopes with the most dedupe keys, or about 40,000 small states.
	maxCachedState = 32 << 20

	// scopeOverhead estimates the bytes that a cached scope takes beyond its stored size.
	scopeOverhead = 600
)

// trimCaches evicts scopes until the caches of the rules take at most limit bytes. It starts with
// the largest cache, so that one rule's many scopes do not displace the states of other rules.
func trimCaches(members []*activeRule, limit int) {
	excess := -limit
	for _, m := range members {
		excess += m.state.footprint()
	}
	if excess <= 0 {
		return
	}

	largestFirst := func(a, b *activeRule) int { return cmp.Compare(b.state.footprint(), a.state.footprint()) }
	for _, m := range slices.SortedFunc(slices.Values(members), largestFirst) {
		excess -= m.state.evict(excess)
	}
}

// footprint estimates the memory of the cache in bytes.
func (m *stateCache) footprint() int { return m.size + scopeOverhead*len(m.states) }

// evict drops committed scopes until it has freed at least size bytes, and returns the freed bytes.
// It picks them at random: sensors report in turn, so the least recently used scope is needed next.
func (m *stateCache) evict(size int) (freed int) {
	for scope := range m.states {
		if freed >= size {
			break
		}
		if _, uncommitted := m.dirty[scope]; uncommitted {
			continue
		}

		freed += m.sizes[scope] + scopeOverhead
		m.size -= m.sizes[scope]
		delete(m.states, scope)
		delete(m.paged, scope)
		delete(m.sizes, scope)
	}
	return freed
}
