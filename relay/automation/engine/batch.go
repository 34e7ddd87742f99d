package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// maxBatch limits the events per batch, because publishers wait while its results are
	// committed.
	maxBatch = 500

	// maxRead is the approximate limit on the bytes read per batch.
	maxRead = 4 << 20

	// flushSize is the result size in bytes at which a batch ends early.
	flushSize = 1 << 20

	// maxCommitSize is the largest result that safely fits in a store.AutomationUpdate. One rule
	// never produces more for one envelope.
	maxCommitSize = store.MaxAutomationUpdate - 1<<20

	// recordOverhead estimates the fixed bytes per event, run or dead letter.
	recordOverhead = 400
)

// batch holds the results of evaluating a group of rules against consecutive envelopes.
type batch struct {
	group       *group
	last        uint64 // last evaluated position
	events      []store.ReservedEvent
	runs        []store.RuleRun
	deadLetters []store.DeadLetter
	size        int // estimated bytes
}

// errBatchTooLarge reports that a batch exceeds maxCommitSize.
var errBatchTooLarge = errors.New("batch is too large to commit")

// corruptStateError reports that a rule cannot continue because its stored state is
// invalid.
type corruptStateError struct {
	rule *version
	err  error
}

func (e *corruptStateError) Error() string { return fmt.Sprintf("rule %.100q: %v", e.rule.Name, e.err) }

func (e *corruptStateError) Unwrap() error { return e.err }

// evaluate evaluates one batch of the envelopes in (from, upTo]. If the result is too
// large to commit, it retries with fewer envelopes, then with fewer rules. It returns nil
// if there are no envelopes.
func (v *evaluator) evaluate(ctx context.Context, g *group, from, upTo uint64) (*batch, error) {
	for {
		b, err := v.tryBatch(ctx, g, from, upTo)
		if !errors.Is(err, errBatchTooLarge) {
			return b, err
		}
		for _, m := range g.members {
			m.state.reset()
		}
		if b.last > from {
			upTo = b.last
		} else {
			g = newGroup(g.members[:len(g.members)/2])
			upTo = from + 1
		}
	}
}

// tryBatch evaluates one batch. With errBatchTooLarge, the batch's last field is the last
// position that fit.
func (v *evaluator) tryBatch(ctx context.Context, g *group, from, upTo uint64) (*batch, error) {
	page, err := v.engine.store.Page(ctx, store.Read{
		Ref: v.ref, Behind: from, Entries: int(min(maxBatch, upTo-from)), Bytes: maxRead,
	})
	if err != nil {
		return nil, fmt.Errorf("reading stream %q: %w", v.ref.Name, err)
	}
	defer page.Release()
	if page.Count == 0 {
		return nil, nil
	}
	b := &batch{group: g, last: from}
	for entry, err := range page.All() {
		if err != nil {
			return nil, err
		}
		e, err := readEnvelope(entry.Data)
		if err != nil {
			return nil, err
		}
		v.observeTime(e.TS)
		if err := g.forEach(e, func(m *activeRule) error { return v.evaluateRule(b, m, e) }); err != nil {
			return nil, err
		}
		if b.size > maxCommitSize && (b.last > from || len(g.members) > 1) {
			return b, errBatchTooLarge
		}
		b.last = e.Seq
		if b.size > flushSize {
			break
		}
	}
	return b, v.convertCauses(ctx, b)
}

// evaluateRule evaluates one rule against one envelope and adds the outcome to b.
func (v *evaluator) evaluateRule(b *batch, m *activeRule, e *envelope) error {
	if err := e.parseEvent(); err != nil {
		return err
	}
	m.state.beginEnvelope()
	before := m.state.dirtyBytes
	progress := m.progress // a copy: m advances only on commit
	outcome, err := m.spec.Evaluate(&progress, m.state, &e.Envelope, v.engine.maxDepth)
	if err != nil {
		if m.state.storeErr != nil {
			return m.state.storeErr
		}
		return &corruptStateError{m.version, err}
	}
	b.size += m.state.dirtyBytes - before
	m.warnings.add(e, &outcome)
	for _, f := range outcome.Firings {
		if err := b.addFiring(v.ref, &m.spec, f, v.engine.mayRepeat(e, f)); err != nil {
			return err
		}
	}
	for _, f := range outcome.Failures {
		if err := b.addFailure(v.ref, m.Name, e, f); err != nil {
			return err
		}
	}
	return nil
}

// mayRepeat reports whether f is for a tick that was due before the latest restore, but published
// after it. A restore that is dated in the future had a wrong clock, and holds nothing.
func (e *Engine) mayRepeat(cause *envelope, f rules.Firing) bool {
	if cause.Type != tickType || !slices.Contains(f.Matched, cause.Seq) {
		return false
	}
	restored := e.restored.UnixMicro()
	return f.Cause <= restored && restored <= min(cause.TS, e.now().UnixMicro())
}

func (b *batch) addFiring(ref store.Ref, r *rules.Rule, f rules.Firing, held bool) error {
	event, err := firedEvent(ref.Name, r.Name, f)
	if err != nil {
		return err
	}
	n, err := newRun(ref, r, f)
	if err != nil {
		return err
	}
	n.Held = held

	b.addEvent(event)
	b.runs = append(b.runs, n)
	b.size += recordOverhead + len(n.ScopeKey) + len(n.Scope) + 8*len(n.Matched)
	return nil
}

// addFailure adds a dead letter and a rule_errored event. It omits the event if the
// envelope is itself rule_errored, to prevent a loop.
func (b *batch) addFailure(ref store.Ref, rule string, e *envelope, f rules.Failure) error {
	b.deadLetters = append(b.deadLetters, store.DeadLetter{Rule: rule, Seq: f.Seq, Error: reasonOf(f)})
	b.size += recordOverhead + len(f.Reason)
	if e.Type == ruleErrored {
		return nil
	}
	event, err := erroredEvent(ref.Name, rule, e, f)
	if err == nil {
		b.addEvent(event)
	}
	return err
}

func (b *batch) addEvent(f store.ReservedEvent) {
	b.events = append(b.events, f)
	b.size += recordOverhead + len(f.JSON) + len(f.Origin) + len(f.Chain)
}
