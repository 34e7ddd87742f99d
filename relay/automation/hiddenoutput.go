package automation

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// A webhook's response or a program's output often holds a credential, such as the token from a
// login. It is therefore hidden like the parameters. The stored run keeps it, for the owner and
// for later steps.

// hiddenOutput replaces a response. It must not be modified.
var hiddenOutput = json.RawMessage(`{"` + hiddenMember + `":"only the relay's owner sees this output"}`)

// RuleHistory is the part of [store.Store] that lists a rule's versions.
type RuleHistory interface {
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]store.Rule, error)
}

// Responses locates what webhooks and programs have returned in the runs of one rule. The zero value
// hides nothing.
type Responses struct {
	whole bool     // the action itself is a webhook or a program
	steps []string // the names of such steps

	// The oldest version that AddVersions has read, and the time at which it was saved.
	version uint64
	savedAt time.Time
}

// ResponsesOf returns the responses of an action.
func ResponsesOf(a rules.Action) Responses {
	var r Responses
	r.add(a.Steps())
	return r
}

func (r *Responses) add(steps []rules.Step) {
	for _, step := range steps {
		name, _ := step.Members["name"].(string)
		switch {
		case !step.CallsDevice():
		case len(step.Loc) == 0:
			r.whole = true
		case !slices.Contains(r.steps, name):
			r.steps = append(r.steps, name)
		}
	}
}

// AddVersions adds the responses of each version that the rule has had since run was created,
// because a run does not record which versions have executed it. It reads no version twice.
//
// The dates mislead if the clock has gone back, so it reads all versions for a run that is known
// to hold responses, or has stopped after a step.
func (r *Responses) AddVersions(ctx context.Context, history RuleHistory, run *store.RuleRun) error {
	isStopped := run.Status != store.Running && run.Status != store.Succeeded
	readsAll := run.Reason == ReasonResponses || isStopped && len(run.Checkpoint) > 0
	for readsAll || r.version == 0 || !r.savedAt.Before(run.CreatedAt) {
		list, err := history.RuleHistory(ctx, run.Space, run.Rule, r.version, 1)
		if err != nil || len(list) == 0 {
			return err
		}

		spec, _ := rules.Decode(list[0].Spec) // an invalid version has executed nothing
		members, _ := spec.(rules.Object)
		r.add(rules.StepsOf(members["then"]))
		r.version = list[0].Version
		r.savedAt = list[0].At
	}
	return nil
}

// Hides reports whether a response is at, above or below a dotted path that starts with "output".
func (r *Responses) Hides(path string) bool {
	names := strings.Split(path, ".")
	if len(names) == 1 {
		return r.whole || len(r.steps) > 0
	}
	return r.whole || slices.Contains(r.steps, names[1])
}

// HideOutput returns the output of a successful run with a placeholder for each response.
func (r *Responses) HideOutput(output []byte) []byte {
	if len(output) == 0 || !r.Hides("output") {
		return output
	}
	var byStep map[string]json.RawMessage
	if r.whole || json.Unmarshal(output, &byStep) != nil {
		return hiddenOutput
	}

	for name := range byStep {
		if slices.Contains(r.steps, name) {
			byStep[name] = hiddenOutput
		}
	}
	text, _ := PlainJSON(byStep) // decoded JSON always encodes
	return text
}

// HideCheckpoint returns a checkpoint with a placeholder for the response of each completed step. It
// leaves a worker's checkpoint alone.
func (r *Responses) HideCheckpoint(state []byte) []byte {
	var completed []map[string]json.RawMessage
	if len(r.steps) == 0 || json.Unmarshal(state, &completed) != nil {
		return state
	}

	for _, step := range completed {
		var name string
		if json.Unmarshal(step["name"], &name) == nil && slices.Contains(r.steps, name) {
			step["output"] = hiddenOutput
		}
	}
	text, _ := PlainJSON(completed) // decoded JSON always encodes
	return text
}

// hideResponses replaces the responses in runs, which are sorted newest first, unless c may see them.
func (s *Service) hideResponses(ctx context.Context, c Caller, runs []store.RuleRun) error {
	if c.managesRules() {
		return nil
	}

	byRule := make(map[string]Responses)
	for i := range runs {
		run := &runs[i]
		responses := byRule[run.Rule]
		if err := responses.AddVersions(ctx, s.store, run); err != nil {
			return err
		}
		byRule[run.Rule] = responses

		run.Checkpoint = responses.HideCheckpoint(run.Checkpoint)
		if run.Status == store.Succeeded { // before that, the output is the progress of an alert
			run.Output = responses.HideOutput(run.Output)
		}
	}
	return nil
}
