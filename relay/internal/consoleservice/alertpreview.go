package consoleservice

import (
	"context"

	"hearth/relay/console"
	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// previewAlert returns the alert for the last firing of a dry run, or else for the newest matching
// event, and a warning about its text. Both are empty on failure, because a dry run must work
// while the action is unfinished.
func (svc *Service) previewAlert(ctx context.Context, in console.StreamRef, rule *rules.Rule, firings []reflex.Firing) (alert, warning string) {
	if rule.Then.Name != "notify" {
		return "", ""
	}
	if len(firings) == 0 {
		firings = svc.matchesAsFirings(ctx, in, *rule)
	}
	if len(firings) == 0 {
		return "", ""
	}

	last := firings[len(firings)-1]
	if state, ok := rule.When.Pattern.(rules.Holds); ok && last.Active == nil {
		last.Active = new(state.Fire != rules.FireEnd)
	}

	alert, warning, _ = svc.Actions.PreviewAlert(ctx, rule, store.Ref(in), last)
	return alert, warning
}

// matchesAsFirings returns a firing for each of the newest events that pass a rule's filter, or
// nil on failure.
func (svc *Service) matchesAsFirings(ctx context.Context, in console.StreamRef, rule rules.Rule) []reflex.Firing {
	rule.When.Pattern = rules.Each{}
	spec, err := rule.MarshalJSON()
	if err != nil {
		return nil
	}

	result, err := svc.relay.Reflex.Analyst().Rehearse(ctx, asOwner(in.Space), in.Name, reflex.DryRunRequest{Rule: spec})
	if err != nil {
		return nil
	}
	return result.Firings
}
