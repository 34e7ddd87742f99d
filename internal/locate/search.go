package locate

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/grandcat/zeroconf"
)

// ServiceType is the DNS-SD service name (RFC 6763, section 7). It names the protocol, so
// that any client can find any implementation.
const ServiceType = "_efema._tcp"

const (
	// browseTime covers a responder that delays its answer by a second (RFC 6762, section 6).
	browseTime = 2 * time.Second

	// maxCandidates limits the connections that forged announcements can cause in a search.
	maxCandidates = 64
)

// ErrNotFound marks the error of a caller that has given up searching.
var ErrNotFound = errors.New("cannot find the relay")

var errNotAnnounced = errors.New("it is not announced on this network")

// Search returns an address of the relay whose ID starts with pin. Anyone can announce any
// ID, so it tries all candidates and returns the first that proves the identity.
func Search(ctx context.Context, pin string) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		group sync.WaitGroup
		mu    sync.Mutex
		tried []string
		found string
		cause = errNotAnnounced
	)
	verify := func(addr string) {
		conn, err := Dial(ctx, addr, pin)
		if err == nil {
			_ = conn.Close() // only the handshake matters
		}
		mu.Lock()
		defer mu.Unlock()
		switch {
		case found != "":
		case err != nil:
			cause = fmt.Errorf("it is announced at %s, but connecting failed: %w", addr, err)
		default:
			found, cause = addr, nil
			cancel()
		}
	}
	try := func(entry *zeroconf.ServiceEntry) {
		mu.Lock()
		defer mu.Unlock()
		for _, addr := range candidates(entry, pin) {
			if len(tried) < maxCandidates && !slices.Contains(tried, addr) {
				tried = append(tried, addr)
				group.Go(func() { verify(addr) })
			}
		}
	}
	// A resolver for both families fails if either is unavailable.
	group.Go(func() { browse(ctx, zeroconf.IPv4, try) })
	group.Go(func() { browse(ctx, zeroconf.IPv6, try) })
	group.Wait()
	return found, cause
}

// browse calls visit for each relay that answers within browseTime. It uses a new resolver,
// because a resolver works only once and ignores interfaces that appear later.
func browse(ctx context.Context, family zeroconf.IPType, visit func(*zeroconf.ServiceEntry)) {
	resolver, err := zeroconf.NewResolver(zeroconf.SelectIPTraffic(family))
	if err != nil {
		return // no network of this family
	}
	ctx, cancel := context.WithTimeout(ctx, browseTime)
	defer cancel()
	entries := make(chan *zeroconf.ServiceEntry)
	_ = resolver.Browse(ctx, ServiceType, "local.", entries) // closes entries on error too
	// The resolver leaks its socket unless the channel is drained.
	for entry := range entries {
		visit(entry)
	}
}

// candidates returns the addresses of entry if it claims an ID that starts with pin.
func candidates(entry *zeroconf.ServiceEntry, pin string) []string {
	if !slices.ContainsFunc(entry.Text, func(txt string) bool { return strings.HasPrefix(txt, "id="+pin) }) {
		return nil
	}
	var routable, linkLocal []string
	for _, ip := range slices.Concat(entry.AddrIPv4, entry.AddrIPv6) {
		addr, _ := netip.AddrFromSlice(ip) // an invalid address matches no case
		target := net.TCPAddr{IP: ip, Port: entry.Port}
		switch addr = addr.Unmap(); {
		case addr.IsGlobalUnicast(), addr.Is4() && addr.IsLinkLocalUnicast():
			routable = append(routable, target.String())
		case addr.IsLinkLocalUnicast() && linkLocal == nil:
			// The resolver does not report the interface, so each one is a candidate.
			interfaces, _ := net.Interfaces() // empty on error
			for _, ifc := range interfaces {
				if ifc.Flags&net.FlagMulticast != 0 {
					target.Zone = ifc.Name
					linkLocal = append(linkLocal, target.String())
				}
			}
		}
	}
	if len(routable) > 0 {
		return routable
	}
	return linkLocal
}
