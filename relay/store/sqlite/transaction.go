package sqlite

import (
	"errors"
	"fmt"
	"time"

	"hearth/relay/store"

	"zombiezen.com/go/sqlite/sqlitex"
)

// errBeginFailed marks a failure that no single operation of the group caused.
var errBeginFailed = errors.New("the database is locked by another program or is not writable")

// transaction is one group commit.
type transaction struct {
	w       *writer
	now     time.Time // shared by all operations
	streams map[store.Ref]*txStream
	budget  int // bytes left for large operations

	savedResults int

	// The segment of the last event lookup, and the key of its stream.
	lastSegment       segmentRow
	lastSegmentStream int64
}

// run applies one step of each request and commits. On error, nothing is applied.
func (t *transaction) run(group []*request) (err error) {
	end, err := sqlitex.ImmediateTransaction(t.w.conn)
	if err != nil {
		return fmt.Errorf("%w: %w", errBeginFailed, err)
	}
	applied := false
	defer func() {
		if applied && err != nil {
			t.w.invalidateFailedCommit()
		}
	}()
	defer end(&err)
	err = t.apply(group)
	applied = err == nil
	for _, s := range t.streams {
		s.pending.free() // flushed, or discarded after an error
		s.pending = nil
	}
	return err
}

func (t *transaction) apply(group []*request) (err error) {
	defer recoverPrepareError(&err)
	blocked := make(map[store.Ref]bool)
	for _, r := range group {
		r.stepped, r.finished, r.refused = false, false, nil
		if blocked[r.op.ref()] {
			continue
		}
		r.stepped = true
		finished, err := r.op.step(t)
		switch {
		case isRefusal(err):
			r.refused = err
		case err != nil:
			return err
		case finished:
			r.finished = true
		default:
			// The operation continues in the next transaction. Block its stream to keep
			// its entries contiguous.
			blocked[r.op.ref()] = true
		}
	}
	for _, s := range t.streams {
		if err := t.flush(s); err != nil {
			return err
		}
		if s.advanced {
			if err := t.updateHead(s); err != nil {
				return err
			}
		}
	}
	if err := t.pruneCommands(); err != nil {
		return err
	}
	return t.writeDedupEntries()
}
