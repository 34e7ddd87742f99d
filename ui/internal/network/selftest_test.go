package network

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestNetworkSelfTest(t *testing.T) {
	s := newFixture(t)
	v := s.View.test
	s.Checks = []admin.Check{
		{Title: "Multicast on eth0", Outcome: admin.OutcomeGood, Detail: "It goes out."},
		{
			Title: "Firewall", Outcome: admin.OutcomeUnknown, Detail: "This computer has ufw.", Advice: "Let it in.",
			Command: "sudo ufw allow 2451/tcp && sudo ufw allow 5353/udp",
		},
		{Title: "Still at the same addresses", Outcome: admin.OutcomeBad, Detail: "It was elsewhere.", Advice: "Devices need the new address."},
	}
	test.Tap(uitest.FindButton(t, v.content, "Test the network"))
	if !v.button.Disabled() {
		t.Error("button is enabled during the test")
	}
	uitest.WantText(t, v.content, "Testing discovery", "Cancel")
	s.Drain()
	if v.button.Disabled() {
		t.Error("button is disabled after the test")
	}
	uitest.WantNoText(t, v.content, "Cancel")
	uitest.WantText(t, v.content, // a border layout lists its left column last
		"1 check failed. Tested just now.",
		"Multicast on eth0 It goes out. OK",
		"Firewall This computer has ufw. Let it in. Run this in a terminal on this computer: sudo ufw allow 2451/tcp && sudo ufw allow 5353/udp Unknown",
		"Still at the same addresses It was elsewhere. Devices need the new address. Failed")

	s.Now = s.Now.Add(time.Hour)
	s.View.RefreshTimes()
	uitest.WantText(t, v.content, "Tested 1 h ago.")

	s.Checks = s.Checks[:2]
	test.Tap(v.button)
	s.Drain()
	uitest.WantText(t, v.content, "No problems found, but some checks were inconclusive. Tested just now.")

	s.Checks = s.Checks[:1]
	test.Tap(v.button)
	uitest.WantNoText(t, v.content, "Firewall")
	s.Drain()
	uitest.WantText(t, v.content, "All checks passed. Tested just now.")
}

func TestCommandIsCopied(t *testing.T) {
	uitest.UseApp()
	command := "sudo ufw allow 2451/tcp"
	selectable := false
	for _, o := range test.LaidOutObjects(commandSnippet(command)) {
		switch o := o.(type) {
		case *widget.Label:
			selectable = o.Selectable && o.Text == command
		case *widgets.Button:
			test.Tap(o)
		}
	}
	if !selectable {
		t.Error("the command cannot be selected")
	}
	if got := fyne.CurrentApp().Clipboard().Content(); got != command {
		t.Errorf("clipboard = %q, want the command", got)
	}
}

// blockingSelfTest is an owner whose SelfTest blocks until it is cancelled.
type blockingSelfTest struct {
	admin.Owner
	ctxErr chan error
}

func (p blockingSelfTest) SelfTest(ctx context.Context) ([]admin.Check, error) {
	<-ctx.Done()
	p.ctxErr <- ctx.Err()
	return []admin.Check{{Title: "Too late"}}, nil
}

// The result of a cancelled test is dropped, even while the next test runs.
func TestNetworkSelfTestCancelled(t *testing.T) {
	s := newFixture(t)
	v := s.View.test
	original := v.env.Owner
	p := blockingSelfTest{original, make(chan error, 1)}
	v.env.Owner = p
	test.Tap(v.button)
	uitest.WantText(t, v.content, "Cancel")
	test.Tap(uitest.FindButton(t, v.content, "Cancel"))
	uitest.WantText(t, v.content, "Test cancelled.")
	if v.button.Disabled() {
		t.Error("button is disabled after the test")
	}
	first := s.Queue
	s.Queue = nil
	v.env.Owner = p
	test.Tap(v.button)
	second := s.Queue
	s.Queue = first
	s.Drain()
	if err := <-p.ctxErr; !errors.Is(err, context.Canceled) {
		t.Errorf("context error = %v, want Canceled", err)
	}
	uitest.WantNoText(t, v.content, "Too late")
	uitest.WantText(t, v.content, "Testing discovery")

	v.env.Owner = original
	s.Checks = []admin.Check{{Title: "In time", Outcome: admin.OutcomeGood}}
	s.Queue = second
	s.Drain()
	uitest.WantText(t, v.content, "In time")
	uitest.WantNoText(t, v.content, "Too late")
}

func TestNetworkSelfTestFails(t *testing.T) {
	s := newFixture(t)
	v := s.View.test
	s.Err = errors.New("no interface is up")
	test.Tap(v.button)
	s.Drain()
	uitest.WantText(t, v.content, "Cannot test the network: no interface is up.")
	if v.button.Disabled() {
		t.Error("button is disabled after the test")
	}
	v.refreshTimes()
	uitest.WantText(t, v.content, "Cannot test the network: no interface is up.")
}

func TestSelfTestScrollsIntoView(t *testing.T) {
	s := newFixture(t)
	s.Frame.Resize(fyne.NewSize(800, 600))
	for i := range 20 {
		s.Network.Announced = append(s.Network.Announced, admin.Announcement{Interface: strconv.Itoa(i), Instance: "shelf"})
	}
	s.Reload()
	v := s.View.test
	v.start()
	cancel := uitest.FindButton(t, v.content, "Cancel")
	top := fyne.CurrentApp().Driver().AbsolutePositionForObject(cancel).Y
	if bottom := top + cancel.Size().Height; top < 0 || bottom > 600 {
		t.Errorf("Cancel spans %v to %v, want within 0 to 600", top, bottom)
	}
}

// The dialog below, which shows a pairing code, stays open.
func TestShowTest(t *testing.T) {
	h := screentest.New(t)
	h.Show(widgets.VBox(0), func() {})
	h.Checks = []admin.Check{{Title: "Firewall", Outcome: admin.OutcomeBad}}
	widgets.ShowMessage(h.Frame, "Add device", "1234-5678")

	ShowTest(h.Env, h.Frame)
	h.Drain()
	uitest.WantText(t, h.Dialog(), "1 check failed.", "Firewall")
	h.TapDialog("Back")
	uitest.WantText(t, h.Dialog(), "1234-5678")
}
