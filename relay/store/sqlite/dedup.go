package sqlite

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// dedupEntry maps the key of a sealed batch or an event ID to its position in a stream.
type dedupEntry struct {
	stream int64
	batchKey
}

// compare orders entries as the index does.
func (p dedupEntry) compare(other dedupEntry) int {
	return cmp.Or(cmp.Compare(p.stream, other.stream), p.batchKey.compare(other.batchKey))
}

// dedupKey is the lookup key of a dedupEntry.
type dedupKey struct{ stream, key int64 }

func (p dedupEntry) lookupKey() dedupKey { return dedupKey{p.stream, p.key} }

// dedupEntrySize is the encoded size of an entry in a buffer row.
const dedupEntrySize = 3 * 8

func (p dedupEntry) append(to []byte) []byte {
	to = binary.BigEndian.AppendUint64(to, uint64(p.stream))
	to = binary.BigEndian.AppendUint64(to, uint64(p.key))
	return binary.BigEndian.AppendUint64(to, p.first)
}

// decodeDedupEntry is the inverse of dedupEntry.append.
func decodeDedupEntry(from []byte) dedupEntry {
	number := func(i int) uint64 { return binary.BigEndian.Uint64(from[8*i:]) }
	return dedupEntry{int64(number(0)), batchKey{int64(number(1)), number(2)}}
}

var errTruncatedRow = errors.New("truncated row in the dedup buffer")

// bufferRows selects the rows of the dedup buffer.
const bufferRows = "SELECT stream, key, first, others FROM recent ORDER BY id"

// eachBuffered calls f for each entry. stmt must be prepared from bufferRows.
func eachBuffered(stmt *sqlite.Stmt, f func(dedupEntry)) error {
	for {
		more, err := stmt.Step()
		if err != nil || !more {
			return finish(stmt, err)
		}
		others := columnNoCopy(stmt, 3)
		if len(others)%dedupEntrySize != 0 {
			return errors.Join(errTruncatedRow, stmt.Reset())
		}
		for len(others) > 0 {
			f(decodeDedupEntry(others))
			others = others[dedupEntrySize:]
		}
		f(dedupEntry{stmt.ColumnInt64(0), batchKey{stmt.ColumnInt64(1), uint64(stmt.ColumnInt64(2))}})
	}
}

// dedupBuffer is the writer's copy of the table recent, which holds entries that are not
// in the index yet. The index is in hash order, so inserting directly would dirty one
// page per entry.
//
// It is loaded on first use, so writes that need no duplicate check neither wait for it
// nor fail if it is corrupt.
type dedupBuffer struct {
	loaded    bool
	list      []dedupEntry // in row order
	committed int          // length of the committed prefix of list
	positions map[dedupKey][]uint64
}

// load reads the buffer unless it is already loaded.
func (r *dedupBuffer) load(conn *sqlite.Conn) error {
	if r.loaded {
		return nil
	}

	stmt, err := conn.Prepare(bufferRows)
	if err != nil {
		return err
	}

	read := dedupBuffer{loaded: true, positions: make(map[dedupKey][]uint64)}
	if err := eachBuffered(stmt, read.add); err != nil {
		return err
	}

	*r = read
	r.commit()
	return nil
}

func (r *dedupBuffer) add(p dedupEntry) {
	r.list = append(r.list, p)
	at := p.lookupKey()
	r.positions[at] = append(r.positions[at], p.first)
}

// commit marks all entries as committed.
func (r *dedupBuffer) commit() { r.committed = len(r.list) }

// rollback drops the uncommitted entries.
func (r *dedupBuffer) rollback() {
	r.remove(r.list[r.committed:])
	r.list = r.list[:r.committed]
}

// shift drops the first n entries.
func (r *dedupBuffer) shift(n int) {
	r.remove(r.list[:n])
	r.list = slices.Clone(r.list[n:])
	r.commit()
}

func (r *dedupBuffer) remove(list []dedupEntry) {
	for _, p := range list {
		at := p.lookupKey()
		if left := slices.DeleteFunc(r.positions[at], func(first uint64) bool { return first == p.first }); len(left) > 0 {
			r.positions[at] = left
		} else {
			delete(r.positions, at)
		}
	}
}

// addDedupEntry records the position of a batch or event for duplicate detection.
func (t *transaction) addDedupEntry(s *txStream, key int64, first uint64) error {
	r := &t.w.dedup
	if err := r.load(t.w.conn); err != nil {
		return err
	}
	r.add(dedupEntry{s.key, batchKey{key, first}})
	return nil
}

