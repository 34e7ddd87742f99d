package locate

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/grandcat/zeroconf"
	"github.com/miekg/dns"

	"hearth/discovery"
)

// An announcement is what a relay claims about itself over mDNS.
type announcement struct {
	id      string
	name    string
	addrs   []netip.Addr
	port    int
	hasCopy bool // the relay knows of another computer with its identity
}

// A browser calls visit, possibly concurrently, for each announcement until ctx is done.
type browser func(ctx context.Context, visit func(announcement))

// browseDiscovery queries each local network through a socket of its own. On Windows,
// zeroconf queries only the adapter with the best multicast route, which may be a VPN's.
func browseDiscovery(ctx context.Context, visit func(announcement)) {
	b, err := discovery.Browse(ctx, ServiceType, discovery.Options{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return // only an invalid service type fails
	}
	defer b.Close()

	for {
		select {
		case <-ctx.Done():
			return
		case <-b.Changes():
		}
		for _, f := range b.Found() {
			_, hasCopy := f.TXT[CopyKey]
			visit(announcement{id: f.TXT["id"], name: f.Instance, addrs: f.Addresses, port: f.Port, hasCopy: hasCopy})
		}
	}
}

// browseZeroconf also covers the virtual interfaces that discovery skips.
func browseZeroconf(ctx context.Context, visit func(announcement)) {
	// A resolver for both families fails if either is unavailable.
	var group sync.WaitGroup
	group.Go(func() { browseFamily(ctx, zeroconf.IPv4, visit) })
	group.Go(func() { browseFamily(ctx, zeroconf.IPv6, visit) })
	group.Wait()
}

// browseFamily uses a new resolver, because a resolver works only once and ignores
// interfaces that appear later.
func browseFamily(ctx context.Context, family zeroconf.IPType, visit func(announcement)) {
	resolver, err := zeroconf.NewResolver(zeroconf.SelectIPTraffic(family))
	if err != nil {
		return // no network of this family
	}
	entries := make(chan *zeroconf.ServiceEntry)
	_ = resolver.Browse(ctx, ServiceType, "local.", entries) // closes entries on error too

	// The resolver leaks its socket unless the channel is drained.
	for entry := range entries {
		visit(announcementOf(entry))
	}
}

func announcementOf(entry *zeroconf.ServiceEntry) announcement {
	a := announcement{name: unescapeLabel(entry.Instance), port: entry.Port}
	for _, txt := range entry.Text {
		switch key, value, _ := strings.Cut(txt, "="); key {
		case "id":
			a.id = value
		case CopyKey:
			a.hasCopy = true
		}
	}
	for _, ip := range slices.Concat(entry.AddrIPv4, entry.AddrIPv6) {
		addr, _ := netip.AddrFromSlice(ip) // an invalid address is no candidate
		a.addrs = append(a.addrs, addr.Unmap())
	}
	return a
}

// unescapeLabel decodes a DNS label as zeroconf reports it, such as `K\195\188che\ 2`. It
// returns "" for an invalid label.
func unescapeLabel(label string) string {
	var wire [256]byte // the longest name
	if _, err := dns.PackDomainName(label+".", wire[:], 0, nil, false); err != nil {
		return ""
	}
	return string(wire[1 : 1+wire[0]])
}

// candidates returns the addresses to try, as HOST:PORT, if a claims an ID that starts with pin.
func (a announcement) candidates(pin string) []string {
	if !strings.HasPrefix(a.id, pin) {
		return nil
	}

	target := func(addr netip.Addr) string { return netip.AddrPortFrom(addr, uint16(a.port)).String() }
	var routable, linkLocal []string
	for _, addr := range a.addrs {
		switch {
		case addr.IsGlobalUnicast(), addr.Is4() && addr.IsLinkLocalUnicast():
			routable = append(routable, target(addr))
		case addr.IsLinkLocalUnicast() && addr.Zone() != "":
			linkLocal = append(linkLocal, target(addr))
		case addr.IsLinkLocalUnicast() && linkLocal == nil:
			// zeroconf does not report the interface, so each one is a candidate.
			interfaces, _ := net.Interfaces() // empty on error
			for _, ifc := range interfaces {
				if ifc.Flags&net.FlagMulticast != 0 {
					linkLocal = append(linkLocal, target(addr.WithZone(ifc.Name)))
				}
			}
		}
	}
	if len(routable) > 0 {
		return routable
	}
	return linkLocal
}
