package sqlite

import (
	"context"
	"errors"
	"time"

	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
)

// streamRow is a row of the stream table.
type streamRow struct {
	store.Stream
	key int64
}

// streamColumns are the columns that scanStream reads.
const streamColumns = `p.name, s.name, s.key, s.kind, s.id, s.epoch, s.head, s.link, s.bytes, s.created_at, s.written_at`

const findStream = `SELECT ` + streamColumns + `
	FROM space p JOIN stream s ON s.space = p.key WHERE p.name = ? AND s.name = ? AND s.head > 0`

func (r *Reader) scanStream(stmt *sqlite.Stmt) streamRow {
	f := streamRow{
		Space: stmt.ColumnText(0), Name: stmt.ColumnText(1),
		Kind:      store.Kind(stmt.ColumnInt(3)),
		Epoch:     uint32(stmt.ColumnInt64(5)),
		Head:      uint64(stmt.ColumnInt64(6)),
		Bytes:     uint64(stmt.ColumnInt64(8)),
		CreatedAt: time.UnixMilli(stmt.ColumnInt64(9)).UTC(),
		WrittenAt: time.UnixMilli(stmt.ColumnInt64(10)).UTC(),
		key:       stmt.ColumnInt64(2),
	}
	stmt.ColumnBytes(4, f.Identity[:])
	stmt.ColumnBytes(7, f.Link[:])
	f.Damage = r.corruption.get(f.Ref)
	r.tails.observeHead(f.Ref, f.Head)
	return f
}

// lookup returns a stream, even if it is corrupt.
func (r *Reader) lookup(conn *connection, ref store.Ref) (streamRow, error) {
	stmt := conn.Prep(findStream)
	stmt.BindText(1, ref.Space)
	stmt.BindText(2, ref.Name)
	ok, err := stmt.Step()
	if err != nil {
		return streamRow{}, wrapError("looking up "+ref.Name, finish(stmt, err))
	}
	if !ok {
		return streamRow{}, errors.Join(&store.NotFoundError{Ref: ref}, stmt.Reset())
	}
	f := r.scanStream(stmt)
	return f, finish(stmt, nil)
}

// find is like lookup, but returns an error for a corrupt stream.
func (r *Reader) find(conn *connection, ref store.Ref) (streamRow, error) {
	f, err := r.lookup(conn, ref)
	if err != nil {
		return streamRow{}, err
	}
	return f, f.Damage
}

// Stream implements [store.Store].
func (r *Reader) Stream(ctx context.Context, ref store.Ref) (s store.Stream, err error) {
	err = r.read(ctx, func(conn *connection) error {
		f, err := r.lookup(conn, ref)
		s = f.Stream
		return err
	})
	return s, err
}

// Heads implements [store.Store].
func (r *Reader) Heads(ctx context.Context, space string, names []string) (states []store.State, err error) {
	states = make([]store.State, len(names))
	if ctx.Err() == nil && r.tails.heads(space, names, states) {
		return states, nil
	}
	clear(states)
	err = r.read(ctx, func(conn *connection) error {
		stmt := conn.Prep("SELECT s.id, s.head FROM space p JOIN stream s ON s.space = p.key WHERE p.name = ? AND s.name = ? AND s.head > 0")
		for i, name := range names {
			stmt.BindText(1, space)
			stmt.BindText(2, name)
			ok, err := stmt.Step()
			if err != nil {
				return wrapError("looking up "+name, finish(stmt, err))
			}
			if ok {
				stmt.ColumnBytes(0, states[i].Stream[:])
				states[i].Head = uint64(stmt.ColumnInt64(1))
				r.tails.observeHead(store.Ref{Space: space, Name: name}, states[i].Head)
			}
			if err := finish(stmt, nil); err != nil {
				return wrapError("looking up "+name, err)
			}
		}
		return nil
	})
	return states, err
}

// Streams implements [store.Store].
func (r *Reader) Streams(ctx context.Context, after store.Ref, limit int) (list []store.Stream, err error) {
	err = r.read(ctx, func(conn *connection) error {
		// Query one space at a time: SQLite cannot seek on a key that spans two tables,
		// and would scan all preceding rows.
		spaces, err := spacesFrom(conn, after.Space)
		if err != nil {
			return wrapError("listing spaces", err)
		}
		for _, space := range spaces {
			afterName := ""
			if space == after.Space {
				afterName = after.Name
			}
			if list, err = r.appendStreams(list, conn, store.Ref{Space: space, Name: afterName}, limit); err != nil {
				return wrapError("listing streams", err)
			}
		}
		return nil
	})
	return list, err
}

// spacesFrom lists the space names at or after from.
func spacesFrom(conn *connection, from string) (names []string, err error) {
	stmt := conn.Prep("SELECT name FROM space WHERE name >= ? ORDER BY name")
	err = bind(stmt).text(from).each(func(c *columns) bool {
		names = append(names, c.text())
		return true
	})
	return names, err
}

// appendStreams appends the streams that follow after in its space, until list has limit
// elements.
func (r *Reader) appendStreams(list []store.Stream, conn *connection, after store.Ref, limit int) ([]store.Stream, error) {
	stmt := conn.Prep(`SELECT ` + streamColumns + `
		FROM space p JOIN stream s ON s.space = p.key
		WHERE p.name = ? AND s.name > ? AND s.head > 0 ORDER BY s.name LIMIT ?+0`)
	err := bind(stmt).text(after.Space).text(after.Name).int(int64(limit - len(list))).each(func(*columns) bool {
		list = append(list, r.scanStream(stmt).Stream)
		return true
	})
	return list, err
}

// Totals implements [store.Store].
func (r *Reader) Totals(ctx context.Context) (t store.Totals, err error) {
	err = r.read(ctx, func(conn *connection) error {
		stmt := conn.Prep("SELECT count(*), coalesce(sum(head), 0), coalesce(sum(bytes), 0) FROM stream WHERE head > 0")
		if _, err := stmt.Step(); err != nil {
			return wrapError("counting", finish(stmt, err))
		}
		t.Streams = stmt.ColumnInt(0)
		t.Entries = uint64(stmt.ColumnInt64(1))
		t.Bytes = uint64(stmt.ColumnInt64(2))
		return finish(stmt, nil)
	})
	t.Disk, t.Log = r.diskUsage()
	return t, err
}

// Damaged implements [store.Store].
func (r *Reader) Damaged() []*store.CorruptError { return r.corruption.all() }
