// Package locate finds a relay by its identity and connects to it over pinned TLS.
package locate

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"hearth/internal/connect/certs"
)

// DialTimeout limits connecting, and then the TLS handshake. It allows for one lost packet in each,
// or for a round trip of almost that length.
const DialTimeout = 3 * time.Second

// Dial connects to addr and verifies that it is the relay whose ID starts with pin.
func Dial(ctx context.Context, addr, pin string) (net.Conn, error) {
	dialer := net.Dialer{Timeout: DialTimeout}
	tcp, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, DialTimeout)
	defer cancel()
	conn := tls.Client(tcp, certs.Pinned(pin))
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = tcp.Close() // a canceled handshake has closed it
		return nil, err
	}
	return conn, nil
}

// ResetOnClose sets whether closing a TCP or TLS connection discards its unsent data. By default
// the system keeps sending it, which takes many seconds on a slow line.
func ResetOnClose(conn net.Conn, reset bool) {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}

	linger := -1
	if reset {
		linger = 0
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(linger) // fails only after Close
	}
}
