package consolehttp

import (
	"context"
	"errors"
	"net/http"

	"hearth/relay/console"
)

// maxKeyRequest limits the body of a key or hook route, in bytes.
const maxKeyRequest = 4 << 10

// keyChange is the body of /keys/rename and /keys/revoke.
type keyChange struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

func keyRoutes(c console.Devices) map[string]route {
	return map[string]route{
		"GET /keys":  {serve: func(r *request) (any, error) { return c.Keys(r.Context()) }},
		"POST /keys": keyRoute(c.AddKey),
		"POST /keys/rename": keyRoute(func(ctx context.Context, k keyChange) (struct{}, error) {
			return struct{}{}, c.RenameKey(ctx, k.ID, k.Name)
		}),
		"POST /keys/revoke": keyRoute(func(ctx context.Context, k keyChange) (struct{}, error) {
			return struct{}{}, c.RevokeKey(ctx, k.ID)
		}),
	}
}

// keyRoute returns a route that passes the request body to change.
func keyRoute[In, Out any](change func(context.Context, In) (Out, error)) route {
	return route{serve: func(r *request) (any, error) {
		body, err := readBody[In](r, "request", maxKeyRequest)
		if err != nil {
			return nil, err
		}
		result, err := change(r.Context(), body)
		switch {
		case errors.Is(err, console.ErrNotFound):
			return nil, &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "no key has this ID"}
		case err != nil:
			return nil, &Refusal{Status: http.StatusConflict, Code: "change_refused", Message: err.Error()}
		}
		return result, nil
	}}
}

var _ console.Devices = (*Client)(nil)

// Keys implements [console.Devices].
func (c *Client) Keys(ctx context.Context) ([]console.Key, error) {
	return get[[]console.Key](ctx, c, "keys", nil)
}

// AddKey implements [console.Devices].
func (c *Client) AddKey(ctx context.Context, request console.KeyRequest) (console.NewKey, error) {
	return post[console.NewKey](ctx, c, "keys", request)
}

// RenameKey implements [console.Devices].
func (c *Client) RenameKey(ctx context.Context, id, name string) error {
	_, err := post[struct{}](ctx, c, "keys/rename", keyChange{ID: id, Name: name})
	return err
}

// RevokeKey implements [console.Devices].
func (c *Client) RevokeKey(ctx context.Context, id string) error {
	_, err := post[struct{}](ctx, c, "keys/revoke", keyChange{ID: id})
	return err
}
