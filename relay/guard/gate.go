package guard

import (
	"context"
	"sync"
)

// Gate tracks active requests so that shutdown can reject new ones and wait for the rest.
type Gate struct {
	ctx    context.Context // canceled by Close
	cancel context.CancelFunc

	mu     sync.Mutex // orders Enter against Close
	active sync.WaitGroup
}

// NewGate returns an open gate. Close it when done.
func NewGate() *Gate {
	g := &Gate{}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	return g
}

// Life returns a context that is canceled when the gate closes.
func (g *Gate) Life() context.Context { return g.ctx }

// Enter registers a request, which must later call Leave. It returns false if the gate is
// closed.
func (g *Gate) Enter() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ctx.Err() != nil {
		return false
	}
	g.active.Add(1)
	return true
}

// Leave ends a request registered by Enter.
func (g *Gate) Leave() { g.active.Done() }

// Close closes the gate and calls cleanup after all active requests have left. It returns
// when cleanup finishes or ctx is done.
func (g *Gate) Close(ctx context.Context, cleanup func()) {
	g.mu.Lock()
	g.cancel()
	g.mu.Unlock()
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		g.active.Wait()
		cleanup()
	}()
	select {
	case <-closed:
	case <-ctx.Done():
	}
}
