package sqlite

import (
	"encoding/binary"
	"fmt"
	"time"

	"zombiezen.com/go/sqlite"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// writerStatements holds the statements that the writer prepares at startup.
type writerStatements struct {
	stream, addSpace, addStream, updateHead, dropTail, deleteStream *sqlite.Stmt
	segmentAt, addSegment, deleteSegments                           *sqlite.Stmt
	addBatch, findBatch                                             *sqlite.Stmt
	findCommand, addCommand, pruneCommands                          *sqlite.Stmt
	otherTypes, putType, dropType                                   *sqlite.Stmt
	addBuffered, addBatchIfAbsent, firstBuffered, dropBuffered      *sqlite.Stmt
}

// segmentAt selects the last segment that starts at or before a position.
const segmentAt = "SELECT id, count, bytes, body FROM run WHERE id BETWEEN ? AND ? ORDER BY id DESC LIMIT 1"

// minimalCommit rewrites the schema version, the smallest write that commits a frame.
var minimalCommit = fmt.Sprintf("PRAGMA user_version = %d", len(migrations))

func prepareWriter(conn *sqlite.Conn) (writerStatements, error) {
	var s writerStatements
	for _, p := range []struct {
		stmt  **sqlite.Stmt
		query string
	}{
		{&s.stream, `SELECT s.key, s.kind, s.id, s.epoch, s.head, s.tail, s.link, s.bytes, s.written_at
			FROM space p JOIN stream s ON s.space = p.key WHERE p.name = ? AND s.name = ?`},
		{&s.addSpace, "INSERT INTO space (name, created_at) SELECT ?1, ?2 WHERE NOT EXISTS (SELECT 1 FROM space WHERE name = ?1)"},
		{&s.addStream, `INSERT INTO stream (space, name, kind, id, epoch, head, tail, link, bytes, created_at, written_at)
			SELECT key, ?1, ?2, ?3, ?4, 0, 0, ?5, 0, ?6, ?6 FROM space WHERE name = ?7`},
		{&s.updateHead, "UPDATE stream SET head = ?, epoch = ?, link = ?, bytes = ?, written_at = ? WHERE key = ?"},
		{&s.dropTail, "UPDATE stream SET tail = head WHERE key = ?"},
		{&s.deleteStream, "DELETE FROM stream WHERE key = ?"},
		{&s.segmentAt, segmentAt},
		{&s.addSegment, "INSERT INTO run (id, count, bytes, written_at, writer, body) VALUES (?, ?, ?, ?, ?, ?)"},
		{&s.deleteSegments, "DELETE FROM run WHERE id BETWEEN ? AND ?"},
		{&s.addBatch, "INSERT INTO batch (stream, key, first) VALUES (?, ?, ?)"},
		{&s.findBatch, "SELECT first FROM batch WHERE stream = ? AND key = ? ORDER BY first"},
		{&s.findCommand, "SELECT result FROM command WHERE key = ?"},
		{&s.addCommand, "INSERT INTO command (key, at, result) VALUES (?, ?, ?)"},
		{&s.pruneCommands, `DELETE FROM command WHERE seq IN (
			SELECT seq FROM (SELECT seq, at FROM command ORDER BY seq LIMIT ?1)
			WHERE at < ?2 OR seq <= (SELECT max(seq) FROM command) - ?3)`},
		{&s.otherTypes, `SELECT count(*) FROM space p JOIN event_type t ON t.space = p.key WHERE p.name = ? AND t.name <> ?`},
		{&s.putType, `INSERT INTO event_type (space, name, schema, changed_at) SELECT key, ?1, ?2, ?3 FROM space WHERE name = ?4
			ON CONFLICT DO UPDATE SET schema = excluded.schema, changed_at = excluded.changed_at`},
		{&s.dropType, "DELETE FROM event_type WHERE space = (SELECT key FROM space WHERE name = ?) AND name = ?"},
		{&s.addBuffered, "INSERT INTO recent (stream, key, first, others) VALUES (?, ?, ?, ?)"},
		{&s.addBatchIfAbsent, "INSERT OR IGNORE INTO batch (stream, key, first) VALUES (?, ?, ?)"},
		{&s.firstBuffered, "SELECT id FROM recent WHERE id <= ? ORDER BY id LIMIT 1"},
		{&s.dropBuffered, "DELETE FROM recent WHERE id BETWEEN ? AND ?"},
	} {
		var err error
		if *p.stmt, err = prepare(conn, p.query); err != nil {
			return s, err
		}
	}
	return s, nil
}

// insertStream creates an empty stream, and its space if needed.
func (s *writerStatements) insertStream(m store.Stream) error {
	created := m.CreatedAt.UnixMilli()
	if err := bind(s.addSpace).text(m.Space).int(created).exec(); err != nil {
		return err
	}

	genesis := protocol.Genesis(m.Identity)
	return bind(s.addStream).text(m.Name).int(int64(m.Kind)).blob(m.Identity[:]).int(int64(m.Epoch)).
		blob(genesis[:]).int(created).text(m.Space).exec()
}

// putHead stores a stream's head and the time of its last write.
func (s *writerStatements) putHead(to streamState, at time.Time) error {
	return bind(s.updateHead).uint(to.head).int(int64(to.epoch)).blob(to.headLink[:]).uint(to.bytes).int(at.UnixMilli()).int(to.key).exec()
}

// insertSegment writes a segment at a stream's tail.
func (s *writerStatements) insertSegment(stream int64, r store.Segment) error {
	stmt := s.addSegment
	stmt.BindInt64(1, segmentID(stream, r.First))
	stmt.BindInt64(2, int64(r.Count))
	stmt.BindInt64(3, int64(r.Bytes))
	stmt.BindInt64(4, r.WrittenAt.UnixMilli())
	if r.Writer == "" {
		stmt.BindNull(5)
	} else {
		stmt.BindText(5, r.Writer)
	}
	stmt.BindBytes(6, r.Wire)
	return exec(stmt)
}

// insertBatch adds an entry to the dedup index.
func (s *writerStatements) insertBatch(stream, key int64, first uint64) error {
	return bind(s.addBatch).int(stream).int(key).uint(first).exec()
}

func (s *writerStatements) insertCommand(c store.SavedResult) error {
	return bind(s.addCommand).blob(c.Key[:]).int(c.At.UnixMilli()).blob(c.Result).exec()
}

// insertType creates or replaces a type, and creates its space if needed.
func (s *writerStatements) insertType(t store.Type) error {
	changed := t.ChangedAt.UnixMilli()
	if err := bind(s.addSpace).text(t.Space).int(changed).exec(); err != nil {
		return err
	}
	return bind(s.putType).text(t.Name).blob(t.Schema).int(changed).text(t.Space).exec()
}

// truncateKey returns the 64-bit prefix of a key that the dedup index stores.
func truncateKey(key [32]byte) int64 { return int64(binary.BigEndian.Uint64(key[:8])) }

// exec runs a statement that returns no rows.
func exec(stmt *sqlite.Stmt) error {
	_, err := stmt.Step()
	return finish(stmt, err)
}

// finish resets stmt and returns err, or else the reset's error.
func finish(stmt *sqlite.Stmt, err error) error {
	if reset := stmt.Reset(); err == nil {
		err = reset
	}
	return err
}

// readSegmentAt reads the last segment that starts at or before seq. stmt must be
// prepared from segmentAt.
func readSegmentAt(stmt *sqlite.Stmt, stream int64, seq uint64) (segmentRow, bool, error) {
	stmt.BindInt64(1, segmentID(stream, 1))
	stmt.BindInt64(2, segmentID(stream, seq))
	found, err := stmt.Step()
	if err != nil || !found {
		return segmentRow{}, false, finish(stmt, err)
	}
	r := scanSegment(stmt)
	return r, true, finish(stmt, nil)
}

// scanSegment reads the columns id, count, bytes and body.
func scanSegment(stmt *sqlite.Stmt) segmentRow {
	r := scanSegmentHeader(stmt)
	r.body = make([]byte, stmt.ColumnLen(3))
	stmt.ColumnBytes(3, r.body)
	return r
}

// params binds a statement's parameters in order.
type params struct {
	stmt *sqlite.Stmt
	last int
}

func bind(stmt *sqlite.Stmt) *params { return &params{stmt: stmt} }

func (p *params) int(n int64) *params {
	p.last++
	p.stmt.BindInt64(p.last, n)
	return p
}

func (p *params) uint(n uint64) *params { return p.int(int64(n)) }

func (p *params) bool(yes bool) *params {
	p.last++
	p.stmt.BindBool(p.last, yes)
	return p
}

func (p *params) text(s string) *params {
	p.last++
	p.stmt.BindText(p.last, s)
	return p
}

// blob binds b. An empty slice becomes an empty blob, not NULL.
func (p *params) blob(b []byte) *params {
	p.last++
	if len(b) == 0 {
		p.stmt.BindZeroBlob(p.last, 0)
	} else {
		p.stmt.BindBytes(p.last, b)
	}
	return p
}

// time binds t as Unix microseconds, or 0 for the zero time.
func (p *params) time(t time.Time) *params { return p.int(microseconds(t)) }

func (p *params) null() {
	p.last++
	p.stmt.BindNull(p.last)
}

// exec runs a statement that returns no rows.
func (p *params) exec() error { return exec(p.stmt) }

// one calls f with the first row and reports whether there is one.
func (p *params) one(f func(*columns)) (found bool, err error) {
	found, err = p.stmt.Step()
	if found {
		f(&columns{stmt: p.stmt})
	}
	return found, finish(p.stmt, err)
}

// each calls f for each row until f returns false.
func (p *params) each(f func(*columns) bool) error {
	for {
		more, err := p.stmt.Step()
		if err != nil || !more || !f(&columns{stmt: p.stmt}) {
			return finish(p.stmt, err)
		}
	}
}

// columns reads a row's columns in order.
type columns struct {
	stmt *sqlite.Stmt
	next int
}

func (c *columns) int() int64 {
	c.next++
	return c.stmt.ColumnInt64(c.next - 1)
}

func (c *columns) uint() uint64 { return uint64(c.int()) }

func (c *columns) bool() bool { return c.int() != 0 }

func (c *columns) text() string {
	c.next++
	return c.stmt.ColumnText(c.next - 1)
}

// blob returns a copy of the column, or nil if it is empty.
func (c *columns) blob() []byte {
	c.next++
	size := c.stmt.ColumnLen(c.next - 1)
	if size == 0 {
		return nil
	}
	b := make([]byte, size)
	c.stmt.ColumnBytes(c.next-1, b)
	return b
}

// optionalBool returns nil for NULL.
func (c *columns) optionalBool() *bool {
	if c.stmt.ColumnIsNull(c.next) {
		c.next++
		return nil
	}
	return new(c.bool())
}

// time is the inverse of params.time.
func (c *columns) time() time.Time { return timeOf(c.int()) }

// microseconds returns t as Unix microseconds, or 0 for the zero time.
func microseconds(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMicro()
}

func timeOf(microseconds int64) time.Time {
	if microseconds == 0 {
		return time.Time{}
	}
	return time.UnixMicro(microseconds).UTC()
}
