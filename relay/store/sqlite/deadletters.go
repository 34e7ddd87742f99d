package sqlite

import (
	"context"
	"strconv"

	"hearth/relay/store"
)

// DeadLetters implements [store.Store].
func (r *Reader) DeadLetters(ctx context.Context, ref store.Ref, f store.DeadLetterFilter, limit int) (list []store.DeadLetter, err error) {
	err = r.readStreamAutomations(ctx, "listing dead letters", ref, f.Rule, func(conn *connection, stream, rule int64) error {
		index, where := "letter_in_stream", "l.stream = ?"
		if f.Rule != "" {
			index = "letter_of_rule"
			where += " AND l.rule = ?"
		}
		p := bind(conn.Prep(`SELECT l.number, r.name, l.seq, coalesce(l.run, ''), l.error, l.reason, l.at
			FROM letter l INDEXED BY ` + index + ` CROSS JOIN rule r ON r.key = l.rule
			WHERE ` + where + ` AND l.number < ? ORDER BY l.number DESC LIMIT ?+0`)).int(stream)
		if f.Rule != "" {
			p.int(rule)
		}
		return p.int(upperBound(f.Before)).int(int64(limit)).each(func(c *columns) bool {
			list = append(list, scanDeadLetter(c))
			return true
		})
	})
	return list, err
}

func scanDeadLetter(c *columns) store.DeadLetter {
	return store.DeadLetter{
		Number: c.uint(), Rule: c.text(), Seq: c.uint(), RunID: c.text(), Error: c.text(), Reason: c.text(), At: c.time(),
	}
}

// checkDeadLetters checks that the dead letters to delete, and the rules of new ones,
// exist.
func (r *automationOp) checkDeadLetters(t *transaction) error {
	for _, number := range r.Settled {
		ofRun := false
		found, err := bind(t.prep("SELECT run IS NOT NULL FROM letter WHERE number = ? AND stream = ?")).uint(number).int(r.stream.key).
			one(func(c *columns) { ofRun = c.bool() })
		switch {
		case err != nil:
			return err
		case !found:
			return &store.UnknownDeadLetterError{Ref: r.Ref, Number: number}
		case ofRun:
			return r.stale("letter", strconv.FormatUint(number, 10))
		}
	}
	for i := range r.DeadLetters {
		if _, err := r.ruleKey(t, r.DeadLetters[i].Rule); err != nil {
			return err
		}
	}
	return nil
}

func (r *automationOp) writeDeadLetters(t *transaction) error {
	for _, number := range r.Settled {
		if err := bind(t.prep("DELETE FROM letter WHERE number = ?")).uint(number).exec(); err != nil {
			return err
		}
	}
	for _, l := range r.DeadLetters {
		if err := r.writeDeadLetter(t, l); err != nil {
			return err
		}
	}
	return nil
}

func (r *automationOp) writeDeadLetter(t *transaction, l store.DeadLetter) error {
	l.Number = 0
	l.At = t.now
	return insertDeadLetter(t.w.queries, r.stream.key, r.rules[l.Rule], l)
}

func insertDeadLetter(conn *connection, stream, rule int64, l store.DeadLetter) error {
	p := bind(conn.Prep("INSERT INTO letter (number, stream, rule, seq, run, error, reason, at) VALUES (?, ?, ?, ?, ?, ?, ?, ?)"))
	if l.Number == 0 {
		p.null() // assigned by SQLite
	} else {
		p.uint(l.Number)
	}
	p.int(stream).int(rule).uint(l.Seq)
	if l.RunID == "" {
		p.null()
	} else {
		p.text(l.RunID)
	}
	return p.text(l.Error).text(l.Reason).time(l.At).exec()
}
