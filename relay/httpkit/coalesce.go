package httpkit

import (
	"bytes"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"

	"hearth/relay/guard"
)

// maxRecord is the most plaintext in a TLS record, in bytes.
const maxRecord = 16 << 10

type connKey struct{}

// ConnContext is for [http.Server.ConnContext], with a listener from [OptionalTLS].
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	if secure, ok := conn.(*tls.Conn); ok {
		return context.WithValue(ctx, connKey{}, &secure.NetConn().(*tlsTransport).coalescingConn)
	}
	return ctx
}

// SendCoalesced is like [guard.Send], but sends the TLS records of p in one system call, where
// crypto/tls makes one for each. It then needs a buffer of the size of p.
func SendCoalesced(w http.ResponseWriter, r *http.Request, p []byte) error {
	conn, ok := r.Context().Value(connKey{}).(*coalescingConn)
	if !ok || len(p) <= maxRecord {
		return guard.Send(w, p)
	}

	conn.expect(len(p))
	if err := guard.Send(w, p); err != nil {
		return err
	}
	return http.NewResponseController(w).Flush() // completes the expected bytes
}

var recordBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// coalescingConn lies below a TLS connection. It writes to the network only within Write, so
// that closing the TLS connection still interrupts a stalled write.
type coalescingConn struct {
	net.Conn

	mu       sync.Mutex
	buffer   *bytes.Buffer // nil if writes pass through
	expected int
}

// expect buffers writes until they add up to at least size bytes.
func (c *coalescingConn) expect(size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.buffer = recordBuffers.Get().(*bytes.Buffer)
	c.buffer.Reset()
	c.buffer.Grow(size + maxRecord)
	c.expected = size
}

func (c *coalescingConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.buffer == nil {
		return c.Conn.Write(p)
	}

	c.buffer.Write(p)
	if c.buffer.Len() < c.expected {
		return len(p), nil
	}

	_, err := c.buffer.WriteTo(c.Conn)
	recordBuffers.Put(c.buffer)
	c.buffer = nil
	if err != nil {
		return 0, err
	}
	return len(p), nil
}
