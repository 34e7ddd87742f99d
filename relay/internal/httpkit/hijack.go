package httpkit

import (
	"bytes"
	"net"
	"net/http"
)

// Hijack takes the connection from net/http. It copies the bytes that the server has
// already read, so that the server's buffers can be freed.
func Hijack(w http.ResponseWriter) (PrefixConn, error) {
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return PrefixConn{}, err
	}
	prefix, _ := buffered.Peek(buffered.Reader.Buffered()) // cannot fail
	return PrefixConn{Conn: conn, Prefix: bytes.Clone(prefix)}, nil
}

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
