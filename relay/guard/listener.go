package guard

import (
	"net"
	"sync"

	"golang.org/x/net/netutil"
)

const (
	// maxConnections limits open connections; others wait in the kernel's backlog. It allows
	// well over 10,000 long polls, at about 25 KiB each, or 40 KiB over TLS.
	maxConnections = 16 << 10

	// reservedDescriptors is the number of file descriptors that connections leave to the
	// database, backups, synced folders and actions.
	reservedDescriptors = 1 << 10

	// loopbackShare reserves 1/loopbackShare of the connections for loopback clients, so that
	// the owner can act while the network holds the rest.
	loopbackShare = 8
)

// Listener limits the open connections of l to 16,384, or to fewer if the process may not
// open that many files. One remote client may use a quarter of them and all remote clients
// seven eighths; their excess connections are closed. Loopback clients have only the total
// limit, since a local process can exhaust the computer anyway.
func Listener(l net.Listener) net.Listener {
	total := connectionLimit(descriptorLimit())
	return &limitListener{
		Listener:     netutil.LimitListener(l, total),
		maxRemote:    total - total/loopbackShare,
		maxPerClient: total / numShares,
		open:         make(map[client]int),
	}
}

// connectionLimit returns the number of connections for a process that may open the given
// number of file descriptors. The reserve takes at most half of them.
func connectionLimit(descriptors uint64) int {
	reserved := min(reservedDescriptors, descriptors/2)
	return int(min(maxConnections, descriptors-reserved))
}

// limitListener limits the connections of remote clients.
type limitListener struct {
	net.Listener
	maxRemote    int
	maxPerClient int

	mu     sync.Mutex
	remote int // the sum of open
	open   map[client]int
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
	if l.remote >= l.maxRemote || l.open[c] >= l.maxPerClient {
		return false
	}
	l.remote++
	l.open[c]++
	return true
}

func (l *limitListener) release(c client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remote--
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
