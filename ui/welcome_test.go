package ui

import (
	"errors"
	"testing"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// The first choice shares and starts at login. One change that fails does not prevent the other.
func TestRunRelay(t *testing.T) {
	h := screentest.New(t)
	m, reload := newModes(h, &screentest.FakeLink{Local: h.Env.Console})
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

func TestWelcomeListsRelays(t *testing.T) {
	h := screentest.New(t)
	_, reload := newModes(h, &screentest.FakeLink{Local: h.Env.Console})
	reload()
	h.Network.Found = []console.FoundRelay{{Name: "Attic", ID: "0123abcd", Host: "hearth-0123abcd.local", URLs: []string{"http://192.0.2.7:2451"}}}
	reload()
	uitest.TapText(t, h.Frame.Content(), "Attic")
	uitest.WantText(t, h.Dialog(), "Attic · 192.0.2.7:2451")
}
