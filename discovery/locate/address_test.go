package locate

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/grandcat/zeroconf"
)

func TestParseAddress(t *testing.T) {
	for text, want := range map[string]string{
		"\t192.0.2.1:80  ":          "192.0.2.1:80",
		"192.0.2.1":                 "192.0.2.1:2451",
		"4nas_2.local.":             "4nas_2.local.:2451",
		"nas":                       "nas:2451",
		"https://nas.example:8443/": "nas.example:8443",
		"2001:db8::1":               "[2001:db8::1]:2451",
		"[fe80::1%eth0]:1":          "[fe80::1%eth0]:1",
		"http://[fe80::1%25eth0]:1": "[fe80::1%eth0]:1",
	} {
		if got, err := ParseAddress(text); got != want || err != nil {
			t.Errorf("ParseAddress(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
	for _, text := range []string{":2451", "nas:0", "nas:65536", "nas:http", "my nas", "me@nas", "nas/v1", "ftp://nas", "address!!", "192.168.77.999", "nas..example", strings.Repeat("a", 301)} {
		if got, err := ParseAddress(text); err == nil {
			t.Errorf("ParseAddress(%q) = %q, want an error", text, got)
		}
	}
}

func TestCandidates(t *testing.T) {
	entry := &zeroconf.ServiceEntry{
		Port: 1, Text: []string{"v=1", "id=abcd"},
		AddrIPv4: []net.IP{nil, net.IPv4zero, net.IPv4(127, 0, 0, 1), net.IPv4(192, 0, 2, 1)},
		AddrIPv6: []net.IP{net.ParseIP("fe80::1"), net.ParseIP("2001:db8::1")},
	}
	for pin, want := range map[string][]string{"abc": {"192.0.2.1:1", "[2001:db8::1]:1"}, "bcd": nil} {
		if got := announcementOf(entry).candidates(pin); !slices.Equal(got, want) {
			t.Errorf("pin %s: got %v, want %v", pin, got, want)
		}
	}
}

func TestLinkLocalCandidatesKeepTheirZone(t *testing.T) {
	a := announcement{id: "abcd", port: 1, addrs: []netip.Addr{netip.MustParseAddr("fe80::1%eth0"), netip.MustParseAddr("fe80::2%eth1")}}
	if got, want := a.candidates("abc"), []string{"[fe80::1%eth0]:1", "[fe80::2%eth1]:1"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
