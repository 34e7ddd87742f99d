package sqlite

import (
	"context"
	"fmt"
	"sync"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// positionBits is the number of bits of a segment ID that hold its first position.
	positionBits = 38

	// maxPosition is the highest position in a stream.
	maxPosition = 1<<positionBits - 1

	// maxStream is the highest stream key that fits the rest of the 63 bits.
	maxStream = 1<<(63-positionBits) - 1

	// maxSegment is the maximum size of a segment body, unless a single entry is larger.
	// It bounds the bytes read to find one position.
	maxSegment = 256 << 10

	// maxEntryOverhead is more than the bytes that a segment's body adds to an entry's data.
	maxEntryOverhead = 64

	// maxPooled is the largest buffer that is reused. It fits a 1 MiB entry plus append's
	// growth.
	maxPooled = 2 << 20
)

// segmentID returns the row ID of the segment that starts at first. It addresses all streams and
// positions without a second index.
func segmentID(stream int64, first uint64) int64 {
	return stream<<positionBits | int64(first)
}

// builderPool reuses segment buffers. Allocating and collecting them would take a tenth
// of the writer's time.
var builderPool = sync.Pool{New: func() any { return new(segmentBuilder) }}

func newSegmentBuilder() *segmentBuilder { return builderPool.Get().(*segmentBuilder) }

// segmentBuilder collects entries for one row.
type segmentBuilder struct {
	first  uint64
	count  int
	bytes  int
	writer string
	body   []byte
}

// add appends an entry.
func (b *segmentBuilder) add(e protocol.Entry) {
	if b.count == 0 {
		b.first = e.Seq
	}
	b.body = e.Append(b.body)
	b.count++
	b.bytes += len(e.Data)
}

// reset empties the builder and keeps its buffer, up to maxPooled bytes.
func (b *segmentBuilder) reset() {
	body := b.body[:0]
	if cap(body) > maxPooled {
		body = nil
	}
	*b = segmentBuilder{body: body}
}

// free returns the builder to the pool.
func (b *segmentBuilder) free() {
	b.reset()
	builderPool.Put(b)
}

// segmentRow is a stored segment. body is nil if only the header was scanned.
type segmentRow struct {
	first uint64
	count int
	bytes int
	body  []byte
}

// last returns the position of the segment's last entry.
func (r segmentRow) last() uint64 { return r.first + uint64(r.count) - 1 }

// seek returns the entry at seq and the bytes after it. An error describes corruption.
func (r segmentRow) seek(seq uint64) (e protocol.Entry, rest []byte, err error) {
	rest = r.body
	for at := r.first; at <= seq; at++ {
		if e, rest, err = protocol.DecodeEntry(rest); err != nil {
			return e, nil, err
		}
		if e.Seq != at {
			return e, nil, fmt.Errorf("entry has position %d, expected %d", e.Seq, at)
		}
	}
	return e, rest, nil
}

// segmentsBetween selects the segments of a stream that start in a range of positions.
const segmentsBetween = `SELECT id, count, bytes, written_at, coalesce(writer, ''), body FROM run
	WHERE id BETWEEN ? AND ? ORDER BY id`

// Segments implements [store.Store].
func (r *Reader) Segments(ctx context.Context, ref store.Ref, after, head uint64) (list []store.Segment, err error) {
	err = r.read(ctx, func(conn *connection) error {
		s, err := r.find(conn, ref)
		if err != nil || after >= head {
			return err
		}

		size := min(s.Bytes+s.Head*maxEntryOverhead, readChunkSize) // most streams are far smaller than a chunk
		list, _, err = readSegments(conn, s.key, after+1, head, readChunkSize, make([]byte, 0, size))
		if err == nil && (len(list) == 0 || list[0].First > after+1) {
			list, err = prependRest(conn, s.key, after+1, list)
		}
		switch {
		case err != nil:
			return r.corruption.readError(ref, after+1, err)
		case len(list) == 0:
			return r.corruption.record(&store.CorruptError{Ref: ref, Seq: after + 1, Reason: "entries are missing"})
		}
		return nil
	})
	return list, err
}

// prependRest puts the end of the segment that contains the position first, if any, before list.
func prependRest(conn *connection, stream int64, first uint64, list []store.Segment) ([]store.Segment, error) {
	row, found, err := readSegmentAt(conn.Prep(segmentAt), stream, first)
	if err != nil || !found {
		return list, err
	}

	whole, _, err := readSegments(conn, stream, row.first, row.first, 1, nil)
	if err != nil || len(whole) == 0 {
		return list, err
	}

	rest, _ := trimSegment(whole[0], first, whole[0].Last())
	if rest.Count == 0 {
		return list, nil
	}
	return append([]store.Segment{rest}, list...), nil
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
		length := stmt.ColumnLen(5)
		used := len(buf)
		if cap(buf)-used < length {
			buf = make([]byte, 0, max(size, length))
			used = 0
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

// earliestDate precedes the first release. A clock that shows less was not set.
var earliestDate = time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)

// WrittenUntil returns the last position up to which all entries were written at or before t.
// An entry that is dated before an earlier one, as by a computer that starts in the past, takes
// the time of the next plausible entry. It returns the same errors as Page.
func (r *Reader) WrittenUntil(ctx context.Context, ref store.Ref, t time.Time) (position uint64, err error) {
	err = r.readStream(ctx, ref, func(conn *connection, s streamRow) error {
		latest := earliestDate.UnixMilli()
		stmt := conn.Prep(`SELECT id + count - 1, written_at FROM run WHERE id BETWEEN ? AND ? ORDER BY id`)
		return bind(stmt).int(segmentID(s.key, 1)).int(segmentID(s.key, s.Head)).each(func(c *columns) bool {
			last := c.uint() & maxPosition
			written := c.int()
			if written > t.UnixMilli() {
				return false
			}

			if written >= latest-clock.Tolerance.Milliseconds() {
				position = last
			}
			latest = max(latest, written)
			return true
		})
	})
	return position, err
}
