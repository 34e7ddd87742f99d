package sqlite

import (
	"context"
	"errors"
	"slices"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// segmentsForward selects a stream's segments, starting with the one that contains a position.
// It has the columns of segmentsBackward.
const segmentsForward = `SELECT id, count, bytes, body, written_at, writer FROM run
	WHERE id >= (SELECT max(id) FROM run WHERE id BETWEEN ?1 AND ?2) AND id <= ?3 ORDER BY id`

// Scan visits the entries at the positions from and to, and all between, until visit returns
// false. It runs backward if from exceeds to. It returns the same errors as Record.
// If skip is not nil, it gets each segment first, without its time and writer. It can pass over
// the segment, and end the scan.
//
// Scan copies nothing, so a record is read-only and valid only during its visit. All visits
// share one snapshot, so visit must not block, and should stop after about one page of work.
func (r *Reader) Scan(ctx context.Context, ref store.Ref, from, to uint64, skip func(store.Segment) (skipped, more bool), visit func(*store.Record) bool) error {
	return r.read(ctx, func(conn *connection) error {
		s, err := r.findRange(conn, ref, from, to)
		if err != nil {
			return err
		}
		return r.scan(conn, s, from, to, skip, visit)
	})
}

// findRange returns a stream that has both positions.
func (r *Reader) findRange(conn *connection, ref store.Ref, from, to uint64) (streamRow, error) {
	s, err := r.find(conn, ref)
	if err != nil {
		return s, err
	}

	for _, seq := range []uint64{from, to} {
		if seq == 0 || seq > s.Head {
			return s, &store.NotFoundError{Ref: ref, Seq: seq}
		}
	}
	return s, nil
}

func (r *Reader) scan(conn *connection, s streamRow, from, to uint64, skip func(store.Segment) (skipped, more bool), visit func(*store.Record) bool) (err error) {
	backward := from >= to
	stmt := conn.Prep(segmentsBackward)
	if !backward {
		stmt = conn.Prep(segmentsForward)
		stmt.BindInt64(3, segmentID(s.key, to))
	}
	stmt.BindInt64(1, segmentID(s.key, 1))
	stmt.BindInt64(2, segmentID(s.key, from))
	defer func() { err = errors.Join(err, stmt.Reset()) }()

	var entries []protocol.Entry
	var record store.Record
	var column borrowedBytes
	for {
		more, err := stmt.Step()
		if err != nil {
			return r.corruption.readError(s.Ref, from, err)
		}
		seg := scanSegmentHeader(stmt)
		if !more || from < seg.first || from > seg.last() {
			return r.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: from, Reason: "entries are missing"})
		}

		first, last := min(from, to), max(from, to)
		from = seg.last() + 1
		if backward {
			from = seg.first - 1
		}

		seg.body = column.read(stmt, 3)
		if skip != nil {
			skipped, more := skip(store.Segment{First: seg.first, Count: seg.count, Bytes: seg.bytes, Wire: seg.body})
			isFinal := seg.first <= to && to <= seg.last()
			if !more || skipped && isFinal {
				return nil
			}
			if skipped {
				continue
			}
		}

		entries, err = seg.appendEntries(entries[:0], first, last)
		if err != nil {
			return r.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: seg.first, Reason: err.Error()})
		}
		if backward {
			slices.Reverse(entries)
		}

		record.WrittenAt = time.UnixMilli(stmt.ColumnInt64(4)).UTC()
		record.Writer = string(column.read(stmt, 5))
		for _, record.Entry = range entries {
			if !visit(&record) || record.Seq == to {
				return nil
			}
		}
	}
}

// appendEntries appends the segment's entries in [first, last]. An error describes corruption.
func (r segmentRow) appendEntries(entries []protocol.Entry, first, last uint64) ([]protocol.Entry, error) {
	body := r.body
	for seq := r.first; seq <= min(last, r.last()); seq++ {
		e, rest, err := protocol.DecodeEntry(body)
		if err != nil {
			return nil, err
		}
		if e.Seq != seq {
			return nil, errors.New("entries are out of order")
		}

		if seq >= first {
			entries = append(entries, e)
		}
		body = rest
	}
	return entries, nil
}
