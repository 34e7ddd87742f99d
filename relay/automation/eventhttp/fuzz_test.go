package eventhttp_test

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"hearth/relay"
)

// FuzzHandler checks that every request gets a valid response or a well-formed rejection,
// never an internal error.
func FuzzHandler(f *testing.F) {
	for _, seed := range []struct {
		method, target, mediaType, body string
	}{
		{"GET", "v1/streams/a/events?limit=1&type=a&last=1", "", ""},
		{"HEAD", "v1/streams/a/events?after_seq=1&before_seq=9", "", ""},
		{"GET", "v1/streams/_relay/events?data=none&resume_cursor=2.11c3cd7e971ccb544d78c74ae8d814ba." +
			"19cdc65a0a991e8d40e19813aad37514cf0a734663686eb4433285f7d49190ed", "", ""},
		{"POST", "v1/streams/a/events", "application/json", `{"event":{"type":"a"},"id":"e1"}`},
		{"POST", "v1/streams/a/events", "application/json", `{"type":"a","n":1e400,"t":"\ud83d\ude00"}`},
		{"POST", "v1/streams/a/events", "application/json", `{"events":[{"event":{"type":"a"}},{"id":"e1","event":{"type":"b"}}],"correlation_id":"e1"}`},
		{"POST", "v1/streams/a/commands", "application/json", publishFrame("c1", `{"b":[{}],"type":"a"}`)},
		{"POST", "v1/streams/a/commands", "application/json", `{"command_id":"c2","command":{"type":"publish","event":{"type":"tick"}}}`},
		{"POST", "v1/streams/a/commands", "text/plain", "{\"command_id\":\"\xff"},
		{"PUT", "v1/types/a%2Fb", "application/json", `{"type":"object","properties":{"n":{"$ref":"#/$defs/n"}},"$defs":{"n":{"type":"number"}}}`},
		{"GET", "v1/types/a%2Fb", "", ""},
		{"DELETE", "v1/types/a%2Fb", "", ""},
		{"GET", "v1/streams/a%2Fb/live", "", ""},
		{"GET", "v1/streams/a/runs?status=pending&status=running&scope=%5B1%5D&before=7&held=true", "", ""},
		{"GET", "v1/rules/r/history?limit=1", "", ""},
		{"GET", "v1/streams/a/rules/r/explain?seq=1", "", ""},
		{"POST", "v1/definitions", "application/json", `{"rules":[],"schedules":[{"name":"s","every":"1d","streams":["a"]}]}`},
		{"POST", "v1/streams/a/rules/test", "application/json", `{"rule":{"name":"r","when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"worker"}}}`},
		{"POST", "v1/streams/a/runs/fir_1/checkpoint", "application/json", `{"epoch":1,"step":"s","state":[{"a":1e9}]}`},
		{"POST", "v1/streams/a/claims", "application/json", `{"worker":"w","rules":["r"],"lease":1}`},
		{"OPTIONS", "v1//streams", "", ""},
		{"GET", "%ff?%zz", "", ""},
	} {
		f.Add(seed.method, seed.target, seed.mediaType, []byte(seed.body))
	}
	r, err := relay.Open(f.Context(), f.TempDir(), relay.Options{})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() {
		if err := r.Shutdown(context.Background()); err != nil {
			f.Error(err)
		}
	})
	f.Fuzz(func(t *testing.T, method, target, mediaType string, body []byte) {
		u, err := url.ParseRequestURI("/reflex/" + target)
		if err != nil {
			return // net/http rejects such requests
		}
		req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", bytes.NewReader(body))
		req.Method, req.URL, req.RequestURI = method, u, u.RequestURI()
		req.Host, req.RemoteAddr = "localhost", "127.0.0.1:5000"
		req.Header.Set("Content-Type", mediaType)
		req.Header.Set("Authorization", "Bearer "+r.OwnerToken())
		w := httptest.NewRecorder()
		r.ServeHTTP(w, req)
		a := readResponse(t, method, w.Result())
		if a.status == http.StatusInternalServerError {
			t.Errorf("got %s, want no internal error", a.body)
		}
		if method != http.MethodHead && a.status != http.StatusOK && a.status != http.StatusNoContent {
			a.rejection(t)
		}
	})
}
