package sqlite

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"hearth/relay/store"
)

// indexRowsPerSnapshot is the number of dedup index rows read per snapshot, a few
// milliseconds of work.
const indexRowsPerSnapshot = 10_000

// streamCheck is the state of verifying one stream.
type streamCheck struct {
	streamRow
	verifier *store.ChainVerifier

	buffered  map[batchKey]bool // entries that may not be in the index yet
	skipIndex bool              // the dedup buffer is unreadable

	refs atomic.Int32 // pending hash jobs, plus one while reading

	mu         sync.Mutex
	corruption *store.CorruptError // corruption with the lowest position
	ranges     []rangeSum
}

// rangeSum is a checksum of the dedup entries expected for the positions up to last. The
// index is not in stream order, so expected entries are added and actual ones subtracted.
type rangeSum struct {
	last uint64
	sum  uint64
}

// checkStream verifies a stream up to f.Head, so concurrent writes do not affect it.
// buffered must come from the same snapshot as f: every other entry was then in the
// index, and stays there.
func (v *verification) checkStream(ctx context.Context, f streamRow, buffered map[batchKey]bool) error {
	c := &streamCheck{streamRow: f, verifier: store.NewChainVerifier(f.Ref, f.Kind, f.Identity), buffered: buffered, skipIndex: v.skipIndex}
	c.refs.Store(1)
	for c.verifier.Seq() < f.Head {
		buf, _ := v.buffers.Get().(*[]byte)
		if buf == nil {
			buf = new(make([]byte, 0, readChunkSize+maxSegment))
		}
		var list []store.Segment
		err := v.read(ctx, func(conn *connection) (err error) {
			list, *buf, err = readSegments(conn, f.key, c.verifier.Seq()+1, f.Head, readChunkSize, (*buf)[:0])
			return err
		})
		if err != nil && !isCorrupt(err) {
			return wrapError("reading "+f.Name, err)
		}
		before := c.verifier.Bytes()
		job, corruption := c.verifier.Take(list)
		if corruption == nil && err != nil {
			corruption = &store.CorruptError{Ref: f.Ref, Seq: c.verifier.Seq() + 1, Reason: err.Error()}
		}
		c.recordError(corruption)
		c.endRange()
		if err := v.hash(ctx, c, job, buf); err != nil {
			return err
		}
		if corruption != nil || len(list) == 0 {
			break
		}
		v.done += c.verifier.Bytes() - before
		v.reportProgress(v.done)
		if err := v.throttle(ctx); err != nil {
			return err
		}
	}
	c.recordError(c.verifier.End(f.Stream))
	return v.release(ctx, c)
}

// hash runs a job, on a worker if there are any, and returns its buffer to the pool.
func (v *verification) hash(ctx context.Context, c *streamCheck, job store.HashJob, buf *[]byte) error {
	c.refs.Add(1)
	check := func() error {
		c.recordError(job.Check())
		c.addExpected(job.Keyed)
		v.buffers.Put(buf)
		return v.release(ctx, c)
	}
	if v.req.Workers <= 0 {
		return check()
	}
	v.hashing.Go(check)
	return nil
}

