package discovery

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"hearth/internal/testutil/waittest"
)

// Independent resolvers see the full service over IPv4 and IPv6, and follow address
// changes, a rename and the goodbye.
func TestInteropLifecycle(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	resolvers := newPeers(t, l)
	home := startAnnouncer(t, l.home, hearth, Options{})
	resolvers.waitFor(t, "announced", resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1"))

	ip(t, "-n", l.home, "address", "del", "10.77.0.1/24", "dev", nic)
	ip(t, "-n", l.home, "address", "add", "10.77.0.9/24", "dev", nic)
	ip(t, "-n", l.home, "address", "add", "fd77::9/64", "dev", nic, "nodad")
	ip(t, "-n", l.home, "address", "del", "fd77::1/64", "dev", nic)
	resolvers.waitFor(t, "new addresses", resolvedAs(hearth, hearth.Name, "10.77.0.9", "fd77::9"))

	renamed := hearth
	renamed.Name = "Sommerhaus"
	home.update(t, renamed)
	resolvers.waitFor(t, "new name", resolvedAs(hearth, "Sommerhaus", "10.77.0.9", "fd77::9"))

	home.stop()
	resolvers.waitFor(t, "goodbye")
}

// Address queries are answered. Otherwise the host name would stop resolving after its
// two-minute TTL.
func TestHostResolves(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	home := startAnnouncer(t, l.home, hearth, Options{})
	home.waitFor(t, "announced", announced(hearth.Name, "10.77.0.1", "fd77::1"))
	host := HostName(hearth.ID) + "."
	resolved := serviceView{Host: host, Addresses: []string{"10.77.0.1", "fd77::1"}}
	zeroconf(t, l.guest, "10.77.0.3", "resolve", host).waitFor(t, "resolved over IPv4", resolved)
	zeroconf(t, l.attic, "fd77::2", "resolve", host).waitFor(t, "resolved over IPv6", resolved)
}

// The service is announced whenever the interface comes up or regains its carrier.
func TestLinkUpDown(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	ip(t, "-n", l.home, "link", "set", nic, "down")
	home := startAnnouncer(t, l.home, hearth, Options{})
	resolvers := newPeers(t, l)
	unused := func(reason string) serviceView {
		return serviceView{Host: nic, TXT: map[string]string{"unused": reason}}
	}
	home.waitFor(t, "no link", unused("it is disabled"))
	resolvers.waitFor(t, "nothing without a link")
	on := func() {
		ip(t, "-n", l.home, "link", "set", nic, "up")
		ip(t, "-n", l.home, "address", "replace", "fd77::1/64", "dev", nic, "nodad") // Linux drops IPv6 addresses when an interface goes down
	}
	ours := resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1")
	on()
	resolvers.waitFor(t, "link up", ours)

	ip(t, "-n", l.hub, "link", "set", l.homePort, "down")
	home.waitFor(t, "carrier lost", unused("it is not connected"))
	ip(t, "-n", l.hub, "link", "set", l.homePort, "up")
	home.waitFor(t, "carrier restored", announced(hearth.Name, "10.77.0.1", "fd77::1"))

	ip(t, "-n", l.home, "link", "set", nic, "down")
	home.waitFor(t, "interface down", unused("it is disabled"))
	on()
	home.waitFor(t, "interface up", announced(hearth.Name, "10.77.0.1", "fd77::1"))
	resolvers.waitFor(t, "still announced", ours)
	home.stop()
	resolvers.waitFor(t, "goodbye")
}

// A service of another implementation keeps its name, is discovered, is removed on
// goodbye and goes stale when killed.
func TestForeignServices(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	hearth := hearth
	hearth.Name = "Käthe's Haus" // python-zeroconf treats a dot as a label separator
	foreign := func(ttl string) *process {
		return zeroconf(t, l.guest, "10.77.0.3,fd77::3", "announce", testTypeFQDN, hearth.Name, ttl)
	}
	first := foreign("120")
	theirs := serviceView{
		Instance: hearth.Name, Host: "peer.local.", Port: 2451, Addresses: []string{"10.77.0.3", "fd77::3"},
		TXT: map[string]string{"v": "1", "name": hearth.Name},
	}
	found := startBrowser(t, l.attic)
	found.waitFor(t, "found", theirs)
	home := startAnnouncer(t, l.home, hearth, Options{})
	ours := resolvedAs(hearth, hearth.Name+" (2)", "10.77.0.1", "fd77::1")
	found.waitFor(t, "both", theirs, ours)
	first.stop()
	found.waitFor(t, "foreign service removed", ours)
	home.stop()
	found.waitFor(t, "all removed")

	second := foreign("4") // needs a refresh after about three seconds
	found.waitFor(t, "found again", theirs)
	second.kill()
	theirs.Stale = true
	found.waitFor(t, "silent", theirs)
}

// All browsers mark a crashed service stale, and fresh again after it restarts.
func TestCrashedServiceGoesStale(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	home := startAnnouncer(t, l.home, hearth, Options{})
	other := hearth
	other.Name, other.ID = "Attic", "fedcba9876543210"
	startAnnouncer(t, l.attic, other, Options{})
	browsers := []*process{startBrowser(t, l.guest), startBrowser(t, l.attic)}
	ours, theirs := resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1"), resolvedAs(other, other.Name, "10.77.0.2", "fd77::2")
	for _, b := range browsers {
		b.waitFor(t, "both", theirs, ours)
	}
	home.kill()
	ours.Stale = true
	for _, b := range browsers {
		b.waitFor(t, "one stale", theirs, ours)
	}
	startAnnouncer(t, l.home, hearth, Options{})
	ours.Stale = false
	for _, b := range browsers {
		b.waitFor(t, "back", theirs, ours)
	}
}

// A browser drops a network's services when the interface goes down and finds them again
// when it comes up.
func TestBrowserFollowsTheNetwork(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	startAnnouncer(t, l.home, hearth, Options{})
	found := startBrowser(t, l.guest)
	ours := resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1")
	found.waitFor(t, "found", ours)
	ip(t, "-n", l.guest, "link", "set", nic, "down")
	found.waitFor(t, "forgotten")
	ip(t, "-n", l.guest, "link", "set", nic, "up")
	found.waitFor(t, "found again", ours)
}

// Each network receives only its own addresses. IPv4-only and IPv6-only networks work.
func TestPerInterfaceAddresses(t *testing.T) {
	t.Parallel()
	one, two := newLAN(t), newLAN(t)
	for _, ns := range []string{one.home, one.attic} {
		ip(t, "-n", ns, "-6", "address", "flush", "dev", nic)
	}
	two.connect(t, one.home, "hearth1")
	ip(t, "-n", one.home, "address", "add", "fd77::7/64", "dev", "hearth1", "nodad")
	ip(t, "-n", one.home, "link", "set", "hearth1", "up")
	ip(t, "-n", two.attic, "-4", "address", "flush", "dev", nic)

	startAnnouncer(t, one.home, hearth, Options{})
	startBrowser(t, one.guest).waitFor(t, "first network", resolvedAs(hearth, hearth.Name, "10.77.0.1"))
	startBrowser(t, two.guest).waitFor(t, "second network", resolvedAs(hearth, hearth.Name, "fd77::7"))
	only4 := resolvedAs(hearth, hearth.Name, "10.77.0.1")
	only4.Over = []string{"IPv4"}
	avahi(t, one.attic).waitFor(t, "IPv4 (avahi)", only4)
	only6 := resolvedAs(hearth, hearth.Name, "fd77::7")
	only6.Over = []string{"IPv6"}
	avahi(t, two.attic).waitFor(t, "IPv6 (avahi)", only6)
	zeroconf(t, two.guest, "fd77::3", "watch", testTypeFQDN).waitFor(t, "IPv6 (zeroconf)", resolvedAs(hearth, hearth.Name, "fd77::7"))
}

// Two interfaces on one network do not conflict. When one goes down, its addresses are
// withdrawn.
func TestTwoInterfacesOnOneNetwork(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	l.connect(t, l.home, "hearth1")
	ip(t, "-n", l.home, "address", "add", "10.77.0.8/24", "dev", "hearth1")
	ip(t, "-n", l.home, "link", "set", "hearth1", "addrgenmode", "none", "up")
	found := startBrowser(t, l.guest)
	home := startAnnouncer(t, l.home, hearth, Options{})
	second := announced(hearth.Name, "10.77.0.8")
	second.Host = "hearth1"
	home.waitFor(t, "announced on both", announced(hearth.Name, "10.77.0.1", "fd77::1"), second)
	ip(t, "-n", l.home, "link", "set", nic, "down")
	found.waitFor(t, "one interface left", resolvedAs(hearth, hearth.Name, "10.77.0.8"))
	home.waitFor(t, "name unchanged", second, serviceView{Host: nic, TXT: map[string]string{"unused": "it is disabled"}})
}

// Container interfaces and their addresses are used only if selected explicitly.
func TestContainerNetworksExcluded(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	container := l.home + "-box"
	newNamespace(t, container)
	ip(t, "-n", l.home, "link", "add", "docker0", "type", "bridge", "mcast_snooping", "0")
	ip(t, "-n", l.home, "link", "add", "veth1", "type", "veth", "peer", "name", nic, "netns", container)
	ip(t, "-n", l.home, "link", "set", "veth1", "master", "docker0", "up")
	ip(t, "-n", container, "address", "add", "172.17.0.2/16", "dev", nic)
	ip(t, "-n", container, "link", "set", nic, "up")
	ip(t, "-n", l.home, "address", "add", "172.17.0.1/16", "dev", "docker0")
	ip(t, "-n", l.home, "link", "set", "docker0", "addrgenmode", "none", "up")

	resolvers, containerBrowser := newPeers(t, l), startBrowser(t, container)
	home := startAnnouncer(t, l.home, hearth, Options{})
	containerReason := map[string]string{"unused": "it is a container network"}
	home.waitFor(t, "announced", announced(hearth.Name, "10.77.0.1", "fd77::1"), serviceView{Host: "docker0", TXT: containerReason}, serviceView{Host: "veth1", TXT: containerReason})
	resolvers.waitFor(t, "announced", resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1"))
	if known := containerBrowser.view(); len(known) > 0 {
		t.Errorf("container sees %+v, want nothing", known)
	}
	home.stop()
	resolvers.waitFor(t, "gone")

	startAnnouncer(t, l.home, hearth, Options{Interfaces: []string{"docker0"}})
	containerBrowser.waitFor(t, "named", resolvedAs(hearth, hearth.Name, "172.17.0.1"))
	if known := resolvers.zeroconf.view(); len(known) > 0 {
		t.Errorf("LAN sees %+v, want nothing", known)
	}
}

// Service.Addresses and Service.At select the announced addresses, and each update
// withdraws outdated ones.
func TestServiceAddresses(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	resolvers := newPeers(t, l)
	s := hearth
	s.Addresses = []netip.Addr{netip.MustParseAddr("192.0.2.7"), netip.MustParseAddr("2001:db8::7")}
	home := startAnnouncer(t, l.home, s, Options{})
	resolvers.waitFor(t, "given", resolvedAs(hearth, hearth.Name, "192.0.2.7", "2001:db8::7"))

	s.Addresses, s.At = nil, netip.MustParseAddr("10.77.0.1")
	home.update(t, s)
	resolvers.waitFor(t, "listen address", resolvedAs(hearth, hearth.Name, "10.77.0.1"))

	s.At = netip.MustParseAddr("10.77.0.99")
	home.update(t, s)
	resolvers.waitFor(t, "nowhere")
	home.waitFor(t, "why", serviceView{Host: nic, TXT: map[string]string{"unused": "the service does not listen on it"}})

	s.At = netip.IPv4Unspecified()
	home.update(t, s)
	resolvers.waitFor(t, "IPv4 wildcard", resolvedAs(hearth, hearth.Name, "10.77.0.1"))
}

// Fifty restarts, some during probing and some with a new name, leave no records behind.
func TestRestarts(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	resolvers := newPeers(t, l)
	s := hearth
	for i := range 50 {
		s.Name = fmt.Sprintf("Haus %d", i/10)
		home := startAnnouncer(t, l.home, s, Options{})
		if i%3 == 0 {
			home.waitFor(t, "announced", announced(s.Name, "10.77.0.1", "fd77::1"))
		} else {
			time.Sleep(rand.N(800 * time.Millisecond)) // roughly the probing time
		}
		home.stop()
	}
	home := startAnnouncer(t, l.home, s, Options{})
	resolvers.waitFor(t, "one", resolvedAs(hearth, s.Name, "10.77.0.1", "fd77::1"))
	home.stop()
	resolvers.waitFor(t, "none")
}

// The multicast check sees its own query and other hosts, and reports errors per
// interface.
func TestCheckMulticast(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	startAnnouncer(t, l.attic, hearth, Options{}).waitFor(t, "announced", announced(hearth.Name, "10.77.0.2", "fd77::2"))
	checker := startRole(t, l.home, "check", Options{})
	defer func() { t.Logf("last result: %+v", checker.view()) }()
	waittest.Eventually(t, 50*time.Millisecond, "two peer addresses", func() bool {
		got := checker.view()
		return len(got) > 0 && len(got[0].Addresses) >= 2
	})
	if got := checker.view(); len(got) != 1 || got[0].Host != nic || got[0].TXT != nil {
		t.Errorf("got %+v", got)
	}
	failing := func(reason string) serviceView {
		return serviceView{Host: nic, TXT: map[string]string{"error": reason}}
	}
	ip(t, "-n", l.home, "-6", "address", "flush", "dev", nic)
	ip(t, "netns", "exec", l.home, "sh", "-c", "echo 0 > /proc/sys/net/ipv4/igmp_max_memberships")
	checker.waitFor(t, "refused", failing("multicast does not work on hearth0: setsockopt: no buffer space available"))
	checker.stop()

	blocker := startRole(t, l.guest, "block-port", Options{})
	select {
	case <-blocker.changes:
	case <-time.After(testTimeout):
		t.Fatal("timed out waiting for the port to be bound")
	}
	startRole(t, l.guest, "check", Options{}).waitFor(t, "taken", failing("multicast does not work on hearth0: "+ErrPortTaken.Error()))
}
