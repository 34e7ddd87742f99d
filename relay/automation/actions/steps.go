package actions

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// maxSteps is the number of steps whose outputs fit in one checkpoint.
const maxSteps = store.MaxCheckpoint/store.MaxOutput - 1

// stepName matches identifiers, so that expressions can refer to steps.
var stepName = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)

type (
	// stepsAction executes several actions in order.
	stepsAction []step

	step struct {
		name string
		action
	}
)

func parseSteps(n node) action {
	n.allowOnly("steps")
	list := n.member("steps")
	if elements, _ := list.value.(rules.List); len(elements) == 0 {
		list.expected("a list of steps")
		return stepsAction{}
	}
	var s stepsAction
	for _, e := range list.list(maxSteps) {
		e.allowOnly("name", "action", "params")
		name, actionNode := e.member("name"), e.member("action")
		st := step{name: name.literal()}
		switch {
		case st.name != "" && !stepName().MatchString(st.name):
			name.fail("name", "must contain only letters, digits and _, and not start with a digit")
		case slices.Contains(n.parser.steps, st.name):
			name.fail("twice", "duplicate step name %q", st.name)
		}
		params := e.member("params")
		if !params.present {
			params.value = rules.Object{}
		}
		switch actionName := actionNode.literal(); {
		case actionName == "steps" || actionName == Worker:
			actionNode.fail("unknown_word", "%s cannot be used as a step", actionName)
		case parsers[actionName] != nil:
			st.action = parsers[actionName](params)
		case actionName != "":
			actionNode.fail("unknown_word", "%v", &UnknownError{actionName})
		}
		n.parser.steps = append(n.parser.steps, st.name)
		s = append(s, st)
	}
	return s
}

// completedStep is one element of a checkpoint.
type completedStep struct {
	Name          string          `json:"name"`
	Output        json.RawMessage `json:"output"`
	TruncatedJSON bool            `json:"truncated_json,omitempty"`
}

// value returns the step's output for expressions. An error replaces truncated JSON, so that
// only the expressions that read it fail.
func (c completedStep) value() (any, error) {
	output, err := rules.Decode(c.Output)
	if err != nil || !c.TruncatedJSON {
		return output, err
	}

	var unreadable any = fmt.Errorf("the JSON output of step %s is incomplete or exceeds the limit of %d KiB", c.Name, maxCapture>>10)
	if response, ok := output.(rules.Object); ok {
		response["body"] = unreadable
		return response, nil
	}
	return unreadable, nil
}

func (s stepsAction) do(ctx context.Context, a *attempt) ([]byte, error) {
	completed := s.completed(a.Run.Checkpoint)
	outputs := rules.Object{}
	for i, st := range s {
		if i >= len(completed) {
			done, err := s.runStep(ctx, a, st, outputs)
			if err != nil {
				return nil, err
			}
			completed = append(completed, done)
			state, err := automation.PlainJSON(completed)
			if err != nil {
				return nil, err
			}
			if err := a.Save(ctx, st.name, state); err != nil {
				return nil, err
			}
		}
		output, err := completed[i].value()
		if err != nil {
			return nil, permanentf(invalidParams, "decode output of step %s: %w", st.name, err)
		}
		outputs[st.name] = output
	}
	return mergeOutputs(completed)
}

// runStep executes one step with its own idempotency key.
func (s stepsAction) runStep(ctx context.Context, a *attempt, st step, outputs rules.Object) (completedStep, error) {
	sub := *a
	sub.step, sub.vars = st.name, a.vars.With("steps", outputs)
	output, err := sub.do(ctx, st.action)
	if f, ok := errors.AsType[*Failure](err); ok {
		return completedStep{}, &Failure{Reason: f.Reason, Permanent: f.Permanent, After: f.After, Err: fmt.Errorf("step %s: %w", st.name, f.Err)}
	}
	if err != nil {
		return completedStep{}, fmt.Errorf("step %s: %w", st.name, err)
	}
	if output == nil {
		output = []byte("null")
	}
	return completedStep{Name: st.name, Output: output, TruncatedJSON: sub.truncatedJSON}, nil
}

// completed returns the steps that earlier attempts finished. If the rule's steps have
// changed since, only the common prefix counts.
func (s stepsAction) completed(checkpoint []byte) []completedStep {
	var list []completedStep
	if json.Unmarshal(checkpoint, &list) != nil {
		return nil // written by an earlier version's different action
	}
	for i, d := range list {
		if i == len(s) || s[i].name != d.Name {
			return list[:i]
		}
	}
	return list
}

// mergeOutputs returns the steps' outputs by name. It drops the earliest until the result
// fits.
func mergeOutputs(list []completedStep) ([]byte, error) {
	for first := range list {
		outputs := make(map[string]json.RawMessage, len(list))
		for _, d := range list[first:] {
			outputs[d.Name] = d.Output
		}
		if text, err := automation.PlainJSON(outputs); err != nil || len(text) <= store.MaxOutput {
			return text, err
		}
	}
	return nil, nil
}
