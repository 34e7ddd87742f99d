package foldersync

import (
	"cmp"
	"crypto/sha256"
	_ "embed" // for the schema
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/data/diskspace"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// Each script brings the index to the next version.
var (
	//go:embed schema1.sql
	schema1 string
	//go:embed schema2.sql
	schema2 string
	//go:embed schema3.sql
	schema3 string
	//go:embed schema4.sql
	schema4 string
	//go:embed schema5.sql
	schema5 string
	//go:embed schema6.sql
	schema6 string
)

// ErrDataFull is a cause of [ErrState].
var ErrDataFull = errors.New("the disk of the data folder is full; free a few megabytes on it")

// index is a folder's database. It is not safe for concurrent use, but other connections
// may read while one writes.
type index struct {
	conn *sqlite.Conn

	// From the folder table.
	start           *start // nil in format 1
	maxFileSize     int64
	hasJoined       bool
	joined          uint64
	moveMayBeUndone bool

	hasPurges  bool // if not, each file saves three queries
	isSnapshot bool
}

// IsDatabaseFull reports whether SQLite has run out of disk space.
func IsDatabaseFull(err error) bool {
	return errors.Is(err, ErrDataFull) || sqlite.ErrCode(err).ToPrimary() == sqlite.ResultFull
}

func openIndex(name string) (*index, error) {
	return openSharedIndex(name, func() bool { return false })
}

// openSharedIndex opens an index that another process may be using. It refuses to migrate an
// index that is in use, because the other process could not read the result.
func openSharedIndex(name string, inUse func() bool) (*index, error) {
	conn, err := sqlite.OpenConn(name, sqlite.OpenReadWrite, sqlite.OpenCreate, sqlite.OpenWAL)
	if err != nil {
		if free, total := diskspace.Of(filepath.Dir(name)); total > 0 && free < 1<<20 { // SQLite says only "disk I/O error"
			return nil, fmt.Errorf("%w: %w", ErrState, ErrDataFull)
		}
		return nil, indexError(err)
	}

	x := &index{conn: conn}
	err = x.awaitMigration(inUse)
	if err == nil {
		err = x.prepare()
	}
	if err != nil {
		return nil, errors.Join(err, x.Close())
	}
	return x, nil
}

// awaitMigration fails if the index stays outdated while it is in use. A sync of this release
// takes the folder's lock a moment before it migrates the index.
func (x *index) awaitMigration(inUse func() bool) error {
	const patience = 2 * time.Second

	scripts, err := x.migrations()
	for start := time.Now(); err == nil && len(scripts) > 0 && inUse(); {
		if time.Since(start) > patience {
			return fmt.Errorf("%w with an earlier release; restart that process with this release", ErrInUse)
		}
		time.Sleep(patience / 100)

		err = x.transaction(func() (err error) { // it waits for a migration that has begun
			scripts, err = x.migrations()
			return err
		})
	}
	return err
}

func (x *index) prepare() error {
	err := errors.Join(
		x.exec("PRAGMA synchronous = FULL"),
		x.exec("PRAGMA fullfsync = ON"),     // on macOS, only this flushes the drive's cache
		x.exec("PRAGMA cache_size = -8192"), // KiB; holds the chunks of 100,000 files
	)
	if err != nil {
		return err
	}

	scripts, err := x.migrations()
	if len(scripts) > 0 {
		err = x.transaction(func() error {
			scripts, err := x.migrations() // another process may have been faster
			if err != nil {
				return err
			}
			if err := sqlitex.ExecuteScript(x.conn, strings.Join(scripts, ""), nil); err != nil {
				return err
			}
			return x.heads(x.addUses)
		})
	}
	if err != nil {
		return err
	}

	return x.readFolder()
}

func (x *index) readFolder() error {
	return x.query("SELECT start, max_file_size, EXISTS (SELECT 1 FROM purges), joined, restored FROM folder", func(s *sqlite.Stmt) error {
		x.maxFileSize = s.ColumnInt64(1)
		x.hasPurges = s.ColumnBool(2)
		x.hasJoined = !s.ColumnIsNull(3)
		x.joined = uint64(s.ColumnInt64(3))
		x.moveMayBeUndone = s.ColumnBool(4)
		return readColumn(s, 0, &x.start)
	})
}

// migrations returns the scripts that the index lacks.
func (x *index) migrations() ([]string, error) {
	scripts := []string{schema1, schema2, schema3, schema4, schema5, schema6}
	version := 0
	if err := x.query("PRAGMA user_version", func(s *sqlite.Stmt) error { version = s.ColumnInt(0); return nil }); err != nil {
		return nil, err
	}
	if version < 0 || version > len(scripts) {
		return nil, ErrNewerFormat
	}
	return scripts[version:], nil
}

func (x *index) format() format {
	if x.start == nil {
		return format1
	}
	return format2
}

// setStart records the stream's format entry, or nil for format 1.
func (x *index) setStart(s *start) error {
	x.start = s
	if s == nil {
		return x.exec("UPDATE folder SET start = NULL WHERE start IS NOT NULL")
	}
	return x.exec("UPDATE folder SET start = ?", encode(*s))
}

// setMaxFileSize remembers the user's limit. It ignores 0.
func (x *index) setMaxFileSize(size int64) error {
	if size == 0 || size == x.maxFileSize {
		return nil
	}
	x.maxFileSize = size
	return x.exec("UPDATE folder SET max_file_size = ?", size)
}

// setJoined records the end of the first pull.
// After a restore of the relay or a move, the changes to files that exist here are still news.
func (x *index) setJoined() error {
	if x.hasJoined {
		return nil
	}

	err := x.exec(`UPDATE folder SET joined = (SELECT ifnull(max(seq), 0) FROM entries),
		announced = ifnull(
			(SELECT min(seq) - 1 FROM files INDEXED BY pending JOIN versions USING (path) WHERE head IS NOT base AND stamp IS NOT NULL AND record = head),
			(SELECT max(seq) FROM entries))`)
	return cmp.Or(err, x.readFolder())
}

// rejoin moves the end of the first pull to the current position.
func (x *index) rejoin() error {
	err := x.exec("UPDATE folder SET joined = (SELECT ifnull(max(seq), 0) FROM entries)")
	return cmp.Or(err, x.readFolder())
}

// sizeLimit returns the size in bytes of the largest file that is synced.
func (x *index) sizeLimit() int64 {
	if x.format() == format1 {
		return min(cmp.Or(x.maxFileSize, defaultFileSize1), maxFileSize1)
	}
	return cmp.Or(x.maxFileSize, MaxFileSizeLimit)
}

// recentlyReplaced selects all versions of the paths that have several, of which one is after a position.
const recentlyReplaced = `path IN (SELECT path FROM versions v INDEXED BY log WHERE seq > ?
	AND EXISTS (SELECT 1 FROM versions WHERE path = v.path AND id != v.id))`

// announced returns the position up to which mass changes need no announcement, and the last position.
func (x *index) announced() (announced, end uint64, err error) {
	err = x.query("SELECT announced, (SELECT max(seq) FROM entries) FROM folder", func(s *sqlite.Stmt) error {
		announced = uint64(s.ColumnInt64(0))
		end = uint64(s.ColumnInt64(1))
		return nil
	})
	return announced, end, err
}

func (x *index) setAnnounced(seq uint64) error {
	return x.exec("UPDATE folder SET announced = ?1 WHERE ifnull(announced, 0) < ?1", seq)
}

func (x *index) Close() error { return x.conn.Close() }

func (x *index) query(sql string, row func(*sqlite.Stmt) error, args ...any) error {
	if err := sqlitex.Execute(x.conn, sql, &sqlitex.ExecOptions{Args: args, ResultFunc: row}); err != nil {
		return indexError(err)
	}
	return nil
}

// exec runs a statement that may write.
func (x *index) exec(sql string, args ...any) error {
	if x.isSnapshot {
		if err := x.detach(); err != nil {
			return err
		}
	}
	return x.query(sql, nil, args...)
}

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

func columnBytes(s *sqlite.Stmt, column int) []byte {
	data := make([]byte, s.ColumnLen(column))
	s.ColumnBytes(column, data)
	return data
}

// readColumn decodes a column into value, unless it is NULL.
func readColumn[T any](s *sqlite.Stmt, column int, value *T) error {
	if s.ColumnIsNull(column) {
		return nil
	}
	return decoding.Unmarshal(columnBytes(s, column), value)
}

// outgrown visits the heads with [record.Outgrown] that have been applied.
func (x *index) outgrown(visit func(record)) error {
	return x.queryRecords("SELECT head FROM files INDEXED BY outgrown WHERE outgrown AND head = base", func(r record, _ *sqlite.Stmt) error { visit(r); return nil })
}

// versions visits the versions of a path in stream order, with the positions of their entries.
func (x *index) versions(name string, visit func(r record, seq uint64) error) error {
	return x.queryVersions("path = ?", name, visit)
}

// versionsAfter is like versions, but visits those of all paths after a position.
func (x *index) versionsAfter(seq uint64, visit func(r record, seq uint64) error) error {
	return x.queryVersions("seq > ?", seq, visit)
}

func (x *index) queryVersions(condition string, arg any, visit func(r record, seq uint64) error) error {
	return x.queryRecords("SELECT record, seq FROM versions WHERE "+condition+" ORDER BY seq, n", func(r record, s *sqlite.Stmt) error {
		return visit(r, uint64(s.ColumnInt64(1)))
	}, arg)
}

// queryRecords visits the record in the first column of each row. It returns visit's error as it is.
func (x *index) queryRecords(sql string, visit func(record, *sqlite.Stmt) error, args ...any) error {
	var visitErr error
	err := x.query(sql, func(s *sqlite.Stmt) error {
		var r record
		if err := readColumn(s, 0, &r); err != nil {
			return err
		}
		visitErr = visit(r, s)
		return visitErr
	}, args...)
	return cmp.Or(visitErr, err)
}

// hasVersion reports whether any version of a path satisfies match.
func (x *index) hasVersion(name string, match func(record) bool) (found bool, err error) {
	err = x.versions(name, func(r record, _ uint64) error {
		found = found || match(r)
		return nil
	})
	return found, err
}

// heads visits the head of each path, sorted by path.
func (x *index) heads(visit func(record) error) error {
	return x.queryRecords("SELECT head FROM files WHERE head IS NOT NULL ORDER BY path", func(r record, _ *sqlite.Stmt) error { return visit(r) })
}

// headsWithin visits the heads of dir and of the paths below it, with parents first.
func (x *index) headsWithin(dir string, visit func(record)) error {
	return x.queryRecords("SELECT head FROM files WHERE path >= ? AND path < ? AND head IS NOT NULL ORDER BY path", func(r record, _ *sqlite.Stmt) error {
		if within(r.Path, dir) {
			visit(r)
		}
		return nil
	}, dir, dir+"0") // '0' follows '/'
}

// addVersion adds the nth record of an entry to the history.
func (x *index) addVersion(r record, seq uint64, n int) error {
	data := encode(r)
	id := sha256.Sum256(data)
	err := x.exec("INSERT OR IGNORE INTO versions VALUES (?, ?, ?, ?, ?)", r.Path, id[:], seq, n, data)
	if err != nil {
		return err
	}
	return x.addUses(r)
}

// advanceHead makes r the head if it descends from the head, so a replayed or concurrent
// version changes no file.
func (x *index) advanceHead(r record) error {
	if r.Privacy.isMark() {
		return nil
	}

	f, err := x.file(r.Path)
	if err != nil || !r.Vector.after(f.head.Vector) {
		return err
	}
	if err := x.liftPurges(r); err != nil {
		return err
	}
	return x.exec("INSERT INTO files (path, head, outgrown) VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET head = ?2, outgrown = ?3", r.Path, encode(r), r.Outgrown)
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

// forgetStream deletes everything that was read from the stream. It keeps the bases, the
// former heads, the format and the purges.
func (x *index) forgetStream() error {
	x.hasJoined = false
	return sqlitex.ExecuteScript(x.conn, `DELETE FROM versions; DELETE FROM chunks; DELETE FROM entries; DELETE FROM blobs; DELETE FROM pieces;
		DELETE FROM uses; DELETE FROM lists; UPDATE purges SET logged = 0; UPDATE files SET head = NULL, outgrown = NULL; UPDATE folder SET joined = NULL;`, nil)
}
