package link

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/relay/protocol"
)

// echo responds with the request's target and headers.
func echo(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	r.Header.Del("User-Agent")
	r.Header.Del("Accept-Encoding")
	fmt.Fprint(w, r.Host, r.RequestURI, " ", r.Header)
}

func TestProxyHeaders(t *testing.T) {
	t.Parallel()
	const origin, target = "https://notes.example", "/v1/a%2Fb?x=%zz;y"
	l := startLink(t, startServer(t, echo), config.File{AllowedOrigins: []string{origin}})
	for _, test := range []struct {
		header []string
		key    string
	}{
		{nil, "device-key"},
		{[]string{"Authorization", "Bearer " + l.token}, "device-key"},
		{[]string{"Authorization", "Bearer app-key"}, "app-key"},
		{[]string{"Authorization", "Bearer app-key", "Connection", "Authorization"}, "app-key"},
		{[]string{"Origin", origin, "Sec-Fetch-Site", "cross-site", "Referer", origin, "Cookie", "a=b"}, "device-key"},
	} {
		do(t, l, target, "", test.header...).want(t, http.StatusOK, "identity.hearth.invalid"+target+" map[Authorization:[Bearer "+test.key+"]]")
	}
	h := do(t, l, target, "", "Origin", origin).header
	if h.Get("Access-Control-Allow-Origin") != origin || h.Get("Access-Control-Expose-Headers") != "*" || len(h["X-Content-Type-Options"]) != 1 {
		t.Errorf("response headers: %v", h)
	}
}

func TestProxyGuard(t *testing.T) {
	t.Parallel()
	l := startLink(t, startServer(t, echo), config.File{})
	for _, test := range []struct{ path, name, value, want string }{
		{"/v1/limits", "Host", "example.com", "host_refused"},
		{"/v1/limits", "Host", "identity.hearth.invalid", "host_refused"},
		{"/health", "Origin", "https://example.com", "origin_refused"},
		{"/v1/limits", "Origin", "null", "origin_refused"},
		{"/v1/limits", "Sec-Fetch-Site", "cross-site", "origin_refused"},
		{"/v1/limits", "X-Forwarded-For", "192.0.2.1", "proxy"},
		{"/reflex/v1/streams", "Origin", "https://example.com", `{"detail":{"type":"forbidden"`},
		{"/mcp", "Forwarded", "for=192.0.2.1", `{"detail":{"type":"forbidden"`},
		{"/admin/overview", "Authorization", "Bearer " + l.token, `"code":"forbidden"`},
		{attach.LinkStatePath, "Authorization", "Bearer wrong", `"code":"forbidden"`},
	} {
		do(t, l, test.path, "", test.name, test.value).want(t, http.StatusForbidden, test.want)
	}
}

func TestProxyHookFromContainer(t *testing.T) {
	t.Parallel()
	l := startLink(t, startServer(t, echo), config.File{})
	const path, host = "/hooks/token/fail", "host.docker.internal"
	do(t, l, path, "", "Host", host).want(t, http.StatusOK, path+" map[]")
	do(t, l, path, "", "Host", host, "Accept-Language", "en").want(t, http.StatusForbidden, "host not allowed")
}

func TestProxyRequireKeys(t *testing.T) {
	t.Parallel()
	l := startLink(t, startServer(t, echo), config.File{RequireKeys: new(true)})
	do(t, l, "/v1/limits", "").want(t, http.StatusUnauthorized, "--print-key")
	do(t, l, "/hooks/token", "").want(t, http.StatusOK, "")
	do(t, l, "/v1/limits", "", "Authorization", "Bearer app-key").want(t, http.StatusOK, "app-key")
	do(t, l, "/v1/limits", "", "Authorization", "Bearer "+l.token).want(t, http.StatusOK, "device-key")
}

func TestProxyLostResponse(t *testing.T) {
	t.Parallel()
	c := startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			panic(http.ErrAbortHandler)
		}
	})
	c.AdminKey = "admin-key"
	l := startLink(t, c, config.File{})
	do(t, l, eventsPath, event).want(t, http.StatusServiceUnavailable, "may have been applied")

	for _, path := range []string{"/admin/putrule", "/admin/blobs/delete", "/admin/rules/backlog/skip", "/admin/unknown"} {
		do(t, l, path, "{}", "Authorization", "Bearer "+l.token).want(t, http.StatusServiceUnavailable, "may have been applied")
	}

	for _, path := range []string{
		"/admin/actions/blocked", "/admin/backups/others", "/admin/blobs/lost", "/admin/blobs/protected",
		"/admin/reduce", "/admin/rules/backlog", "/admin/scan", "/admin/streams/cutoff",
		"/admin/selftest", "/admin/tryrule", "/admin/tryschedule", "/admin/verify", "/reflex/v1/streams/door/rules/test",
	} {
		r := do(t, l, path, "{}", "Authorization", "Bearer "+l.token)
		r.want(t, http.StatusServiceUnavailable, "unreachable")
		if strings.Contains(r.body, "applied") {
			t.Errorf("%s is a read, but got %s", path, r.body)
		}
	}
}

// The relay refuses an oversized body without reading it, which must not look like an outage.
func TestProxyOversizedBody(t *testing.T) {
	t.Parallel()
	l := startLink(t, pairWith(t, startRelay(t, t.TempDir(), 0)), config.File{})
	body := strings.Repeat(" ", protocol.MaxBody+1)
	do(t, l, eventsPath, body).want(t, http.StatusRequestEntityTooLarge, "too_large")
	do(t, l, eventsPath, body, "Expect", "100-continue").want(t, http.StatusRequestEntityTooLarge, "too_large")
}

// The server may close a request body as soon as its last byte is read.
func TestProxyClosedBody(t *testing.T) {
	t.Parallel()
	body := strings.Repeat("x", 100)
	l := startLink(t, startServer(t, func(w http.ResponseWriter, r *http.Request) {
		data, _ := io.ReadAll(r.Body)
		fmt.Fprint(w, strings.Repeat(string(data), 1000))
	}), config.File{})
	r := httptest.NewRequest(http.MethodPost, eventsPath, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:40000"
	r.Body = io.NopCloser(io.MultiReader(r.Body, iotest.ErrReader(http.ErrBodyReadAfterClose)))
	w := httptest.NewRecorder()
	l.serveHTTP(w, r)
	if w.Code != http.StatusOK || w.Body.Len() != 1000*len(body) {
		t.Errorf("got status %d with %d bytes, want the whole response", w.Code, w.Body.Len())
	}
}
