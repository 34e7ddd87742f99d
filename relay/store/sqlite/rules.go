package sqlite

import (
	"cmp"
	"context"
	"math"
	"time"

	"hearth/relay/store"
)

const ruleColumns = "p.name, r.name, v.version, v.archived, v.spec, v.provenance, v.actor, v.reason, v.at"

func scanRule(c *columns) store.Rule {
	return store.Rule{
		Space: c.text(), Name: c.text(), Version: c.uint(), Archived: c.bool(), Spec: c.blob(), Provenance: c.blob(), Actor: c.blob(),
		Reason: c.text(), At: c.time(),
	}
}

// Rules implements [store.Store].
func (r *Reader) Rules(ctx context.Context, space string) (list []store.Rule, revision uint64, err error) {
	err = r.readAutomations(ctx, "listing rules", func(conn *connection) error {
		err := bind(conn.Prep(`SELECT ` + ruleColumns + ` FROM space p JOIN rule r ON r.space = p.key
			JOIN version v ON v.rule = r.key AND v.version = (SELECT max(version) FROM version WHERE rule = r.key)
			WHERE ? IN (p.name, '') ORDER BY p.name, r.name`)).text(space).each(func(c *columns) bool {
			list = append(list, scanRule(c))
			return true
		})
		if err != nil {
			return err
		}
		if space == "" {
			_, err = bind(conn.Prep("SELECT coalesce(max(id), 0) FROM version")).one(func(c *columns) { revision = c.uint() })
			return err
		}
		_, err = bind(conn.Prep(findRevision)).text(space).one(func(c *columns) { revision = c.uint() })
		return err
	})
	return list, revision, err
}

// RulesSince implements [store.Store].
func (r *Reader) RulesSince(ctx context.Context, space string, since uint64) (list []store.Rule, revision uint64, err error) {
	err = r.readAutomations(ctx, "listing changed rules", func(conn *connection) error {
		err := bind(conn.Prep(`SELECT ` + ruleColumns + ` FROM space p
			CROSS JOIN version v INDEXED BY version_of_space ON v.space = p.key CROSS JOIN rule r ON r.key = v.rule
			WHERE p.name = ? AND v.id > ? AND v.version = (SELECT max(version) FROM version WHERE rule = r.key)
			ORDER BY r.name`)).text(space).uint(since).each(func(c *columns) bool {
			list = append(list, scanRule(c))
			return true
		})
		if err != nil {
			return err
		}

		_, err = bind(conn.Prep(findRevision)).text(space).one(func(c *columns) { revision = c.uint() })
		return err
	})
	return list, revision, err
}

// RuleHistory implements [store.Store].
func (r *Reader) RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) (list []store.Rule, err error) {
	err = r.readAutomations(ctx, "reading rule history", func(conn *connection) error {
		found, err := bind(conn.Prep("SELECT 1 FROM space p JOIN rule r ON r.space = p.key WHERE p.name = ? AND r.name = ?")).
			text(space).text(rule).one(func(*columns) {})
		if err != nil {
			return err
		}
		if !found {
			return &store.UnknownRuleError{Name: rule}
		}
		return bind(conn.Prep(`SELECT ` + ruleColumns + ` FROM space p JOIN rule r ON r.space = p.key JOIN version v ON v.rule = r.key
			WHERE p.name = ? AND r.name = ? AND v.version < ? ORDER BY v.version DESC LIMIT ?+0`)).
			text(space).text(rule).int(upperBound(before)).int(int64(limit)).each(func(c *columns) bool {
			list = append(list, scanRule(c))
			return true
		})
	})
	return list, err
}

// readAutomations runs f on a snapshot. It does nothing if the schema predates
// automations.
func (r *Reader) readAutomations(ctx context.Context, action string, f func(*connection) error) error {
	return r.readSince(ctx, automationsVersion, func(conn *connection) error {
		err := f(conn)
		if isRefusal(err) {
			return err
		}
		return wrapIfError(action, err)
	})
}

