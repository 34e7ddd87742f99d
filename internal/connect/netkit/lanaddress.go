package netkit

import (
	"net/netip"
	"net/url"
)

// LANAddress returns the HOST:PORT at which other devices reach a relay, or "" if there is none.
// urls lists the relay's URLs, most useful first. The host is an IP address, because a device
// that cannot discover the relay cannot resolve its .local name either.
func LANAddress(urls []string) string {
	for _, text := range urls {
		u, err := url.Parse(text)
		if err != nil {
			continue
		}

		addr, err := netip.ParseAddrPort(u.Host)
		if err == nil && !addr.Addr().IsLoopback() {
			return addr.String()
		}
	}
	return ""
}
