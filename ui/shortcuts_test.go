package ui

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// Esc closes a dialog, and F1 works while a sidebar item has focus.
func TestDialogsByKeyboard(t *testing.T) {
	s := newFixture(t)
	s.window.addDevice()
	s.Canvas.OnTypedKey()(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.Canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the dialog")
	}
	s.window.sidebar.items[overviewTitle].TypedKey(&fyne.KeyEvent{Name: widgets.HelpKey})
	top := s.Canvas.Overlays().Top()
	if top == nil {
		t.Fatal("F1 opened no dialog")
	}
	modifier := "Ctrl"
	if runtime.GOOS == "darwin" {
		modifier = "Cmd"
	}
	uitest.WantText(t, top, "Keyboard shortcuts", modifier+"+1", "Show Overview", "Show Settings", modifier+"+F", "Esc")
}

// A screen without a filter falls back to Streams, where the shortcut alternates between two fields.
func TestFindFilter(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	s.Post("notes", []byte("no CBOR"))
	s.window.showScreen(s.window.refusals)
	s.Reload()
	s.window.focusFilter()
	if got := s.Canvas.Focused(); got != s.window.refusals.FilterField() {
		t.Errorf("Refusals: the focus is on %T", got)
	}

	s.window.showScreen(s.window.overview)
	s.Reload()
	const search = "Search, as in room=attic"
	for _, want := range []string{search, "Filter streams", search} {
		s.window.focusFilter()
		s.Reload()
		if got := s.Canvas.Focused().(*widgets.Entry).PlaceHolder; got != want {
			t.Errorf("the focus is on %q, want %q", got, want)
		}
	}
}

// F3 also works while the search has the focus.
func TestF3GoesToTheNextMatch(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "tea, more tea")
	s.window.showScreen(s.window.streams)
	s.Reload()
	s.window.focusFilter()
	search := s.Canvas.Focused().(*widgets.Entry)
	search.SetText("tea")
	s.window.focusGoTo()
	s.Submit("1")
	uitest.WantText(t, s.Frame.Content(), "1 of 2")

	for _, want := range []string{"2 of 2", "1 of 2"} {
		s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyF3})
		uitest.WantText(t, s.Frame.Content(), want)
		s.Canvas.Focus(search)
	}
}

// Tab reaches the sidebar, the filter and the list.
func TestTabReachesAll(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	s.Reload()
	reached := map[fyne.Focusable]bool{}
	for range 30 {
		s.Canvas.FocusNext()
		reached[s.Canvas.Focused()] = true
	}
	for _, item := range s.window.sidebar.items {
		if !reached[item.Clickable] {
			t.Errorf("%s is not reached", item.title.Text)
		}
	}
	if !reached[s.window.streams.FilterField()] || !reached[uitest.FindAll[*widgets.RowList](s.window.content)[0]] {
		t.Error("the filter or the list is not reached")
	}
}

func TestShortcutsFitSmallWindow(t *testing.T) {
	s := newFixture(t)
	s.window.showHelp()
	if h := uitest.FindAll[*widget.PopUp](s.Dialog())[0].MinSize().Height; h > 600 {
		t.Errorf("the list of shortcuts is %v high, want at most 600", h)
	}
	if n := len(s.window.screens); n > 9 {
		t.Errorf("%d screens, but only nine number keys", n)
	}
}

func TestShortcutsScrollInShortWindow(t *testing.T) {
	s := newFixture(t)
	size := fyne.NewSize(smallWindow.Width, 480) // too short for the list
	s.Frame.Resize(size)
	s.window.showHelp()
	if faults := uitest.Overlaps(s.Dialog(), size); len(faults) > 0 {
		t.Error(faults)
	}
}

// The numbers follow the sidebar from the top, in every role.
func TestNumberKeys(t *testing.T) {
	for linked, want := range map[bool]string{
		false: "1Overview 2Streams 3Refusals 4Folders 5Devices 6Automations 7Backups 8Settings",
		true:  "1Overview 2Folders 3Settings",
	} {
		h := screentest.New(t)
		h.Env.Folders = &screentest.FakeFolders{}
		if linked {
			h.Env.Owner, h.Env.Link = nil, newFakeLink()
		}
		s := openWindow(t, h, Options{})
		var got []string
		for _, key := range s.window.shortcuts() {
			if key.key < "1" || key.key > "9" {
				continue
			}
			key.run()
			s.Reload()
			got = append(got, string(key.key)+s.window.currentScreen().Title())
		}
		if strings.Join(got, " ") != want {
			t.Errorf("linked %t: got %q, want %q", linked, got, want)
		}
	}
}

func TestShortcutsDoNotActBehindADialog(t *testing.T) {
	s := newFixture(t)
	s.window.showHelp()
	screen := s.window.currentScreen()
	dialog := s.Dialog()
	for _, key := range s.window.shortcuts() {
		if key.run == nil || key.key == fyne.KeyQ {
			continue
		}

		s.window.runShortcut(key)
		if s.window.currentScreen() != screen || s.Dialog() != dialog {
			t.Fatalf("%s acted", key.keys)
		}
	}
}

func TestTabAfterANumberKeyEntersTheScreen(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	for _, key := range s.window.shortcuts()[:len(s.window.screens)] {
		key.run()
		s.Reload()
		s.Canvas.FocusNext()
		if !slices.Contains(uitest.FindAll[fyne.Focusable](s.window.slot), s.Canvas.Focused()) {
			t.Errorf("after %s, Tab goes to a %T outside the screen", key.keys, s.Canvas.Focused())
		}
	}
}
