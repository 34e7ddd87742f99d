package server

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
)

// The system picks a port that is free on one address. The relay needs it on loopback too.
func TestPickedPortIsFreeOnLoopback(t *testing.T) {
	const first, last = 40000, 40007
	home, _ := apptest.NewNamespaces(t)
	lan := netip.MustParseAddr(apptest.HomeAddr)

	_, err := apptest.InNamespace(home, func() (any, error) {
		return nil, os.WriteFile("/proc/sys/net/ipv4/ip_local_port_range", fmt.Appendf(nil, "%d %d", first, last), 0)
	})
	if err != nil {
		t.Fatal(err)
	}
	listenOn := func(addr netip.Addr, port uint16) ([]net.Listener, error) {
		return apptest.InNamespace(home, func() ([]net.Listener, error) {
			return listen(t.Context(), config.ListenAddr{Addr: addr, Port: port})
		})
	}
	occupy := func(port uint16) {
		listeners, err := listenOn(config.Loopback, port)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { closeAll(listeners) })
	}

	const free = first + 2
	for port := uint16(first); port <= last; port++ {
		if port != free {
			occupy(port)
		}
	}

	// The later rounds also show that a rejected port does not stay open.
	want := []config.ListenAddr{{Addr: lan, Port: free}, {Addr: config.Loopback, Port: free}}
	for range 20 {
		listeners, err := listenOn(lan, 0)
		if err != nil {
			t.Fatal(err)
		}
		got := listenerAddrs(listeners)
		closeAll(listeners)
		if !slices.Equal(got, want) {
			t.Fatalf("listening on %v, want %v", got, want)
		}
	}

	if _, err := listenOn(lan, first); !errors.Is(err, errAddrInUse) {
		t.Errorf("a named port that is in use on loopback: got %v", err)
	}

	occupy(free)
	if _, err := listenOn(lan, 0); !errors.Is(err, errAddrInUse) {
		t.Errorf("all ports are in use on loopback: got %v", err)
	}
}
