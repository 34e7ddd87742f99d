package localuser

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"hearth/internal/connect/netkit"
	"hearth/internal/testutil/needtest"
)

// A connection is the client's end of a connection, together with the server's end.
type connection struct {
	*net.TCPConn
	accepted net.Conn
}

func listen(t *testing.T, address string) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		needtest.Missing(t, "needs the address %s: %v", address, err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener
}

// dial returns a new connection to listener, on which the client has sent one byte.
func dial(t *testing.T, dialer *net.Dialer, listener net.Listener) connection {
	t.Helper()
	conn, err := dialer.Dial("tcp", listener.Addr().String())
	check(t, err)
	t.Cleanup(func() { conn.Close() })
	_, err = conn.Write([]byte{0})
	check(t, err)

	accepted, err := listener.Accept()
	check(t, err)
	t.Cleanup(func() { accepted.Close() })
	return connection{TCPConn: conn.(*net.TCPConn), accepted: accepted}
}

// connect returns a connection to a new listener on address.
func connect(t *testing.T, dialer *net.Dialer, address string) connection {
	t.Helper()
	return dial(t, dialer, listen(t, address))
}

// reset aborts c, and waits until the server's end has noticed.
func (c connection) reset(t *testing.T) {
	t.Helper()
	check(t, c.SetLinger(0))
	check(t, c.Close())
	_, _ = io.Copy(io.Discard, c.accepted)
}

// closedConn returns a connection of which the system has no trace.
func closedConn(t *testing.T) connection {
	t.Helper()
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	conn.reset(t)
	return conn
}

// requestFrom returns a request as a server sees it on a connection.
func requestFrom(conn connection) *http.Request {
	ctx := context.WithValue(context.Background(), http.LocalAddrContextKey, conn.RemoteAddr())
	r := httptest.NewRequestWithContext(ConnContext(ctx, conn.accepted), http.MethodGet, "/", http.NoBody)
	r.RemoteAddr = conn.LocalAddr().String()
	return r
}

func newPolicy(t *testing.T, entries ...string) *Policy {
	t.Helper()
	needtest.Platform(t, "linux", "windows", "darwin")
	p, err := New(entries)
	check(t, err)
	if p.blind {
		needtest.Missing(t, "needs a system that reports the owner of a socket")
	}
	return p
}

func TestOwnAccount(t *testing.T) {
	p := newPolicy(t)
	for _, address := range []string{"127.0.0.1:0", "[::1]:0"} {
		t.Run(address, func(t *testing.T) {
			conn := connect(t, new(net.Dialer), address)
			check(t, p.Check(requestFrom(conn)))
		})
	}
}

func TestFailedLookupRefuses(t *testing.T) {
	needtest.Platform(t, "linux", "windows") // macOS cannot tell that a socket is closed
	r := requestFrom(closedConn(t))
	if err := newPolicy(t).Check(r); !errors.Is(err, errNoSocket) {
		t.Errorf("got %v", err)
	}
	check(t, newPolicy(t, everyone).Check(r))
}

// wrappers are the forms in which a server gets an accepted connection.
var wrappers = map[string]func(net.Conn) net.Conn{
	"plain":   func(c net.Conn) net.Conn { return c },
	"wrapped": func(c net.Conn) net.Conn { return &netkit.PrefixConn{Conn: c} },
	"TLS":     func(c net.Conn) net.Conn { return tls.Server(&netkit.PrefixConn{Conn: c}, nil) },
}

func TestReusedPortDoesNotAnswerForClient(t *testing.T) {
	p := newPolicy(t)
	for name, wrap := range wrappers {
		t.Run(name, func(t *testing.T) {
			listener := listen(t, "127.0.0.1:0")
			first := dial(t, &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}, listener)
			first.reset(t)
			second := dial(t, &net.Dialer{LocalAddr: first.LocalAddr()}, listener)

			first.accepted = wrap(first.accepted)
			if err := p.Check(requestFrom(first)); !errors.Is(err, errNoSocket) {
				t.Errorf("got %v", err)
			}

			second.accepted = wrap(second.accepted)
			check(t, p.Check(requestFrom(second)))
		})
	}
}

// As "nc -N" does.
func TestHalfClosedClientIsAdmitted(t *testing.T) {
	p := newPolicy(t)
	for name, wrap := range wrappers {
		t.Run(name, func(t *testing.T) {
			conn := connect(t, new(net.Dialer), "127.0.0.1:0")
			socket := conn.accepted
			conn.accepted = wrap(socket)

			check(t, conn.CloseWrite())
			check(t, p.Check(requestFrom(conn))) // the FIN may not be acknowledged yet

			_, err := io.Copy(io.Discard, socket)
			check(t, err)
			_, err = io.WriteString(socket, "response") // carries the acknowledgment
			check(t, err)
			check(t, p.Check(requestFrom(conn)))

			check(t, socket.Close())
			received, err := io.ReadAll(conn)
			if err != nil || string(received) != "response" {
				t.Errorf("the client has received %q, %v", received, err)
			}
		})
	}
}

func TestOneLookupPerConnection(t *testing.T) {
	p := newPolicy(t)
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	r := requestFrom(conn)
	check(t, p.Check(r))

	check(t, conn.Close()) // another lookup would fail
	check(t, p.Check(r))
}

func TestRefusalExpires(t *testing.T) {
	p := newPolicy(t)
	r := requestFrom(connect(t, new(net.Dialer), "127.0.0.1:0"))
	check(t, p.Check(r))
	v := r.Context().Value(verdictKey{}).(*verdict)
	v.err = errNoSocket

	v.checked = v.checked.AddDate(1, 0, 0)
	if p.Check(r) == nil {
		t.Error("a recent refusal was checked again")
	}
	v.checked = v.checked.AddDate(-2, 0, 0)
	check(t, p.Check(r))
}
