package server

import (
	"sync"

	"hearth/app/internal/mdns"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
)

// broadcast sends change signals to subscribers. Pending signals are coalesced.
type broadcast struct {
	quit chan struct{}
	done sync.WaitGroup

	mu   sync.Mutex
	subs map[chan struct{}]struct{}
}

// newBroadcast merges the change signals of the relay, mDNS and logs, which may be nil.
func newBroadcast(r admin.Relay, n *mdns.Node, logs *LogBuffer) *broadcast {
	b := &broadcast{quit: make(chan struct{}), subs: make(map[chan struct{}]struct{})}
	changed, stop := r.Changes()
	var logged <-chan struct{}
	if logs != nil {
		logged = logs.changed
	}
	b.done.Go(func() {
		defer stop()
		for {
			select {
			case <-changed:
			case <-n.Changed:
			case <-logged:
			case <-b.quit:
				return
			}
			b.send()
		}
	})
	return b
}

func (b *broadcast) send() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for sub := range b.subs {
		wake.Signal(sub)
	}
}

func (b *broadcast) subscribe() (changed <-chan struct{}, stop func()) {
	sub := make(chan struct{}, 1)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.subs[sub] = struct{}{}
	return sub, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.subs, sub)
	}
}

func (b *broadcast) close() {
	close(b.quit)
	b.done.Wait()
}
