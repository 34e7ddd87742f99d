package sqlite

import (
	"hearth/relay/store"
)

// checkRule checks that the rule's version is the next one and that the space has
// capacity.
func (r *automationOp) checkRule(t *transaction) error {
	if r.Rule == nil {
		return nil
	}
	newest, archived := uint64(0), true // a missing rule counts as archived
	key, found, err := t.ruleKey(r.Space, r.Rule.Name)
	if err != nil {
		return err
	}
	if found {
		r.rules[r.Rule.Name] = key
		_, err := bind(t.prep("SELECT version, archived FROM version WHERE rule = ? ORDER BY version DESC LIMIT 1")).int(key).
			one(func(c *columns) { newest, archived = c.uint(), c.bool() })
		if err != nil {
			return err
		}
	}
	switch {
	case !found && r.Rule.Archived:
		return &store.UnknownRuleError{Name: r.Rule.Name}
	case r.Rule.Version != newest+1:
		return r.stale("rule", r.Rule.Name)
	}
	if archived && !r.Rule.Archived && !r.batched {
		return t.checkRuleLimit(r.Space, 1)
	}
	return nil
}

// checkRuleLimit checks that the space can take n more rules. Rules are never deleted, so
// the highest key bounds their number and usually avoids the count.
func (t *transaction) checkRuleLimit(space string, n int) error {
	maxKey, inUse := 0, 0
	_, err := bind(t.prep("SELECT coalesce(max(key), 0) FROM rule")).one(func(c *columns) { maxKey = int(c.int()) })
	if err != nil || maxKey+n <= store.MaxRules {
		return err
	}
	_, err = bind(t.prep(countRules)).text(space).one(func(c *columns) { inUse = int(c.int()) })
	if err == nil && inUse+n > store.MaxRules {
		err = &store.TooManyRulesError{}
	}
	return err
}

// countRules counts the unarchived rules of a space.
const countRules = `SELECT count(*) FROM space p JOIN rule r ON r.space = p.key
	JOIN version v ON v.rule = r.key AND v.version = (SELECT max(version) FROM version WHERE rule = r.key)
	WHERE p.name = ? AND v.archived = 0`

func (r *automationOp) writeRule(t *transaction) error {
	if r.Rule == nil {
		return nil
	}
	if err := t.saveCursors(); err != nil {
		return err
	}
	space, err := t.spaceKey(r.Space)
	if err != nil {
		return err
	}
	key, found := r.rules[r.Rule.Name]
	if !found {
		if key, err = insertRule(t.w.queries, space, r.Rule.Name); err != nil {
			return err
		}
		r.rules[r.Rule.Name] = key
	}
	v := *r.Rule
	v.At = t.now
	return insertVersion(t.w.queries, space, key, v)
}

func insertRule(conn *connection, space int64, name string) (key int64, err error) {
	err = bind(conn.Prep("INSERT INTO rule (space, name) VALUES (?, ?)")).int(space).text(name).exec()
	return conn.LastInsertRowID(), err
}

func insertVersion(conn *connection, space, rule int64, v store.Rule) error {
	return bind(conn.Prep(`INSERT INTO version (space, rule, version, archived, spec, provenance, actor, reason, at)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`)).
		int(space).int(rule).uint(v.Version).bool(v.Archived).blob(v.Spec).blob(v.Provenance).blob(v.Actor).text(v.Reason).time(v.At).exec()
}

// progressRow is a rule's stored progress before an update.
type progressRow struct {
	key    int64
	exists bool // the rule has evaluated the stream before
	scopes int64
}

// checkProgress compares the stored progress of the stream and rules with the expected
// values.
func (r *automationOp) checkProgress(t *transaction) error {
	r.cursor = 0
	if r.Stream != nil || len(r.Rules) > 0 {
		_, err := bind(t.prep(findEvaluation)).int(r.stream.key).one(func(c *columns) { r.cursor = c.uint() })
		if err != nil {
			return err
		}
		r.saved = r.cursor
		r.cursor = max(r.saved, t.unsavedCursor(r.Ref))
	}
	if r.Stream != nil {
		if r.cursor != r.Stream.Was {
			return r.stale("stream", "")
		}
		r.cursor = r.Stream.Now
	}
	for _, p := range r.Rules {
		key, err := r.ruleKey(t, p.Rule)
		if err != nil {
			return err
		}
		var stored store.Progress
		m := progressRow{key: key}
		m.exists, err = bind(t.prep(`SELECT in_step, cursor, generation, definition, silent_through, scopes
			FROM progress WHERE stream = ? AND rule = ?`)).int(r.stream.key).int(key).
			one(func(c *columns) { stored, m.scopes = scanProgress(c), c.int() })
		if err != nil {
			return err
		}
		was := p.Was
		if stored.InStep {
			was.Cursor = stored.Cursor
		}
		if stored != was {
			return r.stale("rule", p.Rule)
		}
		r.progress = append(r.progress, m)
	}
	return nil
}

