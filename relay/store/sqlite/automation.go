package sqlite

import (
	"context"
	"errors"
	"fmt"
	"time"
	"unicode/utf8"

	"zombiezen.com/go/sqlite"

	"hearth/relay/store"
)

// UpdateAutomation implements [store.Store].
func (s *Store) UpdateAutomation(ctx context.Context, r store.AutomationUpdate) (store.AutomationResult, error) {
	op, err := newAutomationOp(r)
	if err != nil {
		return store.AutomationResult{}, err
	}
	if err := s.writer.do(ctx, op); err != nil {
		return store.AutomationResult{}, err
	}
	return op.result, nil
}

// automationOp applies a store.AutomationUpdate. It always uses one transaction, but a large
// one waits for its time slice.
type automationOp struct {
	store.AutomationUpdate
	size    int
	command [16]byte   // command key, if Command is set
	events  *publishOp // nil if there are none
	result  store.AutomationResult
	batched bool // an automationBatchOp handles the time slice and the limits
	wrote   bool // the last step wrote the update

	// Loaded by checkPreconditions.
	stream   *txStream        // nil if the stream does not exist
	rules    map[string]int64 // rule keys by name
	cursor   uint64           // shared cursor after the update
	saved    uint64           // shared cursor in the database before the update
	progress []progressRow    // one for each of Rules
	runs     []runRow
}

func (r *automationOp) ref() store.Ref { return r.Ref }

func (r *automationOp) large() bool { return r.size > maxSmall && !r.batched }

func (r *automationOp) committed() bool { return r.wrote }

