package httpkit

import (
	"crypto/tls"
	"io"
	"net"
	"time"
)

// resumableBuffer is the size of the TLS records of a resumable connection, in bytes.
const resumableBuffer = 8 << 10

// Resumable returns a connection that stays usable after the deadline from
// SetWriteDeadline has interrupted a write. TCP connections do, but a timeout breaks a TLS
// connection for good. The caller must close the result.
func Resumable(conn net.Conn) net.Conn {
	if _, ok := conn.(*tls.Conn); !ok {
		return conn
	}
	r, w := net.Pipe()
	go func() {
		_, _ = io.CopyBuffer(conn, r, make([]byte, resumableBuffer))
		_ = r.Close() // fails further writes
	}()
	return &resumableConn{conn, w}
}

// resumableConn writes through a pipe, so that deadlines interrupt only the pipe.
type resumableConn struct {
	net.Conn
	pipe net.Conn
}

func (c *resumableConn) Write(b []byte) (int, error) {
	n, err := c.pipe.Write(b)
	if err == nil {
		// Wait until the last record is sent, so that Close cannot discard it.
		_, err = c.pipe.Write(nil)
	}
	return n, err
}

func (c *resumableConn) SetWriteDeadline(t time.Time) error { return c.pipe.SetWriteDeadline(t) }

func (c *resumableConn) Close() error {
	_ = c.pipe.Close()
	return c.Conn.Close()
}
