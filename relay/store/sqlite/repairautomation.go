package sqlite

import (
	"zombiezen.com/go/sqlite"

	"hearth/internal/clock"
	"hearth/relay/store"
)

// Conditions and values for a row that refers to other tables.
const (
	withoutSpace  = "space NOT IN (SELECT key FROM space)"
	withoutStream = "stream NOT IN (SELECT key FROM stream)"
	withoutOwner  = withoutStream + " OR rule NOT IN (SELECT key FROM rule)"
	withoutRun    = "run NOT IN (SELECT number FROM firing)"
	streamHead    = "(SELECT s.head FROM stream s WHERE s.key = stream)"
)

// dropOrphans deletes the rows that belong to something that is lost.
func (j *repairJob) dropOrphans() error {
	for _, o := range []struct{ table, condition string }{
		{"event_type", withoutSpace},
		{"schedule", withoutSpace},
		{"tick", "schedule NOT IN (SELECT key FROM schedule)"},
		{"evaluation", withoutStream},
		{"progress", withoutOwner},
		{"firing", withoutOwner},
		{"letter", withoutOwner},
		{"attempt", withoutRun},
	} {
		if err := j.dropRows(o.table, o.condition); err != nil {
			return err
		}
	}

	// A table cannot have lost rows if nothing could own them.
	for table, owner := range map[string]string{"tick": "schedule", "attempt": "firing", "progress": "rule"} {
		used, err := j.exists("SELECT 1 FROM " + owner)
		if err != nil {
			return err
		}
		j.damaged[table] = j.damaged[table] && used
	}
	return j.exec("DELETE FROM checkpoint WHERE " + withoutRun)
}

// dropRevivedRuns deletes the unfinished runs that an index lists as finished. Their status is
// altered, and they must not run again.
func (j *repairJob) dropRevivedRuns() error {
	_, err := j.old.query("SELECT number, updated_at FROM firing INDEXED BY firing_over WHERE status > 3", func(row *sqlite.Stmt) error {
		return j.dropRows("firing", "number = ? AND updated_at = ? AND status < 4", row.ColumnInt64(0), row.ColumnInt64(1))
	})
	return err
}

// mendRuns cancels the runs whose events or checkpoints are lost, and restores the invariants of
// the other runs.
func (j *repairJob) mendRuns() (err error) {
	const lostCheckpoint = "checkpoints > 0 AND number NOT IN (SELECT run FROM checkpoint)"
	j.damaged["checkpoint"], err = j.exists("SELECT 1 FROM firing WHERE " + lostCheckpoint)
	if err != nil {
		return err
	}

	now := clock.Now().UnixMicro()
	const doomed = "status < 4 AND (seq > " + streamHead + " OR " + lostCheckpoint + ")"
	if err := j.exec("UPDATE attempt SET ended = ? WHERE ended = 0 AND run IN (SELECT number FROM firing WHERE "+doomed+")", now); err != nil {
		return err
	}
	err = j.exec(`UPDATE firing SET status = 6, held = 0, due = NULL, lease = 0, epoch = epoch + 1, updated_at = ?,
		error = 'its data was lost in a repair of the database' WHERE `+doomed, now)
	if err != nil {
		return err
	}
	if j.conn.Changes() > 0 {
		j.reportLoss("Unfinished runs whose events or checkpoints are lost are cancelled.")
	}

	err = j.dropRows("letter", "seq > "+streamHead+` OR run IS NOT NULL
		AND NOT EXISTS (SELECT 1 FROM firing f WHERE f.stream = letter.stream AND f.id = letter.run AND f.status = 3)`)
	if err != nil {
		return err
	}

	err = j.execAll(
		"UPDATE firing SET checkpoints = 0, step = '' WHERE "+lostCheckpoint,
		"UPDATE firing SET due = next_at WHERE status IN (0, 2) AND held = 0 AND ordered = 0",
		`INSERT INTO attempt SELECT number, (SELECT ifnull(max(a.number), 0) + 1 FROM attempt a WHERE a.run = f.number), updated_at, 0, '', ''
			FROM firing f WHERE status = 1 AND NOT EXISTS (SELECT 1 FROM attempt a WHERE a.run = f.number AND a.ended = 0)`,
		`INSERT INTO letter (stream, rule, seq, run, error, reason, at) SELECT stream, rule, seq, id, error, reason, updated_at
			FROM firing f WHERE status = 3 AND NOT EXISTS (SELECT 1 FROM letter l WHERE l.stream = f.stream AND l.run = f.id)`,
	)
	if err != nil {
		return err
	}

	return j.each("SELECT DISTINCT stream, rule, scope_key FROM firing WHERE ordered = 1 AND status < 3", func(c *columns) error {
		stream := c.int()
		queue := scopeQueue{rule: c.int(), scope: c.text()}
		return queue.scheduleNext(j.conn, stream)
	})
}

