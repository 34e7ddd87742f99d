package mdns

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/config"
	"hearth/discovery"
)

// The service carries the name, listen address and advertised addresses. Interfaces can
// be included or excluded.
func TestAnnouncementService(t *testing.T) {
	got := Announcement{
		Name: "Home", Listen: config.ListenAddr{Addr: netip.MustParseAddr("10.0.0.1"), Port: 2451}, Advertise: []string{"192.0.2.1", "2001:db8::1"},
	}.service("0123456789")
	want := discovery.Service{
		Type: ServiceType, Name: "Home", ID: "0123456789", Port: 2451, TXT: []string{"v=1", "id=0123456789", "name=Home", "key=0"},
		At: netip.MustParseAddr("10.0.0.1"), Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")},
	}
	if diff := cmp.Diff(want, got, cmp.Comparer(func(a, b netip.Addr) bool { return a == b })); diff != "" {
		t.Error(diff)
	}
	o := config.DiscoveryOptions([]string{"eth0", "!eth1", "wlan0"})
	if diff := cmp.Diff([][]string{{"eth0", "wlan0"}, {"eth1"}}, [][]string{o.Interfaces, o.Except}); diff != "" {
		t.Error(diff)
	}
}
