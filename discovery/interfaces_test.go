package discovery

import (
	"net"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Only LAN interfaces are used by default.
func TestIsVPN(t *testing.T) {
	for _, c := range []struct {
		name  string
		flags net.Flags
		want  bool
	}{
		{"tailscale0", net.FlagPointToPoint | net.FlagMulticast, true},
		{"zt0", net.FlagMulticast, true},
		{"home", net.FlagPointToPoint, true}, // WireGuard takes any name
		{"home", 0, true},
		{"eth0", net.FlagMulticast, false},
		{"docker0", 0, false},
		{"lo", net.FlagLoopback, false},
	} {
		if got := isVPN(c.name, c.flags); got != c.want {
			t.Errorf("isVPN(%q, %v) = %t", c.name, c.flags, got)
		}
	}
}

func TestVirtualReason(t *testing.T) {
	const shared = net.FlagUp | net.FlagRunning | net.FlagBroadcast | net.FlagMulticast
	for _, c := range []struct {
		name  string
		flags net.Flags
		want  bool
	}{
		{"eth0", shared, true},
		{"wlan0", shared, true},
		{"enp3s0", shared, true},
		{"en0", shared, true},
		{"br0", shared, true}, // a user-defined bridge
		{"hearth0", shared, true},
		{"Ethernet 2", shared, true},
		{"vEthernet (External)", shared, true},
		{"eth0", shared &^ net.FlagMulticast, false},
		{"lo", net.FlagUp | net.FlagLoopback | net.FlagMulticast, false},
		{"ppp0", shared | net.FlagPointToPoint, false},
		{"Tailscale", shared, false},
		{"vEthernet (WSL)", shared, false},
		{"vEthernet (WSL (Hyper-V firewall))", shared, false},
		{"vEthernet (Default Switch)", shared, false},
		{"docker0", shared, false},
		{"veth12ab", shared, false},
		{"br-4f2a09c1d7e3", shared, false},
		{"br-lan", shared, true},
		{"br-0", shared, true},
		{"br-home-network", shared, true},
		{"virbr0", shared, false},
		{"mpqemubr0", shared, false},
		{"incusbr0", shared, false},
		{"waydroid0", shared, false},
		{"tun0", shared, false},
		{"utun3", shared, false},
		{"tailscale0", shared, false},
		{"wg0", shared, false},
		{"awdl0", shared, false},
	} {
		if got := virtualReason(c.name, c.flags) == ""; got != c.want {
			t.Errorf("%s (%v): unexpected usable = %v", c.name, c.flags, got)
		}
	}
}

func testIface(name string, prefixes ...string) iface {
	l := iface{index: 7, name: name}
	for _, p := range prefixes {
		l.prefixes = append(l.prefixes, netip.MustParsePrefix(p))
	}
	return l
}

// Options override the default selection, and each exclusion has a reason.
func TestExcludeReason(t *testing.T) {
	const shared = net.FlagUp | net.FlagRunning | net.FlagBroadcast | net.FlagMulticast
	for name, c := range map[string]struct {
		options Options
		name    string
		flags   net.Flags
		want    string
	}{
		"real":             {Options{}, "eth0", shared, ""},
		"containers":       {Options{}, "docker0", shared, "it is a container network"},
		"virtual machines": {Options{}, "vboxnet0", shared, "it is a virtual machine network"},
		"VPN":              {Options{}, "ztr2q5k6", shared, "it is a VPN"},
		"loopback":         {Options{}, "lo", shared | net.FlagLoopback, "it is a loopback interface"},
		"named":            {Options{Interfaces: []string{"docker0"}}, "docker0", shared, ""},
		"other selected":   {Options{Interfaces: []string{"docker0"}}, "eth0", shared, "it is not selected in the settings"},
		"excluded":         {Options{Except: []string{"eth0"}}, "eth0", shared, "it is excluded in the settings"},
		"other excluded":   {Options{Except: []string{"eth0"}}, "eth1", shared, ""},
	} {
		if got := c.options.excludeReason(c.name, c.flags); got != c.want {
			t.Errorf("%s: unexpected reason %q", name, got)
		}
	}
}

// Link-local IPv6 is only a fallback, and the number of addresses is limited.
func TestAddresses(t *testing.T) {
	for name, c := range map[string]struct {
		has  []string
		want []string
	}{
		"both":       {[]string{"fe80::1/64", "fd00::1/64", "10.0.0.1/24"}, []string{"10.0.0.1", "fd00::1"}},
		"link-local": {[]string{"fe80::1/64", "10.0.0.1/24"}, []string{"10.0.0.1", "fe80::1"}},
		"many": {
			[]string{"10.0.0.1/8", "10.0.0.2/8", "10.0.0.3/8", "10.0.0.4/8", "10.0.0.5/8", "10.0.0.6/8", "10.0.0.7/8", "10.0.0.8/8", "10.0.0.9/8"},
			[]string{"10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5", "10.0.0.6", "10.0.0.7", "10.0.0.8"},
		},
	} {
		if d := cmp.Diff(c.want, sortedStrings(testIface("eth0", c.has...).addresses(new(zone).listens))); d != "" {
			t.Errorf("%s: %s", name, d)
		}
	}
}

// Packets from other interfaces and off-link unicast are ignored.
func TestAccepts(t *testing.T) {
	l := testIface("eth0", "10.0.0.1/24", "fe80::1/64")
	group, own := net.IPv4(224, 0, 0, 251), net.IPv4(10, 0, 0, 1)
	for name, c := range map[string]struct {
		from string
		meta packetInfo
		want bool
	}{
		"multicast":                     {"10.0.0.9:5353", packetInfo{index: 7, dst: group}, true},
		"multicast from other subnet":   {"192.168.0.9:5353", packetInfo{index: 7, dst: group}, true},
		"multicast on other interface":  {"10.0.0.9:5353", packetInfo{index: 8, dst: group}, false},
		"on-link unicast":               {"10.0.0.9:5353", packetInfo{index: 7, dst: own}, true},
		"off-link unicast":              {"203.0.113.9:5353", packetInfo{index: 7, dst: own}, false},
		"unknown interface, on-link":    {"10.0.0.9:5353", packetInfo{}, true},
		"unknown interface, off-link":   {"192.168.0.9:5353", packetInfo{}, false},
		"link-local":                    {"[fe80::9%eth0]:5353", packetInfo{}, true},
		"link-local on other interface": {"[fe80::9%eth1]:5353", packetInfo{}, false},
		"IPv4-mapped":                   {"[::ffff:10.0.0.9]:5353", packetInfo{}, true},
	} {
		if got := l.accepts(c.meta, netip.MustParseAddrPort(c.from)); got != c.want {
			t.Errorf("%s: unexpected accepts = %v", name, got)
		}
	}
}

// Addresses and Neighbour consider only the selected interfaces.
func TestAddressesAndNeighbours(t *testing.T) {
	o := loopback(t)
	self, onLink, offLink := netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("::ffff:127.0.0.9"), netip.MustParseAddr("203.0.113.9")
	if all := Addresses(o); len(all) == 0 || all[0] != self {
		t.Errorf("Addresses = %v, want 127.0.0.1 first", all)
	}
	if Neighbour(self, o) || !Neighbour(onLink, o) || Neighbour(offLink, o) {
		t.Errorf("Neighbour = %t, %t, %t; want false, true, false", Neighbour(self, o), Neighbour(onLink, o), Neighbour(offLink, o))
	}
	noNetwork := Options{Interfaces: []string{"hearth-none"}}
	if all := Addresses(noNetwork); len(all) > 0 || Neighbour(onLink, noNetwork) {
		t.Errorf("without a network: %v", all)
	}
}
