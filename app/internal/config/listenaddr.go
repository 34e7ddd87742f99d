package config

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

// DefaultPort is the relay's default TCP port.
const DefaultPort = netkit.RelayPort

// ListenAddr is an address to listen on, as given to --listen.
type ListenAddr struct {
	Addr netip.Addr // the zero value means all addresses
	Port uint16     // 0 means any free port
}

// Loopback is the IPv4 loopback address.
var Loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// UnmarshalText parses HOST:PORT. The host is an IP address, localhost, or empty for all
// addresses. DNS names are rejected because their addresses can change.
func (a *ListenAddr) UnmarshalText(text []byte) error {
	host, port, err := net.SplitHostPort(strings.TrimSpace(string(text)))
	if err != nil {
		return fmt.Errorf("invalid listen address %q: use HOST:PORT, such as 127.0.0.1:%d", text, DefaultPort)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return fmt.Errorf("invalid port %q: use a number from 0 to 65535", port)
	}
	var addr netip.Addr
	switch host {
	case "":
	case "localhost":
		addr = Loopback
	default:
		addr, err = netip.ParseAddr(host)
		if err != nil {
			return fmt.Errorf("invalid listen address %q: use an IP address of this computer, localhost, or an empty host for all addresses", host)
		}
		addr = addr.Unmap()
	}
	*a = ListenAddr{addr, uint16(n)}
	return nil
}

func (a ListenAddr) String() string {
	host := ""
	if a.Addr.IsValid() {
		host = a.Addr.String()
	}
	return net.JoinHostPort(host, strconv.Itoa(int(a.Port)))
}

// IsLoopback reports whether only this computer can reach the address.
func (a ListenAddr) IsLoopback() bool { return a.Addr.IsLoopback() }

// IsWildcard reports whether the address matches all local addresses.
func (a ListenAddr) IsWildcard() bool { return !a.Addr.IsValid() || a.Addr.IsUnspecified() }

// ListenerAddr returns the address of a TCP listener.
func ListenerAddr(l net.Listener) ListenAddr {
	a := l.Addr().(*net.TCPAddr).AddrPort()
	return ListenAddr{a.Addr().Unmap(), a.Port()}
}

// checkListenAddr rejects a non-loopback address unless the relay is shared or open.
func checkListenAddr(a ListenAddr, onNetwork bool) error {
	if a.IsLoopback() || onNetwork {
		return nil
	}
	return cause.WithHint(
		fmt.Errorf("%s is reachable from the network, but the relay is not open or shared", a),
		"add --share to admit devices with an access key, add --open to let everyone on the network read and write, or listen on "+ListenAddr{Loopback, a.Port}.String(),
	)
}

// defaultListenAddr returns the address to use without --listen.
func defaultListenAddr(v admin.Values) ListenAddr {
	a := ListenAddr{Port: uint16(v.Port.Value)}
	if !v.Open.Value && !v.Share.Value {
		a.Addr = Loopback
	}
	return a
}

// URLPrefix is the scheme prefix of relay URLs.
const URLPrefix = "http://"

// URL returns the HTTP URL of the address, with an IPv6 zone escaped (RFC 6874).
func (a ListenAddr) URL() string { return URLPrefix + strings.Replace(a.String(), "%", "%25", 1) }
