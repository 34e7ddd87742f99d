package adminservice

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Rules implements [admin.Automations].
func (svc *Service) Rules(ctx context.Context) ([]admin.Rule, error) {
	all, _, err := svc.Store.Rules(ctx, "")
	if err != nil {
		return nil, err
	}
	return svc.withStatus(ctx, svc.summaries.refresh(all))
}

// StreamRules implements [admin.Automations].
func (svc *Service) StreamRules(ctx context.Context, stream admin.StreamRef) ([]admin.Rule, error) {
	candidates, err := svc.relay.Engine.StreamRules(ctx, store.Ref(stream), "")
	if err != nil {
		return nil, err
	}

	var list []*ruleSummary
	for _, r := range candidates {
		summary := svc.summaries.get(r)
		if slices.Contains(summary.streams, stream.Name) {
			list = append(list, summary)
		}
	}
	return svc.withStatus(ctx, list)
}

// Rule implements [admin.Automations].
func (svc *Service) Rule(ctx context.Context, ref admin.RuleRef) (admin.Rule, error) {
	r, err := svc.activeRule(ctx, ref)
	if err != nil {
		return admin.Rule{}, err
	}
	list, err := svc.withStatus(ctx, []*ruleSummary{svc.summaries.get(r)})
	if err != nil {
		return admin.Rule{}, err
	}
	list[0].Text = indentJSON(r.Spec)
	return list[0], nil
}

// activeRule returns the latest version of a rule that is not archived.
func (svc *Service) activeRule(ctx context.Context, ref admin.RuleRef) (store.Rule, error) {
	list, err := svc.Store.RuleHistory(ctx, ref.Space, ref.Name, 0, 1)
	if err != nil {
		return store.Rule{}, mapRejection(err)
	}
	if len(list) == 0 || list[0].Archived {
		return store.Rule{}, mapRejection(&store.UnknownRuleError{Name: ref.Name})
	}
	return list[0], nil
}

// streamStatus is the evaluation status of all rules in a stream.
type streamStatus struct {
	store.Standing
	rules map[string]store.RuleStanding
}

