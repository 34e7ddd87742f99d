package netkit

import (
	"net"
	"net/netip"
)

// RouteSource returns the source address of this computer's route to dst, or the zero Addr.
// Connecting a UDP socket only looks up the route; it sends nothing.
func RouteSource(dst netip.Addr) netip.Addr {
	const discardPort = 9
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(dst, discardPort)))
	if err != nil {
		return netip.Addr{}
	}
	defer conn.Close()

	local, _ := conn.LocalAddr().(*net.UDPAddr)
	return local.AddrPort().Addr().Unmap()
}
