package settings

import (
	"errors"
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/network"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func openLinked(t *testing.T, administrator bool) (*screentest.Fixture[*Screen], *screentest.Linked) {
	t.Helper()
	h := screentest.New(t)
	h.Values = screentest.DefaultSettings
	l := h.Link(administrator)
	h.Env.ConnectToRelay = func() { l.Calls = append(l.Calls, "pair") }
	h.Env.Disconnect = func() { l.Calls = append(l.Calls, "disconnect") }

	var n *network.Screen
	if administrator {
		n = network.New(h.Env)
	}
	s := screentest.Open(h, New(h.Env, h.Frame, "/laptop", false, n))
	s.Reload()
	return s, l
}

func TestConnection(t *testing.T) {
	s, l := openLinked(t, false)
	v := s.View
	uitest.WantText(t, v.body, "Connected to “shelf”", "http://127.0.0.1:2451", "192.0.2.20:2451", "Laptop",
		"Read and write. Not an administrator.", "hearth keys admin NAME", "None yet", "The relay's settings need an administrator.")
	uitest.WantNoText(t, v.body, AdvancedTab)

	l.Current.Access = admin.AccessRead
	v.RefreshTimes()
	uitest.WantText(t, v.body, "Read only.", "pair again with a code for an administrator")

	l.Report = admin.DeviceStatus{Device: "Work laptop", Addresses: []string{"192.0.2.20:2451", "198.51.100.7:2451"}}
	l.Current.Status, l.Current.Message = computer.LinkRevoked, "pair again"
	v.RefreshTimes()
	uitest.WantText(t, v.body, "No access to “shelf”", "Pair again.", "Work laptop No access.", "198.51.100.7:2451")

	uitest.TapText(t, v.body, "Pair again…")
	uitest.TapText(t, v.body, "Disconnect…")
	if !slices.Equal(l.Calls, []string{"pair", "disconnect"}) {
		t.Errorf("calls = %q", l.Calls)
	}

	v.ShowTab(NetworkTab)
	if v.tab != ConnectionTab {
		t.Errorf("a missing tab selected %q", v.tab)
	}
}

func TestOwnAddresses(t *testing.T) {
	s, l := openLinked(t, false)
	field := s.View.connection.own
	submit(field, "198.51.100.7:2451,203.0.113.9:443")
	s.Drain()
	if !slices.Equal(l.Own, []string{"198.51.100.7:2451", "203.0.113.9:443"}) || field.Changed() != nil {
		t.Errorf("addresses = %q, field = %q", l.Own, field.Entry.Text)
	}

	l.Err = errors.New("invalid port")
	submit(field, "198.51.100.7:x")
	s.Reload()
	uitest.WantText(t, s.View.pages, "198.51.100.7:x Not saved yet. Invalid port.")

	l.Err = nil
	submit(field, "")
	s.Drain()
	if len(l.Own) != 0 {
		t.Errorf("addresses = %q, want none", l.Own)
	}
}

func TestAdministratorTabs(t *testing.T) {
	s, _ := openLinked(t, true)
	v := s.View
	uitest.WantText(t, v.body, "On the relay: Network Alerts Advanced Log", "Read and write. Administrator.")
	for _, tab := range []string{GeneralTab, NetworkTab, AdvancedTab} {
		v.ShowTab(tab)
		for _, text := range []string{"Open folder", "Share on this network", "0 picks a free port", "Apps on this computer"} {
			uitest.WantNoText(t, v.body, text)
		}
	}
	if !v.open.Check.Disabled() {
		t.Error("open access can be turned off although sharing is off")
	}

	// The relay's theme is not this computer's.
	s.Values.Theme.Value = admin.ThemeDark
	submit(v.extra, "203.0.113.9:443")
	s.Drain()
	if len(s.Applied) != 1 || *s.Applied[0].ExtraAddresses != "203.0.113.9:443" {
		t.Errorf("changes = %+v", s.Applied)
	}
	v.ShowTab(GeneralTab)
	uitest.WantText(t, v.body, "System")
}

func TestUnreachableRelay(t *testing.T) {
	s, l := openLinked(t, true)
	v := s.View
	s.Err = errors.New("connection refused")
	s.Reload()
	uitest.WantNoText(t, v.body, "refused")
	v.ShowTab(AdvancedTab)
	uitest.WantText(t, v.body, "connection refused")
	uitest.WantNoText(t, v.body, "Open access")

	l.Current.Status = computer.LinkUnreachable
	s.Reload()
	var applied admin.Theme
	s.Env.OnSettingsChanged = func(values admin.Values) { applied = values.Theme.Value }
	v.ShowTab(GeneralTab)
	v.desktop.theme.SetSelected("Dark")
	s.Drain()
	if applied != admin.ThemeDark || l.Settings.Theme.Value != admin.ThemeDark || len(s.Applied) > 0 {
		t.Errorf("applied %q, saved %q, sent %+v", applied, l.Settings.Theme.Value, s.Applied)
	}

	s.Err, l.Current.Status = nil, computer.LinkConnected
	v.ShowTab(AdvancedTab)
	s.Reload()
	uitest.WantText(t, v.body, "Open access")
}

func TestRelayIsNotThisComputer(t *testing.T) {
	s, _ := openLinked(t, true)
	s.View.ShowTab(AlertsTab)
	s.Drain()
	uitest.WantText(t, s.View.body, "Rules can call the relay's computer")
}