// readStreamAutomations calls f with the keys of a stream and a rule; an empty rule name
// gives key 0. It does nothing if either does not exist.
func (r *Reader) readStreamAutomations(ctx context.Context, action string, ref store.Ref, rule string, f func(conn *connection, stream, rule int64) error) error {
	return r.readAutomations(ctx, action, func(conn *connection) error {
		var stream, key int64
		found, err := bind(conn.Prep("SELECT s.key FROM space p JOIN stream s ON s.space = p.key WHERE p.name = ? AND s.name = ? AND s.head > 0")).
			text(ref.Space).text(ref.Name).one(func(c *columns) { stream = c.int() })
		if err != nil || !found {
			return err
		}
		if rule != "" {
			found, err := bind(conn.Prep("SELECT r.key FROM space p JOIN rule r ON r.space = p.key WHERE p.name = ? AND r.name = ?")).
				text(ref.Space).text(rule).one(func(c *columns) { key = c.int() })
			if err != nil || !found {
				return err
			}
		}
		return f(conn, stream, key)
	})
}

// upperBound converts an exclusive bound for SQL, where 0 means unbounded.
func upperBound(before uint64) int64 {
	if before == 0 {
		return math.MaxInt64
	}
	return int64(min(before, math.MaxInt64))
}

// Standing implements [store.Store].
func (r *Reader) Standing(ctx context.Context, ref store.Ref) (store.Standing, error) {
	return r.StandingOf(ctx, ref, "")
}

// StandingOf implements [store.Store].
func (r *Reader) StandingOf(ctx context.Context, ref store.Ref, rule string) (status store.Standing, err error) {
	unsaved := r.cursors.position(ref)
	err = r.readStreamAutomations(ctx, "reading evaluation status", ref, rule, func(conn *connection, stream, first int64) error {
		last := cmp.Or(first, math.MaxInt64) // of the rules' keys

		_, err := bind(conn.Prep("SELECT s.head, coalesce(e.cursor, 0) FROM stream s LEFT JOIN evaluation e ON e.stream = s.key WHERE s.key = ?")).
			int(stream).one(func(c *columns) { status.Head, status.Cursor = c.uint(), c.uint() })
		if err != nil {
			return err
		}
		status.Cursor = max(status.Cursor, unsaved)
		at := make(map[int64]int) // index in Rules by rule key
		err = bind(conn.Prep(`SELECT p.rule, r.name, p.in_step, p.cursor, p.generation, p.definition, p.silent_through,
			p.scopes - (SELECT count(*) FROM scope WHERE stream = p.stream AND rule = p.rule AND ` + isPage + `)
			FROM progress p JOIN rule r ON r.key = p.rule WHERE p.stream = ? AND p.rule BETWEEN ? AND ?
			ORDER BY r.name`)).int(stream).int(first).int(last).each(func(c *columns) bool {
			at[c.int()] = len(status.Rules)
			s := store.RuleStanding{Rule: c.text(), Progress: scanProgress(c), Scopes: int(c.int())}
			if s.InStep {
				s.Cursor = status.Cursor
			}
			status.Rules = append(status.Rules, s)
			return true
		})
		if err != nil {
			return err
		}
		return fillRuleStats(conn, stream, first, last, at, status.Rules)
	})
	return status, err
}

// Progress implements [store.Store].
func (r *Reader) Progress(ctx context.Context, ref store.Ref, rule string) (p store.Progress, found bool, err error) {
	err = r.readStreamAutomations(ctx, "reading rule progress", ref, rule, func(conn *connection, stream, key int64) (err error) {
		found, err = bind(conn.Prep("SELECT in_step, cursor, generation, definition, silent_through FROM progress WHERE stream = ? AND rule = ?")).
			int(stream).int(key).one(func(c *columns) { p = scanProgress(c) })
		return err
	})
	return p, found, err
}

