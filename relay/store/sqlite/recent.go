package sqlite

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"zombiezen.com/go/sqlite"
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
	greatest, others := list[len(list)-1], make([]byte, 0, dedupEntrySize*len(list))
	for _, p := range list[:len(list)-1] {
		others = p.append(others)
	}
	stmt := s.addBuffered
	stmt.BindInt64(1, greatest.stream)
	stmt.BindInt64(2, greatest.key)
	stmt.BindInt64(3, int64(greatest.first))
	stmt.BindBytes(4, others)
	return exec(stmt)
}
