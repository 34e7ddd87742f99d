package netkit

import (
	"context"
	"io"
	"net"
	"time"
)

// handshakeRecord is the first byte of every TLS connection (RFC 8446, section 5.1). No
// HTTP request starts with it.
const handshakeRecord = 22

// OptionalTLS returns a listener that accepts both plain and TLS connections on l, and passes
// the latter through startTLS. It closes a connection that sends nothing within timeout; a silent
// client delays no other. The caller must close the listener.
func OptionalTLS(l net.Listener, startTLS func(net.Conn) net.Conn, timeout time.Duration) net.Listener {
	o := &optionalTLS{Listener: l, startTLS: startTLS, timeout: timeout, conns: make(chan net.Conn), errs: make(chan error)}
	o.ctx, o.cancel = context.WithCancel(context.Background())
	go o.acceptLoop()
	return o
}

type optionalTLS struct {
	net.Listener
	startTLS func(net.Conn) net.Conn
	timeout  time.Duration
	conns    chan net.Conn
	errs     chan error      // unbuffered, so that the server's backoff paces acceptLoop
	ctx      context.Context // canceled by Close
	cancel   context.CancelFunc
}

func (l *optionalTLS) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case err := <-l.errs:
		return nil, err
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (l *optionalTLS) Close() error {
	l.cancel()
	return l.Listener.Close()
}

func (l *optionalTLS) acceptLoop() {
	for {
		conn, err := l.Listener.Accept()
		if err == nil {
			go l.classify(conn)
			continue
		}
		select {
		case l.errs <- err:
		case <-l.ctx.Done():
			return
		}
	}
}

// classify waits for the first byte of raw and passes the connection to Accept.
func (l *optionalTLS) classify(raw net.Conn) {
	stop := context.AfterFunc(l.ctx, func() { _ = raw.Close() })
	first := make([]byte, 1)
	_ = raw.SetReadDeadline(time.Now().Add(l.timeout)) // fails only if the read does too
	_, err := io.ReadFull(raw, first)
	if !stop() || err != nil {
		_ = raw.Close()
		return
	}
	_ = raw.SetReadDeadline(time.Time{})
	var conn net.Conn = &PrefixConn{Conn: raw, Prefix: first}
	if first[0] == handshakeRecord {
		conn = l.startTLS(conn)
	}
	select {
	case l.conns <- conn:
	case <-l.ctx.Done():
		_ = raw.Close()
	}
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
