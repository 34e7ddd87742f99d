package foldersync

import (
	"crypto/sha256"
	_ "embed" // for the schema
	"errors"
	"fmt"
	"path/filepath"

	"github.com/fxamacker/cbor/v2"
	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/relay/client"
	"hearth/relay/protocol"
)

//go:embed schema.sql
var schema string

const schemaVersion = 1

// index is a folder's database. It is not safe for concurrent use, but other connections
// may read while one writes.
type index struct{ conn *sqlite.Conn }

// fileState is a row of the files table.
type fileState struct {
	head, base record
	stamp      stamp
	executable bool
}

func openIndex(state string) (*index, error) {
	name := filepath.Join(state, indexFile)
	conn, err := sqlite.OpenConn(name, sqlite.OpenReadWrite, sqlite.OpenCreate, sqlite.OpenWAL)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrState, err)
	}
	x := &index{conn}
	if err := x.prepare(); err != nil {
		return nil, errors.Join(err, x.Close())
	}
	return x, nil
}

func (x *index) prepare() error {
	version := 0
	err := errors.Join(
		x.exec("PRAGMA synchronous = FULL"),
		x.exec("PRAGMA cache_size = -8192"), // KiB; holds the chunks table of 100,000 files
		x.query("PRAGMA user_version", func(s *sqlite.Stmt) error { version = s.ColumnInt(0); return nil }),
	)
	switch {
	case err != nil || version == schemaVersion:
		return err
	case version == 0:
		return sqlitex.ExecuteScript(x.conn, schema, nil)
	}
	return ErrNewerFormat
}

func (x *index) Close() error { return x.conn.Close() }

func (x *index) query(sql string, row func(*sqlite.Stmt) error, args ...any) error {
	if err := sqlitex.Execute(x.conn, sql, &sqlitex.ExecOptions{Args: args, ResultFunc: row}); err != nil {
		return fmt.Errorf("%w: %w", ErrState, err)
	}
	return nil
}

func (x *index) exec(sql string, args ...any) error { return x.query(sql, nil, args...) }

func (x *index) transaction(do func() error) error {
	if err := x.exec("BEGIN IMMEDIATE"); err != nil {
		return err
	}
	err := do()
	if err == nil {
		err = x.exec("COMMIT")
	}
	if err != nil && !x.conn.AutocommitEnabled() {
		return errors.Join(err, x.exec("ROLLBACK"))
	}
	return err
}

// readRecord decodes a column into r, unless it is NULL.
func readRecord(s *sqlite.Stmt, column int, r *record) error {
	if s.ColumnIsNull(column) {
		return nil
	}
	data := make([]byte, s.ColumnLen(column))
	s.ColumnBytes(column, data)
	return cbor.Unmarshal(data, r)
}

func (x *index) file(name string) (f fileState, err error) {
	err = x.query("SELECT head, base, stamp, executable FROM files WHERE path = ?", func(s *sqlite.Stmt) error {
		f.stamp = stamp(s.ColumnInt64(2))
		f.executable = s.ColumnBool(3)
		return errors.Join(readRecord(s, 0, &f.head), readRecord(s, 1, &f.base))
	}, name)
	return f, err
}

// saveBases stores all fields but head in one transaction.
func (x *index) saveBases(files []fileState) error {
	if len(files) == 0 {
		return nil
	}
	return x.transaction(func() error {
		for _, f := range files {
			args := []any{f.base.Path, encode(f.base), nil, nil}
			if f.base.Kind != kindNone {
				args[2], args[3] = f.stamp, f.executable
			}
			if err := x.exec(`INSERT INTO files (path, base, stamp, executable) VALUES (?1, ?2, ?3, ?4)
				ON CONFLICT DO UPDATE SET base = ?2, stamp = ?3, executable = ?4`, args...); err != nil {
				return err
			}
		}
		return nil
	})
}

// dropBases forgets that the paths existed locally.
func (x *index) dropBases(names []string) error {
	return x.transaction(func() error {
		for _, name := range names {
			if err := x.exec("UPDATE files SET base = NULL, stamp = NULL, executable = NULL WHERE path = ?", name); err != nil {
				return err
			}
		}
		return nil
	})
}

