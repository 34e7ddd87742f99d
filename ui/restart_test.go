package ui

import (
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestHistoryAfterRestart(t *testing.T) {
	dir := t.TempDir()
	s := openWindow(t, screentest.NewIn(t, dir), Options{})
	restart := func() {
		s.Drain()
		if err := s.Relay.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		s = openWindow(t, screentest.NewIn(t, dir), Options{})
		s.window.showScreen(s.window.refusals)
		s.Reload()
	}
	s.Write("notes", "one")
	s.Post("notes", []byte("no CBOR"))
	restart()
	if n := s.window.refusals.Unseen(); n != 1 {
		t.Fatalf("%d unseen refusals, want 1", n)
	}
	uitest.TapText(t, s.window.content, "Mark all as seen")
	restart()
	if r := s.window.refusals; len(r.All) != 1 || r.Unseen() != 0 {
		t.Errorf("%d refusals, %d unseen; want 1, 0", len(r.All), r.Unseen())
	}

	for _, period := range []string{"since " + s.Env.Started.Local().Format(format.ClockLayout), "in the last hour"} {
		s.window.showScreen(s.window.streams)
		uitest.TapText(t, s.window.content, "Activity")
		s.Reload()
		uitest.WantText(t, s.window.content, "Writes 0 "+period)
		s.Env.Navigate(shell.Link{To: shell.ToStream, Stream: admin.StreamRef{Space: "default", Name: "notes"}})
		s.Reload()
		uitest.TapText(t, s.window.streams.Content(), "Details")
		uitest.WantText(t, s.window.content, "0 batches "+period)
		uitest.TapText(t, s.window.content, "Hide details")
		s.Now = s.Now.Add(2 * time.Hour)
	}
}

func TestWindowSizeIsRemembered(t *testing.T) {
	dir := t.TempDir()
	for size, want := range map[fyne.Size]fyne.Size{
		fyne.NewSize(900, 650): fyne.NewSize(900, 650),
		fyne.NewSize(900, 20):  fyne.NewSize(1180, 760),
	} {
		first, second := uitest.NewWindow(t), uitest.NewWindow(t)
		save := restoreSize(first, shell.LoadState(dir))
		first.Resize(size)
		save(shell.LoadState(dir))
		restoreSize(second, shell.LoadState(dir))
		if got := second.Canvas().Size(); got != want {
			t.Errorf("closed at %v, opened at %v, want %v", size, got, want)
		}
	}
}
