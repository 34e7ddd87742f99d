package foldermanager

import (
	"context"
	"time"
)

// Retry calls sync until it succeeds or ctx is canceled. It passes each failure to onError, which
// returns the delay before the next attempt, or 0 to give up.
func Retry(ctx context.Context, sync func() error, onError func(error) time.Duration) {
	for ctx.Err() == nil {
		err := sync()
		if err == nil || ctx.Err() != nil {
			return
		}

		delay := onError(err)
		if delay == 0 {
			return
		}

		select {
		case <-ctx.Done():
		case <-time.After(delay):
		}
	}
}
