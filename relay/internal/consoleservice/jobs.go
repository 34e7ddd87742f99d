package consoleservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hearth/internal/admin"
	"hearth/internal/jobrule"
	"hearth/internal/jobs"
	"hearth/relay/console"
	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// The indexes of a job's rules; see [jobs.Rules].
const (
	silentRule    = 0
	recoveredRule = 2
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

	old, err := svc.storedJobRules(ctx, hook)
	if err != nil {
		return 0, err
	}
	absence, _ := old[silentRule].When.Pattern.(rules.Absence)
	if !edit.Force && !isJobForm(hook, old, absence.Within.Time()) {
		return 0, fmt.Errorf("a rule of the job %q was edited, disabled or archived: see hearth rules list, or add --force to replace its rules", hook.Name)
	}
	limit := cmp.Or(edit.Limit, absence.Within.Time())
	if limit <= 0 {
		return 0, fmt.Errorf("the job %q has no period: add --every", hook.Name)
	}

	next := parseJobRules(jobs.Rules(hook, limit, ""))
	for i := range next {
		next[i].Then.Params["channels"] = jobChannels(edit, old[i], old[silentRule])
	}
	return limit, svc.replaceJobRules(ctx, hook, old, next)
}

// storedJobRules returns the rules that have the names of a job's rules. A missing or invalid rule is zero.
func (svc *Service) storedJobRules(ctx context.Context, hook console.Hook) ([]rules.Rule, error) {
	var texts []string
	for _, suffix := range []string{jobrule.Silent, jobrule.Failed, jobrule.Recovered} {
		stored, err := svc.activeRule(ctx, console.RuleRef{Space: hook.Space, Name: hook.Name + suffix})
		if err != nil && !errors.Is(err, console.ErrNotFound) {
			return nil, err
		}
		texts = append(texts, string(stored.Spec))
	}
	return parseJobRules(texts), nil
}

// parseJobRules returns three rules. A missing or invalid rule is zero.
func parseJobRules(texts []string) []rules.Rule {
	list := make([]rules.Rule, recoveredRule+1)
	for i, text := range texts {
		if rule, err := rules.Parse([]byte(text)); err == nil {
			list[i] = rule
		}
	}
	return list
}

// isJobForm reports whether Hearth has given a job these rules, apart from their channels.
func isJobForm(hook console.Hook, stored []rules.Rule, limit time.Duration) bool {
	return limit > 0 && slices.ContainsFunc(jobs.Forms(hook, limit), func(form []string) bool {
		return slices.EqualFunc(stored, parseJobRules(form), func(a, b rules.Rule) bool { return withoutChannels(a) == withoutChannels(b) })
	})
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
func (svc *Service) replaceJobRules(ctx context.Context, hook console.Hook, old, next []rules.Rule) error {
	list, err := jobs.List(ctx, svc)
	if err != nil {
		return err
	}
	isDown := slices.ContainsFunc(list, func(j jobs.Job) bool { return j.Name == hook.Name && j.IsDown() })

	var definitions reflex.Definitions
	for _, rule := range next {
		text, _ := rule.MarshalJSON() // a parsed rule always encodes
		definitions.Rules = append(definitions.Rules, text)
	}
	_, err = svc.relay.Reflex.Apply(ctx, asOwner(hook.Space), definitions)
	if rejection, ok := errors.AsType[*reflex.Rejection](err); ok && len(rejection.Errors) > 0 {
		err = errors.New(rejection.Errors[0].Msg) // the user has not seen the text
	}
	if err != nil {
		return err
	}

	// A changed sequence starts over, and would omit the all-clear for the current fault.
	recovered := next[recoveredRule]
	if isDown && (old[recoveredRule].Name == "" || old[recoveredRule].Definition() != recovered.Definition()) {
		if err := svc.execute(ctx, hook.Ref(), reflex.ReplayRule{Rule: recovered.Name}); err != nil {
			return fmt.Errorf("the job is changed, but may not tell you when it works again: %w", err)
		}
	}
	svc.awaitCondition(ctx, store.Ref(hook.Ref()), next[silentRule])
	return nil
}

// awaitCondition waits a limited time for the evaluator of a stream to take up a rule's condition.
func (svc *Service) awaitCondition(ctx context.Context, ref store.Ref, rule rules.Rule) {
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		status, err := svc.streamStatus(ctx, ref)
		if err != nil || status.rules[rule.Name].Definition == rule.Definition() {
			return
		}
	}
}