// fillRuleStats sets the dead letter count, run counts and last firing of the rules with keys from first to last.
func fillRuleStats(conn *connection, stream, first, last int64, at map[int64]int, list []store.RuleStanding) error {
	statusOf := func(rule int64) *store.RuleStanding {
		if i, ok := at[rule]; ok {
			return &list[i]
		}
		return new(store.RuleStanding) // discarded: the rule has no progress row
	}
	err := bind(conn.Prep("SELECT rule, count(*) FROM letter INDEXED BY letter_of_rule WHERE stream = ? AND rule BETWEEN ? AND ? GROUP BY rule")).
		int(stream).int(first).int(last).each(func(c *columns) bool {
		s := statusOf(c.int())
		s.DeadLetters = int(c.int())
		return true
	})
	if err != nil {
		return err
	}
	err = bind(conn.Prep(`SELECT rule, status, count(*) FROM firing INDEXED BY firing_unfinished
		WHERE stream = ? AND rule BETWEEN ? AND ? AND ` + statusUnfinished + ` GROUP BY rule, status`)).int(stream).int(first).int(last).each(func(c *columns) bool {
		s := statusOf(c.int())
		if store.RunStatus(c.int()) == store.Running {
			s.Running += int(c.int())
		} else {
			s.Waiting += int(c.int())
		}
		return true
	})
	if err != nil {
		return err
	}
	for rule, i := range at {
		_, err := bind(conn.Prep("SELECT seq, created_at FROM firing INDEXED BY firing_of_rule WHERE stream = ? AND rule = ? ORDER BY number DESC LIMIT 1")).
			int(stream).int(rule).one(func(c *columns) { list[i].LastSeq, list[i].LastRun = c.uint(), c.time() })
		if err != nil {
			return err
		}
	}
	return nil
}

// Watched implements [store.Store]. It seeks once per stream, so its cost does not depend
// on the number of rules.
func (r *Reader) Watched(ctx context.Context) ([]store.Ref, error) {
	return r.seekStreams(ctx, "listing evaluated streams", "SELECT min(stream) FROM progress WHERE stream > ?1")
}

// Unsuccessful implements [store.Store]. Its cost does not depend on the number of other streams.
func (r *Reader) Unsuccessful(ctx context.Context) ([]store.Ref, error) {
	return r.seekStreams(ctx, "listing streams with unsuccessful runs", `SELECT min(next) FROM (
		SELECT min(stream) AS next FROM letter INDEXED BY letter_in_stream WHERE stream > ?1
		UNION ALL
		SELECT min(stream) FROM firing INDEXED BY firing_with_status WHERE stream > ?1 AND `+statusNotSucceeded+`)`)
}

// seekStreams lists streams with a query that selects the next key after its parameter, or NULL.
func (r *Reader) seekStreams(ctx context.Context, action, next string) (list []store.Ref, err error) {
	query := "SELECT s.key, p.name, s.name FROM stream s JOIN space p ON p.key = s.space WHERE s.key = (" + next + ")"
	err = r.readAutomations(ctx, action, func(conn *connection) error {
		for stream := int64(0); ; {
			more, err := bind(conn.Prep(query)).int(stream).one(func(c *columns) {
				stream = c.int()
				list = append(list, store.Ref{Space: c.text(), Name: c.text()})
			})
			if err != nil || !more {
				return err
			}
		}
	})
	return list, err
}

// ScopeState implements [store.Store].
func (r *Reader) ScopeState(ctx context.Context, ref store.Ref, rule, scope string) (state store.ScopeState, err error) {
	state.Scope = scope
	err = r.readStreamAutomations(ctx, "reading scope state", ref, rule, func(conn *connection, stream, key int64) error {
		_, err := bind(conn.Prep("SELECT scope, deadline, state FROM scope WHERE stream = ? AND rule = ? AND scope = ?")).
			int(stream).int(key).text(scope).one(func(c *columns) { state = scanState(c) })
		return err
	})
	return state, err
}

func scanState(c *columns) store.ScopeState {
	return store.ScopeState{Scope: c.text(), Deadline: c.time(), State: c.blob()}
}

// DueStates implements [store.Store].
func (r *Reader) DueStates(ctx context.Context, ref store.Ref, rule string, at time.Time, limit int) (list []store.ScopeState, err error) {
	err = r.readStreamAutomations(ctx, "reading due states", ref, rule, func(conn *connection, stream, key int64) error {
		return bind(conn.Prep(`SELECT scope, deadline, state FROM scope INDEXED BY scope_due
			WHERE stream = ? AND rule = ? AND deadline > 0 AND deadline <= ? ORDER BY deadline, scope LIMIT ?+0`)).
			int(stream).int(key).time(at).int(int64(limit)).each(func(c *columns) bool {
			list = append(list, scanState(c))
			return true
		})
	})
	return list, err
}
