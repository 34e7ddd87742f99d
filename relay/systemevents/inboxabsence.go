package systemevents

import (
	"context"
	"encoding/json"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// clearAbsences removes the alerts about an absence whose event has arrived since, and
// reports whether there were any. After the event, the scope either has a deadline again or
// has fired again.
func (b *Inbox) clearAbsences(ctx context.Context) (cleared bool, err error) {
	type scope struct{ space, stream, rule, key string }
	firedAgain := make(map[scope]bool)

	kept := make([]inboxAlert, 0, len(b.state.Alerts))
	for _, a := range b.state.Alerts {
		if err := b.lookUpRun(ctx, &a); err != nil {
			return false, err
		}

		in := scope{a.Space, a.Stream, a.Rule, a.Scope}
		arrived := firedAgain[in]
		if !arrived && a.Scope != "" {
			if arrived, err = b.eventArrived(ctx, a); err != nil {
				return false, err
			}
		}
		if a.Absence {
			firedAgain[in] = true
		}
		if !arrived {
			kept = append(kept, a)
		}
	}

	cleared = len(kept) < len(b.state.Alerts)
	b.state.Alerts = kept
	return cleared, nil
}

// lookUpRun sets the alert's Scope and Absence from its run, once.
func (b *Inbox) lookUpRun(ctx context.Context, a *inboxAlert) error {
	if a.RunID == "" {
		return nil
	}

	run, err := b.store.RuleRun(ctx, store.Ref{Space: a.Space, Name: a.Stream}, a.RunID)
	switch {
	case cause.Has[*store.UnknownRunError](err): // pruned, or omitted from a backup
		a.Scope = rules.UnscopedKey
	case cause.Has[*store.CorruptError](err): // the alert stays
	case err != nil:
		return err
	case run.Active != nil: // a state can fire at a deadline too, but its alert stays
	case !slices.Contains(run.Matched, run.FiredSeq): // other patterns fire at their last match
		a.Scope = run.ScopeKey
		a.Absence = true
	}
	a.RunID = ""
	return nil
}

// eventArrived reports whether an event has set the deadline of an absence in the alert's
// scope. Firing removes that deadline.
func (b *Inbox) eventArrived(ctx context.Context, a inboxAlert) (bool, error) {
	stored, err := b.store.ScopeState(ctx, store.Ref{Space: a.Space, Name: a.Stream}, a.Rule, a.Scope)
	if cause.Has[*store.CorruptError](err) {
		return false, nil
	}
	if err != nil || stored.Deadline.IsZero() {
		return false, err
	}

	// A deadline that counts from saving the rule has no member, and the wait of a state has a start.
	var state rules.State
	return json.Unmarshal(stored.State, &state) == nil && len(state.Members) > 0 && state.Since == 0, nil
}
