package sqlite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/store"
)

const (
	// readChunkSize is the number of segment bytes read per snapshot: about 1 ms of work,
	// enough to amortize the overhead.
	readChunkSize = 1 << 20

	// throttleInterval is how long a throttled verification works between sleeps.
	throttleInterval = 2 * time.Millisecond
)

// Verify implements [store.Store]. One goroutine reads in short snapshots, so that
// checkpoints can proceed, while others hash.
func (r *Reader) Verify(ctx context.Context, req store.Verify) (store.Verified, error) {
	v := &verification{Reader: r, req: req, start: time.Now(), woke: time.Now()}
	v.hashing.SetLimit(max(req.Workers, 1))
	err := v.run(ctx)
	if hashing := v.hashing.Wait(); err == nil {
		err = hashing
	}
	if err != nil {
		return store.Verified{}, err
	}
	slices.SortFunc(v.result.Damaged, func(a, b *store.CorruptError) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
	v.result.Took = time.Since(v.start)
	v.reportProgress(v.total)
	return v.result, nil
}

// verification is the state of one Verify call.
type verification struct {
	*Reader
	req   store.Verify
	start time.Time
	woke  time.Time // end of the last throttle sleep

	hashing errgroup.Group
	buffers sync.Pool // read buffers, *[]byte

	total, done uint64

	// skipIndex is set if the dedup buffer is unreadable, so the index cannot be checked.
	skipIndex bool

	mu     sync.Mutex
	result store.Verified
}

func (v *verification) run(ctx context.Context) error {
	if v.req.Only != (store.Ref{}) {
		var f streamRow
		var buffered bufferedKeys
		err := v.read(ctx, func(conn *connection) (err error) {
			if f, err = v.lookup(conn, v.req.Only); err == nil {
				buffered, err = v.readBuffered(conn, f.key-1, f.key)
			}
			return err
		})
		if err != nil {
			return err
		}
		v.total = f.Bytes
		return v.checkStream(ctx, f, buffered[f.key])
	}
	totals, err := v.Totals(ctx)
	if err := v.handleError(ctx, err); err != nil {
		return err
	}
	v.total = totals.Bytes
	v.reportProgress(0)
	if err := v.checkFile(ctx); err != nil {
		return err
	}
	if err := v.checkAutomations(ctx); err != nil {
		return err
	}
	return v.checkStreams(ctx)
}

func (v *verification) reportProgress(done uint64) {
	if v.req.Progress != nil {
		v.req.Progress(min(done, v.total), v.total)
	}
}

// throttle sleeps in proportion to the time worked, if the request asks for it.
func (v *verification) throttle(ctx context.Context) error {
	worked := time.Since(v.woke)
	if v.req.Rest == 0 || worked < throttleInterval {
		return ctx.Err()
	}
	if !wake.Sleep(ctx, worked*time.Duration(v.req.Rest)) {
		return ctx.Err()
	}
	v.woke = time.Now()
	return nil
}

// addCorrupt records a corrupt stream.
func (v *verification) addCorrupt(d *store.CorruptError) {
	_ = v.corruption.record(d) // returns the recorded error
	v.mu.Lock()
	defer v.mu.Unlock()
	v.result.Damaged = append(v.result.Damaged, d)
}

// addFault records a problem that is not specific to a stream, unless it is already recorded.
func (v *verification) addFault(message string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !slices.Contains(v.result.Faults, message) {
		v.result.Faults = append(v.result.Faults, message)
	}
}

const (
	// maxOnlineCheckSize is the largest file that gets an integrity check while it is
	// open for writing. The check holds one snapshot, which prevents WAL truncation.
	maxOnlineCheckSize = 32 << 20

	// maxFaults limits the problems that the integrity check reports.
	maxFaults = 20

	// streamsPerSnapshot is the number of streams listed per snapshot.
	streamsPerSnapshot = 256

	// maxSkippedKeys limits the search for a readable row behind a corrupt page of the stream table.
	maxSkippedKeys = 4096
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
	default:
		return wrapIfError("checking the file", v.tolerateCorruption(err))
	}
}

// tolerateCorruption records SQLITE_CORRUPT as a fault and returns other errors unchanged.
func (v *verification) tolerateCorruption(err error) error {
	if !isCorrupt(err) {
		return err
	}
	v.addFault("SQLite reports corruption: " + err.Error() + ".")
	return nil
}

