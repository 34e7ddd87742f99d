package consolehttp

import (
	"context"

	"hearth/relay/console"
)

func alertRoutes(c console.Inbox) map[string]route {
	return map[string]route{
		"GET /alerts":          {serve: func(r *request) (any, error) { return c.Alerts(r.Context()) }},
		"POST /alerts/dismiss": commandRoute("alert list", c.DismissAlerts),
	}
}

var _ console.Inbox = (*Client)(nil)

// Alerts implements [console.Inbox].
func (c *Client) Alerts(ctx context.Context) ([]console.Alert, error) {
	return get[[]console.Alert](ctx, c, "alerts", nil)
}

// DismissAlerts implements [console.Inbox].
func (c *Client) DismissAlerts(ctx context.Context, alerts []console.AlertRef) error {
	_, err := post[empty](ctx, c, "alerts/dismiss", alerts)
	return err
}
