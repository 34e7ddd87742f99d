package sqlite

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"time"

	"hearth/relay/store"
)

// runRow is a stored run before an update.
type runRow struct {
	number      int64
	rule        string
	queue       scopeQueue
	seq         uint64
	ordered     bool
	status      store.RunStatus
	due         bool
	checkpoints int64
	attempts    int64 // number of the last attempt
}

// checkRuns checks that new runs do not exist and that changed runs have the expected
// epoch and state.
func (r *automationOp) checkRuns(t *transaction) error {
	for i := range r.NewRuns {
		n := &r.NewRuns[i]
		if _, err := r.ruleKey(t, n.Rule); err != nil {
			return err
		}
		exists, err := bind(t.prep("SELECT 1 FROM firing WHERE stream = ? AND id = ?")).int(r.stream.key).text(n.ID).one(func(*columns) {})
		if err != nil {
			return err
		}
		if exists {
			return r.stale("run", n.ID)
		}
	}
	for i := range r.Runs {
		change := &r.Runs[i]
		var m runRow
		var epoch uint64
		found, err := bind(t.prep(`SELECT f.number, r.name, f.rule, f.scope_key, f.seq, f.ordered, f.status, f.epoch, f.due IS NOT NULL,
			f.checkpoints, (SELECT coalesce(max(number), 0) FROM attempt WHERE run = f.number)
			FROM firing f JOIN rule r ON r.key = f.rule WHERE f.stream = ? AND f.id = ?`)).int(r.stream.key).text(change.ID).
			one(func(c *columns) {
				m = runRow{
					number: c.int(), rule: c.text(), queue: scopeQueue{rule: c.int(), scope: c.text()}, seq: c.uint(),
					ordered: c.bool(), status: store.RunStatus(c.int()),
				}
				epoch = c.uint()
				m.due = c.bool()
				m.checkpoints = c.int()
				m.attempts = c.int()
			})
		begins := change.Status == store.Running && m.status != store.Running
		switch {
		case err != nil:
			return err
		case !found:
			return &store.UnknownRunError{Ref: r.Ref, ID: change.ID}
		case epoch != change.Was, begins && !m.due, change.Renew && m.status != store.Running:
			return r.stale("run", change.ID)
		}
		r.rules[m.rule] = m.queue.rule
		r.runs = append(r.runs, m)
	}
	return nil
}

func (r *automationOp) writeRuns(t *transaction) error {
	queues := make(map[scopeQueue]bool) // queues to reschedule
	for i, change := range r.Runs {
		m := r.runs[i]
		if change.Renew {
			if err := bind(t.prep("UPDATE firing SET lease = ? WHERE number = ?")).time(change.Lease).int(m.number).exec(); err != nil {
				return err
			}
			continue
		}
		n := change.RuleRun
		n.Epoch = change.Was + 1
		n.UpdatedAt = t.now
		if n.Status == store.Running {
			n.Ordered = n.Ordered && m.ordered // joining could put two running runs in one queue
		}
		if err := r.writeRun(t, m, n); err != nil {
			return err
		}
		if m.ordered || n.Ordered {
			queues[m.queue] = true
		}
	}
	for _, n := range r.NewRuns {
		n.Ref = r.Ref
		n.Number = 0
		n.Epoch = 1
		n.CreatedAt = r.result.At
		n.UpdatedAt = r.result.At
		key := r.rules[n.Rule]
		number, err := insertRun(t.w.queries, r.stream.key, key, n)
		if err != nil {
			return err
		}
		n.Number = uint64(number)
		r.result.Runs = append(r.result.Runs, n)
		if n.Ordered {
			queues[scopeQueue{key, n.ScopeKey}] = true
		}
	}
	for _, q := range slices.SortedFunc(maps.Keys(queues), scopeQueue.compare) {
		if err := q.scheduleNext(t.w.queries, r.stream.key); err != nil {
			return err
		}
	}
	return nil
}

func insertRun(conn *connection, stream, rule int64, n store.RuleRun) (number int64, err error) {
	matched := make([]byte, 0, 3*len(n.Matched))
	for _, seq := range n.Matched {
		matched = binary.AppendUvarint(matched, seq)
	}
	p := bind(conn.Prep(`INSERT INTO firing (number, stream, id, rule, scope_key, scope, seq, matched, chain, depth, created_at, caused_at, active,
		ordered, blocks, held, status, epoch, tried, next_at, due, lease, updated_at, error, reason, step, checkpoints, output, requeued)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`))
	if n.Number == 0 {
		p.null() // assigned by SQLite
	} else {
		p.uint(n.Number)
	}
	p.int(stream).text(n.ID).int(rule).text(n.ScopeKey).blob(n.Scope).uint(n.FiredSeq).blob(matched).text(n.Chain).int(int64(n.Depth)).
		time(n.CreatedAt).time(n.CausedAt)
	if n.Active == nil {
		p.null()
	} else {
		p.bool(*n.Active)
	}
	err = bindRunState(p, n).exec()
	return conn.LastInsertRowID(), err
}

// bindRunState binds the mutable columns, from ordered to requeued. For an ordered run,
// scheduleNext sets due.
func bindRunState(p *params, n store.RuleRun) *params {
	p.bool(n.Ordered).bool(n.Blocks).bool(n.Held).int(int64(n.Status)).uint(n.Epoch).int(int64(n.Tried)).time(n.NextAttemptAt)
	if (n.Status == store.Pending || n.Status == store.Retrying) && !n.Held && !n.Ordered {
		p.time(n.NextAttemptAt)
	} else {
		p.null()
	}
	if n.Status != store.Running {
		n.Lease = time.Time{}
	}
	return p.time(n.Lease).time(n.UpdatedAt).text(n.Error).text(n.Reason).text(n.Step).int(int64(n.Checkpoints)).blob(n.Output).bool(n.Requeued)
}