// checkStreams checks all streams in key order.
func (v *verification) checkStreams(ctx context.Context) error {
	last := streamEnd{key: 0, tail: 0}
	for more := true; more; {
		var list []streamRow
		var buffered bufferedKeys
		err := v.read(ctx, func(conn *connection) (err error) {
			if buffered, err = v.readBuffered(conn, cmp.Or(last.key, math.MinInt64), math.MaxInt64); err != nil {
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
// around them. It reports whether more streams may follow. A corrupt page hides only the
// streams whose rows it holds.
func (v *verification) nextStreams(conn *connection, last *streamEnd) (list []streamRow, more bool, err error) {
	stmt := conn.Prep(`SELECT coalesce(p.name, ''), s.name, s.key, s.kind, s.id, s.epoch, s.head, s.link, s.bytes,
		s.created_at, s.written_at, s.tail
		FROM stream s LEFT JOIN space p ON p.key = s.space WHERE s.key >= ? ORDER BY s.key LIMIT ?`)
	stmt.BindInt64(1, last.key+1) // a seek to last.key may read a corrupt page
	stmt.BindInt64(2, streamsPerSnapshot)
	listed := 0
	for ; ; listed++ {
		ok, err := stmt.Step()
		if err != nil {
			if err := v.tolerateCorruption(finish(stmt, err)); err != nil {
				return list, false, err
			}
			more, err = skipUnreadable(conn, last)
			return list, more, err
		}
		if !ok {
			break
		}
		f := v.scanStream(stmt)
		tail := uint64(stmt.ColumnInt64(11))
		if err := v.tolerateCorruption(v.checkGap(conn, *last, f.key)); err != nil {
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
		if err := v.checkName(conn, f); err != nil {
			return list, false, err
		}
	}
	if listed < streamsPerSnapshot {
		return list, false, v.checkGap(conn, *last, maxStream+1)
	}
	return list, true, nil
}

// skipUnreadable skips the row after last, and advances last to just before the next readable
// row. It reports whether it has found such a row.
func skipUnreadable(conn *connection, last *streamEnd) (bool, error) {
	const query = "SELECT key FROM stream WHERE key BETWEEN ? AND ? ORDER BY key LIMIT 1"
	for skipped := int64(1); skipped <= maxSkippedKeys; skipped++ {
		key, found, err := queryInt(conn, query, last.key+1+skipped, maxStream)
		if isCorrupt(err) {
			continue
		}
		if found {
			*last = streamEnd{key: key - 1, tail: 1<<positionBits - 1} // the real tail is unknown
		}
		return found, err
	}
	return false, nil
}

// checkName checks that the name of a stream leads to its row.
func (v *verification) checkName(conn *connection, f streamRow) error {
	byName, err := v.lookup(conn, f.Ref)
	if isCorrupt(err) {
		v.addFault("The index of stream names is unreadable.")
		return nil
	}
	if err != nil && !cause.Has[*store.NotFoundError](err) {
		return err
	}
	if byName.key != f.key && f.Space != "" {
		v.addFault(fmt.Sprintf("Stream %q in space %q cannot be found by name.", f.Name, f.Space))
	}
	return nil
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
	found, err = bind(conn.Prep(query)).int(from).int(to).one(func(c *columns) { n = c.int() })
	return n, found, err
}

// automationInvariants span several rows, so triggers cannot enforce them. Each query
// selects the name of one violating item.
var automationInvariants = []struct {
	query   string
	message string // format string for that name
}{
	{`SELECT name FROM rule WHERE NOT EXISTS (SELECT 1 FROM version WHERE rule = rule.key) LIMIT 1`, "Rule %q has no version."},
	{
		`SELECT name FROM rule WHERE (SELECT count(*) <> max(version) FROM version WHERE rule = rule.key) LIMIT 1`,
		"Rule %q is missing a version.",
	},
	{
		`SELECT s.name FROM stream s JOIN evaluation e ON e.stream = s.key WHERE e.cursor > s.head LIMIT 1`,
		"The evaluation cursor of stream %q is past its head.",
	},
	{
		`SELECT r.name FROM progress p JOIN rule r ON r.key = p.rule WHERE p.cursor > (SELECT head FROM stream WHERE key = p.stream) LIMIT 1`,
		"The cursor of rule %q is past the head of its stream.",
	},
	{
		`SELECT r.name FROM progress p JOIN rule r ON r.key = p.rule
			WHERE p.scopes <> (SELECT count(*) FROM scope WHERE stream = p.stream AND rule = p.rule) LIMIT 1`,
		"Rule %q has a wrong scope count.",
	},
	{
		`SELECT f.id FROM firing f INDEXED BY firing_unfinished WHERE f.` + statusUnfinished + ` AND f.` + statusNotRunning + `
			AND (f.due IS NOT NULL) <> (f.held = 0 AND (f.ordered = 0 OR NOT EXISTS (
				SELECT 1 FROM firing o INDEXED BY firing_in_line WHERE o.stream = f.stream AND o.rule = f.rule AND o.scope_key = f.scope_key
				AND o.ordered = 1 AND (o.` + statusUnfinished + ` OR o.` + statusDeadLettered + ` AND o.blocks = 1)
				AND (o.held = 0 OR o.blocks = 1 OR o.` + statusRunning + `)
				AND ((o.seq, o.number) < (f.seq, f.number) OR o.` + statusRunning + `)))) LIMIT 1`,
		"Run %q is scheduled out of order.",
	},
	{
		`SELECT f.id FROM firing f INDEXED BY firing_with_status WHERE f.` + statusNotSucceeded + ` AND f.` + statusDeadLettered + `
			AND NOT EXISTS (SELECT 1 FROM letter WHERE run = f.id AND stream = f.stream) LIMIT 1`,
		"Run %q is dead-lettered but has no dead letter.",
	},
	{
		`SELECT l.run FROM letter l WHERE l.run IS NOT NULL
			AND NOT EXISTS (SELECT 1 FROM firing WHERE stream = l.stream AND id = l.run AND ` + statusDeadLettered + `) LIMIT 1`,
		"Run %q has a dead letter but is not dead-lettered.",
	},
}

// checkAutomations checks the invariants of rules and runs.
func (v *verification) checkAutomations(ctx context.Context) error {
	for _, invariant := range automationInvariants {
		err := v.read(ctx, func(conn *connection) error {
			if !conn.hasVersion(automationsVersion) {
				return nil
			}
			defer conn.SetInterrupt(conn.SetInterrupt(ctx.Done()))
			_, err := bind(conn.Prep(invariant.query)).one(func(c *columns) { v.addFault(fmt.Sprintf(invariant.message, c.text())) })
			return err
		})
		if err := v.handleError(ctx, err); err != nil {
			return err
		}
		if err := v.throttle(ctx); err != nil {
			return err
		}
	}
	return nil
}
