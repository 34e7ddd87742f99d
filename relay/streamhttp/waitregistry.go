package streamhttp

import (
	"context"
	"sync"
)

// waitRegistry tracks the connections of hijacked long polls.
type waitRegistry struct {
	mu    sync.Mutex
	waits map[*hijackedWait]struct{}
	empty chan struct{} // closed when the last wait is removed; nil unless draining
}

func (r *waitRegistry) add(p *hijackedWait) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waits == nil {
		r.waits = make(map[*hijackedWait]struct{})
	}
	r.waits[p] = struct{}{}
}

func (r *waitRegistry) remove(p *hijackedWait) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.waits, p)
	if len(r.waits) == 0 && r.empty != nil {
		close(r.empty)
		r.empty = nil
	}
}

// drain closes idle connections and waits for pending polls to respond and close theirs.
// When ctx ends, it closes all that remain.
func (r *waitRegistry) drain(ctx context.Context) {
	empty := r.closeMatching(func(p *hijackedWait) bool { return p.responded.Load() })
	select {
	case <-empty:
	case <-ctx.Done():
		r.closeMatching(func(*hijackedWait) bool { return true })
	}
}

// closeMatching closes the connections of matching waits. The returned channel is closed
// when the registry is empty.
func (r *waitRegistry) closeMatching(match func(*hijackedWait) bool) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p := range r.waits {
		if match(p) {
			_ = p.conn.Close()
		}
	}
	empty := r.empty
	if empty == nil {
		empty = make(chan struct{})
		if len(r.waits) == 0 {
			close(empty)
		} else {
			r.empty = empty
		}
	}
	return empty
}
