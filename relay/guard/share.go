package guard

import (
	"context"
	"net/http"
	"net/netip"

	"golang.org/x/sync/semaphore"
)

// numShares limits each client to 1/numShares of a budget, because a slow client can hold
// its reservations for minutes.
const numShares = 4

// ipv6PrefixLen is the prefix length that identifies an IPv6 client. A host can choose
// the remaining bits freely (RFC 4291, section 2.5.4).
const ipv6PrefixLen = 64

// client identifies a client by its IPv4 address or IPv6 prefix.
type client netip.Prefix

// clientOf returns the sender of r. All requests without a valid remote address count as
// one client.
func clientOf(r *http.Request) client { return clientAt(r.RemoteAddr) }

// clientAt returns the client for a host:port address.
func clientAt(remote string) client {
	addr := addrOf(remote)
	bits := addr.BitLen()
	if addr.Is6() {
		bits = ipv6PrefixLen
	}
	prefix, err := addr.Prefix(bits)
	if err != nil {
		return client{}
	}
	return client(prefix)
}

// clientUsage tracks a client's share of a budget while it is in use.
type clientUsage struct {
	client client
	sem    *semaphore.Weighted
	refs   int // held and pending reservations
}

// Share returns the requesting client's share, a quarter of the budget.
func (b *Budget) Share(r *http.Request) Room { return share{b, clientOf(r)} }

// share is a client's part of a budget.
type share struct {
	budget *Budget
	client client
}

func (s share) size() int64 { return s.budget.size / numShares }

// Reserve is like [Budget.Reserve], with n capped at the size of the share. A client that
// waits for its own share does not block others.
func (s share) Reserve(ctx context.Context, n int64) (*Reservation, error) {
	if r, ok := s.TryReserve(n); ok {
		return r, nil
	}
	n = min(n, s.size())
	waitCtx, stop := context.WithTimeoutCause(ctx, reserveTimeout, ErrBusy)
	defer stop()
	u := s.budget.ref(s.client)
	if err := u.sem.Acquire(waitCtx, n); err != nil {
		s.budget.unref(u)
		return nil, context.Cause(waitCtx)
	}
	if err := s.budget.sem.Acquire(waitCtx, n); err != nil {
		u.sem.Release(n)
		s.budget.unref(u)
		return nil, context.Cause(waitCtx)
	}
	return &Reservation{budget: s.budget, usage: u, held: n}, nil
}

// TryReserve is like Reserve but does not block.
func (s share) TryReserve(n int64) (_ *Reservation, ok bool) {
	n = min(n, s.size())
	if n <= 0 {
		return new(Reservation), true
	}
	u := s.budget.ref(s.client)
	if !u.sem.TryAcquire(n) {
		s.budget.unref(u)
		return nil, false
	}
	if !s.budget.sem.TryAcquire(n) {
		u.sem.Release(n)
		s.budget.unref(u)
		return nil, false
	}
	return &Reservation{budget: s.budget, usage: u, held: n}, true
}

// ref returns the usage record of c, creating it if needed, and adds a reference.
func (b *Budget) ref(c client) *clientUsage {
	b.mu.Lock()
	defer b.mu.Unlock()
	u, ok := b.clients[c]
	if !ok {
		u = &clientUsage{client: c, sem: semaphore.NewWeighted(b.size / numShares)}
		b.clients[c] = u
	}
	u.refs++
	return u
}

// unref drops a reference and deletes the record when none remain.
func (b *Budget) unref(u *clientUsage) {
	b.mu.Lock()
	defer b.mu.Unlock()
	u.refs--
	if u.refs == 0 {
		delete(b.clients, u.client)
	}
}
