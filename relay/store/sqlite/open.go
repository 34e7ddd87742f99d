package sqlite

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/rogpeppe/go-internal/robustio"
	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/testhook"
	_ "hearth/internal/data/sqlitepatch" // for large pages
)

// Layout of the database header (SQLite file format, section 1.3).
const (
	headerSize          = 100
	headerMagic         = "SQLite format 3\x00"
	headerUserVersion   = 60
	headerApplicationID = 68
)

// busyTimeout is how long a connection waits for a lock held by another program, such as
// a database browser. Shutdown may wait twice, for the last commit and the checkpoint,
// and must take less than 5 s.
const busyTimeout = 2 * time.Second

const walSuffix = "-wal"

var writerPragmas = []string{
	// Sync before responding. On macOS, only fullfsync flushes the drive's cache.
	"PRAGMA synchronous = FULL",
	"PRAGMA fullfsync = ON",
	"PRAGMA checkpoint_fullfsync = ON",
	fmt.Sprintf("PRAGMA wal_autocheckpoint = %d", autoCheckpointPages),
	fmt.Sprintf("PRAGMA journal_size_limit = %d", maxWALSize), // applies after a full checkpoint
	"PRAGMA foreign_keys = ON",
	"PRAGMA recursive_triggers = ON", // makes REPLACE fire the delete triggers
	"PRAGMA trusted_schema = OFF",
	"PRAGMA cell_size_check = ON",
	"PRAGMA temp_store = MEMORY",
	"PRAGMA cache_size = -16384", // 16 MiB, for the dedup index
}

var readerPragmas = []string{
	"PRAGMA query_only = ON",
	"PRAGMA trusted_schema = OFF",
	"PRAGMA cell_size_check = ON",
	"PRAGMA temp_store = MEMORY",
}

// Open opens the store at path, creating it if needed. It checks the application ID,
// version and schema before writing. On *NotOursError, *NewerError, *SchemaError,
// *CorruptFileError or *AccessError, the files are unchanged.
//
// The caller must hold a lock that excludes other writers.
func Open(ctx context.Context, path string, o Options) (*Store, error) {
	given := path
	path, err := durable.Resolve(path) // SQLite keeps the WAL beside a link's target
	if err != nil {
		return nil, err
	}

	exists, err := inspect(path)
	if err != nil {
		return nil, err
	}

	if !exists {
		if err := create(path); err != nil {
			return nil, err
		}
	}

	conn, err := connect(path, sqlite.OpenReadWrite, writerPragmas)
	if err != nil {
		return nil, openError(path, err)
	}

	have, err := schemaVersion(conn)
	if err == nil {
		err = enableWAL(conn)
	}
	if err == nil {
		err = migrate(conn, have)
	}
	if err != nil {
		return nil, errors.Join(openError(path, err), conn.Close())
	}

	reader, err := newReader(path, path)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}

	s, err := newStore(conn, reader, o)
	if err != nil {
		return nil, errors.Join(openError(path, err), conn.Close(), reader.Close())
	}

	if err := s.start(ctx); err != nil {
		return nil, errors.Join(openError(path, err), s.abandon())
	}

	s.file = pinFile(given)
	return s, nil
}

// OpenReader opens the store read-only and leaves no new files. The caller must hold a
// lock that excludes writers. It returns the errors of Open or fs.ErrNotExist.
func OpenReader(path string) (*Reader, error) {
	path, err := durable.Resolve(path) // SQLite keeps the WAL beside a link's target
	if err != nil {
		return nil, err
	}

	exists, err := inspect(path)
	if err != nil {
		return nil, err
	}
	if !exists {
		return nil, fmt.Errorf("opening %s: %w", path, fs.ErrNotExist)
	}

	r, err := newReader(path, readOnlyURI(path))
	if err != nil {
		return nil, err
	}

	r.offline = true
	return r, nil
}

// readOnlyURI returns the URI of a database that has no writer. After a crash, SQLite
// must also read the WAL. Without a WAL, the URI is marked immutable so that SQLite does
// not create one.
func readOnlyURI(path string) string {
	query := "mode=ro"
	if wal, err := os.Stat(path + walSuffix); errors.Is(err, fs.ErrNotExist) || err == nil && wal.Size() == 0 {
		query = "immutable=1"
	}
	// Separators are escaped too, or a path that starts with two would name a host.
	return "file:" + url.PathEscape(path) + "?" + query
}

// inspect validates a database without modifying it and reports whether it exists.
func inspect(path string) (exists bool, err error) {
	if exists, err = inspectHeader(path); err != nil || !exists {
		return exists, err
	}

	if err := verifyWAL(path); err != nil {
		return true, err
	}

	conn, err := connect(readOnlyURI(path), sqlite.OpenReadOnly|sqlite.OpenURI, readerPragmas)
	if err != nil {
		return true, openError(path, err)
	}
	defer func() {
		closeErr := conn.Close()
		err = cmp.Or(err, closeErr)
	}()

	have, err := schemaVersion(conn)
	if err != nil {
		return true, inspectError(path, err)
	}
	if have > len(migrations) {
		return true, &NewerError{Path: path, Have: have, Know: len(migrations)}
	}

	if err := checkSchema(conn, path, have); err != nil {
		if cause.Has[*SchemaError](err) {
			return true, err
		}
		return true, inspectError(path, err)
	}
	return true, nil
}

