package adminservice

import (
	"context"
	"errors"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// RuleBacklog implements [admin.Service].
func (svc *Service) RuleBacklog(ctx context.Context, q admin.BacklogQuery) (admin.Backlog, error) {
	var next []byte
	if q.Text != "" {
		d, rule, err := parseRule(q.Text)
		if cause.Has[*admin.TextError](err) { // saving reports it
			return admin.Backlog{}, nil
		}
		if err != nil {
			return admin.Backlog{}, err
		}
		q.Name = rule.Name
		next = d.spec
	}

	backlog, err := svc.relay.Automation.Backlog(ctx, asOwner(q.Space), q.Name, next)
	if cause.Has[*store.UnknownRuleError](err) || cause.Has[*rules.InvalidError](err) {
		return admin.Backlog{}, nil
	}
	result := admin.Backlog{RuleRef: q.RuleRef, Events: backlog.Events, Partial: backlog.Partial}
	if err != nil || backlog == (automation.Backlog{}) {
		return result, err
	}

	result.CatchUp, err = svc.catchesUp(ctx, q.RuleRef, next)
	return result, err
}

// catchesUp applies [rules.Rule.CatchesUp] to spec or, if that is nil, to the stored rule.
func (svc *Service) catchesUp(ctx context.Context, name admin.RuleRef, spec []byte) (bool, error) {
	if spec == nil {
		stored, err := svc.activeRule(ctx, name)
		if err != nil {
			return false, err
		}
		spec = stored.Spec
	}

	rule, err := rules.Parse(spec)
	return err == nil && rule.CatchesUp(), err
}

// SkipBacklog implements [admin.Service].
func (svc *Service) SkipBacklog(ctx context.Context, rule admin.RuleRef) error {
	r, err := svc.activeRule(ctx, rule)
	if err != nil {
		return err
	}

	skip := automation.ReplayRule{Rule: rule.Name, Mode: automation.Skip}
	for _, stream := range svc.summaries.get(r).streams {
		err := svc.execute(ctx, admin.StreamRef{Space: rule.Space, Name: stream}, skip)
		if err != nil && !errors.Is(err, admin.ErrNotFound) { // the stream may not exist yet
			return err
		}
	}
	return nil
}
