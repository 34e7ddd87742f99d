package sqlite

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"time"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// maxGroup limits the new operations per transaction. It exceeds the number of
	// writers in any home.
	maxGroup = 1024

	// yieldRounds is how often the writer yields before committing, so that clients it
	// has just answered can queue their next batch. See also [commitDelay].
	yieldRounds = 4
)

// operation is a write to one stream.
type operation interface {
	ref() store.Ref

	// large reports whether the operation must wait for a time slice; see [fairness].
	large() bool

	// step does as much as the transaction's budget allows and reports whether the
	// operation is finished. It may be rolled back and retried, so progress must not
	// count until committed is called. A refusal must be returned before any write.
	step(t *transaction) (finished bool, err error)

	// committed is called once the step is durable. It reports whether any part of the
	// operation has been written.
	committed() (started bool)
}

// smallOp is an operation of one step, with nothing to do after the commit.
type smallOp struct {
	stream store.Ref
	apply  func(*transaction) error // may be rolled back and called again
}

func (o smallOp) ref() store.Ref { return o.stream }

func (smallOp) large() bool { return false }

func (o smallOp) step(t *transaction) (bool, error) { return true, o.apply(t) }

func (smallOp) committed() bool { return false } // never partly written

// request is a queued operation.
type request struct {
	op   operation
	ctx  context.Context
	done chan error

	// The outcome of its step in the last transaction.
	stepped  bool
	finished bool
	refused  error

	started bool // part of the operation is committed
}

// writer owns the write connection and the goroutine that uses it.
type writer struct {
	conn        *sqlite.Conn
	stmts       writerStatements
	queries     *connection // conn with a cache for inline queries
	chain       *protocol.Chain
	states      map[store.Ref]streamState
	corruption  *corruptionSet
	totals      *totals
	quotas      quotas
	usage       spaceUsage
	diskSpace   func() (free, total uint64) // may be nil
	erased      map[store.Ref]time.Time     // blocked names
	tails       *tailCache
	cursors     *lazyCursors
	publish     func([]store.Moved)
	fairness    fairness
	delay       commitDelay
	dedup       dedupBuffer
	flush       dedupFlush
	eventIDMark store.Mark

	// Scratch buffers for encoding events.
	ts, id, envelope []byte

	path           string
	walLimit       uint64 // WAL size that forces a checkpoint
	flushThreshold int    // dedup buffer size that starts a flush
	logger         *slog.Logger

	queue   chan *request
	closing chan struct{} // closed to stop accepting requests
	done    chan struct{} // closed when the goroutine exits
}

// apply writes a [smallOp], in order with the other operations on ref.
func (w *writer) apply(ctx context.Context, ref store.Ref, f func(*transaction) error) error {
	return w.do(ctx, smallOp{ref, f})
}

// do queues op and waits until it is durable or has failed. The writer does not use op
// after do returns.
func (w *writer) do(ctx context.Context, op operation) error {
	r := &request{op: op, ctx: ctx, done: make(chan error, 1)}
	select {
	case w.queue <- r:
	case <-w.closing:
		return store.ErrClosed
	case <-ctx.Done():
		return ctx.Err()
	}

	select {
	case err := <-r.done:
		return err
	case <-w.done:
	}

	// The request was either answered just before the exit, or never taken.
	select {
	case err := <-r.done:
		return err
	default:
		return store.ErrClosed
	}
}

// loop commits groups until the store closes.
func (w *writer) loop() {
	defer close(w.done)
	var group []*request
	for {
		group = w.nextGroup(group)
		if group == nil {
			return
		}
		begin := time.Now()
		group = w.write(group)
		w.flushDedup(time.Since(begin))
		w.checkpointWAL()
	}
}

// invalidateFailedCommit overwrites the WAL frames of a failed commit. If only the fsync
// failed, the frames are complete, and crash recovery would replay batches whose writers
// got an error. Nothing else needs undoing: after a failed sync, SQLite rewrites the
// pages instead of retrying the sync, also in checkpoints.
func (w *writer) invalidateFailedCommit() {
	if err := sqlitex.ExecuteTransient(w.conn, minimalCommit, nil); err != nil {
		// If only the sync failed again, the frames are still overwritten. If writes fail
		// too, the failed commit left no frames.
		w.logger.Warn("writing to the database failed", "error", err)
	}
}

