package adminservice

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// parseRuleDraft parses a text that holds one rule and at most one schedule. The error is
// a *admin.TextError.
func parseRuleDraft(text string) (draft, error) {
	all, err := parseDrafts(text)
	if err != nil {
		return draft{}, err
	}
	if len(all) != 2 || all[0].Schedule == all[1].Schedule {
		return onlyDraft(all)
	}
	if all[0].Schedule {
		slices.Reverse(all)
	}
	rule, schedule := all[0], &all[1]
	if _, err := rules.ParseSchedule(schedule.spec); err != nil {
		return draft{}, schedule.toTextError(err)
	}
	rule.schedule = schedule
	return rule, nil
}

// putTimedRule saves a rule and its schedule in one transaction.
func (svc *Service) putTimedRule(ctx context.Context, space string, d draft) error {
	_, err := svc.relay.Automation.Apply(ctx, asOwner(space), automation.Definitions{
		Rules: []json.RawMessage{d.spec}, Schedules: []json.RawMessage{d.schedule.spec},
	})
	r, ok := errors.AsType[*automation.Rejection](err)
	if !ok || len(r.Errors) == 0 {
		return err
	}
	// The errors concern one definition. Their paths start with its list and index.
	if r.Errors[0].Loc[0] == "schedules" {
		d = *d.schedule
	}
	for i, e := range r.Errors {
		r.Errors[i].Loc = e.Loc[2:]
	}
	return d.toTextError(r)
}
