package ui

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
)

func TestNetwork(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	v := s.window.network
	s.network = console.Neighbourhood{
		Announced: []console.Announcement{{Interface: "eth0", Addresses: []string{"192.0.2.20", "2001:db8::20"}, Instance: "shelf (2)"}},
		Found: []console.FoundRelay{
			{Name: "shelf", Host: "shelf.local", URLs: []string{"http://192.0.2.20:2451"}, Key: console.KeyNotNeeded, Self: true, SeenAt: s.now},
			{Name: "attic", ID: "06ff7d25aabbccdd", Host: "attic.local", URLs: []string{"https://192.0.2.31:2451"}, Key: console.KeyNeeded, SeenAt: s.now.Add(-4 * time.Minute)},
		},
	}
	s.reload()
	s.window.network.setURLs([]string{"http://192.0.2.20:2451", "http://127.0.0.1:2451"})
	wantText(t, v.body,
		"http://127.0.0.1:2451", "eth0", "192.0.2.20, 2001:db8::20", "“shelf (2)”",
		"this relay", "shelf.local · no key required · seen just now",
		"attic.local · key required · id 06ff7d25… · seen 4 min ago", "https://192.0.2.31:2451")

	s.now = s.now.Add(time.Hour)
	v.refreshTimes()
	wantText(t, v.body, "seen 1 h ago")
}

// Interfaces skipped for the same reason share a row.
func TestUnusedInterfaces(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	s.network = console.Neighbourhood{
		Announced: []console.Announcement{{Interface: "eth0", Addresses: []string{"192.0.2.20"}, Instance: "shelf"}},
		Unused: []console.UnusedInterface{
			{Interface: "docker0", Reason: "it belongs to containers"},
			{Interface: "wlan0", Reason: "it is down"},
			{Interface: "veth0", Reason: "it belongs to containers"},
		},
	}
	s.reload()
	wantText(t, s.window.network.body, // a border layout lists its left column last
		"Announced as “shelf” 192.0.2.20 eth0",
		"Not announced: it belongs to containers docker0, veth0",
		"Not announced: it is down wlan0")
}

func TestAddresses(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	v := s.window.network
	v.setURLs(nil)
	wantText(t, v.body, "The relay is not listening")
	v.setURLs([]string{"http://192.0.2.20:2451"})
	wantNoText(t, v.body, "this machine only")
	v.setURLs([]string{"http://192.0.2.20:2451", "http://127.0.0.1:2451"})
	wantText(t, v.body, "http://127.0.0.1:2451 this machine only")
}

// This relay sorts first and stale relays last.
func TestStaleRelay(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	s.network.Found = []console.FoundRelay{
		{Name: "gone", Host: "gone.local", SeenAt: s.now.Add(-5 * time.Minute), Stale: true},
		{Name: "attic", Host: "attic.local", SeenAt: s.now},
		{Name: "shelf", Host: "shelf.local", SeenAt: s.now, Self: true},
	}
	s.reload()
	wantText(t, s.window.network.body, "gone not responding gone.local · key requirement unknown · last seen 5 min ago")
	var names []string
	for _, row := range s.window.network.found.rows {
		names = append(names, row.relay.Name)
	}
	if diff := cmp.Diff([]string{"shelf", "attic", "gone"}, names); diff != "" {
		t.Error(diff)
	}
}

// A repeated announcement must not replace a row under the pointer.
func TestRelaySeenAgain(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	s.network.Found = []console.FoundRelay{{Name: "attic", Host: "attic.local", URLs: []string{"http://192.0.2.31:2451"}, SeenAt: s.now.Add(-time.Hour)}}
	s.reload()
	row := s.window.network.found.rows[0]
	wantText(t, row.content, "seen 1 h ago")
	s.network.Found = []console.FoundRelay{s.network.Found[0]}
	s.network.Found[0].SeenAt = s.now
	s.reload()
	if s.window.network.found.rows[0] != row {
		t.Error("the row was rebuilt")
	}
	wantText(t, row.content, "seen just now")
}

func TestNotAnnounced(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	s.network = console.Neighbourhood{Quiet: "It listens on this machine only.", Trouble: "Multicast is blocked here."}
	s.reload()
	wantText(t, s.window.network.body, "It listens on this machine only.", "Multicast is blocked here.", "No relays found.")
}

// Many relays with long names must not widen the window.
func TestCrowdedNetwork(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	for i := range 1000 {
		name := fmt.Sprintf("%04d ", i) + strings.Repeat("W", 200)
		s.network.Found = append(s.network.Found, console.FoundRelay{Name: name, Host: name, Stale: true, Self: true, URLs: slices.Repeat([]string{"http://" + name}, 9)})
	}
	s.network.Announced = []console.Announcement{{Interface: strings.Repeat("W", 200), Instance: strings.Repeat("W", 200), Addresses: slices.Repeat([]string{"2001:db8::20"}, 50)}}
	s.network.Unused = []console.UnusedInterface{{Interface: strings.Repeat("W", 200), Reason: strings.Repeat("W", 200)}}
	s.checks = []console.Check{{Title: strings.Repeat("W", 200), Detail: strings.Repeat("W", 200), Todo: strings.Repeat("W", 200), Command: strings.Repeat("W", 200)}}
	s.window.network.test.start()
	s.reload()
	wantText(t, s.window.network.body, "and 936 more", "and 3 more addresses")
	if minSize := s.window.content.MinSize(); minSize.Width > 800 {
		t.Errorf("minimum width = %v, want at most 800", minSize.Width)
	}
}

func TestErrorBanner(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	s.err = errors.New("no interface is up")
	s.reload()
	wantText(t, s.window.content, "Cannot load the network status: no interface is up.", "Try again")
	s.err = nil
	s.reload()
	wantNoText(t, s.window.content, "no interface is up")
}
