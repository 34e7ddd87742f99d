package localuser

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"hearth/internal/testutil/needtest"
)

// connect returns the client's end of a new connection to a listener on address.
func connect(t *testing.T, dialer *net.Dialer, address string) *net.TCPConn {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		needtest.Missing(t, "needs the address %s: %v", address, err)
	}
	t.Cleanup(func() { listener.Close() })

	conn, err := dialer.Dial("tcp", listener.Addr().String())
	check(t, err)
	t.Cleanup(func() { conn.Close() })
	_, err = conn.Write([]byte{0})
	check(t, err)
	return conn.(*net.TCPConn)
}

// closedConn returns a connection of which the system has no trace.
func closedConn(t *testing.T) net.Conn {
	t.Helper()
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	check(t, conn.SetLinger(0))
	check(t, conn.Close())
	return conn
}

// requestFrom returns a request as a server sees it from the client's end of a connection.
func requestFrom(conn net.Conn) *http.Request {
	ctx := context.WithValue(context.Background(), http.LocalAddrContextKey, conn.RemoteAddr())
	r := httptest.NewRequestWithContext(ConnContext(ctx), http.MethodGet, "/", http.NoBody)
	r.RemoteAddr = conn.LocalAddr().String()
	return r
}

func newPolicy(t *testing.T, entries ...string) *Policy {
	t.Helper()
	needtest.Platform(t, "linux", "windows")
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
	r := requestFrom(closedConn(t))
	if err := newPolicy(t).Check(r); !errors.Is(err, errNoSocket) {
		t.Errorf("got %v", err)
	}
	check(t, newPolicy(t, everyone).Check(r))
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
