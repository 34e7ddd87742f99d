package devices

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/discovery/locate"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

const linkCode = "0123-4567-89ab-cdef-ghjk-mnpq-rstv"

func TestConnect(t *testing.T) {
	h, l, switches := screentest.New(t), &screentest.FakeLink{Err: errors.New("no relay found")}, 0
	d := NewConnectDialog(h.Env, l, h.Frame, func() { switches++ })
	d.Open(true, nil, nil)
	h.Submit("0123")
	uitest.WantText(t, h.Dialog(), "Invalid pairing code")
	h.Submit(linkCode)
	uitest.WantText(t, h.Dialog(), "Stop the relay on this computer?", "Its data is kept")
	if len(l.Calls) > 0 {
		t.Errorf("calls before the confirmation: %q", l.Calls)
	}
	h.TapDialog("Stop and connect")
	uitest.WantText(t, h.Dialog(), "No relay found.", linkCode)

	// The question is not repeated after a typo.
	l.Err = nil
	d.address.SetText(" 192.0.2.20:2451 ")
	h.TapDialog("Connect")
	want := []string{"connect " + linkCode + " ", "connect " + linkCode + " 192.0.2.20:2451"}
	if !slices.Equal(l.Calls, want) || switches != 2 || h.Dialog() != nil {
		t.Errorf("calls %q, %d switches, dialog open: %t", l.Calls, switches, h.Dialog() != nil)
	}
}

// An attempt can succeed although it was cancelled. The window must still switch.
func TestCancelledConnectSwitches(t *testing.T) {
	h, switched := screentest.New(t), false
	d := NewConnectDialog(h.Env, &screentest.FakeLink{}, h.Frame, func() { switched = true })
	d.Open(false, nil, nil)
	d.code.SetText(linkCode)
	test.Tap(uitest.FindButton(t, h.Dialog(), "Connect"))
	uitest.WantText(t, h.Dialog(), "firewall")
	bars := uitest.FindAll[*widget.ProgressBarInfinite](h.Dialog())
	h.TapDialog("Cancel")
	if len(bars) != 1 || bars[0].Running() {
		t.Errorf("got %d progress bars, want one that has stopped", len(bars))
	}
	if !switched || h.Dialog() != nil {
		t.Errorf("switched: %t, dialog open: %t", switched, h.Dialog() != nil)
	}
}

// Only other Hearth relays that respond are offered, and a chosen one is contacted by its host name.
func TestConnectToAnnouncedRelay(t *testing.T) {
	const host = "hearth-0123abcd.local"
	urls := []string{"https://" + host + ":2460", "https://192.0.2.20:2460"}
	announced := AnnouncedRelays([]admin.FoundRelay{
		{Name: "this one", ID: "0123abcd01", Host: host, URLs: urls, Self: true},
		{Name: "crashed", ID: "0123abcd02", Host: host, URLs: urls, Stale: true},
		{Name: "no address", ID: "0123abcd03", Host: host},
		{Name: "another program", ID: "0123abcd04", Host: "nas.local", URLs: urls},
		{Name: "Shelf", ID: "0123abcd05", Host: host, URLs: urls},
	})
	if len(announced) != 1 {
		t.Fatalf("relays %+v, want only Shelf", announced)
	}

	h, l := screentest.New(t), &screentest.FakeLink{Err: errors.New("wrong code")}
	d := NewConnectDialog(h.Env, l, h.Frame, func() {})
	d.Open(false, announced, &announced[0])
	uitest.WantText(t, h.Dialog(), "Shelf · 192.0.2.20:2460")
	uitest.WantNoText(t, h.Dialog(), "Address")
	h.Submit("1234 5678")

	d.relay.SetSelected(otherRelayLabel)
	uitest.WantText(t, h.Dialog(), "Address")
	uitest.WantNoText(t, h.Dialog(), "Wrong code")
	h.Submit("1234 5678")
	if want := []string{"connect 1234 5678 " + host + ":2460", "connect 1234 5678 "}; !slices.Equal(l.Calls, want) {
		t.Errorf("calls %q, want %q", l.Calls, want)
	}
}

// If discovery fails after the choice, the dialog tries the address that it shows.
func TestConnectFallsBackToShownAddress(t *testing.T) {
	chosen := AnnouncedRelay{Name: "Shelf", LAN: "192.0.2.20:2460", address: "hearth-0123abcd.local:2460"}
	h := screentest.New(t)
	l := &screentest.FakeLink{Err: fmt.Errorf("%w: it is not announced", locate.ErrNotFound)}
	NewConnectDialog(h.Env, l, h.Frame, func() {}).Open(false, []AnnouncedRelay{chosen}, &chosen)

	h.Submit("1234 5678")
	if want := []string{"connect 1234 5678 " + chosen.address, "connect 1234 5678 " + chosen.LAN}; !slices.Equal(l.Calls, want) {
		t.Errorf("calls %q, want %q", l.Calls, want)
	}
}

type blockedError struct{}

func (blockedError) Error() string { return "cannot find the relay" }
func (blockedError) Hint() string  { return "check its firewall" }

func TestConnectShowsAdvice(t *testing.T) {
	h := screentest.New(t)
	NewConnectDialog(h.Env, &screentest.FakeLink{Err: blockedError{}}, h.Frame, func() {}).Open(false, nil, nil)
	h.Submit(linkCode)
	uitest.WantText(t, h.Dialog(), "Cannot find the relay. Check its firewall.")
}
