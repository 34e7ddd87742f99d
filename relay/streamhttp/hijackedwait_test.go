package streamhttp_test

import (
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/streamhttp"
)

// After a long poll, the connection serves further requests in order, including pipelined
// ones.
func TestWaitKeepsConnection(t *testing.T) {
	r := start(t)
	c := r.dial(t)
	for i := range 5 {
		name := fmt.Sprint("s", i)
		wait := "GET /v1/wait?timeout=60&watch=" + name + " HTTP/1.1\r\nHost: localhost\r\n\r\n"
		const next = "GET /v1/limits HTTP/1.1\r\nHost: localhost\r\n\r\n"
		switch i {
		case 1:
			c.send(t, wait+next) // pipelined
		case 2:
			c.send(t, wait)
			eventually(t, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
			c.send(t, next[:1])
			c.send(t, next[1:])
		default:
			c.send(t, wait)
		}
		eventually(t, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
		w := r.writeEntries(t, name, "1")
		a := c.receive(t, http.MethodGet)
		if diff := cmp.Diff([]head{{name, w.Stream, 1}}, decode[heads](t, a.body).Heads); diff != "" {
			t.Error(diff)
		}
		if _, err := http.ParseTime(a.header.Get("Date")); err != nil {
			t.Error(err)
		}
		if i > 2 {
			c.send(t, next)
		}
		if i > 0 {
			decode[limits](t, c.receive(t, http.MethodGet).body)
		}
	}
	if n := r.records.waiting.Load(); n != 0 {
		t.Errorf("got %d pending polls, want 0", n)
	}
}

func TestWaitWithoutHijack(t *testing.T) {
	r := start(t)
	for i, tt := range []struct{ method, version, header string }{
		{http.MethodGet, "1.0", ""},
		{http.MethodGet, "1.1", "Connection: close\r\n"},
		{http.MethodHead, "1.1", ""},
	} {
		name := fmt.Sprint("s", i)
		c := r.dial(t)
		c.send(t, fmt.Sprintf("%s /v1/wait?timeout=60&watch=%s HTTP/%s\r\nHost: localhost\r\n%s\r\n", tt.method, name, tt.version, tt.header))
		eventually(t, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
		r.writeEntries(t, name, "1")
		if a := c.receive(t, tt.method); a.status != http.StatusOK {
			t.Errorf("%+v: got status %d, want 200", tt, a.status)
		}
	}
}

// startExpiringWait starts a long poll that times out after one second.
func startExpiringWait(t *testing.T, r *relay) *conn {
	t.Helper()
	c := r.dial(t)
	c.send(t, "GET /v1/wait?watch=never&timeout=1 HTTP/1.1\r\nHost: localhost\r\n\r\n")
	return c
}

// Close responds to pending polls and closes idle hijacked connections.
func TestCloseEndsWaits(t *testing.T) {
	t.Parallel()
	r := start(t)
	waiting, idle := r.startWait(t, "watch=b"), startExpiringWait(t, r)
	idle.receive(t, http.MethodGet)
	r.closing.Store(true)
	r.hub.Close()
	r.streams.Close(t.Context())
	if a := waiting.receive(t, http.MethodGet); len(decode[heads](t, a.body).Heads) != 0 {
		t.Errorf("got %x, want no heads", a.body)
	}
	if rest, err := io.ReadAll(idle); len(rest) > 0 || err != nil {
		t.Errorf("got %q, %v, want EOF", rest, err)
	}
}

// A panic in a hijacked poll is recorded and closes only that connection.
func TestWaitPanics(t *testing.T) {
	t.Parallel()
	r := start(t)
	r.failing.Store(true)
	if rest, err := io.ReadAll(startExpiringWait(t, r)); len(rest) > 0 || err != nil {
		t.Errorf("got %q, %v, want EOF", rest, err)
	}
	eventually(t, "the refusal to be recorded", func() bool {
		recorded := r.records.takeRefusals()
		return len(recorded) == 1 && recorded[0].Action == streamhttp.Wait
	})
	r.failing.Store(false)
	if n := r.records.waiting.Load(); n != 0 || r.hub.Topics() != 0 {
		t.Errorf("got %d polls on %d streams, want none", n, r.hub.Topics())
	}
	startExpiringWait(t, r).receive(t, http.MethodGet)
}
