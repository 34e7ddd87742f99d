package adminservice

import (
	"context"
	"fmt"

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
	f := store.RunFilter{Rule: q.Rule, Held: q.Held, Before: q.Before}
	for _, text := range q.Status {
		status, ok := store.ParseRunStatus(string(text))
		if !ok {
			return admin.RunList{}, fmt.Errorf("unknown run status %.40q", text)
		}
		f.Status = append(f.Status, status)
	}

	limit := min(max(q.Limit, 0), maxRuns)
	list := admin.RunList{Runs: []admin.Run{}}
	for { // large runs end a page of the store early
		page, err := svc.Store.RuleRuns(ctx, store.Ref(q.In), f, limit+1-len(list.Runs))
		if err != nil || len(page) == 0 {
			return list, err
		}

		for _, r := range page {
			if len(list.Runs) == limit {
				list.Next = f.Before
				return list, nil
			}

			run := toRun(r)
			run.Error = render.Line(r.Error, maxErrorLen)
			run.Matched = r.Matched[:min(len(r.Matched), maxMatched)]
			if run.MaxAttempts, err = svc.maxAttempts(ctx, r.Space, r.Rule); err != nil {
				return admin.RunList{}, err
			}
			list.Runs = append(list.Runs, run)
			f.Before = r.Number
		}
	}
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
	letters, err := svc.Store.DeadLetters(ctx, store.Ref{}, store.DeadLetterFilter{Before: before}, min(max(limit, 0), maxRuns))
	list := make([]admin.DeadLetter, len(letters))
	for i, l := range letters {
		list[i] = admin.DeadLetter{
			StreamRef: admin.StreamRef(l.Stream), Number: l.Number, Rule: l.Rule, Position: l.Seq, Run: l.RunID,
			Error: render.Line(l.Error, maxErrorLen), At: l.At, Unanswered: l.Reason == automation.ReasonUnanswered,
		}
	}
	return list, err
}

// Acknowledge implements [admin.Automations].
func (svc *Service) Acknowledge(ctx context.Context, in admin.StreamRef, number uint64) error {
	return svc.execute(ctx, in, automation.AcknowledgeDeadLetter{Number: number})
}
