// Package jobs sets up the hook and the rules that alert when a periodic job fails, is silent, or works again.
package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs/jobrule"
)

const day = 24 * time.Hour

// Relay is the operations of a running relay that jobs need.
type Relay interface {
	admin.Hooks
	admin.Automations

	JobResults(ctx context.Context) (map[string]string, error)
}

// Spec describes a new job.
type Spec struct {
	Name    string
	Limit   time.Duration // the silence that raises an alert
	Channel string        // may be empty
}

// Limit returns the silence that raises an alert for a job with the given period. The margin
// covers a slow run, the end of summer time, and a month of 31 days.
func Limit(every time.Duration) time.Duration {
	switch {
	case every < time.Hour:
		return every + 5*time.Minute
	case every < day:
		return every + 15*time.Minute
	case every < 7*day:
		return every + 2*time.Hour
	case every < 28*day:
		return every + 3*time.Hour
	}
	return every + 2*day
}

// Rule returns the rule that alerts when the job of a new hook is silent.
func Rule(hook admin.Hook) admin.RuleRef {
	return admin.RuleRef{Space: hook.Space, Name: hook.Name + jobrule.Silent}
}

// Add creates a job's hook and rules. It replaces nothing. If a step fails, it removes the earlier ones.
func Add(ctx context.Context, r Relay, spec Spec) (admin.NewHook, error) {
	if err := checkUnused(ctx, r, spec.Name); err != nil {
		return admin.NewHook{}, err
	}

	hook, err := r.AddHook(ctx, admin.HookSpec{Name: spec.Name, Stream: jobrule.Stream})
	if err != nil {
		return admin.NewHook{}, err
	}

	for _, text := range Rules(hook.Hook, spec.Limit, spec.Channel) {
		_, err := r.PutRule(ctx, hook.Ref(), text)
		if err == nil {
			continue
		}

		if invalid, ok := errors.AsType[*admin.TextError](err); ok && len(invalid.Mistakes) > 0 {
			err = errors.New(invalid.Mistakes[0].Reason) // the user has not seen the text
		}
		if undoErr := Delete(context.WithoutCancel(ctx), r, hook.Hook); undoErr != nil {
			err = fmt.Errorf("%w; the incomplete job could not be removed, so delete it yourself", err)
		}
		return admin.NewHook{}, err
	}
	return hook, nil
}

// checkUnused fails if a job has the name, or if a new one would replace a rule.
func checkUnused(ctx context.Context, r Relay, name string) error {
	if _, err := Find(ctx, r, name); err == nil {
		return fmt.Errorf("the job %q already exists: choose another name, or delete it first", name)
	}

	rules, err := r.Rules(ctx)
	if err != nil {
		return err
	}
	for _, rule := range rules {
		if rule.Space == "default" && jobrule.IsNamed(rule.Name, name) {
			return fmt.Errorf("the rule %q already exists: choose another name, or archive that rule", rule.Name)
		}
	}
	return nil
}

// Is reports whether a hook belongs to a job. Jobs of the first recipe have a stream each.
func Is(hook admin.Hook) bool {
	return hook.Stream == jobrule.Stream || hook.Stream == "job-"+hook.Name && hook.Type == "job"
}

// prefix returns the start of the names of a job's rules.
func prefix(hook admin.Hook) string {
	if hook.Stream == jobrule.Stream {
		return hook.Name
	}
	return hook.Name + " job"
}

// rulesOf selects the rules of a job by their suffixes.
func rulesOf(hook admin.Hook, all []admin.Rule) map[string]admin.Rule {
	rules := make(map[string]admin.Rule)
	for _, rule := range all {
		inStream := len(rule.Streams) == 1 && rule.Space == hook.Space && rule.Streams[0].Stream == hook.Stream
		if inStream && jobrule.IsNamed(rule.Name, prefix(hook)) {
			rules[strings.TrimPrefix(rule.Name, prefix(hook))] = rule
		}
	}
	return rules
}

// Find returns the hook of the job with the given name, in any case.
func Find(ctx context.Context, r Relay, name string) (admin.Hook, error) {
	hooks, err := r.ListHooks(ctx)
	if err != nil {
		return admin.Hook{}, err
	}

	for _, hook := range hooks {
		if Is(hook) && strings.EqualFold(hook.Name, name) {
			return hook, nil
		}
	}
	return admin.Hook{}, fmt.Errorf("there is no job %q", name)
}

// Delete removes a job and keeps its reports. The hook goes last, so a failed call can be repeated.
func Delete(ctx context.Context, r Relay, hook admin.Hook) error {
	all, err := r.StreamRules(ctx, hook.Ref())
	if err != nil {
		return err
	}
	for _, rule := range rulesOf(hook, all) {
		if err := r.ArchiveRule(ctx, rule.RuleRef); err != nil {
			return err
		}
	}

	err = r.DropSchedule(ctx, hook.Space, prefix(hook)+" reminder")
	if err != nil && !errors.Is(err, admin.ErrNotFound) {
		return err
	}
	return r.DeleteHook(ctx, hook.Name)
}

// Job is the state of a job.
type Job struct {
	Name       string    `json:"name"`
	Status     string    `json:"status"` // ok, waiting, failed, late or unwatched
	LastReport time.Time `json:"last_report,omitzero"`
	Due        time.Time `json:"due,omitzero"` // when silence raises an alert
}

// Raised reports whether an alert comes from one of the job's rules, also of the first recipe.
func (j Job) Raised(a admin.Alert) bool {
	return a.Space == "default" && (jobrule.IsNamed(a.Rule, j.Name) || jobrule.IsNamed(a.Rule, j.Name+" job"))
}

// List returns the jobs, oldest first.
func List(ctx context.Context, r Relay) ([]Job, error) {
	// The search for the results also finds the last reports that a crash has lost, so it comes first.
	results, err := r.JobResults(ctx)
	if err != nil {
		return nil, err
	}

	hooks, err := r.ListHooks(ctx)
	if err != nil {
		return nil, err
	}

	list := []Job{}
	streamRules := make(map[admin.StreamRef][]admin.Rule)
	for _, hook := range slices.DeleteFunc(hooks, func(hook admin.Hook) bool { return !Is(hook) }) {
		rules, known := streamRules[hook.Ref()]
		if !known {
			rules, err = r.StreamRules(ctx, hook.Ref())
			if err != nil {
				return nil, err
			}
			streamRules[hook.Ref()] = rules
		}

		list = append(list, describe(hook, rulesOf(hook, rules), results[hook.Name]))
	}
	return list, ctx.Err()
}

func describe(hook admin.Hook, rules map[string]admin.Rule, result string) Job {
	job := Job{Name: hook.Name, Status: "unwatched", LastReport: hook.LastEvent.At}
	watch, ok := rules[jobrule.Silent]
	if !ok {
		watch = rules[jobrule.Late]
	}
	if !watch.On {
		return job
	}
	job.Due = watch.Streams[0].Due

	if result == "" && hook.LastEvent.Type == failureType(hook) { // beyond the limit of the search
		result = resultFailed
	}

	switch {
	case result == resultFailed:
		job.Status = resultFailed
	case watch.Streams[0].Overdue:
		job.Status = "late"
	case result == resultOK:
		job.Status = resultOK
	default:
		job.Status = "waiting"
	}
	return job
}
