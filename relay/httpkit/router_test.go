package httpkit

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

var testRouter = NewRouter("/api", map[string]string{
	"GET /s/{stream_id}":            "read",
	"POST /s/{stream_id}":           "write",
	"PUT /s/{stream_id}/r/{run_id}": "run",
})

func TestMatch(t *testing.T) {
	for _, tt := range []struct {
		method, target, handler string
		params                  Params
		err                     error
	}{
		{"GET", "/api/s/a", "read", Params{Stream: "a"}, nil},
		{"HEAD", "/api/%73/a%2F%2561", "read", Params{Stream: "a/%61"}, nil},
		{"POST", "/api/s/", "write", Params{}, nil},
		{"PUT", "/api/s/a/r/..", "run", Params{Stream: "a", Name: ".."}, nil},
		{"PUT", "/api/s/a", "", Params{Stream: "a"}, &MethodError{"PUT", "GET, HEAD, POST"}},
		{"HEAD", "/api/s/a/r/b", "", Params{Stream: "a", Name: "b"}, &MethodError{"HEAD", "PUT"}},
		{"PUT", "/api/s/a/x/b", "", Params{}, ErrNotFound},
		{"GET", "/api/s/a/", "", Params{}, ErrNotFound},
		{"GET", "/api/s%2Fa", "", Params{}, ErrNotFound},
		{"GET", "/apis/a", "", Params{}, ErrNotFound},
		{"GET", "/api/s/%ff", "", Params{}, ErrBadPath},
	} {
		handler, params, err := testRouter.Match(httptest.NewRequest(tt.method, tt.target, http.NoBody))
		if handler != tt.handler || params != tt.params || fmt.Sprint(err) != fmt.Sprint(tt.err) {
			t.Errorf("%s %s: got %q, %+v, %v, want %q, %+v, %v", tt.method, tt.target, handler, params, err, tt.handler, tt.params, tt.err)
		}
	}
}
