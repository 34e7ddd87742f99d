// Package throttle limits the combined speed of HTTP requests, separately in each direction.
package throttle

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"golang.org/x/time/rate"
)

const (
	// minLimit is the lowest limit in bytes per second. Each of the two lanes then gets twice the
	// speed below which a relay ends an upload.
	minLimit = 32 << 10

	// maxTiny is the size of the largest upload that needs no lane.
	maxTiny = 4 << 10

	// maxSmall is the size of the largest upload in the lane for small files.
	maxSmall = 320 << 10

	// A transfer's turn lasts 1/turnsPerSecond, or maxTurn bytes. Small requests wait for one turn of each other.
	turnsPerSecond = 32
	maxTurn        = 1 << 20

	// burstTurns lets a transfer make up for a late timer.
	burstTurns = 4
)

// Check returns an error unless limit is a valid number of bytes per second, or 0 for none.
func Check(limit int64) error {
	if limit != 0 && limit < minLimit {
		return fmt.Errorf("the limit must be at least %d KiB per second, or 0 for none", minLimit>>10)
	}
	return nil
}

// Limiter is a speed limit. It is safe for concurrent use.
type Limiter struct {
	up, down bucket

	// Each lane admits one upload, because many at once would each be too slow for the relay.
	small, large chan struct{}
}

// New returns a limiter for a limit that has passed [Check].
func New(limit int64) *Limiter {
	l := &Limiter{small: make(chan struct{}, 1), large: make(chan struct{}, 1)}
	l.Set(limit)
	return l
}

// Set changes the limit, also for the requests in flight.
func (l *Limiter) Set(limit int64) {
	l.up.set(limit)
	l.down.set(limit)
}

type contextKey struct{}

// NewContext returns a context that carries l, which may be nil. A client stream that is opened
// with it obeys l until it is closed.
func NewContext(ctx context.Context, l *Limiter) context.Context {
	return context.WithValue(ctx, contextKey{}, l)
}

// FromContext returns the limiter of ctx, or nil.
func FromContext(ctx context.Context) *Limiter {
	l, _ := ctx.Value(contextKey{}).(*Limiter)
	return l
}

// Admit waits until an upload of size bytes may start. The caller must call release, and may
// do so repeatedly.
func (l *Limiter) Admit(ctx context.Context, size int) (release func(), err error) {
	if size <= maxTiny || l.up.tokens.Load() == nil {
		return func() {}, nil
	}

	lane := l.large
	if size <= maxSmall {
		lane = l.small
	}
	select {
	case lane <- struct{}{}:
		return sync.OnceFunc(func() { <-lane }), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Upload returns a reader that delivers body within the limit, and calls done at its end.
func (l *Limiter) Upload(ctx context.Context, body io.Reader, done func()) io.Reader {
	return &upload{ctx: ctx, body: body, bucket: &l.up, done: done}
}

// Downloaded waits for the time that size bytes take at the limit. Reading a response slowly would
// not slow the line, because the sockets' buffers hold all of it, and could make the relay time out.
func (l *Limiter) Downloaded(ctx context.Context, size int) error { return l.down.wait(ctx, size) }

type upload struct {
	ctx    context.Context
	body   io.Reader
	bucket *bucket
	done   func()
}

func (u *upload) Read(p []byte) (int, error) {
	if tokens := u.bucket.tokens.Load(); tokens != nil {
		p = p[:min(len(p), turnSize(tokens))]
	}

	n, err := u.body.Read(p)
	if err := u.bucket.wait(u.ctx, n); err != nil {
		return 0, err
	}
	if err != nil {
		u.done()
	}
	return n, err
}

// bucket limits one direction.
type bucket struct {
	tokens atomic.Pointer[rate.Limiter] // nil without a limit
}

func (b *bucket) set(limit int64) {
	if limit == 0 {
		b.tokens.Store(nil)
		return
	}
	turn := int(min(limit/turnsPerSecond, maxTurn))
	b.tokens.Store(rate.NewLimiter(rate.Limit(limit), burstTurns*turn))
}

// wait takes n tokens, in turns with the other callers.
func (b *bucket) wait(ctx context.Context, n int) error {
	for n > 0 {
		tokens := b.tokens.Load()
		if tokens == nil {
			break
		}

		turn := min(n, turnSize(tokens))
		if err := tokens.WaitN(ctx, turn); err != nil {
			return err
		}
		n -= turn
	}
	return nil
}

func turnSize(tokens *rate.Limiter) int { return tokens.Burst() / burstTurns }
