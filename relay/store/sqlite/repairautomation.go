package sqlite

import (
	"slices"

	"zombiezen.com/go/sqlite"

	"hearth/internal/base/clock"
)

// Conditions and values for a row that refers to other tables.
const (
	withoutSpace  = "space NOT IN (SELECT key FROM space)"
	withoutStream = "stream NOT IN (SELECT key FROM stream)"
	withoutOwner  = withoutStream + " OR rule NOT IN (SELECT key FROM rule)"
	withoutRun    = "run NOT IN (SELECT number FROM firing)"
	streamHead    = "(SELECT s.head FROM stream s WHERE s.key = stream)"

	lostCheckpoint = "checkpoints > 0 AND number NOT IN (SELECT run FROM checkpoint)"
)

// mendAutomations makes the runs and the state of the rules fit the streams and rules that are
// left, and completes the list of losses.
func (j *repairJob) mendAutomations() error {
	for _, step := range []func() error{j.takeAutomations, j.dropRevivedRuns, j.settleDamage, j.nameStateRules} {
		if err := step(); err != nil {
			return err
		}
	}

	j.reportDamagedLog()

	// The later steps lose only what belongs to the entries of a cut.
	j.lostBesides = j.hasLostRows() || len(j.report.OtherLosses)+len(j.lostRules) > 0

	for _, step := range []func() error{j.dropOrphans, j.mendRuns, j.mendProgress} {
		if err := step(); err != nil {
			return err
		}
	}

	j.reportDamagedTables()
	slices.Sort(j.report.StateRules)
	j.report.StateRules = slices.Compact(j.report.StateRules)
	if !j.report.Loses() {
		j.report.StateRules = nil
	}
	return nil
}

// settleDamage corrects which tables count as damaged, from the rows that refer to them.
func (j *repairJob) settleDamage() (err error) {
	// A table cannot have lost rows if nothing could own them.
	for table, owner := range map[string]string{"tick": "schedule", "attempt": "firing", "progress": "rule"} {
		used, err := j.exists("SELECT 1 FROM " + owner)
		if err != nil {
			return err
		}
		j.damaged[table] = j.damaged[table] && used
	}

	j.damaged["checkpoint"], err = j.exists("SELECT 1 FROM firing WHERE " + lostCheckpoint)
	return err
}

// dropOrphans deletes the rows that belong to something that is lost.
func (j *repairJob) dropOrphans() error {
	for _, o := range []struct{ table, condition string }{
		{"event_type", withoutSpace},
		{"schedule", withoutSpace},
		{"evaluation", withoutStream},
		{"firing", withoutOwner},
		{"letter", withoutOwner},
	} {
		if err := j.dropRows(o.table, o.condition); err != nil {
			return err
		}
	}

	// These rows mean nothing without their owner, so they are no further loss.
	return j.execAll(
		"DELETE FROM tick WHERE schedule NOT IN (SELECT key FROM schedule)",
		"DELETE FROM progress WHERE "+withoutOwner,
		"DELETE FROM attempt WHERE "+withoutRun,
		"DELETE FROM checkpoint WHERE "+withoutRun,
	)
}

// dropRevivedRuns deletes the unfinished runs that an index lists as finished. Their status is
// altered, and they must not run again.
func (j *repairJob) dropRevivedRuns() error {
	_, err := j.old.query("SELECT number, updated_at FROM firing INDEXED BY firing_over WHERE "+statusOver, func(row *sqlite.Stmt) error {
		return j.dropRows("firing", "number = ? AND updated_at = ? AND "+statusNotOver, row.ColumnInt64(0), row.ColumnInt64(1))
	})
	return err
}

// mendRuns cancels the runs whose events or checkpoints are lost, and restores the invariants of
// the other runs.
func (j *repairJob) mendRuns() error {
	now := clock.Now().UnixMicro()
	const doomed = statusNotOver + " AND (seq > " + streamHead + " OR " + lostCheckpoint + ")"
	if err := j.exec("UPDATE attempt SET ended = ? WHERE ended = 0 AND run IN (SELECT number FROM firing WHERE "+doomed+")", now); err != nil {
		return err
	}
	err := j.exec(`UPDATE firing SET `+statusCancelled+`, held = 0, due = NULL, lease = 0, epoch = epoch + 1, updated_at = ?,
		error = 'its data was lost in a repair of the database' WHERE `+doomed, now)
	if err != nil {
		return err
	}
	if j.conn.Changes() > 0 {
		j.reportLoss("Unfinished runs whose events or checkpoints are lost are cancelled.")
	}

	err = j.dropRows("letter", "seq > "+streamHead+` OR run IS NOT NULL
		AND NOT EXISTS (SELECT 1 FROM firing f WHERE f.stream = letter.stream AND f.id = letter.run AND f.`+statusDeadLettered+`)`)
	if err != nil {
		return err
	}

	err = j.execAll(
		"UPDATE firing SET checkpoints = 0, step = '' WHERE "+lostCheckpoint,
		"UPDATE firing SET due = next_at WHERE "+statusWaiting+" AND held = 0 AND ordered = 0",
		`INSERT INTO attempt SELECT number, (SELECT ifnull(max(a.number), 0) + 1 FROM attempt a WHERE a.run = f.number), updated_at, 0, '', ''
			FROM firing f WHERE `+statusRunning+` AND NOT EXISTS (SELECT 1 FROM attempt a WHERE a.run = f.number AND a.ended = 0)`,
		`INSERT INTO letter (stream, rule, seq, run, error, reason, at) SELECT stream, rule, seq, id, error, reason, updated_at
			FROM firing f WHERE `+statusDeadLettered+` AND NOT EXISTS (SELECT 1 FROM letter l WHERE l.stream = f.stream AND l.run = f.id)`,
	)
	if err != nil {
		return err
	}

	return j.each("SELECT DISTINCT stream, rule, scope_key FROM firing WHERE ordered = 1 AND "+statusUnfinished, func(c *columns) error {
		stream := c.int()
		queue := scopeQueue{rule: c.int(), scope: c.text()}
		return queue.scheduleNext(j.conn, stream)
	})
}
