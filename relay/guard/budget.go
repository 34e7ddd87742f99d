package guard

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// ErrBusy is returned when a request times out waiting for the memory budget.
var ErrBusy = errors.New("the relay is busy: try again in a moment")

// reserveTimeout limits the wait for memory. Transfers on a fast network take
// milliseconds, so after this long the client is better off retrying later.
const reserveTimeout = 10 * time.Second

// smallSize is the largest reservation, in bytes, that uses the small budget. It covers
// typical writes.
const smallSize = 64 << 10

// Lanes is a tiered memory budget. Reservations of up to 64 KiB have a separate [Budget],
// so they never queue behind large ones.
type Lanes struct {
	small, large *Budget
}

// NewLanes returns a tiered budget with the given sizes in bytes.
func NewLanes(small, large int64) *Lanes {
	return &Lanes{small: NewBudget(small), large: NewBudget(large)}
}

// Share returns the requesting client's share of both tiers.
func (l *Lanes) Share(r *http.Request) Room {
	c := clientOf(r)
	return tiers{share{l.small, c}, share{l.large, c}}
}

// Reserve reserves n bytes from the matching tier; see [Budget.Reserve].
func (l *Lanes) Reserve(ctx context.Context, n int64) (*Reservation, error) {
	return tiers{l.small, l.large}.Reserve(ctx, n)
}

// tiers routes reservations by size.
type tiers struct {
	small, large Room
}

func (l tiers) forSize(n int64) Room {
	if n <= smallSize {
		return l.small
	}
	return l.large
}

func (l tiers) Reserve(ctx context.Context, n int64) (*Reservation, error) {
	return l.forSize(n).Reserve(ctx, n)
}

func (l tiers) TryReserve(n int64) (*Reservation, bool) { return l.forSize(n).TryReserve(n) }

// Budget limits the memory used by requests and responses in flight. It is safe for
// concurrent use.
type Budget struct {
	size int64
	sem  *semaphore.Weighted

	mu      sync.Mutex
	clients map[client]*clientUsage // clients that hold or await a reservation
}

// NewBudget returns a budget of size bytes.
func NewBudget(size int64) *Budget {
	return &Budget{size: size, sem: semaphore.NewWeighted(size), clients: make(map[client]*clientUsage)}
}

// Reserve reserves n bytes, capped at the size of the budget. Callers are served in FIFO
// order. It returns [ErrBusy] after 10 seconds, or the context's error.
func (b *Budget) Reserve(ctx context.Context, n int64) (*Reservation, error) {
	if r, ok := b.TryReserve(n); ok {
		return r, nil
	}
	n = min(n, b.size)
	waitCtx, stop := context.WithTimeoutCause(ctx, reserveTimeout, ErrBusy)
	defer stop()
	if err := b.sem.Acquire(waitCtx, n); err != nil {
		return nil, context.Cause(waitCtx)
	}
	return &Reservation{budget: b, held: n}, nil
}

// TryReserve is like Reserve but does not block. It fails if other callers are waiting.
func (b *Budget) TryReserve(n int64) (_ *Reservation, ok bool) {
	n = min(n, b.size)
	if !b.sem.TryAcquire(n) {
		return nil, false
	}
	return &Reservation{budget: b, held: n}, true
}

// Reservation is memory reserved from a [Budget].
type Reservation struct {
	budget *Budget
	usage  *clientUsage // nil unless reserved through a client's share
	mu     sync.Mutex
	held   int64
}

// Shrink releases all but n bytes.
func (r *Reservation) Shrink(n int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n >= r.held {
		return
	}
	r.budget.sem.Release(r.held - n)
	if r.usage != nil {
		r.usage.sem.Release(r.held - n)
		if n <= 0 {
			r.budget.unref(r.usage)
		}
	}
	r.held = n
}

// Release releases the reservation. It is idempotent.
func (r *Reservation) Release() { r.Shrink(0) }
