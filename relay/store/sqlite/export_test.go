package sqlite

import (
	"context"
	"reflect"
	"time"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
	"zombiezen.com/go/sqlite"

	"hearth/relay/store"
)

// RunQueries are the frequent scheduling queries.
var RunQueries = map[string]string{
	"due": dueRuns, "due later": dueLater, "rules with due runs": dueRule, "leases": leasedRuns,
	"first in queue": firstInQueue, "active in queue": activeInQueue,
}

// Replans returns how often SQLite has planned each cached statement again. The store must be idle.
func (s *Store) Replans() map[string]int { return s.statementStatus(lib.SQLITE_STMTSTATUS_REPREPARE) }

// Steps returns the number of instructions that the cached statements have executed. The store must be idle.
func (s *Store) Steps() (total int) {
	for _, steps := range s.statementStatus(lib.SQLITE_STMTSTATUS_VM_STEP) {
		total += steps
	}
	return total
}

func (s *Store) statementStatus(counter int32) map[string]int {
	conns := []*sqlite.Conn{s.writer.conn}
	for range cap(s.idle) {
		conn := <-s.idle
		defer func() { s.idle <- conn }()
		conns = append(conns, conn.Conn)
	}

	tls := libc.NewTLS()
	defer tls.Close()

	// The driver has no method for sqlite3_stmt_status.
	counts := make(map[string]int)
	for _, conn := range conns {
		for query, stmt := range reflect.ValueOf(conn).Elem().FieldByName("stmts").Seq2() {
			handle := uintptr(stmt.Elem().FieldByName("stmt").Uint())
			counts[query.String()] += int(lib.Xsqlite3_stmt_status(tls, handle, counter, 0))
		}
	}
	return counts
}

// WithFlushThreshold sets the size at which the dedup buffer is flushed.
func (o Options) WithFlushThreshold(batches int) Options {
	o.flushThreshold = batches
	return o
}

// Deadline is a rule's next timeout in a stream.
type Deadline struct {
	store.Ref
	Rule string
	At   time.Time
}

// Deadlines lists the earliest deadline of each rule in each stream.
func (r *Reader) Deadlines(ctx context.Context) (list []Deadline, err error) {
	err = r.readAutomations(ctx, "reading deadlines", func(conn *connection) error {
		var stream, rule int64
		for {
			var d Deadline
			more, err := bind(conn.Prep(`SELECT c.stream, c.rule, p.name, s.name, r.name, c.deadline FROM scope c INDEXED BY scope_due
				CROSS JOIN stream s ON s.key = c.stream CROSS JOIN space p ON p.key = s.space CROSS JOIN rule r ON r.key = c.rule
				WHERE c.deadline > 0 AND (c.stream, c.rule) > (?, ?) ORDER BY c.stream, c.rule, c.deadline LIMIT 1`)).
				int(stream).int(rule).one(func(c *columns) {
				stream, rule = c.int(), c.int()
				d = Deadline{Space: c.text(), Name: c.text(), Rule: c.text(), At: c.time()}
			})
			if err != nil || !more {
				return err
			}
			list = append(list, d)
		}
	})
	return list, err
}

// SavedResult returns the saved result of a command.
func (r *Reader) SavedResult(ctx context.Context, c store.Command) (result []byte, found bool, err error) {
	key := c.Key()
	err = r.readSince(ctx, eventsVersion, func(conn *connection) error {
		stmt := conn.Prep("SELECT result FROM command WHERE key = ?")
		found, err = bind(stmt).blob(key[:]).one(func(c *columns) { result = c.blob() })
		return wrapIfError("reading a command result", err)
	})
	return result, found, err
}
