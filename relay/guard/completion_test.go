package guard_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/internal/testutil/halfclosetest"
	"hearth/relay/guard"
)

func isPost(r *http.Request) bool { return r.Method == http.MethodPost }

func TestCompletionRequiresStatus(t *testing.T) {
	for name, tt := range map[string]struct {
		handler http.HandlerFunc
		want    int // 0 for an aborted connection
	}{
		"silent":        {func(http.ResponseWriter, *http.Request) {}, 0},
		"only a header": {func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "0") }, 0},
		"informational": {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusContinue) }, 0},
		"status":        {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }, 204},
		"body":          {func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "ok") }, 200},
	} {
		server := httptest.NewTestServer(t, &guard.Completion{Next: tt.handler, IsWrite: isPost, Life: t.Context()})
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			r, _ := http.NewRequest(method, "http://localhost", http.NoBody)
			got := 0
			if response, err := server.Client().Do(r); err == nil {
				got = response.StatusCode
				response.Body.Close()
			}
			if got != tt.want {
				t.Errorf("%s, %s: got status %d, want %d", name, method, got, tt.want)
			}
		}
	}
}

// A write outlives the end of its client's input, but not its server.
func TestCompletionCancelsWriteWithLife(t *testing.T) {
	life, end := context.WithCancel(t.Context())
	defer end()
	next := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.Context().Err() != nil {
			return
		}

		end()
		<-r.Context().Done()
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	server := httptest.NewServer(halfclosetest.AfterClose(&guard.Completion{Next: next, IsWrite: isPost, Life: life}))
	defer server.Close()
	client := http.Client{Transport: halfclosetest.Transport{}}

	if response, err := client.Get(server.URL); err == nil {
		response.Body.Close()
		t.Errorf("a read got status %d", response.StatusCode)
	}

	response, err := client.Post(server.URL, "text/plain", strings.NewReader("whole"))
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if response.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a write got status %d", response.StatusCode)
	}
}

func TestCompletionCancelsTruncatedWrite(t *testing.T) {
	result := make(chan error, 1)
	next := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		result <- r.Context().Err()
	})
	server := httptest.NewServer(&guard.Completion{Next: next, IsWrite: isPost, Life: t.Context()})
	defer server.Close()

	conn, err := net.Dial("tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	io.WriteString(conn, "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\nhalf")
	conn.Close()

	if err := <-result; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a canceled write", err)
	}
}
