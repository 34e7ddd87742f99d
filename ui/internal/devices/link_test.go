package devices

import (
	"errors"
	"slices"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

const linkCode = "0123-4567-89ab-cdef-ghjk-mnpq-rstv"

func TestConnect(t *testing.T) {
	h, l, switches := screentest.New(t), &screentest.FakeLink{Err: errors.New("no relay found")}, 0
	d := NewConnectDialog(h.Env, l, h.Frame, func() { switches++ })
	d.Open()
	h.Submit("0123")
	uitest.WantText(t, h.Dialog(), "Invalid pairing code: expected 28")
	h.Submit(linkCode)
	uitest.WantText(t, h.Dialog(), "Stop the relay on this computer?", "Its data is kept")
	if len(l.Calls) > 0 {
		t.Errorf("calls before the confirmation: %q", l.Calls)
	}
	h.TapDialog("Stop and connect")
	uitest.WantText(t, h.Dialog(), "No relay found.", linkCode)

	// Pairing again stops no relay, so it needs no confirmation.
	l.Err, l.Current.Status = nil, console.LinkRevoked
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
	d.Open()
	h.Submit(linkCode)
	test.Tap(uitest.FindButton(t, h.Dialog(), "Stop and connect"))
	h.TapDialog("Cancel")
	if !switched || h.Dialog() != nil {
		t.Errorf("switched: %t, dialog open: %t", switched, h.Dialog() != nil)
	}
}

func TestLinkView(t *testing.T) {
	h, l := screentest.New(t), &screentest.FakeLink{Err: errors.New("the disk is read-only")}
	v := NewLinkView(h.Env, l, h.Frame, false, func() {})
	h.Show(v.Content, nil)
	for status, want := range map[console.LinkStatus][]string{
		console.LinkConnecting:  {"Connecting to “shelf”"},
		console.LinkConnected:   {"Connected to “shelf”", "http://127.0.0.1:2451", "read only"},
		console.LinkUnreachable: {"Cannot reach “shelf”", "The cause."},
		console.LinkRevoked:     {"No access to “shelf”", "The cause.", "Access none", "Pair again…"},
	} {
		v.Show(console.LinkState{Status: status, Relay: "shelf", Message: "the cause", URL: "http://127.0.0.1:2451", Access: console.AccessRead})
		uitest.WantText(t, v.Content, want...)
	}
	v.Show(console.LinkState{Status: console.LinkUnreachable, Relay: "shelf", WrongRelay: true})
	uitest.WantText(t, v.Content, "Cannot reach “shelf”", "Pair again…")
	test.Tap(v.login)
	h.Drain()
	uitest.WantText(t, v.Content, "The disk is read-only.")
	for _, answer := range []string{"Cancel", "Disconnect"} {
		test.Tap(v.disconnect)
		h.TapDialog(answer)
	}
	uitest.WantText(t, h.Dialog(), "Cannot disconnect", "The disk is read-only.")
	if !slices.Equal(l.Calls, []string{"login true", "disconnect"}) || v.login.Checked || v.disconnect.Disabled() {
		t.Errorf("calls %q; want the controls reset after the errors", l.Calls)
	}
}
