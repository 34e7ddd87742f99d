package sqlite

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Conditions on a [store.RunStatus]. They are constant text, because SQLite uses a partial index
// only for a query that repeats the index's condition.
const (
	statusRunning      = "status = 1"
	statusNotRunning   = "status <> 1"
	statusWaiting      = "status IN (0, 2)" // pending or retrying
	statusUnfinished   = "status < 3"       // waiting or running
	statusDeadLettered = "status = 3"
	statusOver         = "status > 3" // succeeded, skipped or cancelled
	statusNotOver      = "status < 4"
	statusNotSucceeded = "status <> 4"
	statusCancelled    = "status = 6"
)

// The queries name their indexes. Each index holds exactly the wanted rows in the wanted
// order.
const (
	causeColumns = "f.active, f.caused_at, f.requeued"

	selectRuns = `SELECT p.name, s.name, f.number, f.id, r.name, f.scope_key, f.scope, f.seq, f.matched, f.chain, f.depth, f.created_at,
		f.ordered, f.blocks, f.held, f.status, f.epoch, f.tried, f.next_at, f.lease, f.updated_at, f.error, f.reason, f.step, f.checkpoints,
		f.output, coalesce((SELECT length(data) FROM checkpoint WHERE run = f.number), 0), ` + causeColumns + `
		FROM firing f `
	joinRuns = ` CROSS JOIN rule r ON r.key = f.rule CROSS JOIN stream s ON s.key = f.stream CROSS JOIN space p ON p.key = s.space `

	runByID     = selectRuns + joinRuns + `WHERE f.stream = ? AND f.id = ?`
	runByNumber = selectRuns + joinRuns + `WHERE f.number = ?`

	dueRuns = selectRuns + `INDEXED BY firing_due` + joinRuns + `WHERE f.stream = ? AND f.rule = ? AND f.due IS NOT NULL AND f.due <= ?
		ORDER BY f.due, f.number LIMIT ?+0`

	dueLater = `SELECT due FROM firing INDEXED BY firing_due WHERE stream = ? AND rule = ? AND due IS NOT NULL AND due > ? ORDER BY due LIMIT 1`

	dueRule = `SELECT stream, rule FROM firing INDEXED BY firing_due WHERE due IS NOT NULL AND (stream, rule) > (?, ?)
		ORDER BY stream, rule LIMIT 1`

	unfinishedRuns = `SELECT p.name, s.name, r.name, f.runs
		FROM (SELECT stream, rule, count(*) AS runs FROM firing INDEXED BY firing_unfinished WHERE ` + statusUnfinished + ` GROUP BY stream, rule) f` + joinRuns

	leasedRuns = selectRuns + `INDEXED BY firing_running` + joinRuns + `WHERE f.` + statusRunning + ` AND f.lease < ? ORDER BY f.lease, f.number LIMIT ?+0`
)

// runQuery adapts a query that starts with selectRuns to a read-only database that
// predates causeColumns.
func runQuery(conn *connection, query string) string {
	if !conn.hasVersion(causesVersion) {
		return strings.Replace(query, causeColumns, "NULL, 0, 0", 1)
	}
	return query
}

func scanRun(c *columns) store.RuleRun {
	return store.RuleRun{
		Space: c.text(), Name: c.text(), Number: c.uint(), ID: c.text(), Rule: c.text(), ScopeKey: c.text(), Scope: c.blob(),
		FiredSeq: c.uint(), Matched: decodePositions(c.blob()), Chain: c.text(), Depth: int(c.int()), CreatedAt: c.time(),
		Ordered: c.bool(), Blocks: c.bool(), Held: c.bool(), Status: store.RunStatus(c.int()), Epoch: c.uint(), Tried: int(c.int()),
		NextAttemptAt: c.time(), Lease: c.time(), UpdatedAt: c.time(), Error: c.text(), Reason: c.text(), Step: c.text(),
		Checkpoints: int(c.int()), Output: c.blob(), CheckpointSize: int(c.int()),
		Active: c.optionalBool(), CausedAt: c.time(), Requeued: c.bool(),
	}
}

// decodePositions decodes the varints of the matched column.
func decodePositions(b []byte) (list []uint64) {
	for len(b) > 0 {
		seq, n := binary.Uvarint(b)
		if n <= 0 {
			return list
		}
		list, b = append(list, seq), b[n:]
	}
	return list
}

// RuleRun implements [store.Store].
func (r *Reader) RuleRun(ctx context.Context, ref store.Ref, id string) (run store.RuleRun, err error) {
	found := false
	err = r.readStreamAutomations(ctx, "reading a run", ref, "", func(conn *connection, stream, _ int64) error {
		found, err = bind(conn.Prep(runQuery(conn, runByID))).int(stream).text(id).one(func(c *columns) { run = scanRun(c) })
		if err != nil || !found {
			return err
		}
		return readRunDetails(conn, &run, store.MaxAttempts)
	})
	if err == nil && !found {
		err = &store.UnknownRunError{Ref: ref, ID: id}
	}
	return run, err
}

// readRunDetails reads a run's checkpoint and its latest maxAttempts attempts, or all
// attempts if maxAttempts is negative.
func readRunDetails(conn *connection, run *store.RuleRun, maxAttempts int64) error {
	err := bind(conn.Prep("SELECT number, started, ended, error, reason FROM attempt WHERE run = ? ORDER BY number DESC LIMIT ?+0")).
		uint(run.Number).int(maxAttempts).each(func(c *columns) bool {
		run.Attempts = append(run.Attempts, store.Attempt{
			Number: int(c.int()), Started: c.time(), Ended: c.time(), Error: c.text(), Reason: c.text(),
		})
		return true
	})
	if err != nil {
		return err
	}
	slices.Reverse(run.Attempts)
	_, err = bind(conn.Prep("SELECT data FROM checkpoint WHERE run = ?")).uint(run.Number).one(func(c *columns) { run.Checkpoint = c.blob() })
	return err
}

