package client

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"hearth/discovery/locate"
	"hearth/internal/connect/netkit"
	"hearth/relay/protocol"
)

const (
	dialTimeout = 15 * time.Second

	// stallTimeout ends a connection that transfers nothing. It must outlast a long poll.
	stallTimeout = protocol.DefaultWait + 15*time.Second

	// minBytesPerSecond is the slowest upload that a relay accepts.
	minBytesPerSecond = 8 << 10

	// copyBufferSize is the size of the writes of a request's body to a loopback connection.
	copyBufferSize = 256 << 10
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

func dialTCP(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	locate.ResetOnClose(conn, true)
	if locate.IsLoopback(addr) {
		return &loopbackConn{Conn: conn}, nil
	}
	return netkit.StallConn{Conn: conn, Timeout: stallTimeout}, nil
}

// dialPinned returns a TLS dialer for the relay with the given ID. It tries the last address
// that a search found, then addr, and then searches.
func dialPinned(addr, id string) dialFunc {
	var moved atomic.Pointer[string]
	return func(ctx context.Context, _, _ string) (net.Conn, error) {
		if last := moved.Load(); last != nil {
			if conn, err := locate.Dial(ctx, *last, id); err == nil {
				locate.ResetOnClose(conn, true)
				return netkit.StallConn{Conn: conn, Timeout: stallTimeout}, nil
			}
			moved.Store(nil)
		}
		conn, err := locate.Dial(ctx, addr, id)
		if err != nil && !locate.IsLoopback(addr) { // do not bypass a tunnel
			if found, searchErr := locate.Search(ctx, id); searchErr == nil {
				moved.Store(&found)
				conn, err = locate.Dial(ctx, found, id)
			}
		}
		if err != nil {
			return nil, err
		}
		locate.ResetOnClose(conn, true)
		return netkit.StallConn{Conn: conn, Timeout: stallTimeout}, nil
	}
}

// loopbackConn is like netkit.StallConn, but the peer may be a link on a slow line. Loopback buffers
// accept a whole request at once, so the deadline also allows for forwarding it.
type loopbackConn struct {
	net.Conn
	unanswered atomic.Int64 // bytes written since the last read
}

func (c *loopbackConn) Read(p []byte) (int, error) {
	c.extendDeadline()
	n, err := c.Conn.Read(p)
	c.unanswered.Store(0)
	return n, err
}

func (c *loopbackConn) Write(p []byte) (int, error) {
	c.unanswered.Add(int64(len(p)))
	c.extendDeadline()
	return c.Conn.Write(p)
}

var copyBuffers = sync.Pool{New: func() any { return new([copyBufferSize]byte) }}

// ReadFrom sends a request's body. Without it, the transport writes 32 KiB at a time.
func (c *loopbackConn) ReadFrom(r io.Reader) (int64, error) {
	buffer := copyBuffers.Get().(*[copyBufferSize]byte)
	defer copyBuffers.Put(buffer)
	return io.CopyBuffer(struct{ io.Writer }{c}, r, buffer[:]) // hides this method
}

func (c *loopbackConn) extendDeadline() {
	forwarding := time.Duration(c.unanswered.Load()/minBytesPerSecond) * time.Second
	_ = c.SetDeadline(time.Now().Add(stallTimeout + forwarding)) // Read and Write report a closed connection
}
