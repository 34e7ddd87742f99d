package sqlite

import (
	"slices"
	"time"

	"zombiezen.com/go/sqlite/sqlitex"
)

const (
	// defaultFlushThreshold is the buffer size that triggers a flush. It puts several
	// entries on each page of a million-entry index. A full buffer takes 3 MB of memory
	// and 15 ms to load.
	defaultFlushThreshold = 32 << 10

	// maxBuffered limits the buffer when flushes fail or fall behind. Further entries go
	// directly to the index.
	maxBuffered = 4 * defaultFlushThreshold

	// flushSlice is how long one flush step blocks writes. After a longer commit, the
	// step takes as long as that commit, so that flushing keeps up.
	flushSlice = 5 * time.Millisecond

	// flushBatch is the number of rows processed between clock checks.
	flushBatch = 64
)

// dedupFlush is the progress of moving the dedup buffer to the index. A flush inserts all
// entries in index order, then deletes the buffer rows.
type dedupFlush struct {
	entries []dedupEntry // entries to insert; nil if no flush is in progress
	added   int          // number already inserted
	lastRow int64        // ID of the last buffer row to delete
	done    bool         // that row is deleted

	retryAt int // buffer size at which a failed flush is retried
}

// flushDedup continues the current flush, or starts one if the buffer is full. took is
// the duration of the preceding commit. A failed flush is retried once the buffer has
// grown by the threshold again; duplicates are still detected meanwhile.
func (w *writer) flushDedup(took time.Duration) {
	m, r := &w.flush, &w.dedup
	if m.entries == nil && len(r.list) < max(m.retryAt, w.flushThreshold) {
		return
	}
	next, err := w.flushDedupUntil(time.Now().Add(max(took, flushSlice)))
	if err != nil {
		w.logger.Warn("flushing the dedup buffer failed", "error", err)
		*m = dedupFlush{retryAt: len(r.list) + w.flushThreshold}
		return
	}
	if next.added == len(next.entries) && m.added < len(next.entries) {
		r.shift(next.added) // now in the index
	}
	if next.done {
		next = dedupFlush{}
	}
	*m = next
}

// flushDedupUntil flushes in one transaction until the deadline and returns the new
// progress.
func (w *writer) flushDedupUntil(deadline time.Time) (m dedupFlush, err error) {
	end, err := sqlitex.ImmediateTransaction(w.conn)
	if err != nil {
		return m, err
	}
	defer end(&err)
	if m = w.flush; m.entries == nil {
		m.entries = slices.SortedFunc(slices.Values(w.dedup.list), dedupEntry.compare)
		if m.lastRow, err = sqlitex.ResultInt64(w.conn.Prep("SELECT max(id) FROM recent")); err != nil {
			return m, err
		}
	}
	for !m.done && time.Now().Before(deadline) {
		left := m.entries[m.added:]
		if len(left) == 0 {
			if m.done, err = w.stmts.deleteBuffered(m.lastRow); err != nil {
				return m, err
			}
			continue
		}
		left = left[:min(len(left), flushBatch)]
		for _, p := range left {
			if err := w.stmts.indexBuffered(p); err != nil {
				return m, err
			}
		}
		m.added += len(left)
	}
	return m, nil
}

// indexBuffered inserts an entry into the index. It ignores existing ones, because a
// flush restarts after a crash.
func (s *writerStatements) indexBuffered(p dedupEntry) error {
	stmt := s.addBatchIfAbsent
	stmt.BindInt64(1, p.stream)
	stmt.BindInt64(2, p.key)
	stmt.BindInt64(3, int64(p.first))
	return exec(stmt)
}

// deleteBuffered deletes up to flushBatch buffer rows with an ID of at most last. It
// reports true if there were none.
func (s *writerStatements) deleteBuffered(last int64) (ended bool, err error) {
	stmt := s.firstBuffered
	stmt.BindInt64(1, last)
	more, err := stmt.Step()
	first := stmt.ColumnInt64(0)
	if err = finish(stmt, err); err != nil || !more {
		return err == nil, err
	}
	stmt = s.dropBuffered
	stmt.BindInt64(1, first)
	stmt.BindInt64(2, min(last, first+flushBatch-1))
	return false, exec(stmt)
}
