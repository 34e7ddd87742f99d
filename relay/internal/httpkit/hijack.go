package httpkit

import (
	"crypto/tls"
	"net"
	"net/http"
	"slices"
)

// Hijack takes the connection from net/http. It copies the bytes that the server has
// already read, so that the server's buffers can be freed.
func Hijack(w http.ResponseWriter) (PrefixConn, error) {
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return PrefixConn{}, err
	}
	prefix, _ := buffered.Peek(buffered.Reader.Buffered()) // cannot fail
	inner := PrefixConn{Conn: conn}
	switch c := conn.(type) { // do not nest wrappers on a connection that is hijacked repeatedly
	case *PrefixConn:
		inner = *c
	case *tlsPrefixConn:
		inner = c.PrefixConn
	}
	return PrefixConn{inner.Conn, slices.Concat(prefix, inner.Prefix)}, nil
}

// WithPrefix returns a connection for an HTTP server whose reads return prefix first.
// Requests keep their TLS state if conn is a TLS connection that has been read from.
func WithPrefix(conn net.Conn, prefix []byte) net.Conn {
	if secure, ok := conn.(*tls.Conn); ok {
		return &tlsPrefixConn{PrefixConn{conn, prefix}, secure}
	}
	return &PrefixConn{conn, prefix}
}

type tlsPrefixConn struct {
	PrefixConn
	secure *tls.Conn
}

// ConnectionState makes net/http set Request.TLS.
func (c *tlsPrefixConn) ConnectionState() tls.ConnectionState { return c.secure.ConnectionState() }

// PrefixConn is a connection whose reads return Prefix first.
type PrefixConn struct {
	net.Conn
	Prefix []byte
}

func (c *PrefixConn) Read(b []byte) (int, error) {
	if len(c.Prefix) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.Prefix)
	c.Prefix = c.Prefix[n:]
	return n, nil
}
