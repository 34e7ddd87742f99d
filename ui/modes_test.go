package ui

import (
	"context"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestModeSwitch(t *testing.T) {
	h := screentest.New(t)
	// Fyne's test driver has no UI thread, so background updates must not run.
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	runner := shell.NewTaskRunner(ctx)
	l := &screentest.FakeLink{Current: console.LinkState{Status: console.LinkConnected, Relay: "shelf"}}
	m := newModeSwitcher(fyne.CurrentApp(), h.Frame, runner, screentest.DefaultSettings, Options{Link: l})
	m.enter(nil)
	uitest.WantText(t, h.Frame.Content(), "Connected to “shelf”")

	l.Local = h.Env.Console
	m.followLink()
	runner.Group.Wait()
	uitest.TapText(t, h.Frame.Content(), "Network")
	uitest.TapText(t, h.Frame.Content(), "Connect to another Hearth…")
	uitest.WantText(t, h.Dialog(), "Enter the code")
	h.Canvas.OnTypedKey()(&fyne.KeyEvent{Name: fyne.KeyEscape})

	l.Local = nil
	m.followLink()
	runner.Group.Wait()
	uitest.WantText(t, h.Frame.Content(), "Connected to “shelf”")
	test.TypeOnCanvas(h.Canvas, "?")
	m.desktop.hasTray = true
	m.desktop.onCloseRequest()
	if h.Dialog() != nil || !m.desktop.hidden.Load() {
		t.Error("want a hidden window without a dialog")
	}
}

func TestRevocationNotifiesOnce(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	for _, step := range []struct {
		status console.LinkStatus
		want   *fyne.Notification
	}{
		{console.LinkUnreachable, nil},
		{console.LinkRevoked, fyne.NewNotification("Hearth has stopped syncing", "Pair again.")},
		{console.LinkRevoked, nil},
	} {
		test.AssertNotificationSent(t, step.want, func() {
			l.onLinkState(console.LinkState{Status: step.status, Message: "pair again"})
			s.Drain()
		})
	}
}
