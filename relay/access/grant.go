package access

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"hearth/internal/base/clock"
)

// Permissions describes what a [Grant] allows.
type Permissions struct {
	Space   string
	Write   bool
	Expires time.Time // zero for never
	Rate    uint32    // requests per minute, also the largest burst; 0 is unlimited

	// AdminOf marks a device's administrator key, which has the owner's rights over a pinned
	// connection. It is the ID of the device's access key.
	AdminOf string
}

// Grant is revocable access, shared by all requests with one key. It is safe for
// concurrent use. The owner and keyless local clients have a nil Grant, which is unlimited
// and supports all methods except End and Usage.
type Grant struct {
	permissions Permissions
	limiter     *rate.Limiter   // nil if unlimited
	ctx         context.Context // its cause is the reason why the grant ended
	cancel      context.CancelCauseFunc

	// Only for a grant that expires.
	mu     sync.Mutex
	valid  context.Context // child of ctx that also ends on expiry
	expire context.CancelCauseFunc
	timer  *time.Timer // calls life

	lastSeen atomic.Int64 // Unix seconds
	traffic  atomic.Uint64
	watchers atomic.Int64
}

// NewGrant returns a grant that lasts until it expires or End is called.
func NewGrant(p Permissions) *Grant {
	g := &Grant{permissions: p}
	g.ctx, g.cancel = context.WithCancelCause(context.Background())
	if !p.Expires.IsZero() {
		g.valid, g.expire = context.WithCancelCause(g.ctx)
		g.timer = time.AfterFunc(math.MaxInt64, func() { g.life() }) // life sets it
		context.AfterFunc(g.ctx, func() { g.timer.Stop() })
	}
	if p.Rate > 0 {
		g.limiter = rate.NewLimiter(rate.Limit(p.Rate)/60, int(p.Rate))
	}
	return g
}

// End refuses open and future requests with reason. Only the first call has an effect.
func (g *Grant) End(reason error) { g.cancel(reason) }

// Err returns the reason why the grant has ended or expired, or nil.
func (g *Grant) Err() error {
	if g == nil {
		return nil
	}
	return context.Cause(g.life())
}

// life returns a context that ends with the grant. Expiry follows the wall clock, because
// timers ignore sleep and clock changes. It is not final: a grant that expired under a wrong
// clock is valid again after the correction.
func (g *Grant) life() context.Context {
	if g.permissions.Expires.IsZero() || g.ctx.Err() != nil {
		return g.ctx
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	left := g.permissions.Expires.Sub(clock.Now())
	if left <= 0 {
		g.expire(errExpired)
		return g.valid
	}

	if g.valid.Err() != nil {
		g.valid, g.expire = context.WithCancelCause(g.ctx)
	}
	g.timer.Reset(left)
	return g.valid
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
	unregister := context.AfterFunc(g.life(), ended)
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
