// Package porttest reserves TCP ports for tests.
package porttest

import (
	"math/rand/v2"
	"net"
	"net/netip"
	"testing"

	"hearth/internal/testutil/needtest"
)

// These ports lie below the range from which a system picks the port of a connection, or of a
// listener on port 0.
const firstPort, portCount = 20000, 10000

// Reserve returns a loopback port on which nothing listens. No other test gets that port until
// this test ends, so a server can start or restart on it, or a client can be refused there.
func Reserve(t testing.TB) int {
	t.Helper()
	return int(ReserveAddr(t).Port())
}

// ReserveAddr is like [Reserve], but returns the whole address.
func ReserveAddr(t testing.TB) netip.AddrPort {
	t.Helper()
	for range 100 {
		// With the lowest free port, a test would meet the idle connections of the test before it.
		port := firstPort + rand.N[uint16](portCount)
		addr := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), port)
		if reserve(t, addr) {
			return addr
		}
	}
	t.Fatal("found no free port on loopback")
	return netip.AddrPort{}
}

// reserve reports whether it has reserved addr. The UDP port of the same number is the
// reservation, which other test programs see too.
func reserve(t testing.TB, addr netip.AddrPort) bool {
	reservation, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(addr))
	if err != nil {
		return false
	}
	t.Cleanup(func() { _ = reservation.Close() }) // nothing was written

	probe, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(addr))
	if err != nil {
		return false
	}
	return probe.Close() == nil
}

// NeedIPv6 skips the test on a computer without the address ::1.
func NeedIPv6(t testing.TB) {
	t.Helper()
	probe, err := net.ListenTCP("tcp6", &net.TCPAddr{IP: net.IPv6loopback})
	if err != nil {
		needtest.Missing(t, "IPv6 on loopback: %v", err)
	}
	_ = probe.Close() // nothing has connected
}
