package guard

import (
	"net/http"
	"net/netip"
	"testing"
	"time"
)

// newNASGuard returns a guard on a computer named nas with fixed addresses.
func newNASGuard(t *testing.T, rules Rules) *Guard {
	t.Helper()
	g := newGuard(t, rules)
	g.local.loadedAt = time.Now().Add(time.Hour) // prevent a refresh
	g.local.names = map[string]struct{}{"nas": {}}
	g.local.addrs = map[netip.Addr]struct{}{netip.MustParseAddr("2001:db8:1::2"): {}, netip.MustParseAddr("203.0.113.2"): {}}
	return g
}

func TestPrivateHosts(t *testing.T) {
	for _, onNetwork := range []bool{true, false} {
		g := newNASGuard(t, Rules{OnNetwork: func() bool { return onNetwork }})
		for host, private := range map[string]bool{
			"192.168.1.10:2451": true, "10.1.2.3": true, "100.64.1.2": true, "[fd00::1]:2451": true, "[fe80::1]": true,
			"nas.lan:2451": true, "NAS.internal.": true, "nas.home.arpa": true,
			"other.lan": false, "nas.other.lan": false, "nas.lan.example.com": false, "nas.example.com": false,
			"192.168.1.10.example.com": false, "203.0.113.9": false, "0.0.0.0": false,
		} {
			code, _, _ := serve(t, g, "192.168.1.7:1", func(r *http.Request) { r.Host = host })
			if got, want := code == "", private && onNetwork; got != want {
				t.Errorf("%s, on network %t: allowed %t, want %t", host, onNetwork, got, want)
			}
		}
	}
}

func TestIsPublic(t *testing.T) {
	g := newNASGuard(t, Rules{})
	for addr, want := range map[string]bool{
		"203.0.113.3": true, "2001:db8:2::2": true,
		"2001:db8:1::99": false, "127.0.0.1": false, "192.168.1.7": false, "100.64.1.2": false, "fd00::1": false, "fe80::1%eth0": false,
	} {
		if got := g.IsPublic(netip.MustParseAddr(addr)); got != want {
			t.Errorf("IsPublic(%s) = %t, want %t", addr, got, want)
		}
	}
}
