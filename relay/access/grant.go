package access

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

// Permissions describes what a [Grant] allows.
type Permissions struct {
	Space   string
	Write   bool
	Expires time.Time // zero for never
	Rate    uint32    // requests per minute, also the largest burst; 0 is unlimited
}

// Grant is revocable access, shared by all requests with one key. It is safe for
// concurrent use. The owner and keyless local clients have a nil Grant, which is unlimited
// and supports all methods except End and Usage.
type Grant struct {
	permissions Permissions
	limiter     *rate.Limiter   // nil if unlimited
	ctx         context.Context // its cause is the reason why the grant ended
	cancel      context.CancelCauseFunc

	lastSeen atomic.Int64 // Unix seconds
	traffic  atomic.Uint64
	watchers atomic.Int64
}

// NewGrant returns a grant that lasts until it expires or End is called.
func NewGrant(p Permissions) *Grant {
	g := &Grant{permissions: p}
	g.ctx, g.cancel = context.WithCancelCause(context.Background())
	if !p.Expires.IsZero() {
		timer := time.AfterFunc(time.Until(p.Expires), func() { g.End(errExpired) })
		context.AfterFunc(g.ctx, func() { timer.Stop() })
	}
	if p.Rate > 0 {
		g.limiter = rate.NewLimiter(rate.Limit(p.Rate)/60, int(p.Rate))
	}
	return g
}

// End refuses open and future requests with reason. Only the first call has an effect.
func (g *Grant) End(reason error) { g.cancel(reason) }

// Err returns the reason why the grant has ended, or nil.
func (g *Grant) Err() error {
	if g == nil {
		return nil
	}
	// The expiry timer does not run while the computer sleeps.
	if expires := g.permissions.Expires; !expires.IsZero() && !time.Now().Before(expires) {
		g.End(errExpired)
	}
	return context.Cause(g.ctx)
}

// Admit counts one request. It returns the error of Err or a [*RateLimitError].
func (g *Grant) Admit() error {
	if err := g.Err(); err != nil || g == nil {
		return err
	}
	now := time.Now()
	g.lastSeen.Store(now.Unix())
	if g.limiter == nil || g.limiter.AllowN(now, 1) {
		return nil
	}
	wait := (1 - g.limiter.TokensAt(now)) / float64(g.limiter.Limit())
	return &RateLimitError{Rate: g.permissions.Rate, Retry: max(1, int(math.Ceil(wait)))}
}

// ReadOnly reports whether writes must be refused with [ErrReadOnly].
func (g *Grant) ReadOnly() bool { return g != nil && !g.permissions.Write }

// Rate returns the limit in requests per minute, or 0.
func (g *Grant) Rate() uint32 {
	if g == nil {
		return 0
	}
	return g.permissions.Rate
}

// Watch calls ended in a new goroutine when the grant ends. It is for connections that
// outlive their HTTP request. The caller must call stop exactly once.
func (g *Grant) Watch(ended func()) (stop func()) {
	if g == nil {
		return func() {}
	}
	g.watchers.Add(1)
	unregister := context.AfterFunc(g.ctx, ended)
	return func() {
		unregister()
		g.lastSeen.Store(time.Now().Unix())
		g.watchers.Add(-1)
	}
}

// AddTraffic counts bytes that the client wrote or read.
func (g *Grant) AddTraffic(bytes int) {
	if g != nil {
		g.traffic.Add(uint64(bytes))
	}
}

// Usage returns the time of the last use, the traffic in bytes and the number of watchers.
func (g *Grant) Usage() (lastSeen time.Time, traffic uint64, watchers int) {
	if seconds := g.lastSeen.Load(); seconds != 0 {
		lastSeen = time.Unix(seconds, 0).UTC()
	}
	return lastSeen, g.traffic.Load(), int(g.watchers.Load())
}
