package ui

import (
	"context"
	"errors"
	"slices"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"go.uber.org/goleak"

	"hearth/relay/console"
)

// The status is shown as text, not only as color, and a problem links to its fix.
func TestStatusBar(t *testing.T) {
	s := newFixture(t)
	h := s.window.statusBar
	show := func(o console.Overview) { h.show(o, healthSnapshot{overview: o}.issues()) }
	show(console.Overview{URLs: []string{"http://127.0.0.1:2451"}, Waiting: 3})
	wantText(t, h.content, "Running normally", "127.0.0.1:2451", "this machine only", "3 apps listening")
	wantNoText(t, h.content, "Details")
	wantNoText(t, h.content, "more")
	test.Tap(h.copy.Button)
	if got := fyne.CurrentApp().Clipboard().Content(); got != "http://127.0.0.1:2451" {
		t.Errorf("copied %q", got)
	}
	show(console.Overview{Open: true, Problem: "The disk is nearly full: free some space."})
	wantText(t, h.content, "Something is wrong", "The disk is nearly full: free some space.", "open to this network")
	test.Tap(findButton(t, h.content, "Settings"))
	if s.window.current.Load() != int32(s.window.screenIndex(s.window.settings)) {
		t.Error("the button did not open Settings")
	}
	show(console.Overview{Open: true}) // only a reminder
	wantText(t, h.content, "Running normally", "open to this network")
	wantNoText(t, h.content, "The disk")
	h.showUnreachable(errors.New("it has stopped"))
	wantText(t, h.content, "Not reachable", "it has stopped.")

	// The other addresses are in the connect dialog.
	many := []string{"http://192.168.1.5:2451", "http://[2001:db8::5]:2451", "http://127.0.0.1:2451"}
	show(console.Overview{Open: true, URLs: many})
	s.window.connect.update(console.Overview{Open: true, URLs: many})
	wantText(t, h.content, "192.168.1.5:2451", "+ 2 more")
	test.Tap(h.more)
	wantText(t, s.canvas.Overlays().Top(), many...)
}

func TestStatusBarCountsIssues(t *testing.T) {
	s := newFixture(t)
	s.post("notes", []byte("no CBOR"))
	s.reload()
	wantText(t, s.window.statusBar.content, "1 issue needs attention")
	test.Tap(s.window.statusBar.issuesLink)
	s.reload()
	wantNoText(t, s.window.statusBar.content, "Details") // the overview is already shown
	wantText(t, s.window.overview.content(), "1 new refusal.")
	test.Tap(findButton(t, s.window.overview.content(), "View refusals"))
	s.reload()
	test.Tap(s.window.refusals.mark)
	wantText(t, s.window.statusBar.content, "Running normally")
}

func TestUnreachableRelay(t *testing.T) {
	s := newFixture(t)
	s.reload()
	wantText(t, s.window.statusBar.content, "Running normally")
	if err := s.relay.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.reload()
	s.window.updateIssues()
	wantText(t, s.window.statusBar.content, "Not reachable")
}

func TestScreensByKeyboard(t *testing.T) {
	s := newFixture(t)
	s.window.sidebar.items[3].TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if got := s.window.current.Load(); got != 3 {
		t.Errorf("screen = %d, want 3", got)
	}
}

// Tab reaches the sidebar, the filter and the list.
func TestTabReachesAll(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "one")
	s.reload()
	reached := map[fyne.Focusable]bool{}
	for range 30 {
		s.canvas.FocusNext()
		reached[s.canvas.Focused()] = true
	}
	for _, item := range s.window.sidebar.items {
		if !reached[item.clickable] {
			t.Errorf("%s is not reached", item.title.text)
		}
	}
	if !reached[s.window.streams.filter] || !reached[s.window.streams.list] {
		t.Error("the filter or the list is not reached")
	}
}

// Every screen fits 800x600, even with long names.
func TestSmallWindow(t *testing.T) {
	s := newFixture(t)
	s.write("a-name-that-is-as-long-as-a-name-may-be-which-is-64-characters.0", "one")
	s.post("notes", []byte("no CBOR"))
	s.values = defaultSettings
	s.reload()
	s.window.streams.list.selectRow(0)
	s.drain()
	urls := slices.Repeat([]string{"http://192.168.111.222:24510"}, 12)
	s.window.statusBar.show(console.Overview{Open: true, URLs: urls, Waiting: 12_000}, make([]issue, 12))
	for i, screen := range s.window.screens {
		s.window.selectScreen(i)
		s.reload()
		if got := s.window.content.MinSize(); got.Width > 800 || got.Height > 600 {
			t.Errorf("%s needs %v", screen.title(), got)
		}
	}
}

// A nil console panics on every call. The window reports that and keeps working.
func TestConsolePanic(t *testing.T) {
	s := &harness{t: t}
	s.open(struct{ console.Console }{})
	for i := range s.window.screens {
		s.window.selectScreen(i)
		s.window.load(t.Context())()
		wantText(t, s.window.content, "Not reachable", "Internal error", "Try again")
	}
}

func TestStaleLoadIsDropped(t *testing.T) {
	s := newFixture(t)
	s.err = errors.New("the network is gone")
	s.window.showScreen(s.window.network)
	show := s.window.load(t.Context())
	s.window.showScreen(s.window.streams)
	show()
	wantNoText(t, s.window.content, "the network is gone")
}

// After cancellation no callback runs and no goroutine is left.
func TestTaskRunnerStops(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	ctx, cancel := context.WithCancel(t.Context())
	a := &taskRunner{ctx: ctx}
	a.runAsync(func(ctx context.Context) (func(), error) {
		<-ctx.Done()
		return func() { t.Error("result delivered after cancellation") }, nil
	}, func(error) { t.Error("error delivered after cancellation") })
	cancel()
	a.group.Wait()
}
