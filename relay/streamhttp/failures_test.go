package streamhttp_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/streamhttp"
)

func TestHeadRefused(t *testing.T) {
	r := start(t)
	a := r.do(t, http.MethodHead, path("none"), nil, nil)
	if a.status != http.StatusNotFound || a.header.Get("Content-Length") == "0" {
		t.Errorf("got status %d, headers %v, want 404 with the length of the problem", a.status, a.header)
	}
}

// During shutdown, every route asks the client to retry.
func TestClosing(t *testing.T) {
	r := start(t)
	if a := r.do(t, http.MethodGet, "/health", nil, nil); a.status != http.StatusOK || string(a.body) != "ok\n" ||
		!strings.HasPrefix(a.header.Get("Content-Type"), "text/plain") {
		t.Errorf("health: got %d %q, want 200 ok", a.status, a.body)
	}
	r.closing.Store(true)
	if err := r.store.Close(); err != nil {
		t.Fatal(err)
	}
	for name, send := range map[string]func() response{
		"health": func() response { return r.do(t, http.MethodGet, "/health", nil, nil) },
		"write":  func() response { return r.post(t, "notes", batch{Entries: [][]byte{{1}}}) },
		"read":   func() response { return r.do(t, http.MethodGet, path("notes"), nil, nil) },
		"wait":   func() response { return r.do(t, http.MethodGet, "/v1/wait?watch=notes", nil, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			a := send()
			if p := a.problem(t); p.Code != "busy" || p.Retry == nil || a.header.Get("Retry-After") != fmt.Sprint(*p.Retry) {
				t.Errorf("got %+v, headers %v, want busy with Retry-After", p, a.header)
			}
		})
	}
}

// Only loopback clients see why the health check fails.
func TestUnhealthy(t *testing.T) {
	r := newRelay(t, nil)
	defer r.store.Close()
	h := streamhttp.New(streamhttp.Options{Observer: &r.records, Closing: r.closing.Load, Trouble: func() error { return errors.New("engine stopped") }})
	for loopback, want := range map[bool]string{true: "not ok: engine stopped\n", false: "not ok\n"} {
		w := httptest.NewRecorder()
		ctx := access.NewContext(t.Context(), access.Client{Loopback: loopback})
		h.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, "/health", http.NoBody))
		if w.Code != http.StatusServiceUnavailable || w.Body.String() != want {
			t.Errorf("loopback=%t: unexpected response %d %q", loopback, w.Code, w.Body)
		}
	}
}

// A request that bypassed authentication is an internal error.
func TestMissingAuthentication(t *testing.T) {
	r := newRelay(t, nil)
	defer r.store.Close()
	h := streamhttp.New(streamhttp.Options{Store: r.store, Hub: &r.hub, Observer: &r.records, Bodies: r.budget, Pages: r.budget, Sending: r.sending, Closing: r.closing.Load})
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path("notes"), http.NoBody))
	if w.Code != http.StatusInternalServerError {
		t.Errorf("got status %d, want 500", w.Code)
	}
	if rec := r.records.takeRefusals(); len(rec) != 1 || rec[0].Err == nil || strings.Contains(rec[0].Problem.Message, rec[0].Err.Error()) {
		t.Errorf("got refusals %+v, want one that hides its cause", rec)
	}
}

// A panic becomes an internal error and is recorded with its stack.
func TestPanic(t *testing.T) {
	for target, file := range map[string]string{
		"/health":                        "status.go",
		"/v1/wait?watch=notes&timeout=0": "wait.go",
	} {
		t.Run(target, func(t *testing.T) {
			r := start(t)
			r.broken.Store(true)
			if p := r.do(t, http.MethodGet, target, nil, nil).problem(t); p.Code != "internal" || strings.Contains(p.Message, "boom") {
				t.Errorf("got %+v, want internal without the panic value", p)
			}
			recorded := r.records.takeRefusals()
			if len(recorded) != 1 {
				t.Fatalf("got refusals %+v, want one", recorded)
			}
			err, ok := errors.AsType[*guard.PanicError](recorded[0].Err)
			if !ok || err.Value != "boom" || !bytes.Contains(err.Stack, []byte(file)) {
				t.Errorf("got %v, want the panic with its stack", recorded[0].Err)
			}
		})
	}
}

// The nil store panics while a page is read.
func TestPanicReleasesMemory(t *testing.T) {
	r := newRelay(t, nil)
	defer r.store.Close()
	const size = 32 << 20
	pages := guard.NewBudget(size)
	h := streamhttp.New(streamhttp.Options{Hub: &r.hub, Observer: &r.records, Bodies: r.budget, Pages: pages, Sending: r.sending, Closing: r.closing.Load})
	w := httptest.NewRecorder()
	q := httptest.NewRequest(http.MethodGet, path("notes"), http.NoBody)
	h.ServeHTTP(w, q.WithContext(access.NewContext(q.Context(), access.Client{Space: access.DefaultSpace})))
	if w.Code != http.StatusInternalServerError {
		t.Errorf("got status %d, want 500", w.Code)
	}
	reservation, ok := pages.TryReserve(size)
	if !ok {
		t.Fatal("memory reservation leaked")
	}
	reservation.Release()
}

// A panic after the header aborts the response, so that the client sees it as truncated.
// http.ErrAbortHandler is not recorded.
func TestPanicAfterHeader(t *testing.T) {
	for name, tt := range map[string]struct {
		value    any
		recorded int
	}{
		"panic": {"boom", 1},
		"abort": {http.ErrAbortHandler, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := startWith(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(http.StatusOK)
				if err := http.NewResponseController(w).Flush(); err != nil {
					t.Error(err)
				}
				panic(tt.value)
			}))
			c := r.dial(t)
			c.send(t, "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n")
			resp, err := http.ReadResponse(c.in, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			if _, err := io.ReadAll(resp.Body); !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("error %v, want io.ErrUnexpectedEOF", err)
			}
			if recorded := r.records.takeRefusals(); len(recorded) != tt.recorded {
				t.Errorf("unexpected number of refusals: %+v", recorded)
			}
		})
	}
}

// Metrics are served to loopback clients only, with the standard headers.
func TestMetrics(t *testing.T) {
	r := startWith(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "metrics\n") }))
	if a := r.do(t, http.MethodGet, "/metrics", nil, nil); a.status != http.StatusOK || string(a.body) != "metrics\n" {
		t.Errorf("got %d %q, want 200 with the metrics", a.status, a.body)
	}
	r.open.Store(true)
	a := r.do(t, http.MethodGet, "/metrics", http.Header{"X-Forwarded-For": {"198.51.100.7"}}, nil)
	if p := a.problem(t); p.Code != "forbidden" {
		t.Errorf("got %+v, want forbidden", p)
	}
}
