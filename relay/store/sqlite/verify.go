package sqlite

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"hearth/relay/store"

	"golang.org/x/sync/errgroup"
)

const (
	// readChunkSize is the number of segment bytes read per snapshot: about 1 ms of work,
	// enough to amortize the overhead.
	readChunkSize = 1 << 20

	// throttleInterval is how long a throttled verification works between sleeps.
	throttleInterval = 2 * time.Millisecond
)

// Verify implements [store.Store]. One goroutine reads in short snapshots, so that
// checkpoints can proceed, while others hash.
func (r *Reader) Verify(ctx context.Context, req store.Verify) (store.Verified, error) {
	v := &verification{Reader: r, req: req, start: time.Now(), woke: time.Now()}
	v.hashing.SetLimit(max(req.Workers, 1))
	err := v.run(ctx)
	if hashing := v.hashing.Wait(); err == nil {
		err = hashing
	}
	if err != nil {
		return store.Verified{}, err
	}
	slices.SortFunc(v.result.Damaged, func(a, b *store.DamagedError) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
	v.result.Took = time.Since(v.start)
	v.reportProgress(v.total)
	return v.result, nil
}

// verification is the state of one Verify call.
type verification struct {
	*Reader
	req   store.Verify
	start time.Time
	woke  time.Time // end of the last throttle sleep

	hashing errgroup.Group
	buffers sync.Pool // read buffers, *[]byte

	total, done uint64

	// skipIndex is set if the dedup buffer is unreadable, so the index cannot be checked.
	skipIndex bool

	mu     sync.Mutex
	result store.Verified
}

func (v *verification) run(ctx context.Context) error {
	if v.req.Only != (store.Ref{}) {
		var f streamRow
		var buffered bufferedKeys
		err := v.read(ctx, func(conn *connection) (err error) {
			if f, err = v.lookup(conn, v.req.Only); err == nil {
				buffered, err = v.readBuffered(conn, f.key-1)
			}
			return err
		})
		if err != nil {
			return err
		}
		v.total = f.Bytes
		return v.checkStream(ctx, f, buffered[f.key])
	}
	totals, err := v.Totals(ctx)
	if err := v.handleError(ctx, err); err != nil {
		return err
	}
	v.total = totals.Bytes
	v.reportProgress(0)
	if err := v.checkFile(ctx); err != nil {
		return err
	}
	if err := v.checkAutomations(ctx); err != nil {
		return err
	}
	return v.checkStreams(ctx)
}

func (v *verification) reportProgress(done uint64) {
	if v.req.Progress != nil {
		v.req.Progress(min(done, v.total), v.total)
	}
}

// throttle sleeps in proportion to the time worked, if the request asks for it.
func (v *verification) throttle(ctx context.Context) error {
	worked := time.Since(v.woke)
	if v.req.Rest == 0 || worked < throttleInterval {
		return ctx.Err()
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(worked * time.Duration(v.req.Rest)):
	}
	v.woke = time.Now()
	return nil
}

// addCorrupt records a corrupt stream.
func (v *verification) addCorrupt(d *store.DamagedError) {
	_ = v.corruption.record(d) // returns the recorded error
	v.mu.Lock()
	defer v.mu.Unlock()
	v.result.Damaged = append(v.result.Damaged, d)
}

// addFault records a problem that is not specific to a stream.
func (v *verification) addFault(message string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.result.Faults = append(v.result.Faults, message)
}
