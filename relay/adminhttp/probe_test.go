package adminhttp_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// probedOwner counts the overviews.
type probedOwner struct {
	admin.Owner
	streamsErr, overviewErr error
	overviews               int
}

func (o *probedOwner) Streams(context.Context, admin.StreamRef, int) ([]admin.Stream, error) {
	return nil, o.streamsErr
}

func (o *probedOwner) Overview(context.Context) (admin.Overview, error) {
	o.overviews++
	return admin.Overview{}, o.overviewErr
}

func TestProbe(t *testing.T) {
	failure := errors.New("failure")
	for _, c := range []struct {
		name      string
		owner     probedOwner
		refusal   error
		running   bool
		overviews int
	}{
		{name: "sound", running: true},
		{name: "damaged", owner: probedOwner{streamsErr: failure}, running: true, overviews: 1},
		{name: "shut down", owner: probedOwner{streamsErr: failure, overviewErr: failure}, overviews: 1},
		{name: "wrong token", refusal: &adminhttp.Refusal{Status: http.StatusUnauthorized, Code: "unauthorized"}},
	} {
		server := httptest.NewServer(adminhttp.Handler(&c.owner, func(*http.Request) error { return c.refusal }))
		err := adminhttp.NewClient(adminhttp.At(server.URL, "token")).Probe(t.Context())
		server.Close()
		if (err == nil) != c.running || c.owner.overviews != c.overviews {
			t.Errorf("%s: got %v after %d overviews, want running = %t after %d", c.name, err, c.owner.overviews, c.running, c.overviews)
		}
	}
}