// withStatus adds the per-stream status to each rule. It reads each stream's status once.
func (svc *Service) withStatus(ctx context.Context, list []*ruleSummary) ([]admin.Rule, error) {
	var only string // spares reading the other rules of the streams
	if len(list) == 1 {
		only = list[0].Name
	}

	streams := make(map[store.Ref]*streamStatus)
	out := make([]admin.Rule, len(list))
	var err error
	for i, r := range list {
		out[i] = r.Rule
		out[i].Streams = make([]admin.RuleInStream, len(r.streams))
		for n, name := range r.streams {
			ref := store.Ref{Space: r.Space, Name: name}
			if streams[ref] == nil {
				if streams[ref], err = svc.streamStatus(ctx, ref, only); err != nil {
					return nil, err
				}
			}
			if out[i].Streams[n], err = svc.ruleInStream(ctx, r, ref, streams[ref]); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

func (svc *Service) streamStatus(ctx context.Context, ref store.Ref, only string) (*streamStatus, error) {
	standing, err := svc.Store.StandingOf(ctx, ref, only)
	if err != nil {
		return nil, fmt.Errorf("read rule status of stream %q: %w", ref.Name, err)
	}
	s := &streamStatus{standing, make(map[string]store.RuleStanding, len(standing.Rules))}
	for _, r := range standing.Rules {
		s.rules[r.Rule] = r
	}
	return s, nil
}

func (svc *Service) ruleInStream(ctx context.Context, r *ruleSummary, ref store.Ref, s *streamStatus) (admin.RuleInStream, error) {
	row, evaluated := s.rules[r.Name]
	out := admin.RuleInStream{
		Stream: ref.Name, Scopes: row.Scopes, Letters: row.DeadLetters, Waiting: row.Waiting, Running: row.Running, FiredAt: row.LastRun,
		Trouble: r.parseError,
	}
	if evaluated || r.fromStart {
		out.Behind = s.Head - min(s.Head, row.Cursor)
	}
	if err := svc.relay.Engine.Trouble(ref, r.Name, r.Version); err != nil && r.On && r.parseError == "" {
		out.Trouble = cause.Text(err)
	}

	health, err := svc.relay.Engine.RuleHealth(ctx, ref, r.Name, row.LastRun)
	if active := health.Active; active != nil {
		out.Active = rules.DescribeActiveScopes(active.Keys, active.Count)
	}
	out.Warning, out.Due = render.Line(health.Warning, maxSummaryLen), health.Due
	out.Unarmed, out.Overdue = health.Absence == automation.AbsenceWaiting, health.Absence == automation.AbsenceOverdue
	out.Pending = health.Absence == "" && !health.Due.IsZero()
	return out, err
}

// PutRule implements [admin.Automations].
func (svc *Service) PutRule(ctx context.Context, in admin.StreamRef, text string) (admin.Rule, error) {
	d, rule, err := parseRule(text)
	if err != nil {
		return admin.Rule{}, err
	}
	if in, err = d.targetStream(in, rule.Streams); err != nil {
		return admin.Rule{}, err
	}
	ref := admin.RuleRef{Space: in.Space, Name: rule.Name}
	if d.schedule != nil {
		if err := svc.putTimedRule(ctx, in.Space, d); err != nil {
			return admin.Rule{}, err
		}
		return svc.Rule(ctx, ref)
	}
	var command any = automation.UpdateRule{Rule: d.spec}
	if _, err := svc.activeRule(ctx, ref); cause.Has[*store.UnknownRuleError](err) {
		command = automation.InstallRule{Rule: d.spec}
	} else if err != nil {
		return admin.Rule{}, err
	}
	if err := svc.execute(ctx, in, command); err != nil {
		return admin.Rule{}, d.toTextError(err)
	}
	return svc.Rule(ctx, ref)
}

// parseRule parses a rule entered by the user. The error is a *admin.TextError.
func parseRule(text string) (d draft, rule rules.Rule, err error) {
	if d, err = parseRuleDraft(text); err != nil {
		return d, rule, err
	}
	if rule, err = rules.Parse(d.spec); err != nil {
		err = d.toTextError(err)
	}
	return d, rule, err
}

// TryRule implements [admin.Automations].
func (svc *Service) TryRule(ctx context.Context, in admin.StreamRef, text string, forForm bool) (admin.Trial, error) {
	d, rule, err := parseRule(text)
	if err != nil {
		return admin.Trial{}, err
	}
	if in.Name == "" {
		if in, err = d.targetStream(in, rule.Streams); err != nil {
			return admin.Trial{}, err
		}
	}
	r, err := svc.relay.Automation.Inspector().DryRun(ctx, asOwner(in.Space), in.Name, automation.DryRunRequest{Rule: d.spec, Terms: rules.Terms(forForm)})
	if err != nil {
		return admin.Trial{}, d.toTextError(err)
	}
	trial := admin.Trial{Stream: in, Events: r.Events, Since: r.Since, Fired: r.Fired, Errors: r.Errors, Error: r.Error, AllFailed: r.AllFailed}
	for _, w := range slices.Concat(r.FormWarnings, d.Warnings()) {
		if forForm {
			reason := render.Line(w.Msg, maxSummaryLen)
			trial.FormWarnings = append(trial.FormWarnings, admin.Mistake{Place: strings.Join(w.Loc, "."), Reason: reason})
		} else {
			r.Warnings = append(r.Warnings, w.String())
		}
	}

	trial.Alert = render.Line(r.Alert, maxSummaryLen)
	trial.Warning = joinLines(r.Warnings)
	trial.Summary = joinLines(r.Summary)
	if n := len(r.Firings); n > 0 {
		trial.Latest = r.Firings[n-1].At
		trial.Active = r.Firings[n-1].Active
	}
	return trial, nil
}

// joinLines makes each text one line that is safe to display, and joins the lines.
func joinLines(texts []string) string {
	lines := make([]string, len(texts))
	for i, text := range texts {
		lines[i] = render.Line(text, maxSummaryLen)
	}
	return strings.Join(lines, "\n")
}

// SwitchRule implements [admin.Automations].
func (svc *Service) SwitchRule(ctx context.Context, ref admin.RuleRef, on bool) error {
	r, err := svc.activeRule(ctx, ref)
	if err != nil {
		return err
	}
	rule, err := rules.Parse(r.Spec)
	if err != nil || rule.Enabled == on {
		return err
	}
	rule.Enabled = on
	spec, err := rule.MarshalJSON()
	if err != nil {
		return err
	}
	return svc.execute(ctx, commandStream(ref.Space, rule.Streams), automation.UpdateRule{Rule: spec, ExpectedVersion: r.Version})
}

// ArchiveRule implements [admin.Automations]. It also accepts a stored rule that no
// longer parses.
func (svc *Service) ArchiveRule(ctx context.Context, ref admin.RuleRef) error {
	r, err := svc.activeRule(ctx, ref)
	if err != nil {
		return err
	}
	return svc.execute(ctx, commandStream(ref.Space, svc.summaries.get(r).streams), automation.ArchiveRule{Rule: ref.Name})
}
