package phones

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"hearth/discovery"
)

// The computer's .local name outlasts a change of its IP address, but not every phone resolves it.
// So a code has the IP address, and the pairing page pings the name before it pairs there.
//
// Over TLS that ping fails, because the browser has not accepted the certificate for the name. Its
// ClientHello still arrives, and the answer to a second ping, at the IP address, says so.
const (
	reachedHeader = "Hearth-Name-Reached"
	helloLifetime = 10 * time.Second // the second ping follows at once
)

// nameHello records a ClientHello for the local name.
type nameHello struct {
	from netip.Addr
	at   time.Time
}

// serviceID returns the ID of the mDNS service of the data folder with the ID owner.
func serviceID(owner string) string { return digest(owner)[:32] }

// localURL is like url, but has the local name. It returns "" if that name is not announced to p,
// or not in the certificate.
func (e endpoint) localURL(p *phone, st status) string {
	usesOwnCert := e.cert != nil && !p.HTTP
	if usesOwnCert || len(e.addrsIn(p.Networks)) == 0 {
		return ""
	}
	return rootURL(!p.HTTP, discovery.HostName(serviceID(p.Owner)), cmp.Or(e.Listen.Port, st.Port))
}

// localURL returns the address with the local name and the scheme of r, or "" if the certificate lacks that name.
func (l *listener) localURL(r *http.Request) string {
	if r.TLS != nil && l.settings.TLSCert != "" {
		return ""
	}
	return rootURL(r.TLS != nil, l.localName, l.port)
}

// directURL returns an address of the host that r has used, with the IP address in place of the local name.
func (l *listener) directURL(r *http.Request, secure bool) string {
	host := r.Host
	if strings.EqualFold(hostname(r), l.localName) {
		host = r.Context().Value(http.LocalAddrContextKey).(net.Addr).String()
	}
	return scheme(secure) + host + "/"
}

func hostname(r *http.Request) string { return (&url.URL{Host: r.Host}).Hostname() }

// servePairingPage offers the local name only in place of a private IP address, which DHCP may change.
// A browser that is paired at that address stays there, because its code may be used up.
func (l *listener) servePairingPage(w http.ResponseWriter, r *http.Request, reg *registry) {
	view := map[string]any{"Plain": r.TLS == nil, "Host": hostname(r), "LocalName": l.localName}
	if addr, err := netip.ParseAddr(hostname(r)); err == nil && addr.IsPrivate() && !reg.isPaired(r) {
		view["LocalURL"] = l.localURL(r)
	}
	render(w, http.StatusOK, "pair", view)
}

// noteHello is a [tls.Config.GetConfigForClient] that keeps the configuration.
func (l *listener) noteHello(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if hello.ServerName == l.localName {
		l.lastHello.Store(&nameHello{from: ipOf(hello.Conn.RemoteAddr()), at: time.Now()})
	}
	return nil, nil
}

func (l *listener) servePing(w http.ResponseWriter, r *http.Request) {
	from := ipOf(r.Context().Value(connKey{}).(net.Conn).RemoteAddr())
	hello := l.lastHello.Load()
	if hello != nil && hello.from == from && time.Since(hello.at) < helloLifetime {
		w.Header().Set(reachedHeader, "true")
	}

	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Cross-Origin-Resource-Policy", "cross-origin")
	w.WriteHeader(http.StatusNoContent)
}
