package runs

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/store"
)

const (
	// pruneInterval is how often the retention policy is applied.
	pruneInterval = 30 * time.Minute

	// pruneBatchDelay is the pause between batches of 1,000 runs. Each blocks other
	// writers for about 20 ms.
	pruneBatchDelay = 100 * time.Millisecond
)

// prune deletes expired runs at startup and then every pruneInterval. A run must
// be too old in two consecutive passes, so a clock that is briefly ahead deletes nothing.
func (p *Pool) prune(ctx context.Context) {
	var previous time.Time // age limit of the previous pass
	for ctx.Err() == nil {
		limits := p.retention()
		since := limits.Since
		if previous.Before(since) {
			limits.Since = previous
		}

		pruned, err := p.store.PruneRuns(ctx, limits)
		if ctx.Err() != nil || errors.Is(err, store.ErrClosed) {
			return
		}
		wait := pruneInterval
		switch {
		case err != nil:
			p.logger.Warn("pruning runs failed", slog.Any("error", err))
		case pruned > 0:
			wait = pruneBatchDelay
		default:
			previous = since
		}
		wake.Sleep(ctx, wait)
	}
}