// RuleRuns implements [store.Store].
func (r *Reader) RuleRuns(ctx context.Context, ref store.Ref, f store.RunFilter, limit int) ([]store.RuleRun, error) {
	var page runPage
	err := r.readAutomations(ctx, "listing runs", func(conn *connection) error {
		var all []uint64
		for _, scope := range filterValues(f.ScopeKeys) {
			for _, status := range filterValues(f.Status) {
				numbers, err := runListing(ref, f, scope, status).numbers(conn, f.Before, limit)
				if err != nil {
					return err
				}
				all = append(all, numbers...)
			}
		}
		slices.Sort(all)
		slices.Reverse(all)

		stmt := conn.Prep(runQuery(conn, runByNumber))
		for _, number := range all[:min(len(all), limit)] {
			fits := true
			_, err := bind(stmt).uint(number).one(func(c *columns) { fits = page.add(scanRun(c)) })
			if err != nil || !fits {
				return err
			}
		}
		return nil
	})
	return page.list, err
}

// filterValues returns the distinct values to query. An empty filter gives a single nil,
// which matches all.
func filterValues[T cmp.Ordered](wanted []T) []*T {
	if len(wanted) == 0 {
		return []*T{nil}
	}
	var each []*T
	for _, value := range slices.Compact(slices.Sorted(slices.Values(wanted))) {
		each = append(each, &value)
	}
	return each
}

// runListing selects the runs with a scope and status; nil matches all.
func runListing(ref store.Ref, f store.RunFilter, scope *string, status *store.RunStatus) listing {
	l := listing{table: "firing", index: "firing_in_stream", ref: ref, rule: f.Rule, sparse: f.Held || f.ID != ""}
	if f.Rule != "" {
		l.index = "firing_of_rule"
	}
	if scope != nil {
		l = l.and("f.scope_key = ?", *scope)
		if f.Rule != "" {
			l.index = "firing_in_scope"
		}
	}
	if status != nil {
		l = l.and("f.status = ?", int64(*status))
	}
	if f.Held {
		l = l.and("f.held = 1")
	}

	switch {
	case f.ID != "":
		l = l.and("f.id = ?", f.ID)
		l.index = "sqlite_autoindex_firing_1" // of the stream and the ID
	case status != nil && *status != store.Succeeded: // most runs succeed, so any index finds those quickly
		l.index = "firing_with_status"
		l.partial = statusNotSucceeded
	}
	return l
}

// runPage collects runs up to the byte limit of a page.
type runPage struct {
	list  []store.RuleRun
	bytes int
}

// add appends run and reports true, unless the page is full.
func (p *runPage) add(run store.RuleRun) bool {
	p.bytes += len(run.ScopeKey) + len(run.Scope) + 8*len(run.Matched) + len(run.Error) + len(run.Output) + runOverhead
	if p.bytes > protocol.MaxPageData && len(p.list) > 0 {
		return false
	}
	p.list = append(p.list, run)
	return true
}

// DueRuns implements [store.Store]. It queries each rule separately, so one rule's
// backlog cannot starve the others.
func (r *Reader) DueRuns(ctx context.Context, d store.Due) (list []store.RuleRun, next time.Time, err error) {
	collect := func(conn *connection, stream, rule int64) error {
		err := bind(conn.Prep(runQuery(conn, dueRuns))).int(stream).int(rule).int(d.At.UnixMicro()).int(int64(d.Each)).each(func(c *columns) bool {
			list = append(list, scanRun(c))
			return true
		})
		if err != nil {
			return err
		}
		_, err = bind(conn.Prep(dueLater)).int(stream).int(rule).int(d.At.UnixMicro()).one(func(c *columns) {
			if at := c.time(); next.IsZero() || at.Before(next) {
				next = at
			}
		})
		return err
	}
	const action = "listing due runs"
	if d.Rule != "" {
		err = r.readStreamAutomations(ctx, action, d.Ref, d.Rule, collect)
		return list, next, err
	}
	err = r.readAutomations(ctx, action, func(conn *connection) error {
		var stream, rule int64
		for {
			more, err := bind(conn.Prep(dueRule)).int(stream).int(rule).one(func(c *columns) { stream, rule = c.int(), c.int() })
			if err != nil || !more {
				return err
			}
			if err := collect(conn, stream, rule); err != nil {
				return err
			}
		}
	})
	return list, next, err
}

// Leases implements [store.Store].
func (r *Reader) Leases(ctx context.Context, before time.Time, limit int) (list []store.RuleRun, err error) {
	err = r.readAutomations(ctx, "listing expiring leases", func(conn *connection) error {
		return bind(conn.Prep(runQuery(conn, leasedRuns))).time(before).int(int64(limit)).each(func(c *columns) bool {
			list = append(list, scanRun(c))
			return true
		})
	})
	return list, err
}

// UnfinishedRuns implements [store.Store].
func (r *Reader) UnfinishedRuns(ctx context.Context) (list []store.Unfinished, err error) {
	err = r.readAutomations(ctx, "counting runs", func(conn *connection) error {
		return bind(conn.Prep(unfinishedRuns)).each(func(c *columns) bool {
			list = append(list, store.Unfinished{Space: c.text(), Name: c.text(), Rule: c.text(), Runs: c.uint()})
			return true
		})
	})
	return list, err
}
