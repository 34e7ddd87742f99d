package automation

import (
	"encoding/json"
	"fmt"
	"slices"

	"hearth/relay/automation/rules"
)

// The parameters of a webhook or a program often hold credentials. Only the owner sees
// them. Other callers, and all events, get a placeholder: an object with one member.
const (
	hiddenMember = "hidden"
	hiddenText   = "only the relay's owner sees these parameters"
)

// HideParams returns a rule's JSON with a placeholder for the parameters of each webhook
// and program. It does not validate the rule, because a stored rule may be invalid.
func HideParams(spec json.RawMessage) (json.RawMessage, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(spec, &members); err != nil {
		return nil, fmt.Errorf("decode rule: %w", err)
	}
	if members["then"] == nil {
		return spec, nil
	}
	then, err := rules.Decode(members["then"])
	if err != nil {
		return nil, fmt.Errorf("decode action: %w", err)
	}

	steps := rules.StepsOf(then)
	if !slices.ContainsFunc(steps, rules.Step.CallsDevice) {
		return spec, nil
	}
	for _, step := range steps {
		if step.CallsDevice() {
			step.Members["params"] = rules.Object{hiddenMember: hiddenText}
		}
	}

	members["then"], err = PlainJSON(then)
	if err != nil {
		return nil, err
	}
	return PlainJSON(members)
}

// CheckNotHidden returns a *rules.InvalidError if an action has the placeholder of
// [HideParams]. Storing that action would discard the real parameters.
func CheckNotHidden(a rules.Action) error {
	for _, step := range a.Steps() {
		params, _ := step.Members["params"].(rules.Object)
		if _, hidden := params[hiddenMember]; hidden && step.CallsDevice() {
			return &rules.InvalidError{What: "rule", Errors: []rules.FieldError{{
				Loc:  slices.Concat([]string{"then"}, step.Loc, []string{"params"}),
				Msg:  "is a placeholder for hidden parameters; read the rule with the owner token, or write the parameters again",
				Type: "hidden",
			}}}
		}
	}
	return nil
}
