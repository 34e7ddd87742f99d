package sqlite

import (
	"context"
	"strconv"

	"hearth/relay/store"
)

// DeadLetters implements [store.Store].
func (r *Reader) DeadLetters(ctx context.Context, ref store.Ref, f store.DeadLetterFilter, limit int) (list []store.DeadLetter, err error) {
	l := listing{table: "letter", index: "letter_in_stream", ref: ref, rule: f.Rule}
	if f.Rule != "" {
		l.index = "letter_of_rule"
	}

	err = r.readAutomations(ctx, "listing dead letters", func(conn *connection) error {
		numbers, err := l.numbers(conn, f.Before, limit)
		if err != nil {
			return err
		}

		stmt := conn.Prep(`SELECT f.number, r.name, f.seq, coalesce(f.run, ''), f.error, f.reason, f.at, p.name, s.name
			FROM letter f` + joinRuns + `WHERE f.number = ?`)
		for _, number := range numbers {
			_, err := bind(stmt).uint(number).one(func(c *columns) {
				letter := scanDeadLetter(c)
				letter.Stream = store.Ref{Space: c.text(), Name: c.text()}
				list = append(list, letter)
			})
			if err != nil {
				return err
			}
		}
		return nil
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
