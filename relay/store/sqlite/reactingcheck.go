package sqlite

import (
	"errors"
	"fmt"
	"unicode/utf8"

	"hearth/relay/store"
)

// runOverhead estimates the fixed bytes of a run: its row and six index entries.
const runOverhead = 400

// newAutomationOp validates and prepares an update outside the writer goroutine.
func newAutomationOp(r store.Reaction) (op *automationOp, err error) {
	op = &automationOp{Reaction: r}
	if r.Command != nil {
		if c := *r.Command; (store.Ref{Space: c.Space, Name: c.Stream}) != r.Ref || r.Result == nil {
			return nil, fmt.Errorf("command for stream %q must name stream %q and have a Result function", c.Stream, r.Name)
		}
		op.command = r.Command.Key()
	}
	if len(r.Facts) > 0 {
		if op.events, err = newAutomationEventsOp(r.Ref, r.Facts); err != nil {
			return nil, err
		}
		op.size = op.events.size
	}
	for _, check := range []func() error{op.validateRule, op.validateProgress, op.validateRuns, op.validateDeadLetters, op.validateSchedule} {
		if err := check(); err != nil {
			return nil, err
		}
	}
	if op.size > store.MaxReaction {
		return nil, fmt.Errorf("automation update is too large: %d bytes, limit is %d", op.size, store.MaxReaction)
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
	for _, l := range r.Letters {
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
