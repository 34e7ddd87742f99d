package network

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// tab shows the diagnostics without the rest of Settings.
type tab struct{ *Screen }

func (tab) Title() string                { return "Network" }
func (v tab) Content() fyne.CanvasObject { return v.body }
func (tab) NeedsPolling() bool           { return true }

func newFixture(t testing.TB) *screentest.Fixture[tab] {
	t.Helper()
	h := screentest.New(t)
	return screentest.Open(h, tab{New(h.Env)})
}

func TestNetwork(t *testing.T) {
	s := newFixture(t)
	v := s.View
	s.Network = admin.Neighbourhood{
		Announced: []admin.Announcement{{Interface: "eth0", Addresses: []string{"192.0.2.20", "2001:db8::20"}, Instance: "shelf (2)"}},
		Found: []admin.FoundRelay{
			{Name: "shelf", Host: "shelf.local", URLs: []string{"http://192.0.2.20:2451"}, Key: admin.KeyNotNeeded, Self: true, SeenAt: s.Now},
			{Name: "attic", ID: "06ff7d25aabbccdd", Host: "attic.local", URLs: []string{"https://192.0.2.31:2451"}, Key: admin.KeyNeeded, SeenAt: s.Now.Add(-4 * time.Minute)},
		},
	}
	s.Reload()
	s.View.SetURLs([]string{"http://192.0.2.20:2451", "http://127.0.0.1:2451"})
	uitest.WantText(t, v.body,
		"http://127.0.0.1:2451", "eth0", "192.0.2.20, 2001:db8::20", "“shelf (2)”",
		"this relay", "shelf.local · no key required · seen just now",
		"attic.local · key required · id 06ff7d25… · seen 4 min ago", "https://192.0.2.31:2451")

	s.Now = s.Now.Add(time.Hour)
	v.RefreshTimes()
	uitest.WantText(t, v.body, "seen 1 h ago")
}

func TestAddressesSayWhatTheyAreFor(t *testing.T) {
	v := newFixture(t).View
	v.SetURLs([]string{"https://hearth-0123abcd.local:2451", "https://192.0.2.20:2451", "http://127.0.0.1:2451"})
	uitest.WantText(t, v.addresses, "https://hearth-0123abcd.local:2451 for apps with a key and the CA",
		"192.0.2.20:2451 for pairing a computer", "http://127.0.0.1:2451 for apps on this computer")
	uitest.WantNoText(t, v.addresses, "https://192.0.2.20")

	v.SetURLs([]string{"http://192.0.2.20:2451"})
	uitest.WantText(t, v.addresses, "http://192.0.2.20:2451 for apps on other devices")
}

// Interfaces skipped for the same reason share a row.
func TestUnusedInterfaces(t *testing.T) {
	s := newFixture(t)
	s.Network = admin.Neighbourhood{
		Announced: []admin.Announcement{{Interface: "eth0", Addresses: []string{"192.0.2.20"}, Instance: "shelf"}},
		Unused: []admin.UnusedInterface{
			{Interface: "docker0", Reason: "it belongs to containers"},
			{Interface: "wlan0", Reason: "it is down"},
			{Interface: "veth0", Reason: "it belongs to containers"},
		},
	}
	s.Reload()
	uitest.WantText(t, s.View.body, // a border layout lists its left column last
		"Announced as “shelf” 192.0.2.20 eth0",
		"Not announced: it belongs to containers docker0, veth0",
		"Not announced: it is down wlan0")
}

func TestAddresses(t *testing.T) {
	s := newFixture(t)
	v := s.View
	v.SetURLs(nil)
	uitest.WantText(t, v.body, "The relay is not listening")
	v.SetURLs([]string{"http://192.0.2.20:2451"})
	uitest.WantNoText(t, v.body, "on this computer")
	v.SetURLs([]string{"http://192.0.2.20:2451", "http://127.0.0.1:2451"})
	uitest.WantText(t, v.body, "http://127.0.0.1:2451 for apps on this computer")
}