// addLostProgress gives each rule that lists stream ?1 a row, or it would fire for its old events
// again. Run IDs depend on the generation, so that must be new: each generation began with an
// event, so none exceeds the earlier head, ?2.
const addLostProgress = `INSERT OR IGNORE INTO progress
	SELECT s.key, v.rule, 0, 0, ?2, '', s.head, 0 FROM stream s JOIN version v USING (space), json_each(` + specJSON + `, '$.streams') listed
	WHERE s.key = ?1 AND listed.value = s.name AND v.archived = 0 AND v.version = (SELECT max(version) FROM version WHERE rule = v.rule)`

// evaluatedThrough is the last position that a rule may have fired for. Without the shared
// cursor, it is past any head.
const evaluatedThrough = `max(cursor, silent_through,
	iif(in_step, ifnull((SELECT e.cursor FROM evaluation e WHERE e.stream = progress.stream), ?2 * 0x7fffffffffffffff), 0))`

// resetProgress clears the definition of each rule in stream ?1 whose state is damaged or past the
// head. The engine then rebuilds the state. ?2 and ?3 say that cursors and scopes may be lost.
const resetProgress = `UPDATE progress SET definition = '', in_step = 0, cursor = 0, scopes = 0,
		silent_through = iif(definition = 'out of use', ` + streamHead + `, min(` + evaluatedThrough + `, ` + streamHead + `))
	WHERE stream = ?1 AND (` + evaluatedThrough + ` > ` + streamHead + ` OR ?3 AND scopes > 0
		OR scopes <> (SELECT count(*) FROM scope c WHERE c.stream = progress.stream AND c.rule = progress.rule))`

// mendProgress makes the rules rebuild their lost state, and lowers their cursors to the heads.
func (j *repairJob) mendProgress() error {
	reset := false
	for _, s := range j.streams {
		if s.Kind != store.Events {
			continue
		}

		if j.damaged["progress"] {
			if err := j.exec(addLostProgress, s.key, s.before); err != nil {
				return err
			}
		}

		if err := j.exec(resetProgress, s.key, j.damaged["evaluation"], j.damaged["scope"]); err != nil {
			return err
		}
		reset = reset || j.conn.Changes() > 0

		if err := j.forgetLostCommands(s); err != nil {
			return err
		}
	}

	j.damaged["progress"] = j.damaged["progress"] || reset
	return j.execAll(
		"UPDATE evaluation SET cursor = min(cursor, "+streamHead+")",
		"DELETE FROM scope WHERE NOT EXISTS (SELECT 1 FROM progress p WHERE p.stream = scope.stream AND p.rule = scope.rule AND p.definition <> '')",
	)
}

// forgetLostCommands deletes the results that are not older than the cut of a stream. They name
// no stream, and would acknowledge a repeated command whose event is lost.
func (j *repairJob) forgetLostCommands(s *salvagedStream) error {
	if s.complete {
		return nil
	}

	since := s.WrittenAt
	if s.Head == 0 {
		since = s.CreatedAt
	}
	return j.dropRows("command", "at >= ?", since.UnixMilli())
}
