package guard

import (
	"net"
	"net/http"
	"net/netip"
	"strings"

	"hearth/internal/connect/certs"
	"hearth/relay/protocol"
)

// checkHost refuses requests addressed to another host (RFC 9110, section 7.2). This
// prevents DNS rebinding, in which a web page points its own host name at this computer
// after loading.
func (g *Guard) checkHost(r *http.Request) *RefusedError {
	name, ok := requestHost(r)
	if !ok {
		return refused(protocol.HostRefused, "missing or invalid Host header")
	}
	if g.allowsHost(r, name) {
		return nil
	}
	return refused(protocol.HostRefused, "%.80q is not a name or address of this relay: use one that is, or allow it with --host, HEARTH_HOSTS or hosts in the relay's settings.json", name)
}

func (g *Guard) allowsAnyHost(r *http.Request) bool {
	return g.anyHost != nil && r.Header["Origin"] == nil && g.anyHost(r)
}

func (g *Guard) allowsHost(r *http.Request, name string) bool {
	if name == certs.IdentityName { // no browser trusts the certificate for this name
		_, listed := g.hosts[name]
		return listed || r.TLS != nil && r.TLS.ServerName == name
	}
	if g.isLocalHost(name) {
		return true
	}
	if addr, err := netip.ParseAddr(name); err == nil && (addr == localAddr(r) || g.local.hasAddr(addr)) {
		return true
	}
	if g.onNetwork != nil && g.onNetwork() && g.isPrivateHost(name) {
		return true
	}
	if g.hostNames != nil {
		for _, own := range g.hostNames() {
			if own, ok := canonicalHost(own); ok && own == name {
				return true
			}
		}
	}
	return false
}

// isLocalHost reports whether apps on this computer use a canonical host to reach loopback.
func (g *Guard) isLocalHost(name string) bool {
	if _, listed := g.hosts[name]; listed || name == "localhost" || strings.HasSuffix(name, ".localhost") {
		return true
	}
	if addr, err := netip.ParseAddr(name); err == nil {
		return addr.IsLoopback()
	}
	return g.local.hasName(name)
}

// requestHost returns the canonical form of the request's Host.
func requestHost(r *http.Request) (name string, ok bool) {
	if host, _, err := net.SplitHostPort(r.Host); err == nil {
		return canonicalHost(host)
	}
	return canonicalHost(r.Host)
}

// canonicalHost normalizes a host without a port. Names are lowercased and lose the
// trailing dot. Addresses lose brackets and zone, and IPv4-mapped addresses are unmapped.
func canonicalHost(text string) (name string, ok bool) {
	name = strings.TrimSuffix(strings.ToLower(text), ".")
	bare := name
	if inner, found := strings.CutPrefix(name, "["); found {
		if bare, found = strings.CutSuffix(inner, "]"); !found {
			return "", false
		}
	}
	if addr, err := netip.ParseAddr(bare); err == nil {
		return addr.Unmap().WithZone("").String(), true
	}
	return name, name != "" && !strings.ContainsAny(name, "[]:/@ ")
}

// localAddr returns the local address of the request's connection.
func localAddr(r *http.Request) netip.Addr {
	local, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if !ok {
		return netip.Addr{}
	}
	return addrOf(local.String())
}

// addrOf returns the normalized address in hostPort, or the zero Addr if it is invalid.
func addrOf(hostPort string) netip.Addr {
	ap, err := netip.ParseAddrPort(hostPort)
	if err != nil {
		return netip.Addr{}
	}
	return ap.Addr().Unmap().WithZone("")
}
