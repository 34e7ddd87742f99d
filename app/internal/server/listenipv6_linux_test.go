package server

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

// wantAccountCheck checks that the relay admits its own account and user 4243, but not user 4242.
func wantAccountCheck(t *testing.T, url string) {
	t.Helper()
	for dialer, want := range map[*net.Dialer]string{
		new(net.Dialer):            "200 OK",
		porttest.DialerOf(t, 4243): "200 OK",
		porttest.DialerOf(t, 4242): "user 4242 of this computer needs an access key",
	} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"/v1/limits", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		transport := &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}
		resp, err := transport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}

		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if got := resp.Status + string(body); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", url, got, want)
		}
	}
}

func TestAccountCheckOnBothLoopbacks(t *testing.T) {
	t.Parallel()
	needtest.Root(t)
	porttest.NeedIPv6(t)
	port := porttest.Reserve(t)
	srv := startServer(t, config.File{Port: new(port), LocalUsers: []string{"4243"}})

	for _, change := range []admin.Change{
		{},
		{Port: new(porttest.Reserve(t))},
		{Share: new(true)},
		{Port: new(porttest.Reserve(t))},
		{Share: new(false)},
		{Share: new(true), Port: new(porttest.Reserve(t))},
		{Share: new(false), Port: new(porttest.Reserve(t))},
	} {
		mustChange(t, srv, change)
		if change.Port != nil {
			port = *change.Port
		}
		wantAccountCheck(t, loopbackURL("127.0.0.1", port))
		wantAccountCheck(t, loopbackURL("::1", port))
	}
}

// A listener on all addresses needs ::1 too, so the relay falls back to IPv4.
func TestShareWithoutIPv6Loopback(t *testing.T) {
	t.Parallel()
	needtest.Root(t)
	porttest.NeedIPv6(t)
	port := occupyPort(t, "::1")
	srv := startServer(t, config.File{Port: new(port), Share: new(true), LocalUsers: []string{"4243"}})

	for _, share := range []bool{true, false, true} {
		mustChange(t, srv, admin.Change{Share: &share})
		wantAccountCheck(t, loopbackURL("127.0.0.1", port))
	}
}
