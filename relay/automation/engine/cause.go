package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hearth/relay/store"
)

// convertCauses converts the causes of a batch's runs from stream time to wall time. The two
// differ after the clock was set back. The exact difference costs a read, so the cause of a
// run that cannot expire is only kept out of the future.
func (v *evaluator) convertCauses(ctx context.Context, b *batch) error {
	if len(b.runs) == 0 {
		return nil
	}

	expires := make(map[string]bool)
	for _, m := range b.group.members {
		if m.spec.MaxAge > 0 {
			expires[m.Name] = true
		}
	}

	now := v.engine.now().UTC()
	for i := range b.runs {
		run := &b.runs[i]
		switch {
		case expires[run.Rule]:
			lead, err := leadOfCause(ctx, v.engine.store, run)
			if err != nil {
				return fmt.Errorf("reading the cause of a run: %w", err)
			}
			run.CausedAt = run.CausedAt.Add(-lead)
		case run.CausedAt.After(now):
			run.CausedAt = now
		}
	}
	return nil
}

// leadOfCause returns how far the time of a run's cause is ahead of the wall clock.
func leadOfCause(ctx context.Context, s Store, run *store.RuleRun) (time.Duration, error) {
	record, err := s.Record(ctx, run.Ref, run.FiredSeq)
	if err != nil {
		return 0, err
	}
	e, err := readEnvelope(record.Data)
	if err != nil {
		return 0, err
	}

	if e.Type == tickType && slices.Contains(run.Matched, run.FiredSeq) {
		return 0, nil // schedules follow the wall clock
	}
	return e.Time().Sub(record.WrittenAt).Truncate(time.Millisecond), nil // the precision of WrittenAt
}
