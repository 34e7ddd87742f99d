// Package netkit holds the network details that clients and servers share.
package netkit

import (
	"net"
	"net/netip"
	"time"
)

// VPNRange is the range from which Tailscale and similar VPNs assign addresses (RFC 6598).
var VPNRange = netip.MustParsePrefix("100.64.0.0/10")

// StallConn extends both deadlines with each read or write, so that a slow transfer
// succeeds and a dead connection fails.
type StallConn struct {
	net.Conn
	Timeout time.Duration
}

func (c StallConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.Timeout)) // Read reports a closed connection
	return c.Conn.Read(p)
}

func (c StallConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.Timeout)) // Write reports a closed connection
	return c.Conn.Write(p)
}
