package streamhttp

import (
	"io"
	"net"
	"net/http"
	"time"
)

// resume returns a hijacked connection to the server. early holds the first bytes of the
// next request.
func resume(server *http.Server, conn net.Conn, early []byte) {
	_ = conn.SetDeadline(time.Time{}) // the server sets its own deadlines
	l := &singleConnListener{conn: &begunConn{Conn: conn, early: early}}
	_ = server.Serve(l) // returns at the second Accept
	if !l.accepted {
		_ = conn.Close() // the server is shut down
	}
}

// singleConnListener accepts one connection.
type singleConnListener struct {
	conn     net.Conn
	accepted bool
}

func (l *singleConnListener) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, io.EOF
	}
	l.accepted = true
	return l.conn, nil
}

func (*singleConnListener) Close() error { return nil }

func (l *singleConnListener) Addr() net.Addr { return l.conn.LocalAddr() }

// begunConn is a connection of which something was read already.
type begunConn struct {
	net.Conn
	early []byte
}

func (c *begunConn) Read(b []byte) (int, error) {
	if len(c.early) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.early)
	c.early = c.early[n:]
	return n, nil
}

// bare returns a connection without what resume wrapped around it: what was read
// of it before it was hijacked has gone through that.
func bare(conn net.Conn) net.Conn {
	if c, ok := conn.(*begunConn); ok && len(c.early) == 0 {
		return c.Conn
	}
	return conn
}
