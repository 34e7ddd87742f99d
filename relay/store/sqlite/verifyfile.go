package sqlite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

const (
	// maxOnlineCheckSize is the largest file that gets an integrity check while it is
	// open for writing. The check holds one snapshot, which prevents WAL truncation.
	maxOnlineCheckSize = 32 << 20

	// maxFaults limits the problems that the integrity check reports.
	maxFaults = 20

	// streamsPerSnapshot is the number of streams listed per snapshot.
	streamsPerSnapshot = 256
)

// checkFile checks the schema and runs SQLite's integrity check.
func (v *verification) checkFile(ctx context.Context) error {
	err := v.read(ctx, func(conn *connection) error {
		have, err := schemaVersion(conn.Conn)
		if err != nil {
			return err
		}
		if err := checkSchema(conn.Conn, v.path, have); err != nil {
			altered, ok := errors.AsType[*SchemaError](err)
			if !ok {
				return err
			}
			v.addFault("Unexpected database schema: " + altered.Reason + ".")
		}
		if !v.offline && fileSize(v.path) > maxOnlineCheckSize {
			return nil
		}
		v.result.Whole = true
		defer conn.SetInterrupt(conn.SetInterrupt(ctx.Done()))
		return sqlitex.ExecuteTransient(conn.Conn, fmt.Sprintf("PRAGMA integrity_check(%d)", maxFaults),
			&sqlitex.ExecOptions{ResultFunc: func(stmt *sqlite.Stmt) error {
				if message := stmt.ColumnText(0); message != "ok" {
					v.addFault("SQLite reports corruption: " + message + ".")
				}
				return nil
			}})
	})
	return v.handleError(ctx, err)
}

// handleError records SQLITE_CORRUPT as a fault and returns other errors.
func (v *verification) handleError(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return ctx.Err()
	case ctx.Err() != nil:
		return ctx.Err() // err is SQLITE_INTERRUPT
	case isCorrupt(err):
		v.addFault("SQLite reports corruption: " + err.Error() + ".")
		return nil
	default:
		return wrapError("checking the file", err)
	}
}

// checkStreams checks all streams in key order.
func (v *verification) checkStreams(ctx context.Context) error {
	last := streamEnd{key: 0, tail: 0}
	for more := true; more; {
		var list []streamRow
		var buffered bufferedKeys
		err := v.read(ctx, func(conn *connection) (err error) {
			if buffered, err = v.readBuffered(conn, cmp.Or(last.key, math.MinInt64)); err != nil {
				return err
			}
			if list, more, err = v.nextStreams(conn, &last); err != nil {
				return err
			}
			end := int64(math.MaxInt64)
			if more {
				end = last.key
			}
			v.findOrphans(buffered, list, end)
			return nil
		})
		if err != nil {
			more = false
		}
		if err := v.handleError(ctx, err); err != nil {
			return err
		}
		for _, f := range list {
			if err := v.checkStream(ctx, f, buffered[f.key]); err != nil {
				return err
			}
		}
		if err := v.throttle(ctx); err != nil {
			return err
		}
	}
	return nil
}

// streamEnd locates the end of a stream's segments.
type streamEnd struct {
	key  int64
	tail uint64
}

// nextStreams lists the streams after last, advances last, and checks for orphan rows
// around them. It reports whether more streams may follow.
func (v *verification) nextStreams(conn *connection, last *streamEnd) (list []streamRow, more bool, err error) {
	stmt := conn.Prep(`SELECT coalesce(p.name, ''), s.name, s.key, s.kind, s.id, s.epoch, s.head, s.link, s.bytes,
		s.created_at, s.written_at, s.tail
		FROM stream s LEFT JOIN space p ON p.key = s.space WHERE s.key > ? ORDER BY s.key LIMIT ?`)
	stmt.BindInt64(1, last.key)
	stmt.BindInt64(2, streamsPerSnapshot)
	listed := 0
	for ; ; listed++ {
		ok, err := stmt.Step()
		if err != nil {
			return list, false, finish(stmt, err)
		}
		if !ok {
			break
		}
		f, tail := v.scanStream(stmt), uint64(stmt.ColumnInt64(11))
		if err := v.checkGap(conn, *last, f.key); err != nil {
			return list, false, errors.Join(err, stmt.Reset())
		}
		*last = streamEnd{f.key, tail}
		if f.Space == "" {
			v.addFault(fmt.Sprintf("Stream %q belongs to a missing space.", f.Name))
		}
		if f.Head > 0 { // otherwise its first batch is incomplete
			list = append(list, f)
		}
	}
	if err := finish(stmt, nil); err != nil {
		return list, false, err
	}
	for _, f := range list {
		if byName, err := v.lookup(conn, f.Ref); err != nil && !isA[*store.NotFoundError](err) {
			return list, false, err
		} else if byName.key != f.key && f.Space != "" {
			v.addFault(fmt.Sprintf("Stream %q in space %q cannot be found by name.", f.Name, f.Space))
		}
	}
	if listed < streamsPerSnapshot {
		return list, false, v.checkGap(conn, *last, maxStream+1)
	}
	return list, true, nil
}

// checkGap checks that no rows exist between the end of one stream and the start of the
// next.
func (v *verification) checkGap(conn *connection, before streamEnd, next int64) error {
	from, to := segmentID(before.key, before.tail), int64(math.MaxInt64)
	if before.key == 0 {
		from = math.MinInt64
	}
	if next <= maxStream {
		to = segmentID(next, 1)
	}
	id, found, err := queryInt(conn, "SELECT id FROM run WHERE id > ? AND id < ? ORDER BY id LIMIT 1", from, to)
	switch {
	case err != nil:
		return err
	case found && id>>positionBits == before.key && before.key > 0:
		v.addFault(fmt.Sprintf("Entries exist past the end of the stream with key %d.", before.key))
	case found:
		v.addFault(fmt.Sprintf("Entries refer to a missing stream with key %d.", id>>positionBits))
	}
	key, found, err := queryInt(conn, "SELECT stream FROM batch WHERE stream > ? AND stream < ? LIMIT 1", before.key, next)
	if found {
		v.addOrphan(key)
	}
	return err
}

// queryInt returns the first integer that a query with two parameters selects.
func queryInt(conn *connection, query string, from, to int64) (n int64, found bool, err error) {
	stmt := conn.Prep(query)
	stmt.BindInt64(1, from)
	stmt.BindInt64(2, to)
	if found, err = stmt.Step(); found {
		n = stmt.ColumnInt64(0)
	}
	return n, found, finish(stmt, err)
}
