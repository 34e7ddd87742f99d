package guard

import (
	"errors"
	"math"
	"net"
	"testing"
)

// fakeConn is a connection with a fixed remote address.
type fakeConn struct {
	net.Conn
	from   net.Addr
	closed bool
}

func (c *fakeConn) RemoteAddr() net.Addr { return c.from }

func (c *fakeConn) Close() error {
	c.closed = true
	return nil
}

// fakeListener accepts a fixed list of connections.
type fakeListener struct {
	net.Listener
	conns []*fakeConn
}

func (q *fakeListener) Accept() (net.Conn, error) {
	if len(q.conns) == 0 {
		return nil, net.ErrClosed
	}
	c := q.conns[0]
	q.conns = q.conns[1:]
	return c, nil
}

// The limit applies per IPv4 address or IPv6 /64, but not to loopback. Closing a
// connection frees exactly one slot.
func TestPerClientConnectionLimit(t *testing.T) {
	const greedy, other = "192.0.2.1", "192.0.2.2"
	l := &limitListener{maxRemote: 7, maxPerClient: 2, open: make(map[client]int)}
	connect := func(from string) (net.Conn, bool) {
		t.Helper()
		c := &fakeConn{from: &net.TCPAddr{IP: net.ParseIP(from), Port: 5000}}
		l.Listener = &fakeListener{conns: []*fakeConn{c}}
		conn, err := l.Accept()
		if err != nil && (!errors.Is(err, net.ErrClosed) || !c.closed) {
			t.Fatalf("%s: %v, closed %v", from, err, c.closed)
		}
		return conn, err == nil
	}
	first, ok := connect(greedy)
	if !ok {
		t.Fatal("first connection was rejected")
	}
	for _, step := range []struct {
		from string
		in   bool
	}{
		{greedy, true},
		{greedy, false},
		{"::ffff:" + greedy, false},
		{other, true},
		{"127.0.0.1", true},
		{"127.0.0.1", true},
		{"127.0.0.1", true},
		{"::1", true},
		{"2001:db8::1", true},
		{"2001:db8::2", true},
		{"2001:db8::3", false},
		{"2001:db8:0:1::3", true},
		{"192.0.2.3", true},
		{"192.0.2.4", false}, // the network has used its share
		{"127.0.0.1", true},
	} {
		if _, ok := connect(step.from); ok != step.in {
			t.Errorf("%s: unexpected accepted = %v", step.from, ok)
		}
	}
	for range 2 {
		if err := first.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if _, ok := connect(greedy); !ok {
		t.Error("Close did not free a slot")
	}
	if _, ok := connect(greedy); ok {
		t.Error("double Close freed two slots")
	}
}

func TestConnectionLimit(t *testing.T) {
	for descriptors, want := range map[uint64]int{
		256: 128, 1024: 512, 4096: 3072, 16384: 15360, 524288: 16384, math.MaxUint64: 16384,
	} {
		if got := connectionLimit(descriptors); got != want {
			t.Errorf("%d descriptors: %d connections, want %d", descriptors, got, want)
		}
	}
}
