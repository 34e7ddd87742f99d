package adminservice

import (
	"cmp"
	"context"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// ActionTester implements [admin.ActionTester].
type ActionTester struct {
	Actions   *actions.Set
	Delivered func() // called when a channel has accepted a test
}

// BlockedAddresses implements [admin.ActionTester].
func (t ActionTester) BlockedAddresses(ctx context.Context, text string) ([]string, error) {
	d, rule, err := parseRule(text)
	if err != nil {
		return nil, err
	}
	blocked, err := t.Actions.BlockedAddresses(ctx, rule.Then)
	return blocked, d.actionError(err)
}

// TestAction implements [admin.ActionTester].
func (t ActionTester) TestAction(ctx context.Context, test admin.ActionTest) (string, error) {
	d, rule, err := parseRule(test.Rule)
	if err != nil {
		return "", err
	}
	in, err := d.targetStream(test.In, rule.Streams)
	if err != nil {
		return "", err
	}
	result, err := t.Actions.Test(ctx, &rule, store.Ref(in), []byte(cmp.Or(test.Event, `{"type":"test"}`)))
	return result, d.actionError(err)
}

// TestChannel implements [admin.ActionTester].
func (t ActionTester) TestChannel(ctx context.Context, request admin.ChannelRequest) error {
	err := t.Actions.TestChannel(ctx, request)
	if err == nil {
		t.Delivered()
	}
	return err
}

// actionError converts the error for an invalid action to a *admin.TextError.
func (d *draft) actionError(err error) error {
	switch {
	case cause.Has[*actions.UnknownError](err):
		return &admin.TextError{Mistakes: []admin.Mistake{{Line: d.Line("then", "action"), Place: "then.action", Reason: err.Error()}}}
	case cause.Has[*rules.InvalidError](err):
		return d.toTextError(err)
	}
	return err
}
