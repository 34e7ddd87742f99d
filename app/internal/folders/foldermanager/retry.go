package foldermanager

import (
	"context"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/wake"
)

// Retry calls sync until it succeeds or ctx is canceled. It passes each failure to onError, which
// returns the delay before the next attempt, or 0 to give up.
//
// If the disk of the state directory is full or read-only, Retry waits for that disk instead. The
// failure cannot be saved there, so [Problems] reports it only until the disk is writable.
func Retry(ctx context.Context, state string, sync func() error, onError func(error) time.Duration) {
	for ctx.Err() == nil {
		err := sync()
		if err == nil || ctx.Err() != nil {
			return
		}

		unwritable := foldersync.IsFullOrReadOnly(state)
		delay := onError(err)
		switch {
		case unwritable:
			waitUntilWritable(ctx, state)
		case delay == 0:
			return
		default:
			wake.Sleep(ctx, delay)
		}
	}
}

func waitUntilWritable(ctx context.Context, state string) {
	for ctx.Err() == nil && foldersync.IsFullOrReadOnly(state) {
		wake.Sleep(ctx, reopenInterval)
	}
}
