package ui

import (
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestNavigate(t *testing.T) {
	s := newFixture(t)
	s.Write("calendar", "one")
	s.Write("notes", "second")
	s.window.navigate(shell.Link{To: shell.ToLog})
	uitest.WantText(t, s.window.content, "Copy all")

	s.window.navigate(shell.Link{To: shell.ToHooks})
	uitest.WantText(t, s.window.content, "New hook…")
	s.window.navigate(shell.Link{To: shell.ToUnfinishedRuns})
	uitest.WantText(t, s.window.content, "Unfinished")

	s.window.navigate(shell.Link{To: shell.ToStream, Stream: admin.StreamRef{Space: format.DefaultSpace, Name: "notes"}})
	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.content)[1].Select(0)
	s.Drain()
	uitest.WantText(t, s.window.content, "Entry 1", "6 bytes")
	s.Canvas.OnTypedKey()(&fyne.KeyEvent{Name: fyne.KeyEscape})
	uitest.WantNoText(t, s.window.content, "Entry 1")
}

func TestAddDeviceStartsSelfTest(t *testing.T) {
	s := newFixture(t)
	s.Relay.SetShared(true)
	c := s.window.addDialog
	c.Update(admin.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451"}})
	c.Open()
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Test the network"))
	uitest.WantText(t, s.Dialog(), "Testing discovery")
	s.Drain()
	s.TapDialog("Back")
	uitest.WantText(t, s.Dialog(), "Valid once")
}
