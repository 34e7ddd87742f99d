package store

import (
	"container/list"
	"context"
	"maps"
	"sync"
	"time"

	"hearth/internal/base/wake"
)

// A Hub wakes subscribers when a stream has a new head. It keeps no history: to avoid missing a
// commit, subscribe first, then read the store, then wait. The zero value is ready to use.
type Hub struct {
	mu     sync.Mutex
	topics map[Ref]*list.List // of *Subscription, oldest first
	all    map[*Subscription]struct{}
	closed bool
}

// Subscription receives updates for a set of streams. Only the latest state of each is
// kept, so a slow subscriber uses no extra memory.
type Subscription struct {
	hub      *Hub
	refs     []Ref           // nil: every stream
	elements []*list.Element // parallel to refs
	woken    chan struct{}

	// Guarded by hub.mu.
	pending map[Ref]State   // never modified, because subscriptions share it
	waiting bool            // in Wait, and in no barrier yet
	barrier *sync.WaitGroup // counts the calls of Wait that one Publish has woken, until they return
}

// Subscribe subscribes to one or more streams, which need not exist. It retains refs. The
// caller must call Stop.
func (h *Hub) Subscribe(refs ...Ref) *Subscription {
	s := &Subscription{hub: h, refs: refs, elements: make([]*list.Element, len(refs)), woken: make(chan struct{}, 1)}

	h.mu.Lock()
	defer h.mu.Unlock()
	if h.topics == nil {
		h.topics = make(map[Ref]*list.List)
	}
	for i, ref := range s.refs {
		if h.topics[ref] == nil {
			h.topics[ref] = list.New()
		}
		s.elements[i] = h.topics[ref].PushBack(s)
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

// Publish delivers new stream states, to the oldest subscription first. Updates to one stream must
// be published in commit order.
func (h *Hub) Publish(updates []Moved) {
	// A subscriber that woke earlier would only wait for the lock.
	for _, s := range h.deliver(updates) {
		wake.Signal(s.woken)
	}
	h.Nudge()
}

// deliver adds updates to their subscriptions, and returns those subscriptions.
func (h *Hub) deliver(updates []Moved) []*Subscription {
	h.mu.Lock()
	defer h.mu.Unlock()

	var receivers []*Subscription
	for _, m := range updates {
		subscribers := h.topics[m.Ref]
		if subscribers == nil {
			continue
		}

		update := map[Ref]State{m.Ref: m.State}
		barrier := new(sync.WaitGroup)
		for e := subscribers.Front(); e != nil; e = e.Next() {
			s := e.Value.(*Subscription)
			s.receive(update, barrier)
			receivers = append(receivers, s)
		}
	}
	return receivers
}

// receive merges an update into the pending states. The caller holds hub.mu.
func (s *Subscription) receive(update map[Ref]State, barrier *sync.WaitGroup) {
	if s.pending == nil || len(s.refs) == 1 {
		s.pending = update
	} else {
		s.pending = maps.Clone(s.pending)
		maps.Copy(s.pending, update)
	}

	if s.waiting {
		s.waiting = false
		s.barrier = barrier
		barrier.Add(1)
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
		for e := subscribers.Front(); e != nil; e = e.Next() {
			wake.Signal(e.Value.(*Subscription).woken)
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
// whether the hub is closed. The caller must not modify the map.
func (s *Subscription) Take() (moved map[Ref]State, closed bool) {
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	moved, s.pending = s.pending, nil
	return moved, s.hub.closed
}

// Wait blocks until the subscription is woken, and then calls Take. It also reports done if the
// timeout or ctx ends first.
func (s *Subscription) Wait(ctx context.Context, timeout <-chan time.Time) (moved map[Ref]State, done bool) {
	h := s.hub
	h.mu.Lock()
	s.waiting = true
	s.barrier = nil
	h.mu.Unlock()

	select {
	case <-s.woken:
	case <-timeout:
		done = true
	case <-ctx.Done():
		done = true
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	s.waiting = false
	if s.barrier != nil {
		s.barrier.Done()
	}
	moved, s.pending = s.pending, nil
	return moved, done || h.closed
}

// Yield blocks until Wait has returned for all subscribers that the same update has woken. One
// append can wake thousands, so a subscriber yields before its less urgent work. Yield needs no timeout:
// it waits only for goroutines that are ready to run, and never for what they do after Wait.
func (s *Subscription) Yield() {
	if s.barrier != nil {
		s.barrier.Wait()
	}
}

// Stop ends the subscription.
func (s *Subscription) Stop() {
	h := s.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.all, s)
	for i, element := range s.elements {
		subscribers := h.topics[s.refs[i]]
		subscribers.Remove(element)
		if subscribers.Len() == 0 {
			delete(h.topics, s.refs[i])
		}
	}
	s.elements = nil
}
