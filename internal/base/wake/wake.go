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

// Sleep is like [time.Sleep], but returns early when ctx is done.
func Sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
