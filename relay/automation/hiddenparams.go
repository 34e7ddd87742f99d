package automation

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"hearth/relay/automation/rules"
)

// The parameters of a webhook or a program often hold credentials. Only the owner sees
// them. Other callers, and all events, get a placeholder: an object with one member.
const (
	hiddenMember = "hidden"
	hiddenText   = "only the relay's owner sees these parameters"
)

// isPrivate reports whether the parameters of the named action are hidden.
func isPrivate(action any) bool { return action == "webhook" || action == "exec" }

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

	changed := false
	visitPrivate(then, nil, func(action rules.Object, _ []string) {
		action["params"] = rules.Object{hiddenMember: hiddenText}
		changed = true
	})
	if !changed {
		return spec, nil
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
	var errs []rules.FieldError
	then := rules.Object{"action": a.Name, "params": a.Params}
	visitPrivate(then, []string{"then"}, func(action rules.Object, loc []string) {
		params, _ := action["params"].(rules.Object)
		if _, hidden := params[hiddenMember]; !hidden || errs != nil {
			return
		}
		errs = []rules.FieldError{{
			Loc:  slices.Concat(loc, []string{"params"}),
			Msg:  "is a placeholder for hidden parameters; read the rule with the owner token, or write the parameters again",
			Type: "hidden",
		}}
	})

	if errs == nil {
		return nil
	}
	return &rules.InvalidError{What: "rule", Errors: errs}
}

// visitPrivate calls visit for an action, or for each of its steps, that has private
// parameters. loc is the action's path in the rule.
func visitPrivate(value any, loc []string, visit func(action rules.Object, loc []string)) {
	action, _ := value.(rules.Object)
	if isPrivate(action["action"]) {
		visit(action, loc)
	}
	if action["action"] != "steps" {
		return
	}

	params, _ := action["params"].(rules.Object)
	steps, _ := params["steps"].(rules.List)
	for i, step := range steps {
		visitPrivate(step, slices.Concat(loc, []string{"params", "steps", strconv.Itoa(i)}), visit)
	}
}
