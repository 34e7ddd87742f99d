package adminhttp

import (
	"context"
	"net/http"

	"hearth/relay/admin"
)

// preferMinimal is the Prefer header (RFC 7240) of a probe.
const preferMinimal = "return=minimal"

// Probe checks that a relay of any revision runs and accepts the token. Each command starts with
// it, so it spares the relay the search for problems that [Client.Overview] causes.
func (c *Client) Probe(ctx context.Context) error {
	body, err := c.roundTrip(ctx, getTimeout, http.MethodGet, "overview", nil, http.Header{"Prefer": {preferMinimal}})
	_, err = decodeJSON[admin.Overview](body, err)
	return err
}

// withProbe makes the overview's route answer a probe with an empty object while the database is
// readable. Otherwise only the overview can tell a damaged relay from a relay that has shut down.
func withProbe(o admin.Owner, overview route) route {
	serve := overview.serve
	overview.serve = func(r *request) (any, error) {
		if r.Header.Get("Prefer") != preferMinimal {
			return serve(r)
		}
		if _, err := o.Streams(r.Context(), admin.StreamRef{}, 1); err != nil {
			return serve(r)
		}
		return struct{}{}, nil
	}
	return overview
}
