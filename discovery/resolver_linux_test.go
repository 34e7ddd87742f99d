package discovery

import "testing"

func TestLookup(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"10.77.0.3", "fd77::3"} {
		t.Run(address, func(t *testing.T) {
			t.Parallel()
			l := newLAN(t)
			peer := zeroconf(t, l.guest, address, "announce", testTypeFQDN, "NAS", "120")
			eventually(t, peer.changes, "announced", func() bool { return peer.view() != nil })
			resolver := startRole(t, l.home, "lookup", Options{})
			resolver.update(t, Service{Name: "Peer.local"})
			resolver.waitFor(t, "resolved", serviceView{Addresses: []string{address}})
			resolver.update(t, Service{Name: "missing.local"})
			resolver.waitFor(t, "not found", serviceView{TXT: map[string]string{"error": errNoResponse.Error()}})
		})
	}
}