func (r *automationOp) writeRun(t *transaction, m runRow, n store.RuleRun) error {
	p := bind(t.prep(`UPDATE firing SET ordered = ?, blocks = ?, held = ?, status = ?, epoch = ?, tried = ?, next_at = ?, due = ?, lease = ?,
		updated_at = ?, error = ?, reason = ?, step = ?, checkpoints = ?, output = ?, requeued = ? WHERE number = ?`))
	if err := bindRunState(p, n).int(m.number).exec(); err != nil {
		return err
	}
	if err := writeAttempts(t.w.queries, m.number, m.attempts, n.Attempts); err != nil {
		return err
	}
	if int64(n.Checkpoints) > m.checkpoints {
		if err := putCheckpoint(t.w.queries, m.number, n.Checkpoint); err != nil {
			return err
		}
	}
	dead := n.Status == store.DeadLettered
	switch was := m.status == store.DeadLettered; {
	case dead && !was:
		return r.writeDeadLetter(t, store.DeadLetter{Rule: m.rule, Seq: m.seq, RunID: n.ID, Error: n.Error, Reason: n.Reason})
	case was && !dead:
		return bind(t.prep("DELETE FROM letter WHERE stream = ? AND run = ?")).int(r.stream.key).text(n.ID).exec()
	}
	return nil
}

// writeAttempts inserts the attempts after last, and records the end of attempt last if
// it is still open.
func writeAttempts(conn *connection, run, last int64, attempts []store.Attempt) error {
	for _, a := range attempts {
		query := `UPDATE attempt SET ended = ?, error = ?, reason = ? WHERE run = ? AND number = ? AND ended = 0`
		switch {
		case int64(a.Number) < last:
			continue
		case int64(a.Number) > last:
			query = `INSERT INTO attempt (ended, error, reason, run, number, started) VALUES (?, ?, ?, ?, ?, ?)`
		}
		p := bind(conn.Prep(query)).time(a.Ended).text(a.Error).text(a.Reason).int(run).int(int64(a.Number))
		if int64(a.Number) > last {
			p.time(a.Started)
		}
		if err := p.exec(); err != nil {
			return err
		}
	}
	return nil
}

func putCheckpoint(conn *connection, run int64, data []byte) error {
	err := bind(conn.Prep("UPDATE checkpoint SET data = ? WHERE run = ?")).blob(data).int(run).exec()
	if err != nil || conn.Changes() > 0 {
		return err
	}
	return bind(conn.Prep("INSERT INTO checkpoint (data, run) VALUES (?, ?)")).blob(data).int(run).exec()
}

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
	firstInQueue = `SELECT number, ` + statusWaiting + ` AND held = 0, next_at FROM firing INDEXED BY firing_in_line
		WHERE stream = ? AND rule = ? AND scope_key = ? AND ordered = 1 AND (` + statusUnfinished + ` OR ` + statusDeadLettered + ` AND blocks = 1)
		AND (held = 0 OR blocks = 1) ORDER BY seq, number LIMIT 1`

	// activeInQueue selects the one run of a queue that is running or due.
	activeInQueue = `SELECT number, status FROM firing INDEXED BY firing_one_by_one
		WHERE stream = ? AND rule = ? AND scope_key = ? AND ordered = 1 AND (` + statusRunning + ` OR due IS NOT NULL)`
)

// scheduleNext marks the first run of the queue as due, unless a run is running or the
// queue is blocked. Held runs that do not block are skipped like dead-lettered ones,
// because they may stay held for a long time.
func (q scopeQueue) scheduleNext(conn *connection, stream int64) error {
	var active, status, first, next int64
	var ready bool
	hasActive, err := bind(conn.Prep(activeInQueue)).int(stream).int(q.rule).text(q.scope).
		one(func(c *columns) { active, status = c.int(), c.int() })
	if err != nil || hasActive && status == int64(store.Running) {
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

// pruneBatch is the number of runs deleted per transaction, about 20 ms of work.
const pruneBatch = 1000

// pruneRuns deletes the oldest finished runs that exceed the age or count limit. The
// newest run of each rule in a stream records its last firing. It is excluded before the
// LIMIT, so that such runs cannot fill the batch.
const pruneRuns = `DELETE FROM firing WHERE number IN (
	SELECT number FROM (SELECT number, updated_at FROM firing f INDEXED BY firing_over WHERE ` + statusOver + `
		AND number < (SELECT max(number) FROM firing INDEXED BY firing_of_rule WHERE stream = f.stream AND rule = f.rule)
		ORDER BY updated_at, number LIMIT ?)
	WHERE updated_at < ? OR number <= (SELECT max(number) FROM firing) - ?)`

// PruneRuns implements [store.Store].
func (s *Store) PruneRuns(ctx context.Context, r store.Retention) (pruned int, err error) {
	keep := uint64(math.MaxInt64)
	if r.Most > 0 {
		keep = min(keep, r.Most)
	}

	var deleted int
	err = s.writer.apply(ctx, store.Ref{}, func(t *transaction) error { // not tied to a stream
		err := bind(t.prep(pruneRuns)).int(pruneBatch).time(r.Since).uint(keep).exec()
		deleted = t.w.conn.Changes()
		return err
	})
	if err != nil {
		return 0, err
	}
	return deleted, nil
}
