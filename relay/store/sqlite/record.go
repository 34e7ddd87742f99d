package sqlite

import (
	"context"
	"errors"
	"slices"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// segmentsBackward selects the segments that start at or before a position, last first.
const segmentsBackward = `SELECT id, count, bytes, body, written_at, coalesce(writer, '') FROM run
	WHERE id BETWEEN ? AND ? ORDER BY id DESC`

// Back implements [store.Store].
func (r *Reader) Back(ctx context.Context, ref store.Ref, before uint64, limit int) (list []store.Record, err error) {
	err = r.readStream(ctx, ref, func(conn *connection, s streamRow) error {
		last := s.Head
		if before > 0 {
			last = min(last, before-1)
		}
		list, err = r.readBackward(conn, s, last, limit)
		return err
	})
	return list, err
}

// Record implements [store.Store].
func (r *Reader) Record(ctx context.Context, ref store.Ref, seq uint64) (record store.Record, err error) {
	err = r.readStream(ctx, ref, func(conn *connection, s streamRow) error {
		if seq == 0 || seq > s.Head {
			return &store.NotFoundError{Ref: ref, Seq: seq}
		}
		list, err := r.readBackward(conn, s, seq, 1)
		if err != nil {
			return err
		}
		record = list[0]
		return nil
	})
	return record, err
}

// Epochs implements [store.Store]. Epochs never decrease, so a binary search finds each
// start.
func (r *Reader) Epochs(ctx context.Context, ref store.Ref, limit int) (list []store.EpochStart, err error) {
	err = r.readStream(ctx, ref, func(conn *connection, s streamRow) error {
		for last := s.Head; last > 0 && len(list) < limit; last = list[len(list)-1].Seq - 1 {
			epoch, err := r.epochAt(conn, s, last)
			if err != nil {
				return err
			}
			low, high := uint64(1), last
			for low < high {
				middle := low + (high-low)/2
				middleEpoch, err := r.epochAt(conn, s, middle)
				if err != nil {
					return err
				}
				if middleEpoch == epoch {
					high = middle
				} else {
					low = middle + 1
				}
			}
			list = append(list, store.EpochStart{Epoch: epoch, Seq: low})
		}
		return nil
	})
	return list, err
}

// epochAt returns the epoch of an entry.
func (r *Reader) epochAt(conn *connection, s streamRow, seq uint64) (uint32, error) {
	list, err := r.readBackward(conn, s, seq, 1)
	if err != nil {
		return 0, err
	}
	return list[0].Epoch, nil
}

// readBackward reads entries from last downwards, up to limit entries or the byte limit
// of a page. It checks their links.
func (r *Reader) readBackward(conn *connection, s streamRow, last uint64, limit int) (list []store.Record, err error) {
	if last == 0 || limit <= 0 {
		return nil, nil
	}
	stmt := conn.Prep(segmentsBackward)
	stmt.BindInt64(1, segmentID(s.key, 1))
	stmt.BindInt64(2, segmentID(s.key, last))
	defer func() { err = errors.Join(err, stmt.Reset()) }()
	var seg segmentRow
	for budget := protocol.MaxPageData; last > 0 && len(list) < limit && budget > 0; {
		more, err := stmt.Step()
		if err != nil {
			return nil, r.corruption.readError(s.Ref, last, err)
		}
		if !more {
			return nil, r.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: last, Reason: "entries are missing"})
		}
		seg = scanSegment(stmt)
		records, err := entriesUpTo(seg, last, limit-len(list))
		if err != nil {
			return nil, r.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: last, Reason: err.Error()})
		}
		at := time.UnixMilli(stmt.ColumnInt64(4)).UTC()
		writer := stmt.ColumnText(5)
		for _, e := range slices.Backward(records) {
			list = append(list, store.Record{Entry: e, WrittenAt: at, Writer: writer})
			budget -= len(e.Data)
		}
		last = records[0].Seq - 1
	}

	if err := r.newLinkChecker(conn, s).checkRecords(list, seg); err != nil {
		return nil, err
	}
	return list, nil
}

// entriesUpTo returns at most limit entries of a segment, in order and ending at last. An
// error describes corruption.
func entriesUpTo(seg segmentRow, last uint64, limit int) ([]protocol.Entry, error) {
	if seg.last() < last {
		return nil, errors.New("entries are missing")
	}
	first := max(seg.first, last-min(last, uint64(limit))+1)
	return seg.appendEntries(make([]protocol.Entry, 0, last-first+1), first, last)
}