// release drops one reference. The last one checks the dedup index and records the
// result.
func (v *verification) release(ctx context.Context, c *streamCheck) error {
	if c.refs.Add(-1) > 0 {
		return nil
	}
	if c.corruption == nil && !c.skipIndex {
		err := v.checkIndex(ctx, c)
		if isCorrupt(err) {
			c.recordError(&store.CorruptError{Ref: c.Ref, Seq: 1, Reason: "dedup index: " + err.Error()})
		} else if err != nil {
			return wrapError("reading the index of "+c.Name, err)
		}
	}
	if c.corruption == nil && c.Damage != nil {
		c.recordError(c.Damage) // found earlier by a read or write
	}
	if c.corruption != nil {
		v.addCorrupt(c.corruption)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.result.Streams++
	v.result.Entries += c.verifier.Seq()
	v.result.Bytes += c.verifier.Bytes()
	return nil
}

// recordError keeps err if it is the corruption with the lowest position so far.
func (c *streamCheck) recordError(err error) {
	d, ok := errors.AsType[*store.CorruptError](err)
	if !ok {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.corruption == nil || d.Seq < c.corruption.Seq {
		c.corruption = d
	}
}

// endRange ends a checksum range at the verifier's position.
func (c *streamCheck) endRange() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ranges = append(c.ranges, rangeSum{last: c.verifier.Seq()})
}

// addExpected adds dedup entries to the ranges in which they start.
func (c *streamCheck) addExpected(batches []store.Keyed) {
	sums := make([]uint64, len(batches))
	for i, b := range batches {
		key := b.Key()
		sums[i] = splitMix64(int64(binary.BigEndian.Uint64(key[:8])), b.First)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, b := range batches {
		c.add(b.First, sums[i])
	}
}

// add adds n to the range that contains seq. c.mu must be held.
func (c *streamCheck) add(seq, n uint64) {
	at, _ := slices.BinarySearchFunc(c.ranges, seq, func(p rangeSum, seq uint64) int {
		if p.last < seq {
			return -1
		}
		return 1
	})
	c.ranges[at].sum += n
}

// checkIndex checks that the dedup index and buffer together hold exactly the expected
// entries up to the head.
func (v *verification) checkIndex(ctx context.Context, c *streamCheck) error {
	c.mu.Lock()
	for b := range c.buffered {
		c.subtract(b, c.Head)
	}
	c.mu.Unlock()
	key, first := int64(math.MinInt64), int64(-1)
	for more := true; more; {
		err := v.read(ctx, func(conn *connection) (err error) {
			key, first, more, err = c.scanIndex(conn, key, first)
			return err
		})
		if err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	start := uint64(1)
	for _, p := range c.ranges {
		if p.sum != 0 {
			c.recordError(&store.CorruptError{Ref: c.Ref, Seq: start, Reason: fmt.Sprintf(
				"dedup index does not match the entries up to position %d", p.last)})
			return nil
		}
		start = p.last + 1
	}
	return nil
}

// scanIndex subtracts the index rows after (key, first) from the checksums. It returns
// the last row read and whether more may follow.
func (c *streamCheck) scanIndex(conn *connection, key, first int64) (lastKey, lastFirst int64, more bool, err error) {
	head, _, err := queryInt(conn, "SELECT head FROM stream WHERE key BETWEEN ? AND ?", c.key, c.key)
	if err != nil {
		return key, first, false, err
	}
	stmt := conn.Prep("SELECT key, first FROM batch WHERE stream = ? AND (key, first) > (?, ?) ORDER BY key, first LIMIT ?")
	stmt.BindInt64(1, c.key)
	stmt.BindInt64(2, key)
	stmt.BindInt64(3, first)
	stmt.BindInt64(4, indexRowsPerSnapshot)
	c.mu.Lock()
	defer c.mu.Unlock()
	for n := 0; ; n++ {
		ok, err := stmt.Step()
		if err != nil || !ok {
			return key, first, n == indexRowsPerSnapshot, finish(stmt, err)
		}
		key, first = stmt.ColumnInt64(0), stmt.ColumnInt64(1)
		if b := (batchKey{key, uint64(first)}); !c.buffered[b] {
			c.subtract(b, uint64(head))
		}
	}
}

// subtract removes an index entry from the checksums. head is the stream's current head.
// c.mu must be held.
func (c *streamCheck) subtract(b batchKey, head uint64) {
	switch {
	case b.first > head || b.first < 1:
		c.add(1, 1) // out of range: force a mismatch in the first range
	case b.first <= c.Head:
		c.add(b.first, -splitMix64(b.key, b.first))
	}
}

// splitMix64 hashes an index row, so that different sets of rows are unlikely to have the
// same sum. It is the SplitMix64 finalizer by G. Steele, D. Lea and C. Flood.
func splitMix64(key int64, first uint64) uint64 {
	x := uint64(key) + first*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