// This relay sorts first and stale relays last. Later changes move neither a row nor the address field.
func TestStaleRelay(t *testing.T) {
	s := newFixture(t)
	s.Network.Found = []admin.FoundRelay{
		{Name: "gone", Host: "gone.local", SeenAt: s.Now.Add(-5 * time.Minute), Stale: true},
		{Name: "attic", Host: "attic.local", SeenAt: s.Now},
		{Name: "shelf", Host: "shelf.local", SeenAt: s.Now, Self: true},
	}
	s.Reload()
	uitest.WantText(t, s.View.body, "gone not responding gone.local · key requirement unknown · last seen 5 min ago")
	wantOrder := func(want ...string) {
		t.Helper()
		var names []string
		for _, row := range s.View.found.rows {
			names = append(names, row.relay.Name)
		}
		if diff := cmp.Diff(want, names); diff != "" {
			t.Error(diff)
		}
	}
	wantOrder("shelf", "attic", "gone")

	field := s.View.probe.content.Position()
	s.Network.Found = []admin.FoundRelay{{Name: "annex"}, {Name: "attic", Stale: true}, {Name: "gone"}, {Name: "shelf", Self: true}}
	s.Reload()
	wantOrder("shelf", "attic", "gone", "annex")
	if got := s.View.probe.content.Position(); got != field {
		t.Errorf("the address field moved from %v to %v", field, got)
	}
}

// A repeated announcement must not replace a row under the pointer.
func TestRelaySeenAgain(t *testing.T) {
	s := newFixture(t)
	s.Network.Found = []admin.FoundRelay{{Name: "attic", Host: "attic.local", URLs: []string{"http://192.0.2.31:2451"}, SeenAt: s.Now.Add(-time.Hour)}}
	s.Reload()
	row := s.View.found.rows[0]
	uitest.WantText(t, row.content, "seen 1 h ago")
	s.Network.Found = []admin.FoundRelay{s.Network.Found[0]}
	s.Network.Found[0].SeenAt = s.Now
	s.Reload()
	if s.View.found.rows[0] != row {
		t.Error("the row was rebuilt")
	}
	uitest.WantText(t, row.content, "seen just now")
}

func TestNotAnnounced(t *testing.T) {
	s := newFixture(t)
	s.Network = admin.Neighbourhood{Quiet: "It listens on this computer only.", Trouble: "Multicast is blocked here."}
	s.Reload()
	uitest.WantText(t, s.View.body, "It listens on this computer only.", "Multicast is blocked here.", "No relays found.")
}

// Many relays with long names must not widen the window.
func TestLargeNetwork(t *testing.T) {
	needtest.Long(t, "lays out hundreds of long labels")
	s := newFixture(t)
	for i := range 1000 {
		name := fmt.Sprintf("%04d ", i) + strings.Repeat("W", 200)
		s.Network.Found = append(s.Network.Found, admin.FoundRelay{Name: name, Host: name, Stale: true, Self: true, URLs: slices.Repeat([]string{"http://" + name}, 9)})
	}
	s.Network.Announced = []admin.Announcement{{Interface: strings.Repeat("W", 200), Instance: strings.Repeat("W", 200), Addresses: slices.Repeat([]string{"2001:db8::20"}, 50)}}
	s.Network.Unused = []admin.UnusedInterface{{Interface: strings.Repeat("W", 200), Reason: strings.Repeat("W", 200)}}
	s.Checks = []admin.Check{{Title: strings.Repeat("W", 200), Detail: strings.Repeat("W", 200), Advice: strings.Repeat("W", 200), Command: strings.Repeat("W", 200)}}
	s.View.test.start()
	s.Reload()
	uitest.WantText(t, s.View.body, "and 936 more", "and 3 more addresses")
	if minSize := s.Frame.Content().MinSize(); minSize.Width > 800 {
		t.Errorf("minimum width = %v, want at most 800", minSize.Width)
	}
}
