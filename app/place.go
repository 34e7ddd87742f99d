package main

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
)

// defaultPort is the relay's default TCP port.
const defaultPort = 2451

// listenAddr is an address to listen on, as given to --listen.
type listenAddr struct {
	addr netip.Addr // the zero value means all addresses
	port uint16     // 0 means any free port
}

// loopback is the IPv4 loopback address.
var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// UnmarshalText parses HOST:PORT. The host is an IP address, localhost, or empty for all
// addresses. Other names are rejected because their addresses can change.
func (p *listenAddr) UnmarshalText(text []byte) error {
	host, port, err := net.SplitHostPort(string(text))
	if err != nil {
		return fmt.Errorf("invalid listen address %q: use HOST:PORT, such as 127.0.0.1:%d", text, defaultPort)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return fmt.Errorf("invalid port %q: use a number from 0 to 65535", port)
	}
	var addr netip.Addr
	switch host {
	case "":
	case "localhost":
		addr = loopback
	default:
		addr, err = netip.ParseAddr(host)
		if err != nil {
			return fmt.Errorf("invalid listen address %q: use an IP address of this machine, localhost, or an empty host for all addresses", host)
		}
		addr = addr.Unmap()
	}
	*p = listenAddr{addr, uint16(n)}
	return nil
}

func (p listenAddr) String() string {
	host := ""
	if p.addr.IsValid() {
		host = p.addr.String()
	}
	return net.JoinHostPort(host, strconv.Itoa(int(p.port)))
}

// isLoopback reports whether only this machine can reach the address.
func (p listenAddr) isLoopback() bool { return p.addr.IsLoopback() }

// isWildcard reports whether the address matches all local addresses.
func (p listenAddr) isWildcard() bool { return !p.addr.IsValid() || p.addr.IsUnspecified() }
