package link

import (
	"io"
	"net/http"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/testutil/porttest"
)

func TestLinkLendsKeyToListedUsersOnly(t *testing.T) {
	t.Parallel()
	transport := &http.Transport{DialContext: porttest.DialerOf(t, 4242).DialContext}
	defer transport.CloseIdleConnections()
	get := func(l *Link, path string, authorization ...string) response {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, l.State().URL+path, http.NoBody)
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
