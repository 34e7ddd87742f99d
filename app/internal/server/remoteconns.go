package server

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// remoteConns tracks connections from the network. WebSockets are authenticated only once,
// so they must be closed when the relay leaves the network.
type remoteConns struct {
	open sync.Map                // set of *remoteConn
	last atomic.Pointer[arrival] // nil if there is none since the listeners changed
}

// An arrival is a connection that another computer has opened.
type arrival struct {
	from netip.Addr
	at   time.Time // by the wall clock, so that a sleep adds to its age
}

// track returns a listener that registers the non-loopback connections of l.
func (r *remoteConns) track(l net.Listener) net.Listener {
	r.last.Store(nil)
	return &trackingListener{l, r}
}

func (r *remoteConns) closeAll() {
	for conn := range r.open.Range {
		_ = conn.(*remoteConn).Close()
	}
}

type trackingListener struct {
	net.Listener
	conns *remoteConns
}

func (l *trackingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil || conn.RemoteAddr().(*net.TCPAddr).IP.IsLoopback() {
		return conn, err
	}

	if from := conn.RemoteAddr().(*net.TCPAddr); !from.IP.Equal(conn.LocalAddr().(*net.TCPAddr).IP) {
		l.conns.last.Store(&arrival{from: from.AddrPort().Addr().Unmap(), at: time.Now().Round(0)})
	}
	tracked := &remoteConn{conn, l.conns}
	l.conns.open.Store(tracked, nil)
	return tracked, nil
}

type remoteConn struct {
	net.Conn
	conns *remoteConns
}

func (c *remoteConn) Close() error {
	c.conns.open.Delete(c)
	return c.Conn.Close()
}