// stamps returns the stamps of the paths within dir that existed at the last sync.
func (x *index) stamps(dir string) (map[string]stamp, error) {
	from, to := dir, dir+"0" // '0' follows '/'
	if dir == "." {
		from, to = "", "\xff"
	}
	stamps := make(map[string]stamp)
	err := x.query("SELECT path, stamp FROM files WHERE path >= ? AND path < ? AND stamp IS NOT NULL", func(s *sqlite.Stmt) error {
		if name := s.ColumnText(0); within(name, dir) {
			stamps[name] = stamp(s.ColumnInt64(1))
		}
		return nil
	}, from, to)
	return stamps, err
}

// pending visits each path whose head differs from its base.
func (x *index) pending(visit func(name string, f fileState)) error {
	return x.query("SELECT path, head, base FROM files INDEXED BY pending WHERE head IS NOT base", func(s *sqlite.Stmt) error {
		var f fileState
		if err := errors.Join(readRecord(s, 1, &f.head), readRecord(s, 2, &f.base)); err != nil {
			return err
		}
		visit(s.ColumnText(0), f)
		return nil
	})
}

func (x *index) conflicts() (names []string, err error) {
	err = x.query("SELECT path FROM files INDEXED BY conflicts WHERE stamp IS NOT NULL AND instr(path, '"+conflictTag+"') ORDER BY path",
		func(s *sqlite.Stmt) error { names = append(names, s.ColumnText(0)); return nil })
	return names, err
}

// versions visits the versions of a path in stream order.
func (x *index) versions(name string, visit func(record)) error {
	return x.query("SELECT record FROM versions WHERE path = ? ORDER BY seq, n", func(s *sqlite.Stmt) error {
		var r record
		if err := readRecord(s, 0, &r); err != nil {
			return err
		}
		visit(r)
		return nil
	}, name)
}

// hasVersion reports whether any version of a path satisfies match.
func (x *index) hasVersion(name string, match func(record) bool) (found bool, err error) {
	err = x.versions(name, func(r record) { found = found || match(r) })
	return found, err
}

// heads visits the head of each path, sorted by path.
func (x *index) heads(visit func(record) error) error {
	return x.query("SELECT head FROM files WHERE head IS NOT NULL ORDER BY path", func(s *sqlite.Stmt) error {
		var r record
		if err := readRecord(s, 0, &r); err != nil {
			return err
		}
		return visit(r)
	})
}

// addVersion adds the nth record of an entry to the history. It becomes the head only if
// it descends from the head, so a replayed or concurrent version changes no file.
func (x *index) addVersion(r record, seq uint64, n int) error {
	data := encode(r)
	id := sha256.Sum256(data)
	if err := x.exec("INSERT OR IGNORE INTO versions VALUES (?, ?, ?, ?, ?)", r.Path, id[:], seq, n, data); err != nil {
		return err
	}
	f, err := x.file(r.Path)
	if err != nil || !r.Vector.after(f.head.Vector) {
		return err
	}
	return x.exec("INSERT INTO files (path, head) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET head = ?2", r.Path, data)
}

func (x *index) addChunk(h hash, seq uint64) error {
	return x.exec("INSERT OR IGNORE INTO chunks VALUES (?, ?)", h[:], seq)
}

// locate returns the position of the entry that holds a chunk, or 0.
func (x *index) locate(h hash) (seq uint64, err error) {
	err = x.query("SELECT seq FROM chunks WHERE hash = ?", func(s *sqlite.Stmt) error { seq = uint64(s.ColumnInt64(0)); return nil }, h[:])
	return seq, err
}

func (x *index) addEntry(e client.Entry) error {
	return x.exec("INSERT INTO entries VALUES (?, ?, ?)", e.Cursor.Seq, e.Previous.String(), e.Cursor.String())
}

// cursor returns the cursor of the last indexed entry.
func (x *index) cursor() (client.Cursor, error) {
	return x.queryCursor("SELECT cursor FROM entries ORDER BY seq DESC LIMIT 1")
}

func (x *index) cursorBefore(seq uint64) (client.Cursor, error) {
	return x.queryCursor("SELECT previous FROM entries WHERE seq = ?", seq)
}

func (x *index) queryCursor(sql string, args ...any) (c client.Cursor, err error) {
	err = x.query(sql, func(s *sqlite.Stmt) (err error) {
		c, err = protocol.ParseCursor(s.ColumnText(0))
		return err
	}, args...)
	return c, err
}

// forgetStream deletes everything that was read from the stream. It keeps the bases.
func (x *index) forgetStream() error {
	return sqlitex.ExecuteScript(x.conn, "DELETE FROM versions; DELETE FROM chunks; DELETE FROM entries; UPDATE files SET head = NULL;", nil)
}
