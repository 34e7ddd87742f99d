package consolehttp

import (
	"context"

	"hearth/relay/console"
)

// maxActionTest limits a rule together with its sample event, in bytes.
const maxActionTest = 4 * maxText

func resourceRoutes(c console.ActionSettings) map[string]route {
	return map[string]route{
		"GET /resources":  {serve: func(r *request) (any, error) { return c.Resources(r.Context()) }},
		"POST /resources": commandRoute("change", c.ChangeResources),
	}
}

func actionTestRoutes(c console.ActionTester) map[string]route {
	return map[string]route{
		"POST /actions/blocked": {serve: func(r *request) (any, error) {
			text, err := readBody[Text](r, "rule", maxText)
			if err != nil {
				return nil, err
			}
			blocked, err := c.BlockedAddresses(r.Context(), text.Text)
			return blocked, toRefusal(err)
		}},
		"POST /actions/test": {serve: func(r *request) (any, error) {
			test, err := readBody[console.ActionTest](r, "test", maxActionTest)
			if err != nil {
				return nil, err
			}
			result, err := c.TestAction(r.Context(), test)
			return result, toRefusal(err)
		}},
		"POST /channels/test": commandRoute("channel", c.TestChannel),
	}
}

// commandRoute returns a route that passes the request body to do and has no result.
func commandRoute[In any](subject string, do func(context.Context, In) error) route {
	return route{serve: func(r *request) (any, error) {
		body, err := readBody[In](r, subject, maxChange)
		if err != nil {
			return nil, err
		}
		return empty{}, toRefusal(do(r.Context(), body))
	}}
}

var (
	_ console.ActionSettings = (*Client)(nil)
	_ console.ActionTester   = (*Client)(nil)
)

// Resources implements [console.ActionSettings].
func (c *Client) Resources(ctx context.Context) (console.Resources, error) {
	return get[console.Resources](ctx, c, "resources", nil)
}

// ChangeResources implements [console.ActionSettings].
func (c *Client) ChangeResources(ctx context.Context, change console.ResourceChange) error {
	_, err := post[empty](ctx, c, "resources", change)
	return err
}

// BlockedAddresses implements [console.ActionTester].
func (c *Client) BlockedAddresses(ctx context.Context, rule string) ([]string, error) {
	blocked, err := post[[]string](ctx, c, "actions/blocked", Text{rule})
	return blocked, restoreTextError(err)
}

// TestAction implements [console.ActionTester].
func (c *Client) TestAction(ctx context.Context, test console.ActionTest) (string, error) {
	result, err := post[string](ctx, c, "actions/test", test)
	return result, restoreTextError(err)
}

// TestChannel implements [console.ActionTester].
func (c *Client) TestChannel(ctx context.Context, channel console.ChannelRequest) error {
	_, err := post[empty](ctx, c, "channels/test", channel)
	return err
}
