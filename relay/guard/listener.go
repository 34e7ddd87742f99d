package guard

import (
	"net"
	"sync"

	"golang.org/x/net/netutil"
)

// maxConnections limits open connections; others wait in the kernel's backlog. It allows
// well over 10,000 long polls, at about 25 KiB each, or 40 KiB over TLS.
const maxConnections = 16 << 10

// Listener limits the open connections of l. One remote client may use a quarter of them,
// so that it cannot lock out others; its excess connections are closed. Loopback clients
// have only the total limit, since a local process can exhaust the computer anyway.
func Listener(l net.Listener) net.Listener {
	return &limitListener{
		Listener: netutil.LimitListener(l, maxConnections), maxPerClient: maxConnections / numShares,
		open: make(map[client]int),
	}
}

// limitListener limits connections per client.
type limitListener struct {
	net.Listener
	maxPerClient int

	mu   sync.Mutex
	open map[client]int
}

// Accept returns the next connection from a client that is within its limit.
func (l *limitListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		remote := conn.RemoteAddr().String()
		if addrOf(remote).IsLoopback() {
			return conn, nil
		}
		c := clientAt(remote)
		if l.acquire(c) {
			return &countedConn{Conn: conn, release: sync.OnceFunc(func() { l.release(c) })}, nil
		}
		_ = conn.Close()
	}
}

func (l *limitListener) acquire(c client) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[c] >= l.maxPerClient {
		return false
	}
	l.open[c]++
	return true
}

func (l *limitListener) release(c client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open[c]--
	if l.open[c] == 0 {
		delete(l.open, c)
	}
}

// countedConn counts against its client's limit until it is closed.
type countedConn struct {
	net.Conn
	release func()
}

func (c *countedConn) Close() error {
	c.release()
	return c.Conn.Close()
}
