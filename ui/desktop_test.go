package ui

import (
	"errors"
	"reflect"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// newDesktopFixture returns a window with desktop integration and no session bus.
func newDesktopFixture(t *testing.T, values admin.Values) (*fixture, *desktopIntegration) {
	t.Helper()
	s := newFixture(t)
	s.Values = values
	t.Setenv("DBUS_SESSION_BUS_ADDRESS", "")
	t.Setenv("XDG_RUNTIME_DIR", t.TempDir())
	l := newDesktopIntegration(fyne.CurrentApp(), s.Frame, s.window.env, values, false)
	s.window.attachDesktop(l)
	return s, l
}

func TestClosingLocksStreams(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	s.WriteEncrypted("notes", "open sesame", "buy milk")
	s.window.showScreen(s.window.streams)
	s.Reload()
	uitest.TapText(t, s.window.content, "Unlock…")
	s.Submit("open sesame")
	uitest.WantText(t, s.window.content, "buy milk")

	l.hide()
	l.show()
	s.Reload()
	uitest.WantNoText(t, s.window.content, "buy milk")
	uitest.WantText(t, s.window.content, "Unlock…")
}

// The first close asks whether to keep running, and the answer is saved.
func TestCloseConfirmation(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	l.hasTray, l.canRaise = true, true
	l.onCloseRequest()
	uitest.WantText(t, s.Dialog(), "icon in the tray")
	uitest.WantNoText(t, s.Dialog(), "start Hearth again") // does not work on macOS
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Keep running"))
	s.Values.Tray = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
	s.Drain()
	if len(s.Applied) != 1 || s.Applied[0].Tray == nil || !*s.Applied[0].Tray {
		t.Fatalf("unexpected changes: %+v", s.Applied)
	}
	if !l.hidden.Load() {
		t.Error("the window is not hidden")
	}
	l.show()
	l.onCloseRequest()
	if s.Canvas.Overlays().Top() != nil || !l.hidden.Load() {
		t.Error("the second close did not hide the window without asking")
	}
}

// Without a tray, closing asks once and says how to reopen the window, which then stays hidden.
func TestNoTray(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	l.canRaise = true
	l.onCloseRequest()
	uitest.WantText(t, s.Dialog(), "Keep Hearth running?", "start Hearth again")
	s.Values.Tray = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
	s.TapDialog("Keep running")
	s.Drain()
	l.showIfStranded()
	if !l.hidden.Load() {
		t.Error("the window is not hidden")
	}

	l.show()
	s.window.showScreen(s.window.settings)
	s.Reload()
	uitest.WantText(t, s.window.content, "To reopen the window, start Hearth again.")
}

// desktopLink records the changes of a linked computer's own settings.
type desktopLink struct {
	*fakeLink
	changes []admin.DesktopChange
}

func (l *desktopLink) ChangeDesktop(c admin.DesktopChange) error {
	l.changes = append(l.changes, c)
	return nil
}

// A linked computer without a tray asks once too, and keeps the answer off the relay.
func TestLinkWithoutTray(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	link := &desktopLink{fakeLink: newFakeLink()}
	l.env.Link, l.canRaise = link, true
	l.onCloseRequest()
	uitest.WantText(t, s.Dialog(), "start Hearth again")
	s.TapDialog("Keep running")
	s.Drain()

	if want := []admin.DesktopChange{{Tray: new(true)}}; !reflect.DeepEqual(link.changes, want) || len(s.Applied) > 0 {
		t.Errorf("got %+v here and %+v on the relay, want only the choice here", link.changes, s.Applied)
	}
	if s.Dialog() != nil || !l.hidden.Load() {
		t.Error("want a hidden window without a dialog")
	}
}

// If a second start cannot reach the window, it never stays hidden without a tray.
func TestNoWayToReopen(t *testing.T) {
	values := screentest.DefaultSettings
	values.Tray = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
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
	l.showIfStranded()
	if !l.hidden.Load() {
		t.Error("the window reappeared despite the tray")
	}
	l.setHasTray(false)
	l.showIfStranded()
	if l.hidden.Load() {
		t.Error("the window stays hidden without a tray")
	}
	s.window.showScreen(s.window.settings)
	s.Reload()
	uitest.WantText(t, s.window.content, "This desktop has no tray")
	l.setHasTray(true)
	s.Reload()
	uitest.WantNoText(t, s.window.content, "This desktop has no tray")
}

func TestHiddenWindowSkipsScreen(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	s.window.showNetwork()
	l.hidden.Store(true)
	s.Err = errors.New("the screen was loaded")
	s.Reload()
	uitest.WantNoText(t, s.window.content, "the screen was loaded")
	l.show()
	s.Reload()
	uitest.WantText(t, s.window.content, "the screen was loaded")
}

// The tray turns on sharing, never keyless access, and turns off both.
func TestShareFromTray(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	l.setShared(true)
	l.setShared(false)
	s.Drain()
	want := []admin.Change{{Share: new(true)}, {Share: new(false), Open: new(false)}}
	if !reflect.DeepEqual(s.Applied, want) {
		t.Errorf("unexpected changes: %+v", s.Applied)
	}
	s.Err = errors.New("port 80 is taken")
	l.setShared(false)
	s.Drain()
	uitest.WantText(t, s.Canvas.Overlays().Top(), "Port 80 is taken.")
}

func TestNotification(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	list := problem.List{problem.New(problem.DiskFull, "It is full.", "Free some space.")}
	test.AssertNotificationSent(t, fyne.NewNotification("Hearth: disk full", "It is full. Free some space."), func() {
		l.onOverview(admin.Overview{}, list)
		s.Drain()
	})
	test.AssertNotificationSent(t, nil, func() {
		l.onOverview(admin.Overview{}, list)
		s.Drain()
	})
}

func TestIssueOpensItsScreen(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	issues := []shell.Issue{
		{Title: "same", Button: "View", Link: shell.Link{To: shell.ToRefusals}},
		{Title: "same", Button: "Accept…", Link: shell.Link{To: shell.AcceptIdentity}},
		{Title: "same"},
	}
	wantScreen := func(i int, want string) {
		t.Helper()
		s.window.showTitle(settingsTitle)
		l.hide()
		l.onIssues(issues, false)
		l.showIssue(i)
		if got := s.window.currentScreen().Title(); got != want || l.hidden.Load() {
			t.Errorf("issue %d opens %s (hidden: %t), want %s", i, got, l.hidden.Load(), want)
		}
	}

	wantScreen(0, refusalsTitle)
	wantScreen(1, overviewTitle)
	wantScreen(2, overviewTitle)
	wantScreen(3, overviewTitle) // it has ended
	s.window.showHelp()
	wantScreen(0, settingsTitle)
}

func TestNotificationOpensItsIssue(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	click := func() { t.Fatal("no notification was sent") }
	l.sendNotification = func(_ fyne.App, _, _ string, onClick func()) error {
		click = onClick
		return nil
	}
	s.Env.Owner = &troubled{Owner: s.Env.Owner, problems: problem.List{problem.New(problem.BackupFailed, "", "")}}
	s.Reload()
	s.Env.Owner.(*troubled).problems[0].Title = "The title has changed."
	s.Reload()

	click()
	if got := s.window.currentScreen().Title(); got != backupsTitle {
		t.Errorf("the click opens %s", got)
	}
}

func TestRelayFailure(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	l.hidden.Store(true)
	test.AssertNotificationSent(t, fyne.NewNotification("Hearth has stopped", "The port has gone."), func() {
		l.showFailure(errors.New("the port has gone"))
		s.Drain()
	})
	if l.hidden.Load() {
		t.Error("the window is hidden")
	}
	uitest.WantText(t, s.Canvas.Overlays().Top(), "The relay has stopped", "The port has gone.", "Saved data is safe.", "Quit")
}

// The selected theme overrides the system's.
func TestThemeSetting(t *testing.T) {
	_, l := newDesktopFixture(t, screentest.DefaultSettings)
	for _, choice := range []admin.Theme{admin.ThemeDark, admin.ThemeLight} {
		values := screentest.DefaultSettings
		values.Theme = admin.Value[admin.Theme]{Value: choice, Origin: admin.OriginFile}
		l.applySettings(values)
		want := style.Theme{}.Color(theme.ColorNameForeground, map[admin.Theme]fyne.ThemeVariant{admin.ThemeDark: theme.VariantDark, admin.ThemeLight: theme.VariantLight}[choice])
		if got := theme.Color(theme.ColorNameForeground); got != want {
			t.Errorf("%s: text color = %v, want %v", choice, got, want)
		}
		if got := (style.ListTheme{}).Color(theme.ColorNameForeground, fyne.CurrentApp().Settings().ThemeVariant()); got != want {
			t.Errorf("%s: list text color = %v, want %v", choice, got, want)
		}
	}
}

// A screen that is away during a change of theme follows it.
func TestHiddenScreensFollowTheme(t *testing.T) {
	s, _ := newDesktopFixture(t, screentest.DefaultSettings)
	settings := fyne.CurrentApp().Settings()
	settings.AddListener(style.OutdateStamps)
	settings.SetTheme(style.Theme{Variant: admin.ThemeDark})
	s.Write("notes", "one")
	for _, screen := range s.window.screens {
		s.window.showScreen(screen)
		s.Reload()
		test.LaidOutObjects(s.window.content) // creates the renderers
	}

	s.window.showWelcome(nil, nil)
	stale := theme.Color(theme.ColorNameForeground)
	settings.SetTheme(style.Theme{Variant: admin.ThemeLight})

	for _, screen := range s.window.screens {
		s.window.showScreen(screen)
		for _, o := range test.LaidOutObjects(s.window.content) {
			if o.Visible() {
				o.MinSize() // as the real driver does before it paints
			}
		}
		for _, o := range test.LaidOutObjects(s.window.content) {
			if line, ok := o.(*canvas.Text); ok && line.Text != "" && line.Color == stale {
				t.Errorf("%s: %q has the earlier color", screen.Title(), line.Text)
			}
		}
	}
}

// When the relay is a service, closing the window asks nothing.
func TestServiceMode(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	l.isService, l.hasTray = true, true
	l.onCloseRequest()
	if s.Canvas.Overlays().Top() != nil || l.hidden.Load() {
		t.Error("closing opened a dialog or hid the window")
	}
	w := openWindow(t, s.Harness, Options{Service: "Start it again."}).window
	w.showScreen(w.settings)
	s.Reload()
	uitest.WantText(t, w.content, "keeps running when this window closes", "· Running as a service")
	w.statusBar.showUnreachable(errors.New("the service is not running"))
	uitest.WantText(t, w.content, "Cannot reach the relay: the service is not running. Start it again.")
}

// A theme change repaints rows and labels whose text is unchanged.
func TestThemeSwitchRepaints(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	s.Reload()
	test.ApplyTheme(t, style.Theme{Variant: admin.ThemeDark})
	want := style.Theme{}.Color(theme.ColorNameForeground, theme.VariantDark)
	for _, text := range []string{"notes", "Backups"} {
		found := false
		for _, o := range test.LaidOutObjects(s.window.content) {
			if line, ok := o.(*canvas.Text); ok && line.Text == text {
				found = true
				if line.Color != want {
					t.Errorf("%q: color = %v, want %v", text, line.Color, want)
				}
			}
		}
		if !found {
			t.Errorf("%q is not on the screen", text)
		}
	}
}
