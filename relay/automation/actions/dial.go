package actions

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"
)

// dialTimeout limits connecting and the TLS handshake. A slower host counts as down.
const dialTimeout = 15 * time.Second

// dialer connects to webhook hosts. It checks the resolved address, because a name can
// resolve differently each time.
type dialer struct {
	settings    Settings
	host, port  string                                                       // as written in the rule
	lookupLocal func(ctx context.Context, host string) ([]netip.Addr, error) // may be nil
}

// dial tries the system's resolver before mDNS, because hosts files, company networks and
// Kubernetes also use names under .local.
func (d dialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	tcp := net.Dialer{Timeout: dialTimeout, Control: d.control}
	conn, err := tcp.DialContext(ctx, network, address)
	if _, unresolved := errors.AsType[*net.DNSError](err); !unresolved || d.lookupLocal == nil || !strings.HasSuffix(canonicalHost(d.host), ".local") {
		return conn, err
	}
	addrs, lookupErr := d.lookupLocal(ctx, d.host)
	if lookupErr != nil {
		return nil, fmt.Errorf("name not found by DNS or mDNS: %w", lookupErr)
	}
	for i, addr := range addrs {
		conn, dialErr := tcp.DialContext(ctx, network, net.JoinHostPort(addr.String(), d.port))
		if dialErr == nil {
			return conn, nil
		}
		if i == 0 { // report the preferred address, as package net does
			err = dialErr
		}
	}
	return nil, err
}

// control refuses private and local addresses unless the settings allow them.
func (d dialer) control(_, address string, _ syscall.RawConn) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	if !isRestricted(to.Addr()) || d.settings.allows(d.host, d.port) || d.settings.allows(to.Addr().String(), d.port) {
		return nil
	}
	return &blockedError{to.Addr(), d.host, d.port}
}

// isRestricted reports whether webhooks need permission to call addr.
func isRestricted(addr netip.Addr) bool { return !isPublic(addr) || isLocal(addr) }

// blockedError reports an address that webhooks may not reach.
type blockedError struct {
	addr       netip.Addr
	host, port string
}

func (e *blockedError) Error() string {
	return fmt.Sprintf("%s is on this computer or in a private network; to call it, allow %s in Settings > Alerts or with hearth allowlist add", e.addr, net.JoinHostPort(e.host, e.port))
}

// reservedNets lists the non-public networks that [netip.Addr] does not classify (RFC
// 6890 and its updates).
var reservedNets = prefixes(
	"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
	"240.0.0.0/4",
	"2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
)

var (
	// globalUnicast is the allocated IPv6 range.
	globalUnicast = netip.MustParsePrefix("2000::/3")

	// nat64 maps IPv4 addresses into IPv6 (RFC 6052). Such an address is checked as the
	// address that it embeds.
	nat64 = netip.MustParsePrefix("64:ff9b::/96")
)

func prefixes(texts ...string) []netip.Prefix {
	list := make([]netip.Prefix, len(texts))
	for i, text := range texts {
		list[i] = netip.MustParsePrefix(text)
	}
	return list
}

// normalizeAddr removes the zone and extracts an embedded IPv4 address.
func normalizeAddr(addr netip.Addr) netip.Addr {
	addr = addr.WithZone("").Unmap()
	if nat64.Contains(addr) {
		b := addr.As16()
		return netip.AddrFrom4([4]byte(b[12:]))
	}
	return addr
}

// isPublic reports whether addr is on the public internet.
func isPublic(addr netip.Addr) bool {
	addr = normalizeAddr(addr)
	if !addr.IsGlobalUnicast() || addr.IsPrivate() || addr.Is6() && !globalUnicast.Contains(addr) {
		return false
	}
	return !slices.ContainsFunc(reservedNets, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// isLocal reports whether addr belongs to this computer. It returns true if the interfaces
// cannot be listed.
func isLocal(addr netip.Addr) bool {
	own, err := net.InterfaceAddrs()
	if err != nil {
		return true
	}
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		p, err := netip.ParsePrefix(a.String())
		return err == nil && p.Addr().Unmap() == normalizeAddr(addr)
	})
}
