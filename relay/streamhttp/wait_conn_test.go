package streamhttp_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/streamhttp"
)

// overHTTPAndTLS runs test against a relay that serves plain HTTP and one that serves TLS.
func overHTTPAndTLS(t *testing.T, test func(*testing.T, *relay)) {
	for name, secure := range map[string]bool{"HTTP": false, "TLS": true} {
		t.Run(name, func(t *testing.T) {
			r := newRelay(t, nil)
			r.serve(t, httptest.NewUnstartedServer(r.handler), secure)
			test(t, r)
		})
	}
}

// After a long poll, the connection serves further requests in order, including pipelined
// ones.
func TestWaitKeepsConnection(t *testing.T) { overHTTPAndTLS(t, testWaitKeepsConnection) }

func testWaitKeepsConnection(t *testing.T, r *relay) {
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
			waittest.Eventually(t, time.Millisecond, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
			c.send(t, next[:1])
			c.send(t, next[1:])
		default:
			c.send(t, wait)
		}
		waittest.Eventually(t, time.Millisecond, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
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

// A long poll also works with HTTP/1.0, without keep-alive and with HEAD.
func TestWaitRequestForms(t *testing.T) {
	r := start(t)
	for i, tt := range []struct{ method, version, header string }{
		{http.MethodGet, "1.0", ""},
		{http.MethodGet, "1.1", "Connection: close\r\n"},
		{http.MethodHead, "1.1", ""},
	} {
		name := fmt.Sprint("s", i)
		c := r.dial(t)
		c.send(t, fmt.Sprintf("%s /v1/wait?timeout=60&watch=%s HTTP/%s\r\nHost: localhost\r\n%s\r\n", tt.method, name, tt.version, tt.header))
		waittest.Eventually(t, time.Millisecond, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
		r.writeEntries(t, name, "1")
		if a := c.receive(t, tt.method); a.status != http.StatusOK {
			t.Errorf("%+v: got status %d, want 200", tt, a.status)
		}
	}
}

// stalledWriter is the connection of a client that never reads, once its buffers are full.
type stalledWriter struct {
	*httptest.ResponseRecorder

	release <-chan struct{}
}

func (w stalledWriter) Write([]byte) (int, error) {
	<-w.release
	return 0, net.ErrClosed
}

// A poll whose client never reads delays no writer, no other poll, and no poll's next request.
func TestStalledWaitDelaysNobody(t *testing.T) {
	r := start(t)
	var stalled sync.WaitGroup
	t.Cleanup(stalled.Wait)
	stalled.Go(func() {
		ctx := access.NewContext(t.Context(), access.Client{Space: access.DefaultSpace})
		request := httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1/wait?timeout=60&watch=a", http.NoBody)
		r.streams.ServeHTTP(stalledWriter{httptest.NewRecorder(), t.Context().Done()}, request)
	})
	r.waitForPolls(t, 1)

	c := r.startWait(t, "watch=a")
	r.waitForPolls(t, 2)
	for want := range uint64(3) {
		w := r.writeEntries(t, "a", "1")
		if diff := cmp.Diff([]head{{"a", w.Stream, want + 1}}, decode[heads](t, c.receive(t, http.MethodGet).body).Heads); diff != "" {
			t.Fatal(diff)
		}

		// The stalled poll stays subscribed, but no longer counts as pending.
		r.waitForPolls(t, 0)
		c.send(t, "GET /v1/wait?timeout=60&watch=a:"+cursor(w.Last, w.Stream, make([]byte, 32))+" HTTP/1.1\r\nHost: localhost\r\n\r\n")
		r.waitForPolls(t, 1)
	}
}

// waitForPolls returns once n long polls are pending.
func (r *relay) waitForPolls(t *testing.T, n int) {
	t.Helper()
	waittest.Eventually(t, time.Millisecond, fmt.Sprint(n, " pending polls"), func() bool { return r.records.waiting.Load() == int64(n) })
}

// A pending poll counts in its key's usage. Revoking the key refuses that poll and no other.
func TestRevocationEndsWaits(t *testing.T) {
	overHTTPAndTLS(t, func(t *testing.T, r *relay) {
		keyless := r.startWait(t, "watch=a")
		keyed := r.dial(t)
		keyed.send(t, "GET /v1/wait?timeout=60&watch=a HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "+key+"\r\n\r\n")
		r.waitForPolls(t, 2)
		if _, _, watchers := r.grant.Usage(); watchers != 1 {
			t.Errorf("the key has %d open polls, want 1", watchers)
		}

		r.grant.End(errRevoked)
		a := keyed.receive(t, http.MethodGet)
		if p := a.problem(t); p.Code != "unauthorized" || a.header.Get("WWW-Authenticate") == "" {
			t.Errorf("got %+v, headers %v, want unauthorized with a challenge", p, a.header)
		}
		if recorded := r.records.takeRefusals(); len(recorded) != 1 || recorded[0].Action != streamhttp.Wait {
			t.Errorf("got refusals %+v, want one of a poll", recorded)
		}
		if _, _, watchers := r.grant.Usage(); watchers != 0 {
			t.Errorf("the key has %d open polls, want 0", watchers)
		}

		r.writeEntries(t, "a", "1")
		if got := decode[heads](t, keyless.receive(t, http.MethodGet).body).Heads; len(got) != 1 {
			t.Errorf("without the key: got %+v, want the head of a", got)
		}
	})
}

var errRevoked = &access.UnauthorizedError{Reason: "revoked"}

// A poll reveals no head after its key was revoked, even if its context is not yet canceled.
func TestWaitChecksKeyBeforeResponding(t *testing.T) {
	r := start(t)
	r.writeEntries(t, "a", "1")
	r.grant.End(errRevoked)

	ctx := access.NewContext(t.Context(), access.Client{Space: access.DefaultSpace, Grant: r.grant})
	w := httptest.NewRecorder()
	r.streams.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1/wait?watch=a", http.NoBody))
	if w.Code != http.StatusUnauthorized {
		t.Errorf("got status %d, want 401", w.Code)
	}
}

// Shutdown answers pending polls, and closes their connections and those of earlier polls.
func TestShutdownEndsWaits(t *testing.T) {
	overHTTPAndTLS(t, func(t *testing.T, r *relay) {
		idle := r.startWait(t, "watch=a")
		waiting := r.startWait(t, "watch=b")
		r.waitForPolls(t, 2)
		r.writeEntries(t, "a", "1")
		idle.receive(t, http.MethodGet)

		r.closing.Store(true)
		r.hub.Close()
		if got := decode[heads](t, waiting.receive(t, http.MethodGet).body).Heads; len(got) != 0 {
			t.Errorf("got %+v, want no heads", got)
		}
		waiting.wantEOF(t)

		if err := r.server.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		idle.wantEOF(t)
	})
}

// wantEOF checks that the server closes c without sending more.
func (c *conn) wantEOF(t *testing.T) {
	t.Helper()
	if err := c.SetReadDeadline(time.Now().Add(waittest.Timeout)); err != nil {
		t.Fatal(err)
	}
	if rest, err := io.ReadAll(c.in); len(rest) > 0 || err != nil {
		t.Errorf("got %q, %v, want EOF", rest, err)
	}
}

// remoteListener makes loopback connections appear to come from one remote client.
type remoteListener struct{ net.Listener }

func (l remoteListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return remoteConn{c}, nil
}

type remoteConn struct{ net.Conn }

func (remoteConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 5000} }

// Pending polls count against their client's connection limit until they disconnect.
func TestWaitsCountAsConnections(t *testing.T) {
	needtest.Long(t, "opens thousands of connections")
	const limit = 4096 // per remote client; see guard.Listener

	r := newRelay(t, nil)
	r.open.Store(true)
	server := httptest.NewUnstartedServer(r.handler)
	server.Listener = guard.Listener(remoteListener{server.Listener})
	r.serve(t, server, false)

	first := r.startWait(t, "watch=a")
	for range limit - 1 {
		r.startWait(t, "watch=a")
	}
	r.waitForPolls(t, limit)
	r.dial(t).wantEOF(t)

	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	r.waitForPolls(t, limit-1)
	waittest.Eventually(t, time.Millisecond, "a connection to be accepted", func() bool { return r.isServing(t) })
}

// isServing reports whether a new connection gets a response.
func (r *relay) isServing(t *testing.T) bool {
	c := r.dial(t)
	defer c.Close()
	if _, err := io.WriteString(c, "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		return false
	}
	_, err := c.in.ReadByte()
	return err == nil
}

// A panic after a poll has waited is recorded, and leaves no subscription behind.
func TestWaitPanics(t *testing.T) {
	r := start(t)
	c := r.startWait(t, "watch=a")
	r.waitForPolls(t, 1)

	r.failing.Store(true)
	r.writeEntries(t, "a", "1")
	if p := c.receive(t, http.MethodGet).problem(t); p.Code != "internal" {
		t.Errorf("got %+v, want internal", p)
	}
	if recorded := r.records.takeRefusals(); len(recorded) != 1 || recorded[0].Action != streamhttp.Wait {
		t.Errorf("got refusals %+v, want one of a poll", recorded)
	}
	if n := r.records.waiting.Load(); n != 0 || r.hub.Topics() != 0 {
		t.Errorf("got %d polls on %d streams, want none", n, r.hub.Topics())
	}

	r.failing.Store(false)
	if got := r.wait(t, "watch=a"); len(got) != 1 {
		t.Errorf("after the panic: got %+v, want the head of a", got)
	}
}
