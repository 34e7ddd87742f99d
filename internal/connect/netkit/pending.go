package netkit

import (
	"container/list"
	"sync"
)

// maxPending limits the connections in a [Pending].
const maxPending = 16

// EvictedReason is the close reason of a connection that a [Pending] has evicted.
const EvictedReason = "too many web pages are waiting to send a hello"

// Pending limits the connections that have not authenticated yet. A new one evicts the oldest,
// so that silent connections cannot lock out a client that authenticates at once. The zero
// value is empty and safe for concurrent use.
type Pending struct {
	mu    sync.Mutex
	evict list.List // of func(), oldest first
}

// Add registers a connection until remove is called. evict must close it without blocking.
func (p *Pending) Add(evict func()) (remove func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.evict.Len() == maxPending {
		oldest := p.evict.Remove(p.evict.Front()).(func())
		oldest()
	}

	element := p.evict.PushBack(evict)
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.evict.Remove(element) // no effect after an eviction
	}
}
