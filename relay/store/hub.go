package store

import (
	"sync"

	"hearth/internal/base/wake"
)

// Hub wakes subscribers when a stream has a new head. It keeps no history: to
// avoid missing a commit, subscribe first, then read the store, then wait.
//
// A Hub delivers new stream heads to subscribers. The zero value is ready to use.
type Hub struct {
	mu     sync.Mutex
	topics map[Ref]map[*Subscription]struct{}
	all    map[*Subscription]struct{}
	closed bool
}

// Subscription receives updates for a set of streams. Only the latest state of each is
// kept, so a slow subscriber uses no extra memory.
type Subscription struct {
	hub   *Hub
	refs  []Ref // nil: every stream
	woken chan struct{}

	pending map[Ref]State // guarded by hub.mu
}

// Subscribe subscribes to one or more streams, which need not exist. It retains refs. The
// caller must call Stop.
func (h *Hub) Subscribe(refs ...Ref) *Subscription {
	s := &Subscription{hub: h, refs: refs, woken: make(chan struct{}, 1)}

	h.mu.Lock()
	defer h.mu.Unlock()
	if h.topics == nil {
		h.topics = make(map[Ref]map[*Subscription]struct{})
	}
	for _, ref := range s.refs {
		if h.topics[ref] == nil {
			h.topics[ref] = make(map[*Subscription]struct{}, 1)
		}
		h.topics[ref][s] = struct{}{}
	}
	if h.closed {
		wake.Signal(s.woken)
	}
	return s
}

// SubscribeAll returns a subscription that wakes for every stream. Its Take returns no
// states. The caller must call Stop.
func (h *Hub) SubscribeAll() *Subscription {
	s := &Subscription{hub: h, woken: make(chan struct{}, 1)}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.all == nil {
		h.all = make(map[*Subscription]struct{})
	}
	h.all[s] = struct{}{}
	if h.closed {
		wake.Signal(s.woken)
	}
	return s
}

// Publish delivers new stream states. Updates to one stream must be published in commit
// order.
func (h *Hub) Publish(updates []Moved) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range updates {
		for s := range h.topics[m.Ref] {
			if s.pending == nil {
				s.pending = make(map[Ref]State, 1)
			}
			s.pending[m.Ref] = m.State
			wake.Signal(s.woken)
		}
	}
	for s := range h.all {
		wake.Signal(s.woken)
	}
}

// Nudge wakes the SubscribeAll subscriptions, for changes unrelated to a stream.
func (h *Hub) Nudge() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for s := range h.all {
		wake.Signal(s.woken)
	}
}

// Close wakes all current and future subscribers. Take then reports that the hub is
// closed.
func (h *Hub) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for _, subscribers := range h.topics {
		for s := range subscribers {
			wake.Signal(s.woken)
		}
	}
	for s := range h.all {
		wake.Signal(s.woken)
	}
}

// Topics returns the number of streams that have subscribers.
func (h *Hub) Topics() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.topics)
}

// Woken returns a channel that signals when to call Take.
func (s *Subscription) Woken() <-chan struct{} { return s.woken }

// Take returns the latest state of each stream that changed since the previous call, and
// whether the hub is closed.
func (s *Subscription) Take() (moved map[Ref]State, closed bool) {
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	moved, s.pending = s.pending, nil
	return moved, s.hub.closed
}

// Stop ends the subscription.
func (s *Subscription) Stop() {
	h := s.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.all, s)
	for _, ref := range s.refs {
		subscribers := h.topics[ref]
		delete(subscribers, s)
		if len(subscribers) == 0 {
			delete(h.topics, ref)
		}
	}
}
