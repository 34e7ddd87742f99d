package sqlite

import (
	"context"
	"errors"

	"hearth/relay/store"
)

// AutomationRecords implements [store.Store].
func (r *Reader) AutomationRecords(ctx context.Context, ref store.Ref) (stream store.Stream, list []store.AutomationRecord, err error) {
	unsaved := r.cursors.position(ref)
	err = r.read(ctx, func(conn *connection) error {
		f, err := r.find(conn, ref)
		stream = f.Stream
		if err != nil || !conn.hasVersion(automationsVersion) {
			return err
		}
		list, err = automationRecords(conn, f.key, unsaved)
		return wrapIfError("reading automation state", err)
	})
	return stream, list, err
}

// automationRecords lists the automation state of a stream.
func automationRecords(conn *connection, stream int64, unsavedCursor uint64) (list []store.AutomationRecord, err error) {
	each := func(query string, f func(c *columns) store.AutomationRecord) {
		if err != nil {
			return
		}
		err = bind(conn.Prep(query)).int(stream).each(func(c *columns) bool {
			list = append(list, f(c))
			return true
		})
	}

	each(findEvaluation, func(c *columns) store.AutomationRecord {
		return store.AutomationRecord{Evaluated: &store.Evaluated{Cursor: max(c.uint(), unsavedCursor)}}
	})
	if len(list) == 0 && unsavedCursor > 0 {
		list = append(list, store.AutomationRecord{Evaluated: &store.Evaluated{Cursor: unsavedCursor}})
	}
	each(`SELECT r.name, p.in_step, p.cursor, p.generation, p.definition, p.silent_through
		FROM progress p JOIN rule r ON r.key = p.rule WHERE p.stream = ? ORDER BY p.rule`, func(c *columns) store.AutomationRecord {
		return store.AutomationRecord{Progress: &store.ProgressRecord{Rule: c.text(), Progress: scanProgress(c)}}
	})
	each("SELECT r.name, s.scope, s.deadline, s.state FROM scope s JOIN rule r ON r.key = s.rule WHERE s.stream = ? ORDER BY s.rule, s.scope",
		func(c *columns) store.AutomationRecord {
			return store.AutomationRecord{State: &store.StateRecord{Rule: c.text(), ScopeState: scanState(c)}}
		})
	first := len(list)
	each(runQuery(conn, backupRuns), func(c *columns) store.AutomationRecord {
		run := scanRun(c)
		return store.AutomationRecord{Run: &run}
	})
	for _, c := range list[first:] {
		if err == nil {
			err = readRunDetails(conn, c.Run, -1)
		}
	}

	each(`SELECT l.number, r.name, l.seq, coalesce(l.run, ''), l.error, l.reason, l.at
		FROM letter l JOIN rule r ON r.key = l.rule WHERE l.stream = ? ORDER BY l.number`, func(c *columns) store.AutomationRecord {
		l := scanDeadLetter(c)
		return store.AutomationRecord{DeadLetter: &l}
	})
	return list, err
}

// backupRuns selects the unfinished and dead-lettered runs of a stream.
const backupRuns = selectRuns + "INDEXED BY firing_with_status" + joinRuns +
	"WHERE f.stream = ? AND f." + statusNotSucceeded + " AND f." + statusNotOver + " ORDER BY f.number"

// Automation writes one record of automation state. A stream's records follow its End, in
// order. Rules and schedules follow all streams, with rule versions ascending. Unfinished
// runs are held, because they may have continued after the backup.
func (l *Loader) Automation(c store.AutomationRecord) error {
	if err := l.begin(); err != nil {
		return err
	}
	if err := l.automationRecord(c); err != nil {
		return wrapError("loading automation state", err)
	}
	if l.left <= 0 {
		return l.commit()
	}
	return nil
}

func (l *Loader) automationRecord(c store.AutomationRecord) (err error) {
	defer recoverPrepareError(&err)

	switch {
	case c.Rule != nil:
		return l.rule(*c.Rule)
	case c.Schedule != nil:
		return l.schedule(*c.Schedule)
	case l.ended == nil:
		return errors.New("record does not follow a stream")
	case c.Evaluated != nil:
		return putEvaluation(l.queries, l.key, c.Evaluated.Cursor)
	case c.Progress != nil:
		_, rule, err := l.ruleKey(l.ended.Space, c.Progress.Rule)
		if err != nil {
			return err
		}
		return putProgress(l.queries, l.key, rule, c.Progress.Progress, 0)
	case c.State != nil:
		return l.state(*c.State)
	case c.Run != nil:
		return l.run(*c.Run)
	case c.DeadLetter != nil:
		_, rule, err := l.ruleKey(l.ended.Space, c.DeadLetter.Rule)
		if err != nil {
			return err
		}
		return insertDeadLetter(l.queries, l.key, rule, *c.DeadLetter)
	default:
		return errors.New("empty record")
	}
}

// ruleKey returns the keys of a space and a rule, creating both if needed. The rule's
// versions are loaded later.
func (l *Loader) ruleKey(space, name string) (spaceID, key int64, err error) {
	if spaceID, err = spaceKey(l.stmts.addSpace, l.queries, space, 0); err != nil {
		return 0, 0, err
	}
	found, err := bind(l.queries.Prep("SELECT key FROM rule WHERE space = ? AND name = ?")).int(spaceID).text(name).one(func(c *columns) { key = c.int() })
	if err != nil || found {
		return spaceID, key, err
	}
	key, err = insertRule(l.queries, spaceID, name)
	return spaceID, key, err
}

func (l *Loader) rule(v store.Rule) error {
	spaceID, key, err := l.ruleKey(v.Space, v.Name)
	if err != nil {
		return err
	}
	l.left -= len(v.Spec)
	return insertVersion(l.queries, spaceID, key, v)
}

func (l *Loader) schedule(s store.Schedule) error {
	spaceID, err := spaceKey(l.stmts.addSpace, l.queries, s.Space, 0)
	if err != nil {
		return err
	}

	key, err := insertSchedule(l.queries, spaceID, s)
	if err != nil {
		return err
	}

	l.left -= len(s.Spec)
	for stream, at := range s.Ticks {
		if err := putTick(l.queries, key, stream, at); err != nil {
			return err
		}
	}
	return nil
}

func (l *Loader) state(s store.StateRecord) error {
	_, rule, err := l.ruleKey(l.ended.Space, s.Rule)
	if err != nil {
		return err
	}
	l.left -= len(s.State)
	if _, err := putState(l.queries, l.key, rule, s.ScopeState); err != nil {
		return err
	}
	return bind(l.queries.Prep("UPDATE progress SET scopes = scopes + 1 WHERE stream = ? AND rule = ?")).int(l.key).int(rule).exec()
}

func (l *Loader) run(n store.RuleRun) error {
	_, rule, err := l.ruleKey(l.ended.Space, n.Rule)
	if err != nil {
		return err
	}

	n.Held = n.Status.Unfinished()
	number, err := insertRun(l.queries, l.key, rule, n)
	if err != nil {
		return err
	}

	l.left -= len(n.Checkpoint) + len(n.Output)
	if n.Checkpoints > 0 {
		if err := putCheckpoint(l.queries, number, n.Checkpoint); err != nil {
			return err
		}
	}

	return writeAttempts(l.queries, number, 0, n.Attempts)
}
