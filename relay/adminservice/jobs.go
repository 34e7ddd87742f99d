package adminservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/admin/jobs/jobrule"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Indexes in [jobs.Rules] and [jobrule.Suffixes].
const (
	silentRule = iota
	failedRule
	recoveredRule
)

// EditJob implements [admin.Service].
func (svc *Service) EditJob(ctx context.Context, edit admin.JobEdit) (time.Duration, error) {
	hook, err := jobs.Find(ctx, svc, edit.Name)
	if err != nil {
		return 0, err
	}
	if hook.Stream != jobrule.Stream {
		return 0, fmt.Errorf("the job %q comes from an early recipe: delete it, and add it again", hook.Name)
	}

	old, last, err := svc.storedJobRules(ctx, hook)
	if err != nil {
		return 0, err
	}
	absence, _ := last[silentRule].When.Pattern.(rules.Absence)
	if i := changedJobRule(hook, old, absence.Within.Time()); i >= 0 && !edit.Force {
		return 0, fmt.Errorf("the rule %q was edited, disabled or archived: to undo that, add --force", hook.Name+jobrule.Suffixes[i])
	}
	limit := cmp.Or(edit.Limit, absence.Within.Time())
	if limit <= 0 {
		return 0, fmt.Errorf("the job %q has no period: add --every", hook.Name)
	}

	next := parseJobRules(jobs.Rules(hook, limit, ""))
	for i := range next {
		next[i].Then.Params["channels"] = jobChannels(edit, last[i], last[silentRule])
	}
	return limit, svc.replaceJobRules(ctx, hook, old, next)
}

// storedJobRules returns the rules that have the names of a job's rules. last also has the archived rules.
func (svc *Service) storedJobRules(ctx context.Context, hook admin.Hook) (current, last []rules.Rule, err error) {
	currentTexts := make([]string, len(jobrule.Suffixes))
	lastTexts := make([]string, len(jobrule.Suffixes))
	for i, suffix := range jobrule.Suffixes {
		versions, err := svc.Store.RuleHistory(ctx, hook.Space, hook.Name+suffix, 0, 1)
		if err != nil && !cause.Has[*store.UnknownRuleError](err) {
			return nil, nil, err
		}

		for _, v := range versions {
			lastTexts[i] = string(v.Spec)
			if !v.Archived {
				currentTexts[i] = lastTexts[i]
			}
		}
	}
	return parseJobRules(currentTexts), parseJobRules(lastTexts), nil
}

// parseJobRules returns three rules. A missing or invalid rule is zero.
func parseJobRules(texts []string) []rules.Rule {
	list := make([]rules.Rule, len(jobrule.Suffixes))
	for i, text := range texts {
		if rule, err := rules.Parse([]byte(text)); err == nil {
			list[i] = rule
		}
	}
	return list
}

// changedJobRule returns the index of a rule that differs from Hearth's in more than its channels, or -1.
// Each form has another rule for silence.
func changedJobRule(hook admin.Hook, stored []rules.Rule, limit time.Duration) int {
	for _, texts := range jobs.Forms(hook, limit) {
		form := parseJobRules(texts)
		if limit == 0 || withoutChannels(form[silentRule]) != withoutChannels(stored[silentRule]) {
			continue
		}

		for i := range form {
			if withoutChannels(form[i]) != withoutChannels(stored[i]) {
				return i
			}
		}
		return -1
	}
	return silentRule
}

// withoutChannels returns the text of a rule without its channels, or "" for the zero rule.
func withoutChannels(r rules.Rule) string {
	if r.Name == "" {
		return ""
	}
	r.Then.Params = maps.Clone(r.Then.Params)
	delete(r.Then.Params, "channels")
	text, _ := r.MarshalJSON() // a parsed rule always encodes
	return string(text)
}

// jobChannels returns the channels with which an edit replaces a rule. A new rule gets those of the rule for silence.
func jobChannels(edit admin.JobEdit, old, silent rules.Rule) rules.List {
	channels := rules.List{}
	switch {
	case edit.Channel == nil && old.Name == "":
		channels, _ = silent.Then.Params["channels"].(rules.List)
	case edit.Channel == nil:
		channels, _ = old.Then.Params["channels"].(rules.List)
	case *edit.Channel != "":
		channels = rules.List{*edit.Channel}
	}
	return channels
}

// replaceJobRules saves a job's rules, and waits until its status follows them.
func (svc *Service) replaceJobRules(ctx context.Context, hook admin.Hook, old, next []rules.Rule) error {
	// The reports that wait for a disabled rule would raise old alerts.
	for _, rule := range old {
		if !rule.Enabled && slices.Contains(rule.Streams, hook.Stream) {
			if err := svc.execute(ctx, hook.Ref(), automation.ReplayRule{Rule: rule.Name, Mode: "skip"}); err != nil {
				return fmt.Errorf("skip the reports that wait for the rule %q: %w", rule.Name, err)
			}
		}
	}

	var definitions automation.Definitions
	for _, rule := range next {
		text, _ := rule.MarshalJSON() // a parsed rule always encodes
		definitions.Rules = append(definitions.Rules, text)
	}
	_, err := svc.relay.Automation.Apply(ctx, asOwner(hook.Space), definitions)
	if rejection, ok := errors.AsType[*automation.Rejection](err); ok && len(rejection.Errors) > 0 {
		err = errors.New(rejection.Errors[0].Msg) // the user has not seen the text
	}
	if err != nil {
		return err
	}

	if err := svc.resumeJob(ctx, hook, old, next); err != nil {
		return fmt.Errorf("the job is changed, but its next message may be missing: %w", err)
	}
	svc.awaitCondition(ctx, store.Ref(hook.Ref()), next[silentRule])
	return nil
}

// resumeJob replays the job's current fault for the rules that have started over.
func (svc *Service) resumeJob(ctx context.Context, hook admin.Hook, old, next []rules.Rule) error {
	startsOver := func(i int) bool { return !old[i].Enabled || old[i].Definition() != next[i].Definition() }

	results, err := svc.JobResults(ctx)
	if err != nil {
		return err
	}
	silent, err := svc.Rule(ctx, jobs.Rule(hook))
	if err != nil {
		return err
	}

	// The sequence needs the fault for its all-clear. In a job that is still new, it could find that of a deleted job.
	isNew := results[hook.Name] == "" && hook.LastEvent.At.IsZero() && silent.Streams[0].FiredAt.Before(hook.Created)
	if startsOver(recoveredRule) && !isNew {
		if err := svc.execute(ctx, hook.Ref(), automation.ReplayRule{Rule: next[recoveredRule].Name}); err != nil {
			return err
		}
	}
	if !startsOver(failedRule) || results[hook.Name] != "failed" {
		return nil
	}

	// The earlier rule may have dropped this failure, or have taken it for a success.
	newest, err := svc.Events(ctx, hook.Ref(), admin.EventQuery{Types: jobs.ResultTypes(hook), Limit: 1})
	if err != nil || len(newest.Events) == 0 {
		return err
	}
	return svc.execute(ctx, hook.Ref(), automation.ReplayRule{Rule: next[failedRule].Name, FromSeq: newest.Events[0].Position - 1, Mode: "refire"})
}

// awaitCondition waits a limited time for the evaluator of a stream to take up a rule's condition.
func (svc *Service) awaitCondition(ctx context.Context, ref store.Ref, rule rules.Rule) {
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		status, err := svc.streamStatus(ctx, ref, rule.Name)
		if err != nil || status.rules[rule.Name].Definition == rule.Definition() {
			return
		}
	}
}
