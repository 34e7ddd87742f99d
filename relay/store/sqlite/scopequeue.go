package sqlite

import (
	"cmp"
)

// scopeQueue identifies the queue of a rule's ordered runs in one scope of a stream.
type scopeQueue struct {
	rule  int64
	scope string
}

func (q scopeQueue) compare(other scopeQueue) int {
	return cmp.Or(cmp.Compare(q.rule, other.rule), cmp.Compare(q.scope, other.scope))
}

const (
	// firstInQueue selects the first run of a queue, whether it may start, and when.
	firstInQueue = `SELECT number, status IN (0, 2) AND held = 0, next_at FROM firing INDEXED BY firing_in_line
		WHERE stream = ? AND rule = ? AND scope_key = ? AND ordered = 1 AND (status < 3 OR status = 3 AND blocks = 1)
		AND (held = 0 OR blocks = 1) ORDER BY seq, number LIMIT 1`

	// activeInQueue selects the one run of a queue that is running or due.
	activeInQueue = `SELECT number, status FROM firing INDEXED BY firing_one_by_one
		WHERE stream = ? AND rule = ? AND scope_key = ? AND ordered = 1 AND (status = 1 OR due IS NOT NULL)`
)

// scheduleNext marks the first run of the queue as due, unless a run is running or the
// queue is blocked. Held runs that do not block are skipped like dead-lettered ones,
// because they may stay held for a long time.
func (q scopeQueue) scheduleNext(conn *connection, stream int64) error {
	var active, status, first, next int64
	var ready bool
	hasActive, err := bind(conn.Prep(activeInQueue)).int(stream).int(q.rule).text(q.scope).
		one(func(c *columns) { active, status = c.int(), c.int() })
	if err != nil || hasActive && status == int64(1) {
		return err
	}
	_, err = bind(conn.Prep(firstInQueue)).int(stream).int(q.rule).text(q.scope).
		one(func(c *columns) { first, ready, next = c.int(), c.bool(), c.int() })
	if err != nil {
		return err
	}
	if !ready {
		first = 0
	}
	if active != 0 && active != first {
		if err := bind(conn.Prep("UPDATE firing SET due = NULL WHERE number = ?")).int(active).exec(); err != nil {
			return err
		}
	}
	if first != 0 {
		return bind(conn.Prep("UPDATE firing SET due = ? WHERE number = ?")).int(next).int(first).exec()
	}
	return nil
}
