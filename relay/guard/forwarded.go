package guard

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"hearth/relay/protocol"
)

// resolveClient applies the forwarding headers of a trusted proxy. It returns the request
// with the client's address, and whether the client uses TLS.
//
// A local proxy makes every client look like loopback, so any forwarding header from an
// untrusted peer is refused. That includes Via, the only header that some proxies send.
func (g *Guard) resolveClient(r *http.Request) (resolved *http.Request, secure bool, refusal *RefusedError) {
	secure = r.TLS != nil
	name := forwardingHeader(r.Header)
	if name == "" {
		return r, secure, nil
	}
	if !g.trustsPeer(addrOf(r.RemoteAddr)) {
		return nil, false, refused(protocol.Forbidden, "request came through an untrusted proxy (%.40s): to allow it, add its address to trusted_proxies in the relay's settings.json", name)
	}
	client, ok := g.client(r.Header.Values("X-Forwarded-For"))
	if !ok {
		return nil, false, refused(protocol.Forbidden, "the proxy must send the client's address in X-Forwarded-For")
	}
	// TLS between the proxy and the relay says nothing about the client's connection.
	secure = forwardedHTTPS(r.Header)
	r = r.WithContext(context.WithValue(r.Context(), proxiedKey{}, secure))
	if client.IsLoopback() {
		// The client is on the proxy's host, so keep the proxy's address.
		return r, secure, nil
	}
	resolved = r.Clone(r.Context())
	resolved.RemoteAddr = netip.AddrPortFrom(client, 0).String()
	return resolved, secure, nil
}

// proxiedKey marks a request from a trusted proxy. The value is whether the client uses TLS.
type proxiedKey struct{}

// Transport reports whether the client of a request that passed [Guard.Handler] uses TLS,
// and whether it came through a trusted proxy.
func Transport(r *http.Request) (secure, proxied bool) {
	if secure, proxied = r.Context().Value(proxiedKey{}).(bool); proxied {
		return secure, true
	}
	return r.TLS != nil, false
}

// forwardedHTTPS reports whether X-Forwarded-Proto names TLS for every hop. A client can
// forge the first value if the proxy appends its own.
func forwardedHTTPS(h http.Header) bool {
	for proto := range strings.SplitSeq(strings.Join(h.Values("X-Forwarded-Proto"), ","), ",") {
		if proto = strings.ToLower(strings.TrimSpace(proto)); proto != "https" && proto != "wss" {
			return false
		}
	}
	return true
}

// forwardingHeader returns the name of a proxy header in h, or "".
func forwardingHeader(h http.Header) string {
	for name := range h {
		switch {
		case name == "Forwarded", name == "X-Real-Ip", name == "Via", strings.HasPrefix(name, "X-Forwarded-"):
			return name
		}
	}
	return ""
}

// client returns the last hop that is not a trusted proxy, since earlier hops can be
// forged. If all hops are trusted, it returns the first.
func (g *Guard) client(forwardedFor []string) (client netip.Addr, ok bool) {
	hops := strings.Split(strings.Join(forwardedFor, ","), ",")
	for _, hop := range slices.Backward(hops) {
		hop = strings.TrimSpace(hop)
		addr, err := netip.ParseAddr(strings.Trim(hop, "[]"))
		if err != nil {
			if addr = addrOf(hop); !addr.IsValid() {
				return netip.Addr{}, false
			}
		}
		client = addr.Unmap().WithZone("")
		if !g.trusts(client) {
			break
		}
	}
	return client, true
}

// trustsPeer reports whether a connection from peer is a trusted proxy's. Trust in 127.0.0.1 includes
// ::1, because a proxy that is given the name localhost may connect over either.
func (g *Guard) trustsPeer(peer netip.Addr) bool {
	return g.trusts(peer) || peer == netip.IPv6Loopback() && g.trusts(netip.AddrFrom4([4]byte{127, 0, 0, 1}))
}

func (g *Guard) trusts(addr netip.Addr) bool {
	return slices.ContainsFunc(g.trusted, func(p netip.Prefix) bool { return p.Contains(addr) })
}
