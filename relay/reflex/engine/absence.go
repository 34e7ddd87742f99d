package engine

import (
	"context"
	"errors"

	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// startAbsence moves the start of a new absence rule back to its last match, within the
// scan limits. "No backup for a day" counts from the last backup, even if that precedes
// the rule. A scoped rule ignores scopes that are already overdue, because long-silent
// sources have usually been removed.
func (h historyReader) startAbsence(ctx context.Context, stream store.Stream, e versionInfo, p *rules.Progress) error {
	if p.Cursor == 0 {
		return nil
	}
	v, err := h.version(ctx, stream.Ref, e)
	if v == nil {
		return err
	}
	absence, waits := v.spec.When.Pattern.(rules.Absence)
	if !waits { // includes invalid rules, which are reported elsewhere
		return nil
	}
	if len(v.spec.Scope.Fields) == 0 {
		last, err := h.lastMatch(ctx, stream.Ref, v, p.Cursor)
		if last > 0 {
			p.Cursor = last - 1
		}
		return err
	}
	now, err := h.eventTime(ctx, stream.Ref, p.Cursor)
	if err != nil {
		return err
	}
	from, err := h.position(ctx, stream, now.Add(-absence.Within.Time()))
	if err == nil && from < p.Cursor {
		p.Cursor, p.SilentThrough = from, p.Cursor
	}
	return err
}

// lastMatch returns the position of the rule's last match up to upTo, or 0 if there is
// none within the scan limits.
func (h historyReader) lastMatch(ctx context.Context, ref store.Ref, v *version, upTo uint64) (last uint64, err error) {
	sc := scanner{store: h.store, ref: ref}
	for after, end := range backwardRanges(upTo) {
		sim := simulation{version: v, maxDepth: rules.NoDepth}
		err := sc.scan(ctx, after, end, func(e *envelope) error {
			outcome, err := sim.step(e)
			if outcome.Stage == rules.Held {
				last = e.Seq
			}
			return err
		})
		if errors.Is(err, errBudgetExceeded) { // a later match may have been missed
			return 0, nil
		}
		if err != nil || last > 0 {
			return last, err
		}
	}
	return 0, nil
}
