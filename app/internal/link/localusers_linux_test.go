package link

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/refusal"
)

func TestLinkLendsKeyToListedUsersOnly(t *testing.T) {
	t.Parallel()
	t.Run("IPv4", func(t *testing.T) { testListedUsers(t, "127.0.0.1") })
	t.Run("IPv6", func(t *testing.T) {
		porttest.NeedIPv6(t)
		testListedUsers(t, "[::1]")
	})
}

func testListedUsers(t *testing.T, host string) {
	transport := &http.Transport{DialContext: porttest.DialerOf(t, 4242).DialContext}
	defer transport.CloseIdleConnections()
	get := func(l *Link, path string, authorization ...string) response {
		url := strings.Replace(l.State().URL, "127.0.0.1", host, 1)
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+path, http.NoBody)
		check(t, err)
		req.Header["Authorization"] = authorization
		resp, err := transport.RoundTrip(req)
		check(t, err)
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		check(t, err)
		return response{resp.StatusCode, resp.Header, string(body)}
	}

	l := startLink(t, startServer(t, echo), config.File{})
	get(l, "/v1/limits").want(t, http.StatusUnauthorized, "user 4242 of this computer")
	get(l, "/v1/limits", "Bearer app-key").want(t, http.StatusOK, "app-key")
	get(l, "/hooks/token").want(t, http.StatusOK, "")
	get(l, "/health").want(t, http.StatusOK, "")

	l = startLink(t, startServer(t, echo), config.File{LocalUsers: []string{"4242"}})
	get(l, "/v1/limits").want(t, http.StatusOK, "device-key")
}

func TestRelayListsTheUserThatALinkRefuses(t *testing.T) {
	t.Parallel()
	client := &http.Client{Transport: &http.Transport{DialContext: porttest.DialerOf(t, 4242).DialContext}}
	defer client.CloseIdleConnections()
	srv := startRelay(t, t.TempDir(), 0)
	l := startLink(t, pairWith(t, srv), config.File{})
	waitFor(t, l, computer.LinkConnected)

	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, l.State().URL+"/v1/limits", http.NoBody)
	check(t, err)
	resp, err := client.Do(req)
	check(t, err)
	resp.Body.Close()

	var refusals []admin.Refusal
	apptest.Eventually(t, "the relay lists a refusal", func() bool {
		refusals, err = srv.Refusals(t.Context())
		check(t, err)
		return len(refusals) > 0
	})
	e := refusal.Explain(refusals[0])
	if !strings.Contains(e.What, `user "4242" of the linked computer`) || !strings.Contains(e.Advice, "local_users") || refusals[0].Key == "" {
		t.Errorf("%+v is explained as %+v", refusals[0], e)
	}
	if status := l.State().Status; status != computer.LinkConnected {
		t.Errorf("the link is %s", status)
	}
}