// nextGroup waits for work and appends queued requests to the unfinished ones in group.
// It returns nil when the store is closing; pending requests then get ErrClosed.
func (w *writer) nextGroup(group []*request) []*request {
	group = w.drainQueue(group)
	w.fairness.schedule(group)
	for {
		var resume <-chan time.Time // fires when large operations may continue
		if len(group) > 0 {
			pause := w.fairness.remainingPause()
			if pause <= 0 || anySmall(group) {
				break
			}
			resume = time.After(pause)
		}

		select {
		case r := <-w.queue:
			group = w.drainQueue(append(group, r))
		case <-resume:
		case <-w.closing:
			return nil
		}
	}

	group = w.delay.wait(group, w.queue, w.closing)
	select {
	case <-w.closing:
		return nil
	default:
		return group
	}
}

// drainQueue appends the queued requests to group.
func (w *writer) drainQueue(group []*request) []*request {
	// Unfinished requests do not count towards the limit: they may all be blocked by one
	// large batch.
	limit := len(group) + maxGroup
	for range yieldRounds {
		before := len(group)
		for len(group) < limit {
			select {
			case r := <-w.queue:
				group = append(group, r)
				continue
			default:
			}
			break
		}
		if len(group) <= 1 && before == len(group) {
			break // do not delay a single writer
		}
		runtime.Gosched()
	}
	return group
}

// write runs one step of each request and returns the unfinished ones.
func (w *writer) write(group []*request) (left []*request) {
	group = dropCancelled(group)
	if len(group) == 0 {
		return nil
	}

	err := w.commit(group)
	switch {
	case err == nil:
		for _, r := range group {
			switch {
			case r.refused != nil:
				r.done <- r.refused
			case r.finished:
				r.done <- nil
			default:
				left = append(left, r)
			}
		}
		return left
	case len(group) == 1 || errors.Is(err, errBeginFailed):
		for _, r := range group {
			w.discard(r.op.ref())
			r.done <- wrapError("writing to "+r.op.ref().Name, err)
			if r.started {
				// Free the disk space of the partly written batch.
				left = append(left, &request{op: cleanupOp(r.op.ref()), ctx: context.Background(), done: make(chan error, 1)})
			}
		}
		return left
	}

	// One request may have caused the failure, so retry each separately.
	blocked := make(blockedStreams)
	for _, r := range group {
		if blocked.defers(r.op) {
			left = append(left, r)
		} else if alone := w.write([]*request{r}); len(alone) > 0 {
			left = append(left, alone...)
			blocked.add(r.op)
		}
	}
	return left
}

// commit writes a group in one transaction, then publishes it.
func (w *writer) commit(group []*request) error {
	begin := time.Now()
	budget := w.fairness.budget()
	t := &transaction{w: w, now: clock.Now(), begin: begin, streams: make(map[store.Ref]*txStream, len(group)), budget: budget}
	if err := t.run(group); err != nil {
		w.dedup.rollback()
		return err
	}

	w.dedup.commit()
	w.cursors.commit(t.cursors)
	w.delay.observe(begin, len(group)+len(w.queue))
	if t.budget < budget {
		w.fairness.observe(begin, group)
	}

	if len(w.states)+len(t.streams) > maxStates {
		w.evictStates()
	}

	var moves []store.Moved
	for ref, s := range t.streams {
		w.states[ref] = s.streamState
		if s.advanced {
			w.totals.add(s.before, s.streamState)
			w.usage.add(ref, s.bytes-s.before.bytes)
			w.tails.advance(ref, s.streamState)
			moves = append(moves, store.Moved{
				Ref: ref, Stream: s.id, Head: s.head, Kind: s.kind, Before: s.before.head,
			})
		}
	}

	for _, r := range group {
		if r.stepped {
			r.started = r.op.committed()
		}
	}

	if len(moves) > 0 {
		w.publish(moves)
	}
	return nil
}

// evictStates drops the cached state of streams without a write in progress.
func (w *writer) evictStates() {
	for ref, s := range w.states {
		if s.tail == s.head {
			delete(w.states, ref)
		}
	}
}

// discard drops a stream's cached state. The next load removes its incomplete batch.
func (w *writer) discard(ref store.Ref) { delete(w.states, ref) }

// dropCancelled fails and removes the requests that were cancelled before anything was
// written.
func dropCancelled(group []*request) []*request {
	kept := group[:0]
	for _, r := range group {
		if err := r.ctx.Err(); err != nil && !r.started {
			r.done <- err
			continue
		}
		kept = append(kept, r)
	}
	return kept
}
