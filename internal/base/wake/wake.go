// Package wake lets goroutines wait, and wakes them.
package wake

import (
	"context"
	"time"
)

// Signal sends on the buffered channel c without blocking. Pending signals are coalesced.
func Signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Sleep is like [time.Sleep], but returns early when ctx is done. It reports whether ctx is still active.
func Sleep(ctx context.Context, d time.Duration) bool {
	Wait(ctx, nil, d)
	return ctx.Err() == nil
}

// Wait blocks until wakeup receives, the timeout expires or ctx is done. It reports whether wakeup has received.
func Wait(ctx context.Context, wakeup <-chan struct{}, timeout time.Duration) (woken bool) {
	select {
	case <-wakeup:
		return true
	case <-ctx.Done():
	case <-time.After(timeout):
	}
	return false
}

// Backoff is a retry delay that starts at Min and doubles up to Max.
type Backoff struct {
	Min, Max time.Duration
	last     time.Duration
}

// Next returns the delay before the next retry.
func (b *Backoff) Next() time.Duration {
	b.last = min(max(2*b.last, b.Min), b.Max)
	return b.last
}

// Reset makes the next delay Min again.
func (b *Backoff) Reset() { b.last = 0 }
