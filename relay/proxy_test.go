package relay_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/relay/relaytest"
)

func TestRefusalNamesHeader(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	const events = "/reflex/v1/streams/s/events"
	for _, tt := range []struct {
		path, format, header, value string
		status                      int
		want                        string
	}{
		{events, "json", "Content-Encoding", "gzip", 422, "Content-Encoding gzip is not supported"},
		{"/mcp", "json", "Content-Encoding", "BR", 422, "Content-Encoding br is not supported"},
		{"/v1/streams/e/entries", "cbor", "Content-Encoding", "zstd", 400, "Content-Encoding zstd is not supported"},
		{events, "json", "Content-Encoding", "utf-8", 200, `"seq":1`},
		{events, "json", "Authorization", "Basic bWU6cHc=", 401, "Basic password"},
		{"/health", "json", "Authorization", "Basic bWU6cHc=", 401, "drop the Authorization header"},
	} {
		r := httptest.NewRequest(http.MethodPost, srv.URL+tt.path, strings.NewReader(`{"type":"a"}`))
		r.RemoteAddr = "127.0.0.1:1"
		r.Header = http.Header{"Content-Type": {"application/" + tt.format}, tt.header: {tt.value}}
		w := httptest.NewRecorder()
		srv.ServeHTTP(w, r)
		if w.Code != tt.status || !strings.Contains(w.Body.String(), tt.want) {
			t.Errorf("%s with %s: got %d %q, want %d %q", tt.path, tt.value, w.Code, w.Body, tt.status, tt.want)
		}
	}
}

func TestPublicClientWarning(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for _, step := range []struct {
		client       string
		open, warned bool
	}{
		{"192.168.1.7", true, false},
		{"203.0.113.9", true, true},
		{"192.168.1.7", true, true},
		{"203.0.113.9", false, false},
	} {
		srv.SetOpen(step.open)
		r := httptest.NewRequest(http.MethodGet, "http://192.168.1.10:2451/v1/limits", http.NoBody)
		r.RemoteAddr = step.client + ":1"
		w := httptest.NewRecorder()
		srv.ServeHTTP(w, r)
		o, err := srv.Owner().Overview(t.Context())
		if err != nil || (w.Code == http.StatusOK) != step.open || strings.Contains(o.Problem, "public address 203.0.113.9") != step.warned {
			t.Errorf("%+v: got status %d, problem %q, error %v", step, w.Code, o.Problem, err)
		}
	}
}
