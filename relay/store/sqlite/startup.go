package sqlite

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/store"
)

// startupCheckStreams is the number of most recently written streams that Open checks.
// They are the ones that a crash may have corrupted.
const startupCheckStreams = 16

// start computes the totals, checks the heads of the most recently written streams, and
// schedules the removal of incomplete batches.
func (s *Store) start(ctx context.Context) error {
	var last []streamRow // newest first
	var unfinished []store.Ref
	var t store.Totals
	err := s.read(ctx, func(conn *connection) error {
		stmt := conn.Prep(`SELECT ` + streamColumns + `, s.tail FROM space p JOIN stream s ON s.space = p.key`)
		for {
			more, err := stmt.Step()
			if err != nil || !more {
				return finish(stmt, err)
			}
			head := uint64(stmt.ColumnInt64(6))
			if head == 0 || uint64(stmt.ColumnInt64(11)) != head {
				unfinished = append(unfinished, store.Ref{Space: stmt.ColumnText(0), Name: stmt.ColumnText(1)})
			}
			if head == 0 {
				continue
			}
			s.writer.usage.add(store.Ref{Space: stmt.ColumnText(0), Name: stmt.ColumnText(1)}, uint64(stmt.ColumnInt64(8)))
			t.Streams++
			t.Entries += head
			t.Bytes += uint64(stmt.ColumnInt64(8))
			if at := stmt.ColumnInt64(10); len(last) < startupCheckStreams || at > last[len(last)-1].WrittenAt.UnixMilli() {
				last = keepNewest(last, s.scanStream(stmt))
			}
		}
	})
	if err != nil {
		return fmt.Errorf("scanning streams: %w", err)
	}
	s.totals.set(t)
	if err := s.checkHeads(ctx, last); err != nil {
		return err
	}
	s.startCleanup(unfinished)
	return nil
}

// keepNewest inserts f into a bounded list sorted by descending write time.
func keepNewest(last []streamRow, f streamRow) []streamRow {
	at, _ := slices.BinarySearchFunc(last, f, func(a, b streamRow) int { return b.WrittenAt.Compare(a.WrittenAt) })
	last = slices.Insert(last, at, f)
	return last[:min(len(last), startupCheckStreams)]
}

// checkHeads checks the last segment of each stream and records corruption.
func (s *Store) checkHeads(ctx context.Context, streams []streamRow) error {
	return s.read(ctx, func(conn *connection) error {
		for _, f := range streams {
			r, ok, err := readSegmentAt(conn.Prep(segmentAt), f.key, f.Head)
			if err != nil {
				err = s.corruption.readError(f.Ref, f.Head, err)
			} else if reason := r.checkHead(ok, f.Head, f.Link); reason != "" {
				err = s.corruption.record(&store.DamagedError{Ref: f.Ref, Seq: f.Head, Reason: reason})
			}
			switch {
			case isA[*store.DamagedError](err):
				s.logger.Error("stream is corrupt", "space", f.Space, "stream", f.Name, "error", err)
			case err != nil:
				return err
			}
		}
		return nil
	})
}

// startCleanup removes incomplete batches in the background.
func (s *Store) startCleanup(unfinished []store.Ref) {
	s.cleanup.Go(func() {
		for _, ref := range unfinished {
			err := s.writer.do(context.Background(), cleanupOp(ref))
			if err != nil && !errors.Is(err, store.ErrClosed) {
				s.logger.Warn("removing an incomplete batch failed",
					"space", ref.Space, "stream", ref.Name, "error", err)
			}
		}
	})
}

// cleanupOp removes the rows of an incomplete batch from a stream.
type cleanupOp store.Ref

func (s cleanupOp) ref() store.Ref { return store.Ref(s) }

func (cleanupOp) large() bool { return false }

// step loads the stream, which removes the rows as a side effect.
func (s cleanupOp) step(t *transaction) (bool, error) {
	_, err := t.stream(s.ref())
	return true, err
}

func (cleanupOp) committed() bool { return false }
