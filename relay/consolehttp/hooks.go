package consolehttp

import (
	"context"

	"hearth/relay/console"
)

// hookName is the body of /hooks/delete.
type hookName struct {
	Name string `json:"name"`
}

func hookRoutes(c console.Hooks) map[string]route {
	return map[string]route{
		"GET /hooks":  {serve: func(r *request) (any, error) { return c.ListHooks(r.Context()) }},
		"POST /hooks": keyRoute(c.AddHook),
		"POST /hooks/delete": keyRoute(func(ctx context.Context, h hookName) (struct{}, error) {
			return struct{}{}, c.DeleteHook(ctx, h.Name)
		}),
	}
}

var _ console.Hooks = (*Client)(nil)

// ListHooks implements [console.Hooks].
func (c *Client) ListHooks(ctx context.Context) ([]console.Hook, error) {
	return get[[]console.Hook](ctx, c, "hooks", nil)
}

// AddHook implements [console.Hooks].
func (c *Client) AddHook(ctx context.Context, spec console.HookSpec) (console.NewHook, error) {
	return post[console.NewHook](ctx, c, "hooks", spec)
}

// DeleteHook implements [console.Hooks].
func (c *Client) DeleteHook(ctx context.Context, name string) error {
	_, err := post[struct{}](ctx, c, "hooks/delete", hookName{name})
	return err
}
