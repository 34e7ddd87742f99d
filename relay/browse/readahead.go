package browse

import (
	"context"
	"slices"
	"sync"
	"time"

	"hearth/relay/admin"
)

const (
	// scansAhead is the number of scans that run while the caller uses an earlier result.
	scansAhead = 2

	// maxSpan limits the positions that such a scan reads, so that the last scans end at about the same time.
	maxSpan = 16 * maxMatches

	// quickScan is the time within which a result shows that the line can carry a larger result.
	quickScan = 250 * time.Millisecond

	// skipGrowth lets the scans grow fast while the relay skips blocks, or round trips would dominate.
	skipGrowth = 16
)

// readAhead scans adjacent ranges at the same time, and returns their results in forward order.
type readAhead struct {
	scan  func(context.Context, admin.ScanQuery) (admin.ScanResult, error)
	query admin.ScanQuery // the positions that no scan has yet
	span  uint64          // positions that one scan is expected to complete
	queue []*pendingScan
	wg    sync.WaitGroup
}

type pendingScan struct {
	query  admin.ScanQuery
	done   chan struct{}
	took   time.Duration
	result admin.ScanResult
	err    error
}

// next returns the next result. The range must not be exhausted.
func (a *readAhead) next(ctx context.Context) (admin.ScanResult, error) {
	a.fill(ctx)
	s := a.queue[0]
	a.queue = slices.Delete(a.queue, 0, 1)
	<-s.done
	if s.err != nil {
		return admin.ScanResult{}, s.err
	}

	a.query.Limit = maxMatches
	if s.took < quickScan {
		a.query.Limit = bulkFactor * maxMatches
	}

	examined := s.result.Last - s.query.After
	switch {
	case s.result.Last+1 < s.query.Before: // the scan has reached a limit
		a.span = examined
		s.query.After = s.result.Last
		a.queue = slices.Insert(a.queue, 0, a.start(ctx, s.query))
	case examined >= a.span && len(s.result.Matches) <= a.query.Limit/2:
		read := max(examined-s.result.Skipped, 1)
		a.span = min(2*a.span+skipGrowth*s.result.Skipped, maxSpan*examined/read)
	}

	a.fill(ctx)
	return s.result, nil
}

func (a *readAhead) fill(ctx context.Context) {
	for len(a.queue) < scansAhead && a.query.After+1 < a.query.Before {
		q := a.query
		q.Before = min(q.Before, q.After+a.span+1)
		a.query.After = q.Before - 1
		a.queue = append(a.queue, a.start(ctx, q))
	}
}

func (a *readAhead) start(ctx context.Context, q admin.ScanQuery) *pendingScan {
	s := &pendingScan{query: q, done: make(chan struct{})}
	a.wg.Go(func() {
		defer close(s.done)
		start := time.Now()
		s.result, s.err = a.scan(ctx, q)
		s.took = time.Since(start)
	})
	return s
}

// wait returns when all scans have ended. Cancel their context first.
func (a *readAhead) wait() { a.wg.Wait() }
