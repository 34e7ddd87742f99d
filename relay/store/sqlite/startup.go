package sqlite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/store"
)

// startupCheckStreams is the number of most recently written streams that Open checks.
// They are the ones that a crash may have corrupted.
const startupCheckStreams = 16

// start computes the totals, checks the heads of the most recently written streams, and
// schedules the removal of incomplete batches.
func (s *Store) start(ctx context.Context) error {
	var last, unfinished []streamRow
	err := s.read(ctx, func(conn *connection) error {
		sum, err := summarizeStreams(conn)
		if err != nil {
			return err
		}

		s.totals.set(sum.totals)
		if last, err = s.loadStreams(conn, sum.newest); err != nil {
			return err
		}

		if unfinished, err = s.loadStreams(conn, sum.unfinished); err != nil {
			return err
		}

		return bind(conn.Prep(`SELECT name, key FROM space`)).each(func(c *columns) bool {
			s.writer.usage.add(store.Ref{Space: c.text()}, sum.usage[c.int()])
			return true
		})
	})
	if err != nil {
		return fmt.Errorf("scanning streams: %w", err)
	}

	s.writer.erased, err = s.ErasedNames(ctx)
	if err != nil {
		return err
	}

	if err := s.checkHeads(ctx, last); err != nil {
		return err
	}

	withBlobs, err := s.BlobStreams(ctx)
	if err != nil {
		return err
	}
	for _, u := range withBlobs {
		s.writer.usage.add(u.Ref, u.Bytes)
	}

	s.startCleanup(unfinished)
	return nil
}

// streamStamp is the key of a stream and the time of its last write.
type streamStamp struct{ key, writtenAt int64 }

// streamSummary is what Open needs to know about all streams.
type streamSummary struct {
	totals     store.Totals
	usage      map[int64]uint64 // bytes that count toward a quota, by space key
	newest     []streamStamp    // newest first
	unfinished []streamStamp
}

// summarizeStreams scans all streams. It reads integers only, because this scan dominates
// the startup time of a large relay.
func summarizeStreams(conn *connection) (streamSummary, error) {
	sum := streamSummary{usage: make(map[int64]uint64)}
	stmt := conn.Prep(`SELECT key, written_at, head, tail, bytes, space, name = ? FROM stream`)
	err := bind(stmt).text(systemStream).each(func(c *columns) bool {
		stamp := streamStamp{key: c.int(), writtenAt: c.int()}
		head := c.uint()
		tail := c.uint()
		bytes := c.uint()
		if head == 0 || tail != head {
			sum.unfinished = append(sum.unfinished, stamp)
		}
		if head == 0 {
			return true
		}

		space := c.int()
		system := c.bool()
		if !system {
			sum.usage[space] += bytes
		}

		sum.totals.Streams++
		sum.totals.Entries += head
		sum.totals.Bytes += bytes
		sum.newest = keepNewest(sum.newest, stamp)
		return true
	})
	return sum, err
}

// keepNewest inserts s into a bounded list sorted by descending write time.
func keepNewest(list []streamStamp, s streamStamp) []streamStamp {
	at, _ := slices.BinarySearchFunc(list, s, func(a, b streamStamp) int { return cmp.Compare(b.writtenAt, a.writtenAt) })
	list = slices.Insert(list, at, s)
	return list[:min(len(list), startupCheckStreams)]
}

func (s *Store) loadStreams(conn *connection, stamps []streamStamp) (rows []streamRow, err error) {
	stmt := conn.Prep(`SELECT ` + streamColumns + ` FROM space p JOIN stream s ON s.space = p.key WHERE s.key = ?`)
	for _, stamp := range stamps {
		if _, err := bind(stmt).int(stamp.key).one(func(*columns) { rows = append(rows, s.scanStream(stmt)) }); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// checkHeads checks the last segment of each stream and records corruption.
func (s *Store) checkHeads(ctx context.Context, streams []streamRow) error {
	return s.read(ctx, func(conn *connection) error {
		for _, f := range streams {
			r, ok, err := readSegmentAt(conn.Prep(segmentAt), f.key, f.Head)
			if err != nil {
				err = s.corruption.readError(f.Ref, f.Head, err)
			} else if reason := r.checkHead(ok, f.Head, f.Link); reason != "" {
				err = s.corruption.record(&store.CorruptError{Ref: f.Ref, Seq: f.Head, Reason: reason})
			}
			switch {
			case cause.Has[*store.CorruptError](err):
				s.logger.Error("stream is corrupt: stop the relay and run hearth verify --repair", "space", f.Space, "stream", f.Name, "error", err)
			case err != nil:
				return err
			}
		}
		return nil
	})
}

// startCleanup removes incomplete batches in the background.
func (s *Store) startCleanup(unfinished []streamRow) {
	s.cleanup.Go(func() {
		for _, row := range unfinished {
			err := s.writer.do(context.Background(), cleanupOp(row.Ref))
			if err != nil && !errors.Is(err, store.ErrClosed) {
				s.logger.Warn("removing an incomplete batch failed",
					"space", row.Space, "stream", row.Name, "error", err)
			}
		}
	})
}

// cleanupOp removes the rows of an incomplete batch from a stream.
func cleanupOp(ref store.Ref) operation {
	return smallOp{ref, func(t *transaction) error {
		_, err := t.stream(ref) // loading removes the rows as a side effect
		return err
	}}
}
