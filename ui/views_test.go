package ui

import (
	"context"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// startIn is like newModes for a window that keeps its state in dir.
func startIn(h *screentest.Harness, dir string, l computer.Link) *modeSwitcher {
	ctx, cancel := context.WithCancel(h.T.Context())
	cancel()
	runner := shell.NewTaskRunner(ctx)
	h.T.Cleanup(runner.Group.Wait)

	m := newModeSwitcher(fyne.CurrentApp(), h.Frame, runner, screentest.DefaultSettings, Options{Link: l, Folder: dir})
	m.state.Welcomed = true
	m.enter(l.LocalRelay())
	runner.Group.Wait()
	return m
}

func TestWindowReturnsToItsScreen(t *testing.T) {
	h := screentest.New(t)
	dir := t.TempDir()
	local := newFakeLink()
	local.Local = h.Env.Owner
	m := startIn(h, dir, local)
	wantScreen := func(when, want string) {
		t.Helper()
		m.runner.Group.Wait()
		if got := m.main.currentScreen().Title(); got != want {
			t.Errorf("%s, the window shows %s, want %s", when, got, want)
		}
	}
	m.main.showTitle(refusalsTitle)
	wantScreen("after a click", refusalsTitle)

	m = startIn(h, dir, local)
	wantScreen("after a restart", refusalsTitle)
	m.suspend()
	m.followLink()
	wantScreen("after an erasure", refusalsTitle)

	linked := newFakeLink()
	m = startIn(h, dir, linked)
	wantScreen("without rights", overviewTitle)
	linked.remote = h.Env.Owner
	m.followLink()
	wantScreen("as an administrator", refusalsTitle)

	linked.Local = h.Env.Owner
	m.followLink()
	wantScreen("with another relay", overviewTitle)
}

func TestWindowReturnsToItsStream(t *testing.T) {
	dir := t.TempDir()
	s := openWindow(t, screentest.NewIn(t, dir), Options{})
	s.Write("calendar", "dentist")
	s.Write("notes", "milk")
	s.Reload()

	s.window.focusFilter()
	s.window.shortcuts()[1].run()
	s.Canvas.OnTypedKey()(&fyne.KeyEvent{Name: fyne.KeyDown})
	divider := uitest.FindAll[*widgets.Divider](s.window.slot)[0]
	divider.Dragged(&fyne.DragEvent{Position: fyne.NewPos(100, 0)})
	divider.DragEnd()
	s.Drain()

	s.Env.State = shell.LoadState(dir)
	s = openWindow(t, s.Harness, Options{})
	s.Reload()
	uitest.WantText(t, s.window.slot, "milk")
	if got := uitest.FindAll[*widgets.Divider](s.window.slot)[0].Position(); got != divider.Position() {
		t.Errorf("the divider is at %v, want %v", got, divider.Position())
	}

	test.TapSecondary(uitest.FindAll[fyne.SecondaryTappable](uitest.FindAll[*widgets.RowList](s.window.slot)[0])[0])
	s.Drain()
	uitest.WantText(t, s.window.slot, "dentist")
	uitest.WantText(t, s.Dialog(), "Copy cursor", "Hide")
}

type scanCounter struct {
	admin.Owner
	scans int
}

func (c *scanCounter) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	c.scans++
	return c.Owner.Scan(ctx, q)
}

func (c *scanCounter) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	c.scans++
	return c.Owner.Reduce(ctx, q)
}

func TestNightInTheTray(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	counter := &scanCounter{Owner: s.Env.Owner}
	s.Env.Owner = counter
	s.Now = time.Date(2026, 6, 15, 9, 0, 0, 0, time.Local)
	s.Publish(`{"type":"climate","celsius":12}`)
	s.Reload()
	uitest.FindAll[*widgets.DropDown](s.window.slot)[0].SetSelected("Last night")
	s.Drain()

	late := s.window.load(t.Context())
	l.hide()
	counter.scans = 0
	late()
	s.Publish(`{"type":"climate","celsius":13}`)
	s.window.refreshTimes()
	s.Reload()
	if counter.scans > 0 {
		t.Errorf("the hidden window made %d scans", counter.scans)
	}

	s.Now = s.Now.AddDate(0, 0, 1)
	l.show()
	s.Reload()
	uitest.WantText(t, s.window.slot, "Last night")
	uitest.TapText(t, s.window.slot, "Pause")
	uitest.WantText(t, s.window.slot, "15 Jun 22:00 – 16 Jun 06:00")

	uitest.TapText(t, s.window.slot, "Reset view")
	s.Drain()
	uitest.WantText(t, s.window.slot, "celsius 13")
	uitest.WantNoText(t, s.window.slot, "Reset view")
}

func TestScanWaitsOnAnotherScreen(t *testing.T) {
	s, _ := newDesktopFixture(t, screentest.DefaultSettings)
	s.Write("notes", slices.Repeat([]string{"milk"}, 4000)...)
	s.Reload()

	s.window.streams.FilterField().(*widgets.Entry).SetText("milk")
	s.window.showTitle(refusalsTitle)
	s.Reload()
	uitest.WantText(t, s.window.streams.Content(), "1,000 matches, searching")

	s.window.showTitle(streamsTitle)
	s.Reload()
	uitest.WantText(t, s.window.slot, "4,000 matches in")
}
