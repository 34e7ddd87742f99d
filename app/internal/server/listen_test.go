package server

import (
	"net/netip"
	"slices"
	"testing"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/testutil/needtest"
)

// Listening on a network address also listens on loopback, for the command line.
func TestListenAddsLoopback(t *testing.T) {
	addrs := discovery.Addresses(discovery.Options{})
	if len(addrs) == 0 {
		needtest.Missing(t, "needs a network interface")
	}
	listeners, err := listen(t.Context(), config.ListenAddr{Addr: addrs[0]})
	if err != nil {
		t.Fatal(err)
	}
	defer closeAll(listeners)
	bound := listenerAddrs(listeners)
	want := []config.ListenAddr{{Addr: addrs[0], Port: bound[0].Port}, {Addr: config.Loopback, Port: bound[0].Port}}
	if !slices.Equal(bound, want) {
		t.Errorf("listening on %v, want %v", bound, want)
	}
	if got, want := clientURLs(bound, nil, discovery.Options{}), []string{want[0].URL(), want[1].URL()}; !slices.Equal(got, want) {
		t.Errorf("URLs = %v, want %v", got, want)
	}
}

// A dual-stack socket would report the address [::].
func TestListenIPv4Only(t *testing.T) {
	l, err := ListenAt(t.Context(), config.ListenAddr{Addr: netip.IPv4Unspecified()})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if got := config.ListenerAddr(l).Addr; got != netip.IPv4Unspecified() {
		t.Errorf("listening on %s, want 0.0.0.0", got)
	}
}
