package sqlite

import (
	"slices"

	"hearth/relay/store"
)

// takeAutomations gives each stream that a backup has extended the state of its rules from that
// backup, as a restore does. The rules have fired for those events already.
func (j *repairJob) takeAutomations() error {
	for _, s := range j.sortedStreams() {
		if s.backedUp == nil || !s.backedUp.ahead || s.Head < s.backedUp.Head {
			continue
		}

		seenAll, err := j.exists("SELECT 1 FROM evaluation WHERE stream = ? AND cursor >= ?", s.key, s.backedUp.Head)
		if err == nil && !seenAll {
			err = j.replaceAutomations(s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (j *repairJob) replaceAutomations(s *salvagedStream) error {
	// The unfinished runs that the backup lacks had finished by then.
	for _, rows := range []string{"evaluation WHERE", "progress WHERE", "scope WHERE", "letter WHERE", "firing WHERE " + statusNotOver + " AND"} {
		if err := j.exec("DELETE FROM "+rows+" stream = ?", s.key); err != nil {
			return err
		}
	}

	// It adds the lost rules, which then go with their rows.
	l := &Loader{conn: j.conn.Conn, stmts: j.stmts, queries: j.conn, key: s.key, ended: &s.Stream}
	for _, record := range s.backedUp.automations {
		err := l.automationRecord(record)
		if err != nil && !isRejected(err) { // the database has a run as finished
			return err
		}
	}
	return j.exec("DELETE FROM rule WHERE key NOT IN (SELECT rule FROM version)")
}

// latestVersions selects the latest version v of each rule that is not archived.
const latestVersions = "version v WHERE v.archived = 0 AND v.version = (SELECT max(version) FROM version WHERE rule = v.rule)"

// nameStateRules reports the state rules that may miss the end of a state.
func (j *repairJob) nameStateRules() error {
	unknown := j.lostCommits || j.rolledBack || j.damaged["scope"] || j.damaged["firing"]
	var cut []int64
	for _, s := range j.streams {
		if !s.complete {
			cut = append(cut, s.key)
		}
	}

	// Each row is a stream in which the rule has a state or a run that may be lost.
	const atRisk = `SELECT stream, 0 FROM scope WHERE rule = ?1
		UNION SELECT stream, ` + lostCheckpoint + ` FROM firing WHERE rule = ?1 AND ` + statusNotOver

	return j.each("SELECT v.rule, (SELECT name FROM rule WHERE key = v.rule), v.spec FROM "+latestVersions, func(c *columns) error {
		rule := c.int()
		name := c.text()
		if !j.FiresEnds(c.blob()) {
			return nil
		}

		affected := unknown
		err := j.each(atRisk, func(c *columns) error {
			stream := c.int()
			affected = affected || c.bool() || slices.Contains(cut, stream)
			return nil
		}, rule)
		if affected {
			j.report.StateRules = append(j.report.StateRules, name)
		}
		return err
	})
}

// scopeCount is the number of scopes of a row of progress.
const scopeCount = "(SELECT count(*) FROM scope c WHERE c.stream = progress.stream AND c.rule = progress.rule)"

// mendProgress makes the rules rebuild their lost state, and lowers their cursors to the heads.
//
// A rule with [store.LostDefinition] gets its state back from the engine. With a cursor of 0,
// it replays the stream up to silent_through. After a cut, its cursor is the head: its scopes know
// what has fired in the lost events, and the remaining events do not.
func (j *repairJob) mendProgress() error {
	lostProgress := j.damaged["progress"]
	for _, s := range j.streams {
		if s.Kind != store.Events {
			continue
		}

		if lostProgress {
			if err := j.addLostProgress(s); err != nil {
				return err
			}
		}
		if err := j.resetProgress(s); err != nil {
			return err
		}
		if err := j.forgetLostCommands(s); err != nil {
			return err
		}
	}

	return j.execAll(
		"UPDATE evaluation SET cursor = min(cursor, "+streamHead+")",
		"DELETE FROM scope WHERE NOT EXISTS (SELECT 1 FROM progress p WHERE p.stream = scope.stream AND p.rule = scope.rule)",
		"UPDATE progress SET scopes = "+scopeCount,
	)
}

// addLostProgress gives each rule that lists a stream a row, or it would fire for its old events
// again. Run IDs depend on the generation, so that must be new: each generation began with an
// event, so none exceeds the earlier head.
func (j *repairJob) addLostProgress(s *salvagedStream) error {
	var cursor uint64
	if !s.complete {
		cursor = s.Head
	}

	const insert = `INSERT OR IGNORE INTO progress (stream, rule, in_step, cursor, generation, definition, silent_through, scopes)
		SELECT s.key, v.rule, 0, ?, ?, ?, s.head, 0 FROM stream s, ` + latestVersions + `
		AND s.key = ? AND v.space = s.space AND s.name IN (SELECT value FROM json_each(` + specJSON + `, '$.streams'))`
	return j.exec(insert, cursor, s.before, store.LostDefinition, s.key)
}

// planResets returns the new progress of each rule whose state is damaged or past the head, by the rule's key.
func (j *repairJob) planResets(s *salvagedStream) (map[int64]store.Progress, error) {
	const query = `SELECT rule, definition, max(progress.cursor, silent_through, iif(in_step, ifnull(e.cursor, 0), 0)),
		in_step AND e.cursor IS NULL, scopes, ` + scopeCount + ` FROM progress LEFT JOIN evaluation e USING (stream) WHERE stream = ?`

	resets := make(map[int64]store.Progress)
	err := j.each(query, func(c *columns) error {
		rule := c.int()
		retired := c.text() == store.RetiredDefinition
		evaluated := c.uint() // the last position that the rule may have fired for
		lacksSharedCursor := c.bool()
		wantScopes := c.int()
		haveScopes := c.int()

		pastHead := evaluated > s.Head || lacksSharedCursor && j.damaged["evaluation"]
		lostScopes := haveScopes != wantScopes || wantScopes > 0 && j.damaged["scope"]
		if !pastHead && !lostScopes {
			return nil
		}

		p := store.Progress{Definition: store.LostDefinition, SilentThrough: evaluated}
		if pastHead || retired {
			p.SilentThrough = s.Head
		}
		if pastHead && !s.complete {
			p.Cursor = s.Head
		}
		resets[rule] = p
		return nil
	}, s.key)
	return resets, err
}

func (j *repairJob) resetProgress(s *salvagedStream) error {
	resets, err := j.planResets(s)
	if err != nil || len(resets) == 0 {
		return err
	}

	const update = "UPDATE progress SET in_step = 0, definition = ?, cursor = ?, silent_through = ? WHERE stream = ? AND rule = ?"
	for rule, p := range resets {
		if err := j.exec(update, p.Definition, p.Cursor, p.SilentThrough, s.key, rule); err != nil {
			return err
		}
	}

	j.damaged["progress"] = true
	j.lostBesides = j.lostBesides || s.complete
	if s.complete || !j.damaged["scope"] {
		return nil
	}
	return j.addActiveScopes(s)
}

// addActiveScopes restores the lost scopes of a stream whose last run has started a state. After a
// cut, the log may no longer show that start.
func (j *repairJob) addActiveScopes(s *salvagedStream) error {
	const starts = `SELECT f.rule, f.scope_key, json(CAST(f.scope AS TEXT)), f.seq, f.created_at FROM firing f JOIN progress p USING (stream, rule)
		WHERE f.stream = ? AND p.definition = ? AND f.active AND json_valid(CAST(f.scope AS TEXT))
		AND f.number = (SELECT max(number) FROM firing l WHERE l.stream = f.stream AND l.rule = f.rule AND l.scope_key = f.scope_key)`

	return j.each(starts, func(c *columns) error {
		rule := c.int()
		scopeKey := c.text()
		state := store.ActiveState(c.text(), c.uint(), c.int())
		return j.exec("INSERT OR IGNORE INTO scope VALUES (?, ?, ?, 0, ?)", s.key, rule, scopeKey, state)
	}, s.key, store.LostDefinition)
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