func (r *automationOp) step(t *transaction) (finished bool, err error) {
	r.wrote = false
	if r.large() {
		if t.budget <= 0 {
			return false, nil
		}
		t.budget -= r.size
	}
	r.result = store.AutomationResult{}
	r.rules = make(map[string]int64)
	r.progress = r.progress[:0]
	r.runs = r.runs[:0]
	if r.Command != nil {
		if r.result.Earlier, err = t.commandResult(r.command); err != nil || r.result.Earlier != nil {
			return true, err
		}
	}
	r.result.At = t.now.UTC().Truncate(time.Microsecond) // the stored precision
	if err := r.checkPreconditions(t); err != nil {
		return false, err
	}
	if r.events != nil && !r.changesOrphanedRule(t) {
		if err := t.reserveDisk(r.Ref, r.size, r.floor()); err != nil {
			return false, err
		}
		if _, err := r.events.step(t); err != nil {
			return false, err
		}
		published := r.events.resultAt(r.events.staged)
		r.result.Stream = published.Stream
		r.result.First = published.First
		r.result.Last = published.Last
		r.result.Events = published.Events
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
	erased := t.checkErased(r.Ref)
	switch s := r.stream; {
	case s == nil && r.needsStream():
		return &store.NotFoundError{Ref: r.Ref}
	case s == nil && erased != nil && r.events != nil && !r.changesOrphanedRule(t):
		return erased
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

// changesOrphanedRule reports whether r changes a rule through an erased stream. Its event
// is then omitted, so that the owner can still edit, disable and archive the rule.
func (r *automationOp) changesOrphanedRule(t *transaction) bool {
	return r.stream == nil && r.Rule != nil && r.Rule.Version > 1 && t.checkErased(r.Ref) != nil
}

// needsStream reports whether the update requires an existing stream.
func (r *automationOp) needsStream() bool {
	return r.Stream != nil || len(r.Rules)+len(r.NewRuns)+len(r.Runs)+len(r.DeadLetters)+len(r.Settled) > 0
}

// write applies everything except the events.
func (r *automationOp) write(t *transaction) error {
	for _, write := range []func(*transaction) error{
		r.writeCursor, r.writeRule, r.writeProgress, r.writeRuns, r.writeDeadLetters, r.writeSchedule,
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
		return 0, &store.UnknownRuleError{Name: name}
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

// runOverhead estimates the fixed bytes of a run: its row and six index entries.
const runOverhead = 400

// newAutomationOp validates and prepares an update outside the writer goroutine.
func newAutomationOp(r store.AutomationUpdate) (op *automationOp, err error) {
	op = &automationOp{AutomationUpdate: r}
	if r.Command != nil {
		if c := *r.Command; (store.Ref{Space: c.Space, Name: c.Stream}) != r.Ref || r.Result == nil {
			return nil, fmt.Errorf("command for stream %q must name stream %q and have a Result function", c.Stream, r.Name)
		}
		op.command = r.Command.Key()
	}
	if len(r.Events) > 0 {
		if op.events, err = newAutomationEventsOp(r.Ref, r.Events); err != nil {
			return nil, err
		}
		op.size = op.events.size
	}
	for _, check := range []func() error{op.validateRule, op.validateProgress, op.validateRuns, op.validateDeadLetters, op.validateSchedule} {
		if err := check(); err != nil {
			return nil, err
		}
	}
	if op.size > store.MaxAutomationUpdate {
		return nil, fmt.Errorf("automation update is too large: %d bytes, limit is %d", op.size, store.MaxAutomationUpdate)
	}
	return op, nil
}

func (r *automationOp) validateRule() error {
	v := r.Rule
	if v == nil {
		return nil
	}
	r.size += len(v.Spec) + len(v.Provenance) + len(v.Actor) + len(v.Reason)
	return errors.Join(checkName("rule", v.Name), checkSize("rule", v.Spec, 1, store.MaxSpec),
		checkSize("provenance", v.Provenance, 0, store.MaxSpec), checkSize("actor", v.Actor, 0, store.MaxSpec), checkText("reason", v.Reason))
}

func (r *automationOp) validateProgress() error {
	seen := make(map[string]bool, len(r.Rules))
	for _, p := range r.Rules {
		if seen[p.Rule] || p.Now.Definition == "" {
			return fmt.Errorf("progress of rule %.100q is listed twice or has no definition", p.Rule)
		}
		seen[p.Rule] = true
		for _, s := range p.States {
			r.size += len(s.Scope) + len(s.State)
			if err := checkScope(s.Scope); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *automationOp) validateRuns() error {
	seen := make(map[string]bool, len(r.NewRuns)+len(r.Runs))
	check := func(n store.RuleRun) error {
		r.size += runOverhead + len(n.Error) + len(n.Reason) + len(n.Step) + len(n.Output) + len(n.Checkpoint)
		if seen[n.ID] {
			return fmt.Errorf("run %.100q is listed twice", n.ID)
		}
		seen[n.ID] = true
		if n.Status > store.Cancelled || n.Tried < 0 || n.Checkpoints < 0 {
			return fmt.Errorf("run %.100q has an invalid status (%v) or a negative count", n.ID, n.Status)
		}
		for _, a := range n.Attempts {
			if a.Started.IsZero() {
				return fmt.Errorf("attempt %d of run %.100q has no start time", a.Number, n.ID)
			}
			if err := errors.Join(checkText("error", a.Error), checkText("reason", a.Reason)); err != nil {
				return fmt.Errorf("attempt %d of run %.100q: %w", a.Number, n.ID, err)
			}
		}
		return errors.Join(checkText("error", n.Error), checkText("reason", n.Reason), checkText("step", n.Step),
			checkSize("output", n.Output, 0, store.MaxOutput), checkSize("checkpoint", n.Checkpoint, 0, store.MaxCheckpoint))
	}
	for _, n := range r.NewRuns {
		r.size += len(n.ScopeKey) + len(n.Scope) + 8*len(n.Matched)
		if !store.ValidID(n.ID) || n.Status != store.Pending || n.FiredSeq == 0 || n.Depth < 0 || len(n.Attempts)+n.Checkpoints > 0 {
			return fmt.Errorf("invalid new run %.100q", n.ID)
		}
		if err := errors.Join(checkScope(n.ScopeKey), checkSize("scope", n.Scope, 1, store.MaxScope), check(n)); err != nil {
			return err
		}
	}
	for _, c := range r.Runs {
		if err := check(c.RuleRun); err != nil {
			return err
		}
	}
	return nil
}

func (r *automationOp) validateDeadLetters() error {
	for _, l := range r.DeadLetters {
		r.size += len(l.Error) + len(l.Reason)
		if l.Seq == 0 || l.RunID != "" {
			return fmt.Errorf("dead letter of rule %.100q must have a position and no run ID", l.Rule)
		}
		if err := errors.Join(checkText("error", l.Error), checkText("reason", l.Reason)); err != nil {
			return err
		}
	}
	return nil
}

func (r *automationOp) validateSchedule() error {
	c := r.Schedule
	if c == nil {
		return nil
	}
	r.size += len(c.Spec)
	if c.Drop && (len(c.Spec) > 0 || !c.Tick.IsZero()) {
		return fmt.Errorf("cannot both delete and update schedule %.100q", c.Name)
	}
	return errors.Join(checkName("schedule", c.Name), checkSize("schedule", c.Spec, 0, store.MaxSpec))
}

func checkName(what, name string) error {
	if name == "" || len(name) > store.MaxRuleName || !utf8.ValidString(name) {
		return fmt.Errorf("%.100q is not a valid %s name", name, what)
	}
	return nil
}

func checkScope(scope string) error {
	if scope == "" || len(scope) > store.MaxScope || !utf8.ValidString(scope) {
		return fmt.Errorf("invalid scope %.100q", scope)
	}
	return nil
}

func checkText(what, text string) error {
	if len(text) > store.MaxRunText || !utf8.ValidString(text) {
		return fmt.Errorf("%.100q is not a valid %s: too long or not UTF-8", text, what)
	}
	return nil
}

func checkSize(what string, data []byte, minSize, maxSize int) error {
	if len(data) < minSize || len(data) > maxSize {
		return fmt.Errorf("%s is %d bytes, must be %d to %d", what, len(data), minSize, maxSize)
	}
	return nil
}
