package accesstest

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/waittest"
	"hearth/relay"
)

// busyListener stands for a busy relay. While paused is set, the reads of its connections return
// only after resumed is closed.
type busyListener struct {
	net.Listener
	paused  atomic.Bool
	resumed chan struct{}
}

func (l *busyListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return busyConn{Conn: conn, listener: l}, nil
}

type busyConn struct {
	net.Conn
	listener *busyListener
}

func (c busyConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.listener.paused.Load() {
		<-c.listener.resumed
	}
	return n, err
}

// The sender's account makes no difference, because the lookup sees only the port's next user.
func TestReusedPortLendsNoAccount(t *testing.T) {
	t.Parallel()
	t.Run("plain", func(t *testing.T) { testReusedPort(t, false) })
	t.Run("TLS", func(t *testing.T) { testReusedPort(t, true) })
}

func testReusedPort(t *testing.T, secure bool) {
	f := start(t, t.TempDir(), relay.Options{})
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	f.check(err)
	listener := &busyListener{Listener: inner, resumed: make(chan struct{})}
	go f.Serve(listener)

	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}
	socket, err := dialer.Dial("tcp", listener.Addr().String())
	f.check(err)
	sender := socket
	if secure {
		sender = tls.Client(socket, certs.Pinned(f.ID()))
	}

	// This request completes any handshake, and needs no lookup.
	_, err = fmt.Fprint(sender, "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
	f.check(err)
	response, err := http.ReadResponse(bufio.NewReader(sender), nil)
	f.check(err)
	f.check(response.Body.Close())

	listener.paused.Store(true)
	const request = "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/cbor\r\nContent-Length: %d\r\n\r\n%s"
	body := batch("stranger")
	_, err = fmt.Fprintf(sender, request, notes, len(body), body)
	f.check(err)
	f.check(socket.(*net.TCPConn).SetLinger(0))
	f.check(socket.Close())

	dialer.LocalAddr = socket.LocalAddr()
	next, err := dialer.Dial("tcp", listener.Addr().String())
	f.check(err)
	defer next.Close()
	close(listener.resumed)

	waittest.Eventually(t, time.Millisecond, "the relay refuses the write", func() bool { return len(f.refusals()) > 0 })
	if refusal := f.refusals()[0]; refusal.Cause != cause.NoSocket {
		t.Errorf("the refusal is %+v", refusal)
	}
	f.want(f.do("", "GET "+notes, ""), 404, "")
}
