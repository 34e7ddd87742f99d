package adminservice

import (
	"context"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
)

// ChannelRules implements [admin.Editor].
func (e Editor) ChannelRules(ctx context.Context, channel string) ([]admin.RuleRef, error) {
	all, _, err := e.Store.Rules(ctx, "")
	if err != nil {
		return nil, err
	}

	var users []admin.RuleRef
	for _, r := range all {
		spec, err := rules.Decode(r.Spec)
		if err != nil {
			return nil, err
		}
		rule, _ := spec.(rules.Object)
		if !r.Archived && notifies(rule["then"], channel) {
			users = append(users, admin.RuleRef{Space: r.Space, Name: r.Name})
		}
	}
	return users, nil
}

// notifies reports whether an action, or one of its steps, sends to a channel.
func notifies(action any, channel string) bool {
	return hasAction(action, "notify", func(params rules.Object) bool {
		channels, _ := params["channels"].(rules.List)
		return slices.Contains(channels, any(channel))
	})
}

// hasAction reports whether an action, or one of its steps, has a name and matching parameters.
func hasAction(action any, name string, match func(params rules.Object) bool) bool {
	return slices.ContainsFunc(rules.StepsOf(action), func(step rules.Step) bool {
		params, _ := step.Members["params"].(rules.Object)
		return step.Members["action"] == name && match(params)
	})
}
