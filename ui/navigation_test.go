package ui

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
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

	s.window.navigate(shell.Link{To: shell.ToStream, Stream: console.StreamRef{Space: format.DefaultSpace, Name: "notes"}})
	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.content)[1].Select(0)
	s.Drain()
	uitest.WantText(t, s.window.content, "Entry 1 · 6 bytes")
	s.Canvas.OnTypedKey()(&fyne.KeyEvent{Name: fyne.KeyEscape})
	uitest.WantNoText(t, s.window.content, "Entry 1")
}

func TestConnectStartsSelfTest(t *testing.T) {
	s := newFixture(t)
	c := s.window.connect
	c.Update(console.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451"}})
	c.Open()
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Test the network"))
	if s.Canvas.Overlays().Top() != nil || s.window.current.Load() != int32(s.window.screenIndex(s.window.network)) {
		t.Error("the Network screen is not shown")
	}
	uitest.WantText(t, s.window.content, "Testing discovery")
	s.Drain()
}

func TestConnectOpenFails(t *testing.T) {
	s := newFixture(t)
	c := s.window.connect
	c.Update(console.Overview{URLs: []string{"http://127.0.0.1:2451"}})
	c.Open()
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Allow network access…"))
	s.Err = errors.New("the port is taken")
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Allow"))
	s.Drain()
	if len(s.Applied) != 1 || s.Applied[0].Open == nil || !*s.Applied[0].Open {
		t.Fatalf("changes = %+v, want Open", s.Applied)
	}
	uitest.WantText(t, s.Canvas.Overlays().Top(), "The port is taken.")
}