// inspectError classifies an error from reading the schema. The queries are valid, so a
// generic SQL error means corruption.
func inspectError(path string, err error) error {
	if sqlite.ErrCode(err) == sqlite.ResultError {
		return &CorruptFileError{Path: path, Err: err}
	}
	return openError(path, err)
}

// inspectHeader checks the first bytes of a file.
func inspectHeader(path string) (exists bool, err error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		if wal, err := os.Stat(path + walSuffix); err == nil && wal.Size() > 0 {
			return false, &CorruptFileError{Path: path, Err: errors.New("the database is missing, but its WAL exists")}
		}
		return false, nil
	}
	if err != nil {
		return false, &AccessError{Path: path, Err: err}
	}
	defer f.Close()

	var header [headerSize]byte
	if _, err := io.ReadFull(f, header[:]); err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return true, &CorruptFileError{Path: path, Err: errors.New("truncated header")}
		}
		return true, &AccessError{Path: path, Err: err}
	}

	if string(header[:len(headerMagic)]) != headerMagic ||
		binary.BigEndian.Uint32(header[headerApplicationID:]) != applicationID {
		return true, &NotOursError{Path: path}
	}

	if have := int(binary.BigEndian.Uint32(header[headerUserVersion:])); have > len(migrations) {
		return true, &NewerError{Path: path, Have: have, Know: len(migrations)}
	}
	return true, nil
}

// create builds a database under a temporary name and renames it, so that path never
// names an incomplete file.
func create(path string) error {
	temporary := path + ".new"
	for _, old := range []string{temporary, temporary + walSuffix, temporary + "-shm"} {
		if err := os.Remove(old); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &AccessError{Path: path, Err: err}
		}
	}

	var err error
	if testhook.BuildDatabase == nil {
		err = buildEmpty(temporary)
	} else {
		err = testhook.BuildDatabase(temporary, buildEmpty)
	}
	if err != nil {
		return openError(path, err)
	}

	if err := os.Chmod(temporary, 0o600); err != nil {
		return fmt.Errorf("creating %s: %w", path, err)
	}

	if err := robustio.Rename(temporary, path); err != nil {
		return fmt.Errorf("creating %s: %w", path, err)
	}

	if err := durable.SyncFolder(filepath.Dir(path)); err != nil {
		return fmt.Errorf("creating %s: %w", path, err)
	}
	return nil
}

// buildEmpty writes a database without streams to a new file.
func buildEmpty(path string) error {
	conn, err := connect(path, sqlite.OpenReadWrite|sqlite.OpenCreate, writerPragmas)
	if err != nil {
		return err
	}

	if err := initialize(conn); err != nil {
		_ = conn.Close() // the first error is the cause
		return err
	}
	return conn.Close()
}

// initialize sets up a new, empty database.
func initialize(conn *sqlite.Conn) error {
	for _, pragma := range []string{
		// Pages of 8 KiB would read faster, but use more disk.
		"PRAGMA page_size = 4096",
		// Allows pruned space to be reclaimed incrementally. It can only be enabled on a
		// new file.
		"PRAGMA auto_vacuum = INCREMENTAL",
		fmt.Sprintf("PRAGMA application_id = %d", applicationID),
	} {
		if err := sqlitex.ExecuteTransient(conn, pragma, nil); err != nil {
			return err
		}
	}

	if err := enableWAL(conn); err != nil {
		return err
	}

	if err := migrate(conn, 0); err != nil {
		return err
	}

	// Closing checkpoints too, but does not report a full disk.
	return sqlitex.ExecuteTransient(conn, truncateWAL, nil)
}

// enableWAL switches to WAL mode. The mode is persistent, but copies such as those from
// VACUUM INTO lose it.
func enableWAL(conn *sqlite.Conn) error {
	stmt, _, err := conn.PrepareTransient("PRAGMA journal_mode = WAL")
	if err != nil {
		return err
	}

	mode, err := sqlitex.ResultText(stmt)
	finalizeErr := stmt.Finalize()
	if err := cmp.Or(err, finalizeErr); err != nil {
		return err
	}

	if mode != "wal" {
		return fmt.Errorf("cannot enable WAL mode: journal mode is %s", mode) // SQLite does not report this as an error
	}
	return nil
}

// connect opens a connection and applies pragmas.
func connect(path string, flags sqlite.OpenFlags, pragmas []string) (*sqlite.Conn, error) {
	conn, err := sqlite.OpenConn(path, flags)
	if err != nil {
		return nil, err
	}
	conn.SetBusyTimeout(busyTimeout)
	for _, pragma := range pragmas {
		if err := sqlitex.ExecuteTransient(conn, pragma, nil); err != nil {
			_ = conn.Close() // the first error is the cause
			return nil, err
		}
	}
	return conn, nil
}
