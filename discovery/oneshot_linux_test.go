package discovery

import "testing"

// Hearth and python-zeroconf find a service from a computer that receives no multicast.
func TestOneWayMulticast(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	ip(t, "-n", l.hub, "link", "set", "dev", l.homePort, "type", "bridge_slave", "mcast_flood", "off")
	attic := startAnnouncer(t, l.attic, hearth, Options{})
	attic.waitFor(t, "announced", announced(hearth.Name, "10.77.0.2", "fd77::2"))
	want := resolvedAs(hearth, hearth.Name, "10.77.0.2", "fd77::2")

	// It runs alone, because only one program on a shared port receives a unicast packet.
	peer := zeroconf(t, l.home, "10.77.0.1", "watch", testTypeFQDN)
	peer.waitFor(t, "found by zeroconf", want)
	peer.stop()

	browser := startBrowser(t, l.home)
	browser.waitFor(t, "found", want)

	resolver := startRole(t, l.home, "lookup", Options{})
	resolver.update(t, Service{Name: HostName(hearth.ID)})
	resolver.waitFor(t, "resolved", serviceView{Addresses: want.Addresses})

	startRole(t, l.home, "check", Options{}).waitFor(t, "the self-test hears no other host", serviceView{Host: nic})

	attic.stop()
	browser.waitFor(t, "gone without a goodbye")
}

// A receiver may drop an answer with a lower TTL, because a router could have forwarded it.
func TestUnicastAnswerHasFullTTL(t *testing.T) {
	t.Parallel()
	ifaces, _, err := loopback(t).listInterfaces()
	if err != nil {
		t.Fatal(err)
	}
	c, err := open(ifaces[0], make(chan packet))
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()

	if ttl, err := c.v4.TTL(); ttl != 255 {
		t.Errorf("the IPv4 TTL is %d, want 255; error: %v", ttl, err)
	}
	if c.v6 == nil {
		return // the loopback interface has no IPv6
	}
	if limit, err := c.v6.HopLimit(); limit != 255 {
		t.Errorf("the IPv6 hop limit is %d, want 255; error: %v", limit, err)
	}
}
