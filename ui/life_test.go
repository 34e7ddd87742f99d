package ui

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// newDesktopFixture returns a window with desktop integration and no session bus.
func newDesktopFixture(t *testing.T, values console.Values) (*harness, *desktopIntegration) {
	t.Helper()
	s := newFixture(t)
	s.values = values
	t.Setenv("DBUS_SESSION_BUS_ADDRESS", "")
	t.Setenv("XDG_RUNTIME_DIR", t.TempDir())
	l := newDesktopIntegration(fyne.CurrentApp(), s.frame, s.window.env, values, false)
	s.window.attachDesktop(l)
	return s, l
}

// The first close asks whether to keep running, and the answer is saved.
func TestCloseAsks(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	l.hasTray = true
	l.onCloseRequest()
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Keep running"))
	s.values.Tray = console.Value[bool]{Value: true, Origin: console.OriginFile}
	s.drain()
	if len(s.changes) != 1 || s.changes[0].Tray == nil || !*s.changes[0].Tray {
		t.Fatalf("sent %+v", s.changes)
	}
	if !l.hidden.Load() {
		t.Error("the window is not hidden")
	}
	l.show()
	l.onCloseRequest()
	if s.canvas.Overlays().Top() != nil || !l.hidden.Load() {
		t.Error("the second close did not hide the window without asking")
	}
}

// The window never stays hidden without a tray.
func TestNoTray(t *testing.T) {
	values := defaultSettings
	values.Tray = console.Value[bool]{Value: true, Origin: console.OriginFile}
	s, l := newDesktopFixture(t, values)
	l.onCloseRequest()
	if l.hidden.Load() {
		t.Error("the window was hidden without a tray")
	}
	l.setHasTray(true)
	l.onCloseRequest()
	if !l.hidden.Load() {
		t.Error("the window is not hidden")
	}
	l.showWithoutTray()
	if !l.hidden.Load() {
		t.Error("the window reappeared despite the tray")
	}
	l.setHasTray(false)
	l.showWithoutTray()
	if l.hidden.Load() {
		t.Error("the window stays hidden without a tray")
	}
	s.window.showScreen(s.window.settings)
	s.reload()
	wantText(t, s.window.settings.body, "This desktop has no tray")
	l.setHasTray(true)
	s.reload()
	wantNoText(t, s.window.settings.body, "This desktop has no tray")
}

func TestHiddenWindowSkipsScreen(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	s.window.showScreen(s.window.network)
	l.hidden.Store(true)
	s.err = errors.New("the screen was loaded")
	s.reload()
	wantNoText(t, s.window.content, "the screen was loaded")
	l.show()
	s.reload()
	wantText(t, s.window.content, "the screen was loaded")
}

// Allowing network access needs confirmation. Turning it off does not.
func TestOpenFromTray(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	l.hidden.Store(true)
	l.setNetworkOpen(true)
	if l.hidden.Load() {
		t.Error("the confirmation is in a hidden window")
	}
	wantText(t, s.canvas.Overlays().Top(), openWarning)
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Cancel"))
	s.drain()
	if len(s.changes) != 0 {
		t.Errorf("sent %+v", s.changes)
	}
	l.setNetworkOpen(true)
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Allow"))
	s.drain()
	l.setNetworkOpen(false)
	s.drain()
	if len(s.changes) != 2 || !*s.changes[0].Open || *s.changes[1].Open {
		t.Errorf("sent %+v", s.changes)
	}
	s.err = errors.New("port 80 is taken")
	l.setNetworkOpen(false)
	s.drain()
	wantText(t, s.canvas.Overlays().Top(), "Port 80 is taken.")
}

func TestNotification(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	status := console.Overview{Problem: "The disk is nearly full."}
	test.AssertNotificationSent(t, fyne.NewNotification("Hearth needs attention", status.Problem), func() {
		l.onOverview(status, nil)
		s.drain()
	})
	test.AssertNotificationSent(t, nil, func() {
		l.onOverview(status, nil)
		s.drain()
	})
}

func TestRelayFailure(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	l.hidden.Store(true)
	test.AssertNotificationSent(t, fyne.NewNotification("Hearth has stopped", "The port has gone."), func() {
		l.showFailure(errors.New("the port has gone"))
		s.drain()
	})
	if l.hidden.Load() {
		t.Error("the window is hidden")
	}
	wantText(t, s.canvas.Overlays().Top(), "The relay has stopped", "The port has gone.", "Saved data is safe.", "Quit")
}

// The selected theme overrides the system's and reaches every screen.
func TestThemeSetting(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	s.window.showScreen(s.window.streams) // drawn before the change
	s.window.showScreen(s.window.settings)
	s.reload()
	for _, choice := range []console.Theme{console.ThemeDark, console.ThemeLight} {
		values := defaultSettings
		values.Theme = console.Value[console.Theme]{Value: choice, Origin: console.OriginFile}
		l.applySettings(values)
		want := hearthTheme{}.Color(theme.ColorNameForeground, map[console.Theme]fyne.ThemeVariant{console.ThemeDark: theme.VariantDark, console.ThemeLight: theme.VariantLight}[choice])
		if got := theme.Color(theme.ColorNameForeground); got != want {
			t.Errorf("%s: text color = %v, want %v", choice, got, want)
		}
		if got := (listTheme{}).Color(theme.ColorNameForeground, fyne.CurrentApp().Settings().ThemeVariant()); got != want {
			t.Errorf("%s: list text color = %v, want %v", choice, got, want)
		}
		if !s.window.staleThemes.screens[s.window.streams] || s.window.staleThemes.screens[s.window.settings] {
			t.Errorf("%s: want only background screens marked stale", choice)
		}
	}
	s.window.showScreen(s.window.streams)
	if s.window.staleThemes.screens[s.window.streams] {
		t.Error("the screen is still stale after being shown")
	}
}

func TestStartupError(t *testing.T) {
	test.NewTempApp(t).Settings().SetTheme(hearthTheme{})
	quit := false
	content := newStartupError("port 80 is in use", "stop that program", func() { quit = true })
	wantText(t, content, "Hearth cannot start", "Port 80 is in use.", "Stop that program.")
	test.Tap(findButton(t, content, "Quit"))
	if !quit {
		t.Error("Quit does nothing")
	}
}
