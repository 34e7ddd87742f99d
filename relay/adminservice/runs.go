package adminservice

import (
	"context"
	"fmt"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// maxRuns limits the runs or dead letters in one list.
	maxRuns = 1000

	// maxScopeLen limits a displayed scope, in characters.
	maxScopeLen = 200

	// These limit the error text, in characters, and the matched events of each list
	// item, since one response holds up to maxRuns items.
	maxErrorLen = 1000
	maxMatched  = 100
)

// RuleRuns implements [admin.Automations].
func (svc *Service) RuleRuns(ctx context.Context, q admin.RunQuery) (admin.RunList, error) {
	f := store.RunFilter{Rule: q.Rule, Held: q.Held}
	for _, text := range q.Status {
		status, ok := store.ParseRunStatus(string(text))
		if !ok {
			return admin.RunList{}, fmt.Errorf("unknown run status %.40q", text)
		}
		f.Status = append(f.Status, status)
	}

	candidates := svc.Store.Watched
	if len(f.Status) > 0 && !slices.Contains(f.Status, store.Succeeded) {
		candidates = svc.Store.Unsuccessful
	}
	streams, err := selectStreams(ctx, q.In, candidates)
	if err != nil {
		return admin.RunList{}, err
	}
	runs, more, err := mergeNewest(streams, q.Before, min(q.Limit, maxRuns), func(r admin.Run) uint64 { return r.Number },
		func(ref store.Ref, before uint64, limit int) ([]admin.Run, error) {
			f.Before = before
			runs, err := svc.Store.RuleRuns(ctx, ref, f, limit)
			out := make([]admin.Run, len(runs))
			for i, r := range runs {
				out[i] = toRun(r)
				out[i].Error = render.Line(r.Error, maxErrorLen)
				out[i].Matched = r.Matched[:min(len(r.Matched), maxMatched)]
			}
			return out, err
		})
	if err != nil {
		return admin.RunList{}, err
	}
	for i := range runs {
		if runs[i].MaxAttempts, err = svc.maxAttempts(ctx, runs[i].Space, runs[i].Rule); err != nil {
			return admin.RunList{}, err
		}
	}
	list := admin.RunList{Runs: runs}
	if more && len(runs) > 0 {
		list.Next = runs[len(runs)-1].Number
	}
	return list, nil
}

// selectStreams returns the stream that in names, or else the candidates in its space or in all spaces.
func selectStreams(ctx context.Context, in admin.StreamRef, candidates func(context.Context) ([]store.Ref, error)) ([]store.Ref, error) {
	if in.Name != "" {
		return []store.Ref{store.Ref(in)}, nil
	}
	all, err := candidates(ctx)
	if in.Space == "" {
		return all, err
	}
	return slices.DeleteFunc(all, func(ref store.Ref) bool { return ref.Space != in.Space }), err
}

// maxAttempts returns a rule's attempt limit, or 0 if the rule is archived, unknown or
// invalid, or if time limits its alerts.
func (svc *Service) maxAttempts(ctx context.Context, space, rule string) (int, error) {
	spec, archived, err := svc.relay.Engine.Rule(ctx, space, rule)
	if archived || cause.Has[*store.UnknownRuleError](err) || cause.Has[*rules.InvalidError](err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if spec.Then.Name == "notify" && !spec.SetsRetry() {
		return 0, nil
	}
	return spec.Retry.MaxAttempts, nil
}

// RuleRun implements [admin.Automations].
func (svc *Service) RuleRun(ctx context.Context, ref admin.RunRef) (admin.Run, error) {
	r, err := svc.Store.RuleRun(ctx, store.Ref(ref.StreamRef), ref.ID)
	if err != nil {
		return admin.Run{}, mapRejection(err)
	}
	run := toRun(r)
	if r.Status == store.Skipped || r.Status == store.Cancelled {
		run.Reason = render.Line(r.Reason, maxErrorLen)
	}
	if run.MaxAttempts, err = svc.maxAttempts(ctx, r.Space, r.Rule); err != nil {
		return admin.Run{}, err
	}
	for _, a := range r.Attempts {
		run.Attempts = append(run.Attempts, admin.Attempt(a))
	}
	return run, nil
}

func toRun(r store.RuleRun) admin.Run {
	run := admin.Run{
		StreamRef: admin.StreamRef(r.Ref), ID: r.ID, Number: r.Number, Rule: r.Rule, Scope: render.Line(rules.FormatScope(r.ScopeKey), maxScopeLen),
		Status: admin.RunStatus(r.Status.String()), Held: r.Held, Tried: r.Tried,
		CreatedAt: r.CreatedAt, UpdatedAt: r.UpdatedAt, Error: r.Error, Step: r.Step, FiredAt: r.FiredSeq, Matched: r.Matched,
		Active: r.Active,
	}
	if r.Status == store.Pending || r.Status == store.Retrying {
		run.NextAt = r.NextAttemptAt
	}
	return run
}

// OperateRun implements [admin.Automations].
func (svc *Service) OperateRun(ctx context.Context, run admin.RunRef, op admin.RunOperation) error {
	var command any
	switch op {
	case admin.RetryRun:
		command = automation.RetryRun{RunID: run.ID}
	case admin.SkipRun:
		command = automation.SkipRun{RunID: run.ID}
	case admin.CancelRun:
		command = automation.CancelRun{RunID: run.ID}
	default:
		return fmt.Errorf("unknown run operation %.40q: use retry, skip or cancel", op)
	}
	return svc.execute(ctx, run.StreamRef, command)
}

// DeadLetters implements [admin.Automations].
func (svc *Service) DeadLetters(ctx context.Context, before uint64, limit int) ([]admin.DeadLetter, error) {
	streams, err := svc.Store.Unsuccessful(ctx)
	if err != nil {
		return nil, err
	}
	list, _, err := mergeNewest(streams, before, min(limit, maxRuns), func(l admin.DeadLetter) uint64 { return l.Number },
		func(ref store.Ref, before uint64, limit int) ([]admin.DeadLetter, error) {
			deadLetters, err := svc.Store.DeadLetters(ctx, ref, store.DeadLetterFilter{Before: before}, limit)
			out := make([]admin.DeadLetter, len(deadLetters))
			for i, l := range deadLetters {
				out[i] = admin.DeadLetter{
					StreamRef: admin.StreamRef(ref), Number: l.Number, Rule: l.Rule, Position: l.Seq, Run: l.RunID,
					Error: render.Line(l.Error, maxErrorLen), At: l.At, Unanswered: l.Reason == automation.ReasonUnanswered,
				}
			}
			return out, err
		})
	return list, err
}

// Acknowledge implements [admin.Automations].
func (svc *Service) Acknowledge(ctx context.Context, in admin.StreamRef, number uint64) error {
	return svc.execute(ctx, in, automation.AcknowledgeDeadLetter{Number: number})
}
