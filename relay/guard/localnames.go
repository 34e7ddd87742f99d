package guard

import (
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"time"
)

// localNamesTTL is the cache lifetime. Caching keeps clients from forcing system calls on
// every request; a short lifetime picks up network changes quickly.
const localNamesTTL = 5 * time.Second

// localNames caches this computer's host names and addresses. The zero value is ready to
// use.
type localNames struct {
	mu       sync.Mutex
	loadedAt time.Time
	addrs    map[netip.Addr]struct{}
	names    map[string]struct{}
}

func (m *localNames) hasAddr(addr netip.Addr) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.refresh()
	_, ok := m.addrs[addr]
	return ok
}

func (m *localNames) hasName(name string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.refresh()
	_, ok := m.names[name]
	return ok
}

// sharesIPv6Subnet reports whether addr is in the same /64 as an address of this computer.
// It ignores the interface's prefix length, which is 128 under DHCPv6.
func (m *localNames) sharesIPv6Subnet(addr netip.Addr) bool {
	subnet := netip.PrefixFrom(addr, 64) // invalid, and so empty, for IPv4
	m.mu.Lock()
	defer m.mu.Unlock()
	m.refresh()
	for own := range m.addrs {
		if subnet.Contains(own) {
			return true
		}
	}
	return false
}

// refresh reloads an expired cache. Errors leave it incomplete, which fails closed.
func (m *localNames) refresh() {
	if !m.loadedAt.IsZero() && time.Since(m.loadedAt) < localNamesTTL {
		return
	}
	m.loadedAt = time.Now()
	m.addrs = make(map[netip.Addr]struct{})
	if addrs, err := net.InterfaceAddrs(); err == nil {
		for _, a := range addrs {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil {
				m.addrs[prefix.Addr().Unmap().WithZone("")] = struct{}{}
			}
		}
	}
	m.names = make(map[string]struct{})
	host, err := os.Hostname()
	if err != nil {
		return
	}
	full, ok := canonicalHost(host)
	if !ok {
		return
	}
	label, _, _ := strings.Cut(full, ".")
	for _, name := range []string{full, label, label + ".local"} {
		m.names[name] = struct{}{}
	}
}
