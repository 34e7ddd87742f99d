package sqlite

import (
	"errors"
	"fmt"
	"os"

	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// maxLoad is the number of bytes that a Loader writes per transaction.
const maxLoad = 8 << 20

// Loader bulk-loads streams into a new database with their original identities, times and
// writers. A stream becomes visible at End. Open removes streams that were not completed.
type Loader struct {
	conn  *sqlite.Conn
	stmts writerStatements
	left  int   // bytes left in the open transaction; 0 if there is none
	key   int64 // key of the current stream

	ended   *store.Stream // the current stream, set by End
	queries *connection   // conn with a cache for inline queries
}

// Load creates a database. It returns fs.ErrExist if path exists, or an error of Open.
func Load(path string) (_ *Loader, err error) {
	if _, err := os.Lstat(path); err == nil {
		return nil, fmt.Errorf("loading into %s: %w", path, os.ErrExist)
	}

	if err := create(path); err != nil {
		return nil, err
	}

	l := new(Loader)
	if l.conn, err = connect(path, sqlite.OpenReadWrite, writerPragmas); err != nil {
		return nil, openError(path, err)
	}

	l.queries = newConnection(l.conn, len(migrations))
	if l.stmts, err = prepareWriter(l.conn); err != nil {
		return nil, errors.Join(openError(path, err), l.conn.Close())
	}
	return l, nil
}

// Stream starts a new stream. Its name must be unused.
func (l *Loader) Stream(s store.Stream) error {
	if err := l.begin(); err != nil {
		return err
	}
	s.Epoch = 0 // End sets the epoch, which can only increase
	if err := l.stmts.insertStream(s); err != nil {
		return wrapError("loading "+s.Name, err)
	}
	l.key = l.conn.LastInsertRowID()
	l.ended = nil
	return nil
}

// Segment writes the next segment of the current stream, and the dedup keys that end in it.
func (l *Loader) Segment(r store.Segment, keyed []store.Keyed) error {
	if err := l.begin(); err != nil {
		return err
	}

	if err := l.stmts.insertSegment(l.key, r); err != nil {
		return wrapError("loading", err)
	}

	for _, b := range keyed {
		if err := l.stmts.insertBatch(l.key, truncateKey(b.Key()), b.First); err != nil {
			return wrapError("loading", err)
		}
	}

	l.left -= len(r.Wire)
	if l.left <= 0 {
		return l.commit()
	}
	return nil
}

// End completes the current stream with the metadata in s, which must match its segments.
func (l *Loader) End(s store.Stream) error {
	if err := l.begin(); err != nil {
		return err
	}

	head := streamState{key: l.key, epoch: s.Epoch, head: s.Head, headLink: s.Link, bytes: s.Bytes}
	if err := l.stmts.putHead(head, s.WrittenAt); err != nil {
		return wrapError("loading "+s.Name, err)
	}

	l.ended = &s
	return nil
}

// Type writes an event type. Call it before the first stream.
func (l *Loader) Type(t store.Type) error {
	if err := l.begin(); err != nil {
		return err
	}
	return wrapIfError("loading type "+t.Name, l.stmts.insertType(t))
}

// Command writes a saved command result. Call it in order of Seq.
func (l *Loader) Command(c store.SavedResult) error {
	if err := l.begin(); err != nil {
		return err
	}
	if err := l.stmts.insertCommand(c); err != nil {
		return wrapError("loading commands", err)
	}
	l.left -= len(c.Result)
	if l.left <= 0 {
		return l.commit()
	}
	return nil
}

// begin starts a transaction unless one is open.
func (l *Loader) begin() error {
	if l.left > 0 {
		return nil
	}
	l.left = maxLoad
	return wrapIfError("loading", sqlitex.ExecuteTransient(l.conn, "BEGIN IMMEDIATE", nil))
}

func (l *Loader) commit() error {
	l.left = 0
	return wrapIfError("loading", sqlitex.ExecuteTransient(l.conn, "COMMIT", nil))
}

// Close commits, checkpoints the WAL and closes the database.
func (l *Loader) Close() error {
	var commitErr error
	if l.left > 0 {
		commitErr = l.commit()
	}
	checkpointErr := sqlitex.ExecuteTransient(l.conn, truncateWAL, nil)
	closeErr := l.conn.Close()
	return errors.Join(commitErr, wrapIfError("loading", checkpointErr), closeErr)
}
