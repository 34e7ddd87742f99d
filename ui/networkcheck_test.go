package ui

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

func TestNetworkSelfTest(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	v := s.window.network.test
	s.checks = []console.Check{
		{Title: "Multicast on eth0", Outcome: console.OutcomeGood, Detail: "It goes out."},
		{
			Title: "Firewall", Outcome: console.OutcomeUnknown, Detail: "This machine has ufw.", Todo: "Let it in.",
			Command: "sudo ufw allow 2451/tcp && sudo ufw allow 5353/udp",
		},
		{Title: "Still at the same addresses", Outcome: console.OutcomeBad, Detail: "It was elsewhere.", Todo: "Devices need the new address."},
	}
	test.Tap(findButton(t, v.content, "Test the network"))
	if !v.button.Disabled() {
		t.Error("button is enabled during the test")
	}
	wantText(t, v.content, "Testing discovery", "Cancel")
	s.drain()
	if v.button.Disabled() {
		t.Error("button is disabled after the test")
	}
	wantNoText(t, v.content, "Cancel")
	wantText(t, v.content, // a border layout lists its left column last
		"1 check failed. Tested just now.",
		"Multicast on eth0 It goes out. OK",
		"Firewall This machine has ufw. Let it in. Run this in a terminal: sudo ufw allow 2451/tcp && sudo ufw allow 5353/udp Unknown",
		"Still at the same addresses It was elsewhere. Devices need the new address. Failed")

	s.now = s.now.Add(time.Hour)
	s.window.network.refreshTimes()
	wantText(t, v.content, "Tested 1 h ago.")

	s.checks = s.checks[:2]
	test.Tap(v.button)
	s.drain()
	wantText(t, v.content, "No problems found, but some checks were inconclusive. Tested just now.")

	s.checks = s.checks[:1]
	test.Tap(v.button)
	wantNoText(t, v.content, "Firewall")
	s.drain()
	wantText(t, v.content, "All checks passed. Tested just now.")
}

func TestCommandIsCopied(t *testing.T) {
	newFixture(t)
	command := "sudo ufw allow 2451/tcp"
	selectable := false
	for _, o := range test.LaidOutObjects(commandSnippet(command)) {
		switch o := o.(type) {
		case *widget.Label:
			selectable = o.Selectable && o.Text == command
		case *widget.Button:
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

// blockingSelfTest is a console whose SelfTest blocks until it is cancelled.
type blockingSelfTest struct {
	console.Console
	ctxErr chan error
}

func (p blockingSelfTest) SelfTest(ctx context.Context) ([]console.Check, error) {
	<-ctx.Done()
	p.ctxErr <- ctx.Err()
	return []console.Check{{Title: "Too late"}}, nil
}

// The result of a cancelled test is dropped, even while the next test runs.
func TestNetworkSelfTestCancelled(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	v := s.window.network.test
	original := v.env.console
	p := blockingSelfTest{original, make(chan error, 1)}
	v.env.console = p
	test.Tap(v.button)
	wantText(t, v.content, "Cancel")
	test.Tap(findButton(t, v.content, "Cancel"))
	wantText(t, v.content, "Test cancelled.")
	if v.button.Disabled() {
		t.Error("button is disabled after the test")
	}
	first := s.queue
	s.queue = nil
	v.env.console = p
	test.Tap(v.button)
	second := s.queue
	s.queue = first
	s.drain()
	if err := <-p.ctxErr; !errors.Is(err, context.Canceled) {
		t.Errorf("context error = %v, want Canceled", err)
	}
	wantNoText(t, v.content, "Too late")
	wantText(t, v.content, "Testing discovery")

	v.env.console = original
	s.checks = []console.Check{{Title: "In time", Outcome: console.OutcomeGood}}
	s.queue = second
	s.drain()
	wantText(t, v.content, "In time")
	wantNoText(t, v.content, "Too late")
}

func TestNetworkSelfTestFails(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	v := s.window.network.test
	s.err = errors.New("no interface is up")
	test.Tap(v.button)
	s.drain()
	wantText(t, v.content, "Cannot test the network: no interface is up.")
	if v.button.Disabled() {
		t.Error("button is disabled after the test")
	}
	v.refreshTimes()
	wantText(t, v.content, "Cannot test the network: no interface is up.")
}

func TestSelfTestScrollsIntoView(t *testing.T) {
	s := newFixture(t)
	s.frame.Resize(fyne.NewSize(800, 600))
	s.window.showScreen(s.window.network)
	for i := range 20 {
		s.network.Announced = append(s.network.Announced, console.Announcement{Interface: strconv.Itoa(i), Instance: "shelf"})
	}
	s.reload()
	v := s.window.network.test
	v.start()
	cancel := findButton(t, v.content, "Cancel")
	top := fyne.CurrentApp().Driver().AbsolutePositionForObject(cancel).Y
	if bottom := top + cancel.Size().Height; top < 0 || bottom > 600 {
		t.Errorf("Cancel spans %v to %v, want within 0 to 600", top, bottom)
	}
}