// writeDedupEntries stores the transaction's entries in one buffer row, which dirties one
// page. A single entry goes directly to the index, at the same cost.
func (t *transaction) writeDedupEntries() error {
	r := &t.w.dedup
	added := r.list[r.committed:]
	if len(added) == 0 {
		return nil
	}

	slices.SortFunc(added, dedupEntry.compare)
	if len(added) > 1 && len(r.list) <= maxBuffered {
		return t.w.stmts.insertBuffered(added)
	}

	for _, p := range added {
		if err := t.w.stmts.insertBatch(p.stream, p.key, p.first); err != nil {
			return err
		}
	}

	r.rollback()
	return nil
}

// insertBuffered writes one buffer row. list must be in index order.
func (s *writerStatements) insertBuffered(list []dedupEntry) error {
	greatest := list[len(list)-1]
	others := make([]byte, 0, dedupEntrySize*len(list))
	for _, p := range list[:len(list)-1] {
		others = p.append(others)
	}
	return bind(s.addBuffered).int(greatest.stream).int(greatest.key).uint(greatest.first).blob(others).exec()
}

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
	entries        []dedupEntry // entries to insert; nil if no flush is in progress
	added          int          // number already inserted
	lastRow        int64        // ID of the last buffer row to delete
	lastRowDeleted bool

	retryAt int // buffer size at which a failed flush is retried
}

// flushDedup continues the current flush, or starts one if the buffer is full. took is
// the duration of the preceding commit. A failed flush is retried once the buffer has
// grown by the threshold again; duplicates are still detected meanwhile.
func (w *writer) flushDedup(took time.Duration) {
	m := &w.flush
	r := &w.dedup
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

	if next.lastRowDeleted {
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

	for !m.lastRowDeleted && time.Now().Before(deadline) {
		left := m.entries[m.added:]
		if len(left) == 0 {
			if m.lastRowDeleted, err = w.stmts.deleteBuffered(m.lastRow); err != nil {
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
	return bind(s.addBatchIfAbsent).int(p.stream).int(p.key).uint(p.first).exec()
}

// deleteBuffered deletes up to flushBatch buffer rows with an ID of at most last. It
// reports true if there were none.
func (s *writerStatements) deleteBuffered(last int64) (ended bool, err error) {
	var first int64
	found, err := bind(s.firstBuffered).int(last).one(func(c *columns) { first = c.int() })
	if err != nil || !found {
		return err == nil, err
	}
	return false, bind(s.dropBuffered).int(first).int(min(last, first+flushBatch-1)).exec()
}

// bufferedKeys holds the entries of the dedup buffer by stream key.
type bufferedKeys map[int64]map[batchKey]bool

// readBuffered reads the buffered entries of streams with a key above after, up to last. If the
// buffer is corrupt, it records a fault and the streams are checked without their index.
func (v *verification) readBuffered(conn *connection, after, last int64) (bufferedKeys, error) {
	if v.skipIndex || !conn.hasVersion(dedupBufferVersion) {
		return nil, nil
	}

	keys := make(bufferedKeys)
	err := eachBuffered(conn.Prep(bufferRows), func(p dedupEntry) {
		if p.stream <= after || p.stream > last {
			return
		}
		if keys[p.stream] == nil {
			keys[p.stream] = make(map[batchKey]bool)
		}
		keys[p.stream][p.batchKey] = true
	})
	if isCorrupt(err) || errors.Is(err, errTruncatedRow) {
		v.skipIndex = true
		v.addFault("The dedup buffer is unreadable: " + err.Error() + ".")
		return nil, nil
	}
	return keys, err
}

// findOrphans checks that buffered entries with a stream key up to last belong to one of
// streams.
func (v *verification) findOrphans(buffered bufferedKeys, streams []streamRow, last int64) {
	for _, key := range slices.Sorted(maps.Keys(buffered)) {
		if key <= last && !slices.ContainsFunc(streams, func(f streamRow) bool { return f.key == key }) {
			v.addOrphan(key)
			return
		}
	}
}

// addOrphan records dedup entries whose stream does not exist.
func (v *verification) addOrphan(key int64) {
	v.addFault(fmt.Sprintf("The dedup index refers to a missing stream with key %d.", key))
}
