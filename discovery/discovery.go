// Package discovery announces and browses services on local networks with DNS-SD (RFC
// 6763) over multicast DNS (RFC 6762).
//
// It has its own responder and browser, built on miekg/dns and x/net. Package locate also looks up
// relays with grandcat/zeroconf, but version 1.0.0 of that library cannot replace this package:
//
//   - Its responder answers no query for the host name, and its address records expire after two
//     minutes. Clients would then fail to resolve the name in the relay's certificate.
//   - It ignores the probes of other hosts, and detects no name conflict.
//   - It reads the addresses once, so it misses network changes. It also announces the addresses
//     of all interfaces on each interface.
//   - Its browser reports neither goodbyes nor updates.
package discovery

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"time"
)

// ErrNoNetwork means that no interface is usable.
var ErrNoNetwork = errors.New("no network")

// ErrPortTaken means that another program has bound the mDNS port exclusively.
var ErrPortTaken = fmt.Errorf("another program has exclusive use of UDP port %d", port)

// Service describes a service to announce.
type Service struct {
	Type string   // "_name._tcp" or "_name._udp" (RFC 6763, section 7)
	Name string   // display name; truncated to 63 bytes
	ID   string   // globally unique, at least eight letters or digits; used to resolve name conflicts
	Port int      // listening port
	TXT  []string // "key=value" pairs; id=ID is added if missing

	// Instance is the name chosen after an earlier conflict, such as "Home (2)". It is
	// tried first so that names are stable across restarts. It is ignored unless derived
	// from Name.
	Instance string

	// At is the listen address. Only matching interface addresses are announced. The zero
	// Addr and "::" match all addresses; "0.0.0.0" matches all IPv4 addresses.
	At netip.Addr
	// Only, if set, limits the interface addresses further. Each is announced only on its own
	// interface (RFC 6762, section 6.2).
	Only []netip.Addr
	// Addresses, if set, are announced instead of the interface addresses, for a service
	// behind NAT or in a container.
	Addresses []netip.Addr
}

// clone returns a copy of s that shares no memory with it.
func (s Service) clone() Service {
	s.TXT = slices.Clone(s.TXT)
	s.Only = slices.Clone(s.Only)
	s.Addresses = slices.Clone(s.Addresses)
	return s
}

// Options selects the network interfaces to use.
type Options struct {
	// Interfaces lists the only interfaces to use, regardless of type. The default is all
	// multicast interfaces that are up, except loopback, point-to-point, container,
	// virtual machine and VPN interfaces.
	Interfaces []string
	// Except lists interfaces to exclude.
	Except []string
	// Logger receives diagnostics. The default is slog.Default.
	Logger *slog.Logger
}

func (o Options) logger() *slog.Logger {
	if o.Logger == nil {
		return slog.Default()
	}
	return o.Logger
}

// Status is the state of an [Announcer].
type Status struct {
	Announced []Announcement // sorted by interface
	Unused    []Unused       // sorted by interface
	Quiet     string         // a sentence that explains why Announced is empty; otherwise ""
	PortTaken bool           // the cause of Quiet is [ErrPortTaken]
}

// Announcement describes the service on one interface.
type Announcement struct {
	Interface string
	Addresses []netip.Addr
	Name      string // Service.Name
	Instance  string // announced name; differs from Name after a conflict
}

// Unused is an interface on which the service is not announced.
type Unused struct {
	Interface string
	Reason    string // a clause to follow "not used: "
	vpn       bool   // it is skipped as a VPN
}

// Found is a discovered service.
type Found struct {
	Instance  string // display name; valid UTF-8 without control characters
	Host      string // without the final dot
	Port      int
	Addresses []netip.Addr      // IPv4 first, link-local IPv6 last and with its zone
	TXT       map[string]string // keys are lowercase; the first duplicate wins; a missing value is ""
	SeenAt    time.Time         // time of the last response

	// Stale means that the service stopped responding without a goodbye. The other fields
	// hold its last known state.
	Stale bool
}
