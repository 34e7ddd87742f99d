package engine

import (
	"context"
	"errors"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Backlog implements [automation.Service.Backlog]. All streams share one byte and time budget. The
// error is a *[rules.InvalidError] or comes from the store.
//
// No events wait for a rule whose condition was changed while it was off. Neither do they wait
// in an existing stream for a rule that starts now and has never been on.
func (a *Inspector) Backlog(ctx context.Context, c automation.Caller, rule string, next []byte) (automation.Backlog, error) {
	list, err := a.store.RuleHistory(ctx, c.Space, rule, 0, 1)
	if err != nil {
		return automation.Backlog{}, err
	}
	row := list[0]
	stored := newVersion(row)
	if stored.err != nil || stored.Archived || stored.active() {
		return automation.Backlog{}, stored.err
	}

	if next != nil {
		row.Spec = next
	}
	count := backlogCount{inspector: a, rule: newVersion(row), scanner: scanner{store: a.store}}
	if count.rule.err != nil {
		return automation.Backlog{}, count.rule.err
	}
	count.rule.spec.Complete(row.Spec, stored.Spec)
	if next != nil && !count.rule.spec.Enabled {
		return automation.Backlog{}, nil
	}

	release, err := a.acquire(ctx, c)
	if err != nil {
		return automation.Backlog{}, err
	}
	defer release()

	for _, stream := range stored.spec.Streams {
		if !slices.Contains(count.rule.spec.Streams, stream) {
			continue
		}
		err := count.addStream(ctx, store.Ref{Space: c.Space, Name: stream})
		if cause.Has[*store.CorruptError](err) || errors.Is(err, errBudgetExceeded) {
			count.total.Partial = true
		} else if err != nil {
			return automation.Backlog{}, err
		}
	}
	return count.total, nil
}

// backlogCount adds up the backlog of a rule.
type backlogCount struct {
	inspector *Inspector
	rule      *version
	scanner   scanner
	total     automation.Backlog
}

func (b *backlogCount) addStream(ctx context.Context, ref store.Ref) error {
	stream, err := b.inspector.store.Stream(ctx, ref)
	if cause.Has[*store.NotFoundError](err) {
		return nil
	}
	if err != nil || stream.Kind != store.Events {
		return err
	}
	from, err := b.inspector.predictStart(ctx, stream, b.rule)
	if err != nil {
		return err
	}

	// Without its other stages, the rule fires for each event that passes its filter.
	sim := simulation{version: newVersion(b.rule.Rule), maxDepth: rules.NoDepth}
	sim.spec.When = rules.When{Filter: b.rule.spec.When.Filter, Pattern: rules.Each{}}

	b.scanner.ref = ref
	return b.scanner.scan(ctx, from, stream.Head, func(e *envelope) error {
		outcome, err := sim.step(e)
		b.total.Events += uint64(len(outcome.Firings))
		return err
	})
}

// predictStart predicts the position after which [loader.activate] lets the rule fire.
func (a *Inspector) predictStart(ctx context.Context, stream store.Stream, rule *version) (uint64, error) {
	status, err := a.store.StandingOf(ctx, stream.Ref, rule.spec.Name)
	if err != nil {
		return 0, err
	}
	i := slices.IndexFunc(status.Rules, func(row store.RuleStanding) bool { return row.Rule == rule.spec.Name })
	if i < 0 {
		return a.firstStart(ctx, stream, rule)
	}

	switch row := status.Rules[i]; row.Definition {
	case store.LostDefinition:
		return row.SilentThrough, nil
	case rule.spec.Definition():
		return max(row.Cursor, row.SilentThrough), nil
	}
	return stream.Head, nil // a changed rule is reset
}

// firstStart is predictStart for a rule that has never evaluated the stream.
func (a *Inspector) firstStart(ctx context.Context, stream store.Stream, rule *version) (uint64, error) {
	list, err := a.versions(ctx, stream.Ref, rule.spec.Name)
	switch isNew := cause.Has[*store.UnknownRuleError](err); {
	case isNew && rule.spec.Start == rules.StartBeginning:
		return 0, nil
	case isNew:
		return stream.Head, nil
	case err != nil:
		return 0, err
	}

	list = append(sinceArchived(list), versionInfo{
		rule: rule.spec.Name, number: rule.Version + 1, at: a.now(), active: true,
		fromBeginning: rule.spec.Start == rules.StartBeginning,
	})

	first, _, err := a.firstGeneration(ctx, stream, list)
	return max(first.Cursor, first.SilentThrough), err
}
