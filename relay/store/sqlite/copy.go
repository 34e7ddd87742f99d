package sqlite

import (
	"context"
	"time"

	"hearth/relay/store"
)

// segmentsBetween selects the segments of a stream that start in a range of positions.
const segmentsBetween = `SELECT id, count, bytes, written_at, coalesce(writer, ''), body FROM run
	WHERE id BETWEEN ? AND ? ORDER BY id`

// Runs implements [store.Store].
func (r *Reader) Runs(ctx context.Context, ref store.Ref, after, head uint64) (list []store.Segment, err error) {
	err = r.read(ctx, func(conn *connection) error {
		s, err := r.find(conn, ref)
		if err != nil || after >= head {
			return err
		}
		list, _, err = readSegments(conn, s.key, after+1, head, readChunkSize, nil)
		switch {
		case err != nil:
			return r.corruption.readError(ref, after+1, err)
		case len(list) == 0:
			return r.corruption.record(&store.DamagedError{Ref: ref, Seq: after + 1, Reason: "entries are missing"})
		}
		return nil
	})
	return list, err
}

// readSegments reads the segments that start in [first, last] until they total size
// bytes. It stores their bodies in buf's spare capacity, allocating if needed, and
// returns the buffer. On error, it also returns the segments read so far.
func readSegments(conn *connection, stream int64, first, last uint64, size int, buf []byte) ([]store.Segment, []byte, error) {
	stmt := conn.Prep(segmentsBetween)
	stmt.BindInt64(1, segmentID(stream, first))
	stmt.BindInt64(2, segmentID(stream, last))
	var list []store.Segment
	for size > 0 {
		more, err := stmt.Step()
		if err != nil || !more {
			return list, buf, finish(stmt, err)
		}
		length, used := stmt.ColumnLen(5), len(buf)
		if cap(buf)-used < length {
			buf, used = make([]byte, 0, max(size, length)), 0
		}
		wire := buf[used : used+length : used+length]
		stmt.ColumnBytes(5, wire)
		buf = buf[:used+length]
		size -= length
		list = append(list, store.Segment{
			First:     uint64(stmt.ColumnInt64(0)) & maxPosition,
			Count:     stmt.ColumnInt(1),
			Bytes:     stmt.ColumnInt(2),
			WrittenAt: time.UnixMilli(stmt.ColumnInt64(3)).UTC(),
			Writer:    stmt.ColumnText(4),
			Wire:      wire,
		})
	}
	return list, buf, finish(stmt, nil)
}
