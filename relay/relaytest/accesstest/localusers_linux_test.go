package accesstest

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"hearth/internal/testutil/porttest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
)

const otherUser = "user daemon of this computer needs an access key, or an entry in local_users"

// asOtherUser returns a fixture whose connections belong to the user daemon.
func (f fixture) asOtherUser() fixture {
	transport := &http.Transport{DialContext: porttest.DialerOf(f.t, 1).DialContext}
	f.t.Cleanup(transport.CloseIdleConnections)
	f.Client = &http.Client{Transport: transport}
	return f
}

func TestOtherUserNeedsKey(t *testing.T) {
	t.Parallel()
	f := start(t, t.TempDir(), relay.Options{})
	other := f.asOtherUser()
	f.want(f.do("", "POST "+notes, batch("milk")), 200, "")

	for _, target := range []string{"GET " + notes, "POST " + notes, "POST " + house + "/events", "GET /reflex/v1/rules", "POST /mcp"} {
		f.want(other.do("", target, ""), 401, otherUser)
	}
	f.want(f.readUntil(other.follow(nil, ""), "welcome"), 4401, otherUser)

	refusals, err := f.Owner().Refusals(f.ctx)
	f.check(err)
	e := refusal.Explain(refusals[0])
	if !strings.Contains(e.What, "user daemon") || !strings.Contains(e.Advice, "local_users") {
		t.Errorf("the refusal is explained as %+v", e)
	}

	key := f.addKey(admin.KeyRequest{Name: "app", Access: admin.AccessWrite}).Secret
	f.want(other.do(key, "GET "+notes, ""), 200, "milk")
	f.want(other.do("", "GET "+notes, ""), 401, otherUser) // on the same connection
	f.want(f.readUntil(other.follow(nil, key), "welcome"), 200, "")
	f.want(other.do(f.OwnerToken(), "GET "+notes, ""), 200, "milk")
	f.want(other.do("", "GET /health", ""), 200, "ok")
	f.want(other.do("", "GET /metrics", ""), 200, "hearth_")
}

func TestListedUserNeedsNoKey(t *testing.T) {
	t.Parallel()
	for _, entry := range []string{"daemon", "1", "@daemon", "*"} {
		f := start(t, t.TempDir(), relay.Options{LocalUsers: []string{entry}})
		other := f.asOtherUser()
		f.want(other.do("", "POST "+notes, batch("milk"), "Hearth-Space", "family"), 200, "")

		f.SetRequireKeys(true)
		f.want(other.do("", "GET "+notes, ""), 401, "requires a key")
	}
}

func TestOpenRelayTreatsOtherUserAsNetwork(t *testing.T) {
	t.Parallel()
	f := start(t, t.TempDir(), relay.Options{})
	other := f.asOtherUser()
	f.SetOpen(true)
	f.want(other.do("", "POST "+notes, batch("milk")), 200, "")
	f.want(other.do("", "GET "+notes, "", "Hearth-Space", "family"), 403, "only local clients")
	socket := other.follow(nil, "")
	f.want(f.readUntil(socket, "welcome"), 200, "")

	f.SetOpen(false)
	f.want(f.readUntil(socket, "never"), 4403, "")
	f.want(other.do("", "GET "+notes, ""), 401, otherUser)
}

func TestEmbeddedRelayChecksUser(t *testing.T) {
	t.Parallel()
	f := start(t, t.TempDir(), relay.Options{})
	server := httptest.NewServer(f.Relay)
	t.Cleanup(server.Close)
	f.URL = server.URL

	f.want(f.do("", "GET /v1/limits", ""), 200, "")
	f.want(f.asOtherUser().do("", "GET /v1/limits", ""), 401, otherUser)
}

func TestProxyDoesNotLendItsAccount(t *testing.T) {
	t.Parallel()
	o := relay.Options{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}
	f := start(t, t.TempDir(), o)
	f.want(f.do("", "GET /v1/limits", "", "X-Forwarded-For", "127.0.0.1"), 401, "came through a proxy")

	o.LocalUsers = []string{"*"}
	f = start(t, t.TempDir(), o)
	f.want(f.do("", "GET /v1/limits", "", "X-Forwarded-For", "127.0.0.1"), 200, "")
}
