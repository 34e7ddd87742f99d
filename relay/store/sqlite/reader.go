package sqlite

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"

	"zombiezen.com/go/sqlite"

	"hearth/relay/store"
)

// Reader implements the read methods of [store.Store].
type Reader struct {
	path       string
	offline    bool // the database has no writer
	corruption corruptionSet
	tails      tailCache
	cursors    lazyCursors

	mu     sync.RWMutex // read-locked while a connection is in use
	closed bool
	idle   chan *connection
}

// connection is an SQLite connection with a statement cache.
type connection struct {
	*sqlite.Conn
	prepared map[string]*sqlite.Stmt
	version  int // schema version
}

func newConnection(conn *sqlite.Conn, version int) *connection {
	return &connection{Conn: conn, prepared: make(map[string]*sqlite.Stmt), version: version}
}

// hasVersion reports whether the schema has at least the given version. OpenReader does
// not migrate.
func (c *connection) hasVersion(version int) bool { return c.version >= version }

// Prep returns a cached prepared statement. It replaces Conn.Prep, which clears the
// bindings and so makes SQLite prepare the statement again, at five times the cost of a
// stream lookup. On failure, it panics with a *prepareError; see recoverPrepareError.
func (c *connection) Prep(query string) *sqlite.Stmt {
	stmt, ok := c.prepared[query]
	if !ok {
		var err error
		if stmt, err = prepare(c.Conn, query); err != nil {
			panic(&prepareError{err})
		}
		c.prepared[query] = stmt
	}
	return stmt
}

// prepare compiles a statement that SQLite plans only once.
//
// SQLite plans a statement again for each value of a parameter that its planner has read. The planner
// checks the right side of an equality for 0 and 1, the keys of the first stream and rule, so prepare
// hides those parameters behind a unary plus. A frequent query hides the parameter of a LIMIT itself, with "?+0".
func prepare(conn *sqlite.Conn, query string) (*sqlite.Stmt, error) {
	return conn.Prepare(strings.ReplaceAll(query, " = ?", " = +?"))
}

// prepareError reports that a statement could not be prepared. Preparing reads the
// schema, so a disk failure can cause it.
type prepareError struct{ err error }

func (e *prepareError) Error() string { return e.err.Error() }

func (e *prepareError) Unwrap() error { return e.err }

// recoverPrepareError, when deferred, converts a *prepareError panic into an error.
func recoverPrepareError(err *error) { //nolint:gocritic // sets the caller's result
	switch value := recover().(type) {
	case nil:
	case *prepareError:
		*err = value
	default:
		panic(value)
	}
}

// poolSize returns the number of read connections: one per CPU, plus two for reads that
// wait for the disk.
func poolSize() int { return runtime.GOMAXPROCS(0) + 2 }

// newReader opens the connection pool. location is path or an SQLite URI for it.
func newReader(path, location string) (*Reader, error) {
	r := &Reader{path: path, idle: make(chan *connection, poolSize())}
	for range cap(r.idle) {
		conn, err := connect(location, sqlite.OpenReadOnly|sqlite.OpenURI, readerPragmas)
		if err != nil {
			return nil, errors.Join(openError(path, err), r.Close())
		}
		have, err := schemaVersion(conn)
		if err != nil {
			return nil, errors.Join(openError(path, err), conn.Close(), r.Close())
		}
		r.idle <- newConnection(conn, have)
	}
	return r, nil
}

// Close waits for active reads and closes the connections.
func (r *Reader) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil
	}
	r.closed = true
	r.tails.close()
	close(r.idle)
	var errs []error
	for conn := range r.idle {
		errs = append(errs, conn.Close())
	}
	return errors.Join(errs...)
}

// readStream is like read, but first finds the stream.
func (r *Reader) readStream(ctx context.Context, ref store.Ref, f func(*connection, streamRow) error) error {
	return r.read(ctx, func(conn *connection) error {
		s, err := r.find(conn, ref)
		if err != nil {
			return err
		}
		return f(conn, s)
	})
}

// readSince is like read, but does nothing if the schema is older than version.
func (r *Reader) readSince(ctx context.Context, version int, f func(*connection) error) error {
	return r.read(ctx, func(conn *connection) error {
		if !conn.hasVersion(version) {
			return nil
		}
		return f(conn)
	})
}

// read runs f on a snapshot. An open snapshot blocks checkpoints, so f should do about
// one page of work, and must not write to the network.
func (r *Reader) read(ctx context.Context, f func(*connection) error) (err error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.closed {
		return store.ErrClosed
	}
	if err := ctx.Err(); err != nil { // select would choose at random
		return err
	}

	var conn *connection
	select {
	case conn = <-r.idle:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { r.idle <- conn }()
	defer recoverPrepareError(&err)
	if err := exec(conn.Prep("BEGIN")); err != nil {
		return fmt.Errorf("starting a read transaction: %w", err)
	}
	defer func() {
		if end := exec(conn.Prep("ROLLBACK")); err == nil && end != nil {
			err = fmt.Errorf("ending a read transaction: %w", end)
		}
	}()
	return f(conn)
}

// diskUsage returns the total size of the files and the size of the WAL, in bytes.
func (r *Reader) diskUsage() (all, wal uint64) {
	wal = fileSize(r.path + walSuffix)
	return fileSize(r.path) + wal, wal
}
