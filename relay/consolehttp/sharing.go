package consolehttp

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"hearth/relay/console"
)

var _ console.Sharing = (*Client)(nil)

// maxPairingRequest limits the body of a pairing request, in bytes.
const maxPairingRequest = 4 << 10

type pairingID struct {
	ID string `json:"id"`
}

func sharingRoutes(c console.Sharing) map[string]route {
	return map[string]route{
		"GET /sharing": {serve: func(r *request) (any, error) { return c.ShareInfo(r.Context()) }},
		"POST /pairing": {serve: func(r *request) (any, error) {
			body, err := readBody[console.PairingRequest](r, "pairing request", maxPairingRequest)
			if err != nil {
				return nil, err
			}
			p, err := c.StartPairing(r.Context(), body)
			if err != nil {
				return nil, &Refusal{Status: http.StatusConflict, Code: "pairing_refused", Message: err.Error()}
			}
			return p, nil
		}},
		"GET /pairing": {params: "id", serve: func(r *request) (any, error) {
			p, err := c.Pairing(r.Context(), r.query.Get("id"))
			if errors.Is(err, console.ErrNotFound) {
				return nil, &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "the pairing code is no longer valid"}
			}
			return p, err
		}},
		"POST /pairing/cancel": {serve: func(r *request) (any, error) {
			body, err := readBody[pairingID](r, "pairing ID", maxPairingRequest)
			if err != nil {
				return nil, err
			}
			return struct{}{}, c.CancelPairing(r.Context(), body.ID)
		}},
	}
}

// ShareInfo implements [console.Sharing].
func (c *Client) ShareInfo(ctx context.Context) (console.ShareInfo, error) {
	return get[console.ShareInfo](ctx, c, "sharing", nil)
}

// StartPairing implements [console.Sharing].
func (c *Client) StartPairing(ctx context.Context, request console.PairingRequest) (console.Pairing, error) {
	return post[console.Pairing](ctx, c, "pairing", request)
}

// Pairing implements [console.Sharing].
func (c *Client) Pairing(ctx context.Context, id string) (console.Pairing, error) {
	return get[console.Pairing](ctx, c, "pairing", url.Values{"id": {id}})
}

// CancelPairing implements [console.Sharing].
func (c *Client) CancelPairing(ctx context.Context, id string) error {
	_, err := post[struct{}](ctx, c, "pairing/cancel", pairingID{id})
	return err
}
