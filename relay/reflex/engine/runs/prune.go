package runs

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hearth/relay/store"
)

const (
	// pruneInterval is how often the retention policy is applied.
	pruneInterval = time.Hour

	// pruneBatchDelay is the pause between batches of 1,000 runs. Each blocks other
	// writers for about 20 ms.
	pruneBatchDelay = 100 * time.Millisecond
)

// prune deletes expired runs at startup and then every pruneInterval.
func (p *Pool) prune(ctx context.Context) {
	for {
		pruned, err := p.store.PruneRuns(ctx, p.retention())
		if ctx.Err() != nil || errors.Is(err, store.ErrClosed) {
			return
		}
		wait := pruneInterval
		if err != nil {
			p.logger.Warn("pruning runs failed", slog.Any("error", err))
		} else if pruned > 0 {
			wait = pruneBatchDelay
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
	}
}
