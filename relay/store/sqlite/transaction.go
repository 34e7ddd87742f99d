package sqlite

import (
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/clock"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// errBeginFailed marks a failure that no single operation of the group caused.
var errBeginFailed = errors.New("the database is locked by another program or is not writable")

// transaction is one group commit.
type transaction struct {
	w       *writer
	now     time.Time // wall clock, shared by all operations
	begin   time.Time // monotonic clock at the same moment
	streams map[store.Ref]*txStream
	budget  int // bytes left for large operations

	cursors map[store.Ref]lazyCursor // changes to w.cursors

	savedResults int
	reserved     map[*quota]uint64 // bytes of admitted writes that are not committed yet
	room         diskRoom

	// The segment of the last event lookup, and the key of its stream.
	lastSegment       segmentRow
	lastSegmentStream int64
}

// run applies one step of each request and commits. On error, nothing is applied.
func (t *transaction) run(group []*request) (err error) {
	end, err := sqlitex.ImmediateTransaction(t.w.conn)
	if err != nil {
		return fmt.Errorf("%w: %w", errBeginFailed, err)
	}

	applied := false
	defer func() {
		if applied && err != nil {
			t.w.invalidateFailedCommit()
		}
	}()
	defer end(&err)

	err = t.apply(group)
	applied = err == nil
	for _, s := range t.streams {
		s.pending.free() // flushed, or discarded after an error
		s.pending = nil
	}
	return err
}

func (t *transaction) apply(group []*request) (err error) {
	defer recoverPrepareError(&err)

	t.initReservations(group)
	t.claimStarted(group)
	blocked := make(blockedStreams)
	for _, r := range group {
		r.stepped = false
		r.finished = false
		r.refused = nil
		if blocked.defers(r.op) {
			continue
		}

		r.stepped = true
		finished, err := r.op.step(t)
		switch {
		case isRefusal(err):
			r.refused = err
		case err != nil:
			return err
		case finished:
			r.finished = true
		default:
			blocked.add(r.op) // it continues in the next transaction
		}
	}

	for _, s := range t.streams {
		if err := t.flush(s); err != nil {
			return err
		}
		if s.advanced {
			if err := t.updateHead(s); err != nil {
				return err
			}
		}
	}

	if err := t.pruneCommands(); err != nil {
		return err
	}

	return t.writeDedupEntries()
}

// streamState is the state of a stream that the writer caches between transactions.
type streamState struct {
	key      int64
	kind     store.Kind
	id       protocol.Identity
	epoch    uint32
	head     uint64
	headLink protocol.Link
	bytes    uint64

	clock clock.Stream // of an event stream; Last is loaded lazily

	// The end of a partly written batch. Without one, they equal head and link.
	tail     uint64
	tailLink protocol.Link
}

// maxStates is the number of streams that the writer caches, at about 200 bytes each. A
// miss costs two lookups.
const maxStates = 16_384

// txStream is a stream within a transaction.
type txStream struct {
	store.Ref
	streamState
	before   streamState // state at the start of the transaction
	advanced bool        // the transaction has advanced the head

	// writtenAt, if set, replaces the transaction's time as the time of the last write.
	writtenAt time.Time

	pending *segmentBuilder // entries not yet written to a row
}

// stream returns the transaction's view of a stream, or nil if it does not exist.
func (t *transaction) stream(ref store.Ref) (*txStream, error) {
	if s, ok := t.streams[ref]; ok {
		return s, nil
	}

	if err := t.w.corruption.get(ref); err != nil {
		return nil, err
	}

	known, ok := t.w.states[ref]
	if !ok {
		var err error
		if known, ok, err = t.load(ref); err != nil || !ok {
			return nil, err
		}
	}

	s := &txStream{Ref: ref, streamState: known, before: known, pending: newSegmentBuilder()}
	t.streams[ref] = s
	return s, nil
}

// load reads a stream, removes any incomplete batch, and checks that the last segment
// ends at the head.
func (t *transaction) load(ref store.Ref) (streamState, bool, error) {
	stmt := t.w.stmts.stream
	stmt.BindText(1, ref.Space)
	stmt.BindText(2, ref.Name)
	found, err := stmt.Step()
	if err != nil || !found {
		return streamState{}, false, finish(stmt, err)
	}

	s := streamState{
		key:   stmt.ColumnInt64(0),
		kind:  store.Kind(stmt.ColumnInt(1)),
		epoch: uint32(stmt.ColumnInt64(3)),
		head:  uint64(stmt.ColumnInt64(4)),
		tail:  uint64(stmt.ColumnInt64(5)),
		bytes: uint64(stmt.ColumnInt64(7)),
	}
	s.clock.Wall = time.UnixMilli(stmt.ColumnInt64(8))
	stmt.ColumnBytes(2, s.id[:])
	stmt.ColumnBytes(6, s.headLink[:])
	if err := finish(stmt, nil); err != nil {
		return streamState{}, false, err
	}

	if s.tail != s.head || s.head == 0 {
		if err := t.dropIncomplete(s); err != nil || s.head == 0 {
			return streamState{}, false, err
		}
	}

	s.tail = s.head
	s.tailLink = s.headLink
	newest, found, err := readSegmentAt(t.w.stmts.segmentAt, s.key, s.head)
	if err != nil {
		return streamState{}, false, t.w.corruption.readError(ref, s.head, err)
	}

	if reason := newest.checkHead(found, s.head, s.headLink); reason != "" {
		return streamState{}, false, t.w.corruption.record(&store.CorruptError{Ref: ref, Seq: s.head, Reason: reason})
	}
	return s, true, nil
}

// dropIncomplete deletes the segments past the head. It also deletes a stream whose first
// batch never completed.
func (t *transaction) dropIncomplete(s streamState) error {
	err := bind(t.w.stmts.deleteSegments).int(segmentID(s.key, s.head+1)).int(segmentID(s.key, maxPosition)).exec()
	if err != nil {
		return err
	}
	stmt := t.w.stmts.dropTail
	if s.head == 0 {
		stmt = t.w.stmts.deleteStream
	}
	return bind(stmt).int(s.key).exec()
}

// create creates a stream at the current time. A nil id is generated.
func (t *transaction) create(ref store.Ref, kind store.Kind, id *protocol.Identity, epoch uint32) (*txStream, error) {
	m := store.Stream{Ref: ref, Kind: kind, Epoch: epoch, CreatedAt: t.now}
	if id != nil {
		m.Identity = *id
	} else {
		rand.Read(m.Identity[:]) // never fails
	}
	return t.insertStream(m)
}

// insertStream creates an empty stream, and its space if needed.
func (t *transaction) insertStream(m store.Stream) (*txStream, error) {
	if err := t.w.stmts.insertStream(m); err != nil {
		if last, _ := sqlitex.ResultInt64(t.w.conn.Prep("SELECT max(key) FROM stream")); last == maxStream {
			return nil, &store.FullError{Err: fmt.Errorf("a relay holds at most %d streams", maxStream)}
		}
		return nil, err
	}
	link := protocol.Genesis(m.Identity)
	s := &txStream{
		Ref: m.Ref, pending: newSegmentBuilder(),
		key: t.w.conn.LastInsertRowID(), kind: m.Kind, id: m.Identity, epoch: m.Epoch, headLink: link, tailLink: link,
	}
	t.streams[m.Ref] = s
	return s, nil
}

// flush writes the pending entries as a segment.
func (t *transaction) flush(s *txStream) error {
	if s.pending.count == 0 {
		return nil
	}
	p := s.pending
	err := t.w.stmts.insertSegment(s.key, store.Segment{
		First: p.first, Count: p.count, Bytes: p.bytes, WrittenAt: t.now, Writer: p.writer, Wire: p.body,
	})
	s.pending.reset()
	return err
}

// updateHead writes the stream's new head and metadata.
func (t *transaction) updateHead(s *txStream) error {
	at := t.now
	if !s.writtenAt.IsZero() {
		at = s.writtenAt
	}
	return t.w.stmts.putHead(s.streamState, at)
}

// put adds an entry to the pending segment. It flushes first if the segment is full or
// has another writer.
func (t *transaction) put(s *txStream, e protocol.Entry, writer string) error {
	if s.pending.count > 0 && (s.pending.writer != writer || len(s.pending.body)+e.Size() > maxSegment) {
		if err := t.flush(s); err != nil {
			return err
		}
	}
	s.pending.writer = writer
	s.pending.add(e)
	return nil
}