const findEvaluation = "SELECT cursor FROM evaluation WHERE stream = ?"

// scanProgress reads in_step, cursor, generation, definition and silent_through.
func scanProgress(c *columns) store.Progress {
	return store.Progress{
		InStep: c.bool(), Cursor: c.uint(), Generation: c.uint(), Definition: c.text(), SilentThrough: c.uint(),
	}
}

func (r *automationOp) writeProgress(t *transaction) error {
	for i, p := range r.Rules {
		m := r.progress[i]
		scopes, err := r.writeStates(t, m, p)
		if err != nil {
			return err
		}
		if p.Now.InStep {
			// A synced rule's row holds the shared cursor as of its last write.
			p.Was.Cursor = r.cursor
			p.Now.Cursor = r.cursor
		}
		if m.exists && scopes == m.scopes && p.Now == p.Was {
			continue
		}
		if err := putProgress(t.w.queries, r.stream.key, m.key, p.Now, scopes); err != nil {
			return err
		}
	}
	return nil
}

func putEvaluation(conn *connection, stream int64, cursor uint64) error {
	err := bind(conn.Prep("UPDATE evaluation SET cursor = ? WHERE stream = ?")).uint(cursor).int(stream).exec()
	if err != nil || conn.Changes() > 0 {
		return err
	}
	return bind(conn.Prep("INSERT INTO evaluation (cursor, stream) VALUES (?, ?)")).uint(cursor).int(stream).exec()
}

func putProgress(conn *connection, stream, rule int64, p store.Progress, scopes int64) error {
	put := func(query string) error {
		return bind(conn.Prep(query)).bool(p.InStep).uint(p.Cursor).uint(p.Generation).text(p.Definition).uint(p.SilentThrough).
			int(scopes).int(stream).int(rule).exec()
	}
	err := put(`UPDATE progress SET in_step = ?, cursor = ?, generation = ?, definition = ?, silent_through = ?, scopes = ?
		WHERE stream = ? AND rule = ?`)
	if err != nil || conn.Changes() > 0 {
		return err
	}
	return put(`INSERT INTO progress (in_step, cursor, generation, definition, silent_through, scopes, stream, rule)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?)`)
}

// writeStates updates a rule's states and returns the new number of scopes.
func (r *automationOp) writeStates(t *transaction, m progressRow, p store.RuleProgress) (scopes int64, err error) {
	scopes = m.scopes
	if p.DropStates {
		if err := bind(t.prep("DELETE FROM scope WHERE stream = ? AND rule = ?")).int(r.stream.key).int(m.key).exec(); err != nil {
			return 0, err
		}
		scopes = 0
	}
	for _, s := range p.States {
		if len(s.State) == 0 {
			err := bind(t.prep("DELETE FROM scope WHERE stream = ? AND rule = ? AND scope = ?")).int(r.stream.key).int(m.key).text(s.Scope).exec()
			if err != nil {
				return 0, err
			}
			scopes -= int64(t.w.conn.Changes())
			continue
		}
		added, err := putState(t.w.queries, r.stream.key, m.key, s)
		if err != nil {
			return 0, err
		}
		if added {
			scopes++
		}
	}
	return scopes, nil
}

// putState inserts or updates a state and reports whether it is new.
func putState(conn *connection, stream, rule int64, s store.ScopeState) (added bool, err error) {
	err = bind(conn.Prep("UPDATE scope SET deadline = ?, state = ? WHERE stream = ? AND rule = ? AND scope = ?")).
		time(s.Deadline).blob(s.State).int(stream).int(rule).text(s.Scope).exec()
	if err != nil || conn.Changes() > 0 {
		return false, err
	}
	return true, bind(conn.Prep("INSERT INTO scope (stream, rule, scope, deadline, state) VALUES (?, ?, ?, ?, ?)")).
		int(stream).int(rule).text(s.Scope).time(s.Deadline).blob(s.State).exec()
}
