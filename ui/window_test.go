package ui

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// fixture is a harness that shows the whole main window.
type fixture struct {
	*screentest.Harness
	window *mainWindow
}

func newFixture(t testing.TB) *fixture {
	t.Helper()
	return openWindow(t, screentest.New(t), Options{Version: "1.2.3"})
}

// openWindow opens the main window on the Streams screen.
func openWindow(t testing.TB, h *screentest.Harness, o Options) *fixture {
	w := newMainWindow(h.Env, shell.NewTaskRunner(t.Context()), h.Frame, o)
	w.showTitle(streamsTitle)
	h.Show(w.content, func() {
		w.load(t.Context())()
		w.updateFolders()
	})
	return &fixture{h, w}
}

// Every screen fits the small window, even with long names.
func TestSmallWindow(t *testing.T) {
	s := newFixture(t)
	s.Write("a-name-that-is-as-long-as-a-name-may-be-which-is-64-characters.0", "one")
	s.Post("notes", []byte("no CBOR"))
	s.Values = screentest.DefaultSettings
	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.content)[0].Select(0)
	s.Drain()
	urls := slices.Repeat([]string{"https://hearth-0123abcd.local:24510"}, 12)
	urls = append(urls, "https://[2001:db8:1111:2222:3333:4444:5555:6666]:24510")
	s.window.statusBar.show(admin.Overview{Name: strings.Repeat("W", 63), Open: true, URLs: urls}, make([]shell.Issue, 12))
	if got := s.window.content.MinSize(); got.Width > smallWindow.Width {
		t.Errorf("the status bar needs %v", got)
	}
	for _, screen := range s.window.screens {
		s.window.showScreen(screen)
		s.Reload()
		if got := s.window.content.MinSize(); got.Width > smallWindow.Width || got.Height > smallWindow.Height {
			t.Errorf("%s needs %v", screen.Title(), got)
		}
	}
}

// A nil owner panics on every call. The window reports that and keeps working.
func TestConsolePanic(t *testing.T) {
	h := screentest.New(t)
	h.Env.Owner = struct{ admin.Owner }{}
	s := openWindow(t, h, Options{})
	for _, screen := range s.window.screens {
		s.window.showScreen(screen)
		s.window.load(t.Context())()
		if screen == s.window.automations { // its tabs load and report by themselves
			s.Drain()
			uitest.WantText(t, s.window.content, "Not reachable", "Internal error")
			continue
		}
		uitest.WantText(t, s.window.content, "Not reachable", "Internal error", "Try again")
	}
}

func TestStaleLoadIsDropped(t *testing.T) {
	s := newFixture(t)
	s.Err = errors.New("the network is gone")
	s.window.showNetwork()
	show := s.window.load(t.Context())
	s.window.showScreen(s.window.streams)
	show()
	uitest.WantNoText(t, s.window.content, "the network is gone")
}

func TestErrorBanner(t *testing.T) {
	s := newFixture(t)
	s.window.showNetwork()
	s.Err = errors.New("no interface is up")
	s.Reload()
	uitest.WantText(t, s.window.content, "Cannot load the network status: no interface is up.", "Try again")
	s.Err = nil
	s.Reload()
	uitest.WantNoText(t, s.window.content, "no interface is up")
}

// Entries, refusals and recent clients show a device's current name.
func TestDeviceNames(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "from another writer, so that the log has that column")
	key := s.AddKey("Phone")
	s.Key = key.Secret
	s.Write("notes", "one")
	s.Post("notes", []byte("no CBOR"))
	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.content)[0].Select(0)
	for _, name := range []string{"NAS", "TV"} {
		if err := s.Relay.Owner().RenameKey(t.Context(), key.ID, name); err != nil {
			t.Fatal(err)
		}
		for _, screen := range []shell.Screen{s.window.devices, s.window.streams, s.window.refusals, s.window.overview} {
			s.window.showScreen(screen)
			s.Reload()
			uitest.WantText(t, screen.Content(), name)
		}
	}
}

func TestEventShowsDeviceName(t *testing.T) {
	s := newFixture(t)
	s.Key = s.AddKey("Phone").Secret
	s.Publish(`{"type":"door.opened"}`)
	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.content)[0].Select(0)
	s.Reload()
	s.window.streams.FocusGoTo()
	s.Submit("1")
	uitest.WantText(t, s.window.content, "door.opened", "Phone")
}

func TestErrorBannerLeavesNoGap(t *testing.T) {
	w := newFixture(t).window
	w.showError("No response.")
	w.content.Refresh()
	if w.slot.Position().Y == 0 {
		t.Fatal("the banner has no room")
	}

	w.showError("")
	if gap := w.slot.Position().Y; gap != 0 {
		t.Errorf("the banner leaves a gap of %v", gap)
	}
}
