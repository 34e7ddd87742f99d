// Package state stores what a device knows about one stream, and its unsent batches, in a
// SQLite file. It holds neither the stream key, nor the access key, nor plaintext.
package state

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/gofrs/flock"
	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	_ "hearth/internal/data/sqlitepatch" // for large pages
)

const (
	applicationID = 0x48727443 // "HrtC"
	version       = 1
)

// queue.first numbers the entries rather than the batches, so that a batch can be split in
// place.
const schema = `
CREATE TABLE stream (
	id        INTEGER PRIMARY KEY CHECK (id = 1),
	name      TEXT NOT NULL,
	device    BLOB NOT NULL,
	key_entry BLOB NOT NULL,
	cursor    TEXT NOT NULL
) STRICT;
CREATE TABLE queue (first INTEGER PRIMARY KEY, entries INTEGER NOT NULL, checksum INTEGER NOT NULL, batch BLOB NOT NULL) STRICT;
CREATE TABLE receipts (id INTEGER PRIMARY KEY, seq INTEGER NOT NULL, tag BLOB NOT NULL) STRICT;
`

// accessSchema is added to each file that lacks it, as those of release 0.12 do.
const accessSchema = `
CREATE TABLE IF NOT EXISTS access (id INTEGER PRIMARY KEY CHECK (id = 1), hash BLOB NOT NULL) STRICT;
CREATE TABLE IF NOT EXISTS held (
	access   BLOB NOT NULL,
	first    INTEGER NOT NULL,
	entries  INTEGER NOT NULL,
	checksum INTEGER NOT NULL,
	batch    BLOB NOT NULL,
	PRIMARY KEY (access, first)
) STRICT;
`

// The first two pragmas affect only new files. Vacuuming and the WAL limit release the disk
// space of a large queue.
var pragmas = []string{
	"page_size = 16384", "auto_vacuum = INCREMENTAL", "journal_mode = WAL", "journal_size_limit = 33554432",
	"synchronous = FULL", "fullfsync = ON",
}

// ErrInUse reports that the file is locked.
var ErrInUse = errors.New("already in use")

// File is an open state file. It is safe for concurrent use. Each method is one durable
// transaction.
type File struct {
	path string
	lock *flock.Flock // nil in memory

	mu          sync.Mutex
	conn        *sqlite.Conn // nil after Close
	suspendedBy []byte       // the Access of Suspend, or nil
}

// Open opens or creates a state file and locks it. An empty path keeps the state in memory.
func Open(path string) (*File, error) {
	f := &File{path: cmp.Or(path, ":memory:")}
	if err := f.open(path != ""); err != nil {
		return nil, errors.Join(f.wrap(err), f.Close())
	}
	return f, nil
}

func (f *File) open(onDisk bool) (err error) {
	path := f.path
	if onDisk {
		if path, err = f.createLocked(); err != nil {
			return err
		}
	}

	if f.conn, err = sqlite.OpenConn(path, sqlite.OpenReadWrite); err != nil {
		return err
	}

	f.conn.SetBusyTimeout(0) // the default waits forever
	var id, found, objects int
	err = f.query("SELECT *, (SELECT count(*) FROM sqlite_schema) FROM pragma_application_id, pragma_user_version", func(row *sqlite.Stmt) error {
		id = row.ColumnInt(0)
		found = row.ColumnInt(1)
		objects = row.ColumnInt(2)
		return nil
	})
	switch {
	case sqlite.ErrCode(err) == sqlite.ResultNotADB:
		return errors.New("not a database: check the path")
	case err != nil:
		return err
	case objects > 0 && id != applicationID:
		return errors.New("the database belongs to another program")
	case found > version:
		return fmt.Errorf("format version %d is newer than %d: update the app", found, version)
	}

	for _, pragma := range pragmas {
		if err := f.exec("PRAGMA " + pragma); err != nil {
			return err
		}
	}

	script := accessSchema
	if objects == 0 {
		script += fmt.Sprintf("%sPRAGMA application_id = %d; PRAGMA user_version = %d;", schema, applicationID, version)
	}

	err = sqlitex.ExecuteScript(f.conn, script, nil)
	if err == nil && onDisk {
		markCreated(path)
	}
	return err
}

// createLocked takes the lock, creates the file if needed and returns its resolved path.
// SQLite would create a world-readable file.
func (f *File) createLocked() (string, error) {
	path, err := filepath.Abs(f.path) // SQLite treats some relative names specially
	if err != nil {
		return "", err
	}

	if path, err = durable.Resolve(path); err != nil {
		return "", err
	}

	if err := durable.MakeFolder(filepath.Dir(path)); err != nil {
		return "", err
	}

	f.lock = flock.New(path+lockSuffix, flock.SetPermissions(0o600))
	if locked, err := f.lock.TryLock(); !locked {
		return "", cmp.Or(err, ErrInUse)
	}

	if err := checkEmptied(path); err != nil {
		return "", err
	}

	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return "", err
	}

	closeErr := file.Close()
	syncErr := durable.SyncFolder(filepath.Dir(path))
	return path, cmp.Or(closeErr, syncErr)
}

// Close closes and unlocks the file. Further calls do nothing.
func (f *File) Close() (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.conn != nil {
		err = f.conn.Close()
		f.conn = nil
	}
	if f.lock != nil {
		unlockErr := f.lock.Close()
		err = cmp.Or(err, unlockErr)
	}
	return f.wrap(err)
}

func (f *File) transact(work func() error) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer func() { err = f.wrap(err) }()
	if f.conn == nil {
		return fs.ErrClosed
	}
	defer sqlitex.Transaction(f.conn)(&err)
	return work()
}

func (f *File) exec(sql string, args ...any) error {
	return sqlitex.Execute(f.conn, sql, &sqlitex.ExecOptions{Args: args})
}

func (f *File) query(sql string, visit func(*sqlite.Stmt) error, args ...any) error {
	return sqlitex.Execute(f.conn, sql, &sqlitex.ExecOptions{Args: args, ResultFunc: visit})
}

func (f *File) wrap(err error) error {
	if err == nil {
		return nil
	}
	if sqlite.ErrCode(err) == sqlite.ResultIOErrSHMMap {
		err = cause.ErrNoMmap
	}
	return fmt.Errorf("state file %s: %w", f.path, err)
}

func blob(row *sqlite.Stmt, column int) []byte {
	b := make([]byte, row.ColumnLen(column))
	row.ColumnBytes(column, b)
	return b
}
