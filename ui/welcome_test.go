package ui

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// The first choice shares and starts at login. One change that fails does not prevent the other.
func TestRunRelay(t *testing.T) {
	h := screentest.New(t)
	m, reload := newModes(h, &screentest.FakeLink{Local: h.Env.Owner})
	m.main.env.RunAsync = h.Env.RunAsync
	reload()
	h.Drain()
	if len(h.Applied) > 0 {
		t.Fatalf("changes before the choice: %+v", h.Applied)
	}

	h.Err = errors.New("the port is taken")
	uitest.TapText(t, h.Frame.Content(), "Run the relay on this computer")
	h.Drain()
	if len(h.Applied) != 2 || !*h.Applied[0].Share || !*h.Applied[1].Login {
		t.Errorf("changes %+v, want sharing and start at login", h.Applied)
	}
	uitest.WantText(t, h.Dialog(), "The port is taken.", "try again under Settings")
	if m.main.currentScreen() != m.main.overview {
		t.Errorf("the choice leads to %s", m.main.currentScreen().Title())
	}
}

// mac is a relay that cannot tell the local accounts apart.
type mac struct{ admin.Owner }

func (m mac) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := m.Owner.Overview(ctx)
	o.Problems = append(o.Problems, problem.New(problem.EveryAccount, "", ""))
	return o, err
}

func TestWelcomeOnMac(t *testing.T) {
	for _, diskIsFull := range []bool{false, true} {
		h := screentest.New(t)
		var owner admin.Owner = mac{h.Env.Owner}
		if diskIsFull {
			owner = fullDisk{owner}
		}

		_, reload := newModes(h, &screentest.FakeLink{Local: owner})
		reload()
		uitest.TapText(t, h.Frame.Content(), "Run the relay on this computer")
		reload()
		uitest.WantText(t, h.Frame.Content(), "Every account of the relay's computer")
	}
}

func TestWelcomeListsRelays(t *testing.T) {
	h := screentest.New(t)
	m, reload := newModes(h, &screentest.FakeLink{Local: h.Env.Owner})
	reload()
	m.main.env.Now = func() time.Time { return time.Now().Add(timeRefreshInterval) }
	m.main.refreshTimes()
	uitest.WantText(t, h.Frame.Content(), "No relay found yet")

	h.Network.Found = []admin.FoundRelay{{Name: "Attic", ID: "0123abcd", Host: "hearth-0123abcd.local", URLs: []string{"http://192.0.2.7:2451"}}}
	reload()
	uitest.TapText(t, h.Frame.Content(), "Attic · 192.0.2.7:2451")
	uitest.WantText(t, h.Dialog(), "Attic · 192.0.2.7:2451")
}

func TestPairingAppliesLoginTick(t *testing.T) {
	for _, ticked := range []bool{true, false} {
		h := screentest.New(t)
		l := &screentest.FakeLink{Local: h.Env.Owner}
		m, reload := newModes(h, l)
		reload()
		findCheck(t, h, "Start Hearth when I log in").SetChecked(ticked) // of the other choice
		uitest.TapText(t, h.Frame.Content(), "Connect to my Hearth")
		m.afterConnect()
		if len(l.Calls) > 0 {
			t.Errorf("calls after a failed attempt: %q", l.Calls)
		}

		l.Local = nil
		m.afterConnect()
		if slices.Contains(l.Calls, "login true") != ticked {
			t.Errorf("ticked %t: got the calls %q", ticked, l.Calls)
		}
	}
}

func TestSettingsShowWhatClosingDoes(t *testing.T) {
	h := screentest.New(t)
	m, reload := newModes(h, newFakeLink())
	m.main.showTitle(settingsTitle)
	reload()
	uitest.TapText(t, h.Frame.Content(), "General")
	for _, hasTray := range []bool{true, false} {
		m.desktop.hasTray = hasTray
		reload()
		if got := findCheck(t, h, "Keep running in the background").Checked; got != hasTray {
			t.Errorf("tray %t: the tick is %t", hasTray, got)
		}
	}
}

func findCheck(t *testing.T, h *screentest.Harness, label string) *widgets.Check {
	t.Helper()
	checks := uitest.FindAll[*widgets.Check](h.Frame.Content())
	i := slices.IndexFunc(checks, func(c *widgets.Check) bool { return c.Text == label })
	if i < 0 {
		t.Fatalf("no checkbox %q", label)
	}
	return checks[i]
}
