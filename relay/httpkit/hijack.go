package httpkit

import (
	"bytes"
	"net/http"

	"hearth/internal/connect/netkit"
)

// Hijack takes the connection from net/http. It copies the bytes that the server has
// already read, so that the server's buffers can be freed.
func Hijack(w http.ResponseWriter) (netkit.PrefixConn, error) {
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return netkit.PrefixConn{}, err
	}
	prefix, _ := buffered.Peek(buffered.Reader.Buffered()) // cannot fail
	return netkit.PrefixConn{Conn: conn, Prefix: bytes.Clone(prefix)}, nil
}
