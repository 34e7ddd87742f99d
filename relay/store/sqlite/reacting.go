package sqlite

import (
	"context"
	"strconv"
	"time"

	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
)

// React implements [store.Store].
func (s *Store) React(ctx context.Context, r store.Reaction) (store.Reacted, error) {
	op, err := newAutomationOp(r)
	if err != nil {
		return store.Reacted{}, err
	}
	if err := s.writer.do(ctx, op); err != nil {
		return store.Reacted{}, err
	}
	return op.result, nil
}

// automationOp applies a store.Reaction. It always uses one transaction, but a large one
// waits for its turn.
type automationOp struct {
	store.Reaction
	size    int
	command [16]byte   // command key, if Command is set
	events  *publishOp // nil if there are none
	result  store.Reacted
	wrote   bool // the last step wrote the update

	// Loaded by checkPreconditions.
	stream   *txStream        // nil if the stream does not exist
	rules    map[string]int64 // rule keys by name
	cursor   uint64           // shared cursor after the update
	progress []progressRow    // one for each of Rules
	runs     []runRow
}

func (r *automationOp) ref() store.Ref { return r.Ref }

func (r *automationOp) large() bool { return r.size > maxSmall }

func (r *automationOp) committed() bool { return r.wrote }

func (r *automationOp) step(t *transaction) (finished bool, err error) {
	r.wrote = false
	if r.large() {
		if t.budget <= 0 {
			return false, nil
		}
		t.budget -= r.size
	}
	r.result, r.rules, r.progress, r.runs = store.Reacted{}, make(map[string]int64), r.progress[:0], r.runs[:0]
	if r.Command != nil {
		if r.result.Earlier, err = t.commandResult(r.command); err != nil || r.result.Earlier != nil {
			return true, err
		}
	}
	r.result.At = t.now.UTC().Truncate(time.Microsecond) // the stored precision
	if err := r.checkPreconditions(t); err != nil {
		return false, err
	}
	if r.events != nil {
		if _, err := r.events.step(t); err != nil {
			return false, err
		}
		published := r.events.resultAt(r.events.staged)
		r.result.Stream, r.result.First, r.result.Last, r.result.Facts = published.Stream, published.First, published.Last, published.Events
	}
	if err := r.write(t); err != nil {
		return false, err
	}
	r.wrote = true
	if r.Command == nil {
		return true, nil
	}
	result := r.Result(r.result)
	if err := checkResult(result); err != nil {
		return false, err
	}
	return true, t.saveCommandResult(r.command, result)
}

// checkPreconditions loads the current state and refuses a stale update. It writes
// nothing.
func (r *automationOp) checkPreconditions(t *transaction) (err error) {
	if r.stream, err = t.stream(r.Ref); err != nil {
		return err
	}
	switch s := r.stream; {
	case s == nil && r.needsStream():
		return &store.NotFoundError{Ref: r.Ref}
	case s != nil && s.kind != store.Events:
		return &store.WrongKindError{Ref: r.Ref, Kind: s.kind}
	case s != nil:
		r.result.Stream = s.id
	}
	for _, check := range []func(*transaction) error{
		r.checkRevision, r.checkRule, r.checkProgress, r.checkRuns, r.checkDeadLetters, r.checkSchedule,
	} {
		if err := check(t); err != nil {
			return err
		}
	}
	return nil
}

// needsStream reports whether the update requires an existing stream.
func (r *automationOp) needsStream() bool {
	return r.Stream != nil || len(r.Rules)+len(r.NewRuns)+len(r.Runs)+len(r.Letters)+len(r.Settled) > 0
}

// write applies everything except the events.
func (r *automationOp) write(t *transaction) error {
	for _, write := range []func(*transaction) error{
		r.writeRule, r.writeProgress, r.writeRuns, r.writeDeadLetters, r.writeSchedule,
	} {
		if err := write(t); err != nil {
			return err
		}
	}
	return nil
}

func (r *automationOp) stale(what, name string) error {
	return &store.StaleError{Ref: r.Ref, What: what, Name: name}
}

// ruleKey returns the key of a rule of the space.
func (r *automationOp) ruleKey(t *transaction, name string) (int64, error) {
	if key, ok := r.rules[name]; ok {
		return key, nil
	}
	key, found, err := t.ruleKey(r.Space, name)
	if err != nil {
		return 0, err
	}
	if !found {
		return 0, &store.UnknownRuleError{Space: r.Space, Name: name}
	}
	r.rules[name] = key
	return key, nil
}

// checkRevision checks that the space's rules have not changed since evaluation.
func (r *automationOp) checkRevision(t *transaction) error {
	if r.Revision == 0 {
		return nil
	}
	var revision uint64
	_, err := bind(t.prep(findRevision)).text(r.Space).one(func(c *columns) { revision = c.uint() })
	if err == nil && revision != r.Revision {
		return r.stale("rules", "")
	}
	return err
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
			return &store.UnknownLetterError{Ref: r.Ref, Number: number}
		case ofRun:
			return r.stale("letter", strconv.FormatUint(number, 10))
		}
	}
	for i := range r.Letters {
		if _, err := r.ruleKey(t, r.Letters[i].Rule); err != nil {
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
	for _, l := range r.Letters {
		if err := r.writeDeadLetter(t, l); err != nil {
			return err
		}
	}
	return nil
}

func (r *automationOp) writeDeadLetter(t *transaction, l store.Letter) error {
	l.Number, l.At = 0, t.now
	return insertDeadLetter(t.w.queries, r.stream.key, r.rules[l.Rule], l)
}

func insertDeadLetter(conn *connection, stream, rule int64, l store.Letter) error {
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

// findRevision selects the revision of a space's rules. It yields 0 or no row if there
// are none.
const findRevision = `SELECT coalesce((SELECT id FROM version WHERE space = p.key ORDER BY id DESC LIMIT 1), 0)
	FROM space p WHERE p.name = ?`

// prep returns a cached prepared statement.
func (t *transaction) prep(query string) *sqlite.Stmt { return t.w.queries.Prep(query) }

// ruleKey returns the key of a rule.
func (t *transaction) ruleKey(space, name string) (key int64, found bool, err error) {
	found, err = bind(t.prep("SELECT r.key FROM space p JOIN rule r ON r.space = p.key WHERE p.name = ? AND r.name = ?")).
		text(space).text(name).one(func(c *columns) { key = c.int() })
	return key, found, err
}

// spaceKey returns the key of a space, creating it if needed.
func (t *transaction) spaceKey(space string) (key int64, err error) {
	return spaceKey(t.w.stmts.addSpace, t.w.queries, space, t.now.UnixMilli())
}

func spaceKey(add *sqlite.Stmt, conn *connection, space string, now int64) (key int64, err error) {
	if err := bind(add).text(space).int(now).exec(); err != nil {
		return 0, err
	}
	_, err = bind(conn.Prep("SELECT key FROM space WHERE name = ?")).text(space).one(func(c *columns) { key = c.int() })
	return key, err
}
