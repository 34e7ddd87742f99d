package ui

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// fakeLink adds an administrator's relay and a report to a link.
type fakeLink struct {
	*screentest.FakeLink
	remote admin.Owner
	report admin.DeviceStatus
}

func newFakeLink() *fakeLink {
	l := &screentest.FakeLink{Current: computer.LinkState{Status: computer.LinkConnected, Relay: "shelf", Device: "Laptop", URL: "http://127.0.0.1:2451"}}
	return &fakeLink{FakeLink: l, report: admin.DeviceStatus{Time: time.Now(), Relay: "shelf", Device: "Laptop"}}
}

func (l *fakeLink) Remote() admin.Owner              { return l.remote }
func (l *fakeLink) DeviceStatus() admin.DeviceStatus { return l.report }

// newModes returns a switcher without background updates, because Fyne's test driver has no
// UI thread, and a function that reloads its window.
func newModes(h *screentest.Harness, l computer.Link) (m *modeSwitcher, reload func()) {
	return newModesWithFolders(h, l, &screentest.FakeFolders{})
}

func newModesWithFolders(h *screentest.Harness, l computer.Link, folders computer.Folders) (m *modeSwitcher, reload func()) {
	ctx, cancel := context.WithCancel(h.T.Context())
	cancel()
	runner := shell.NewTaskRunner(ctx)
	h.T.Cleanup(runner.Group.Wait)
	m = newModeSwitcher(fyne.CurrentApp(), h.Frame, runner, screentest.DefaultSettings, Options{Link: l, Folders: folders})
	m.enter(l.LocalRelay())
	return m, func() {
		runner.Group.Wait()
		m.main.load(h.T.Context())()
	}
}

func TestModeSwitch(t *testing.T) {
	h := screentest.New(t)
	l := newFakeLink().FakeLink
	m, reload := newModes(h, l)
	reload()
	uitest.WantText(t, h.Frame.Content(), "Connected to shelf", "http://127.0.0.1:2451")
	if got := m.main.currentScreen().Title(); got != overviewTitle {
		t.Errorf("a linked window without folders starts on %s, want Overview", got)
	}

	l.Local = h.Env.Owner
	m.followLink()
	reload()
	uitest.WantText(t, h.Frame.Content(), "Not shared")

	l.Local = nil
	m.followLink()
	reload()
	uitest.WantText(t, h.Frame.Content(), "Connected to shelf")
	m.desktop.hasTray = true
	m.desktop.onCloseRequest()
	if h.Dialog() != nil || !m.desktop.hidden.Load() {
		t.Error("want a hidden window without a dialog")
	}
}

func TestAdministratorKeepsScreenAndTheme(t *testing.T) {
	h, l := screentest.New(t), newFakeLink()
	h.AddKey("Phone")
	m, reload := newModes(h, l)
	wantKeys := func(want string) {
		t.Helper()
		if runtime.GOOS == "darwin" { // the application menu takes Cmd+Q
			want = strings.ReplaceAll(want, "Q", "")
		}
		got := ""
		for _, s := range m.main.shortcuts() {
			got += string(s.key)
		}
		if got != want {
			t.Errorf("got the shortcuts %s, want %s", got, want)
		}
	}
	wantKeys("123RQF1")
	if n := len(m.main.sidebar.items); n != 3 {
		t.Errorf("got %d screens, want Overview, Folders and Settings", n)
	}
	for _, to := range []shell.Destination{shell.ToStreams, shell.ToRefusals, shell.ToDevices} {
		m.main.showTitle(overviewTitle)
		m.main.navigate(shell.Link{To: to})
		reload()
		uitest.WantText(t, h.Frame.Content(), "turn on Administrator")
	}

	l.remote = h.Env.Owner
	m.followLink()
	wantKeys("12345678FGDRQF1")
	if got := m.main.currentScreen().Title(); got != settingsTitle {
		t.Errorf("the screen changed to %s", got)
	}
	m.main.showTitle(devicesTitle)
	reload()
	uitest.WantText(t, h.Frame.Content(), "Phone", "Add device…")
	m.main.env.OnSettingsChanged(admin.Values{Theme: admin.Value[admin.Theme]{Value: admin.ThemeDark}})
	if got := m.desktop.values.Desktop; got != screentest.DefaultSettings.Desktop {
		t.Errorf("the relay's desktop settings apply: %+v", got)
	}

	l.Current.Status = computer.LinkUnreachable
	m.main.addDevice()
	reload()
	uitest.WantText(t, h.Frame.Content(), "This screen needs the relay")
	uitest.WantNoText(t, h.Frame.Content(), "Phone")
	if h.Dialog() != nil {
		t.Error("Add device opens without the relay")
	}
	l.Current.Status = computer.LinkConnected
	reload()
	uitest.WantText(t, h.Frame.Content(), "Phone")

	l.remote = nil
	m.followLink()
	reload()
	wantKeys("123RQF1")
	if got := m.main.currentScreen().Title(); got != overviewTitle {
		t.Errorf("got %s in place of Devices, want Overview", got)
	}
}

func TestOfflineWarnsAfterADay(t *testing.T) {
	const quiet = "Offline. Changes sync when you are back."
	h, l := screentest.New(t), newFakeLink()
	m, reload := newModes(h, l)
	m.main.env.Now = func() time.Time { return h.Now }
	bar := m.main.statusBar.content
	connected := l.Current
	offline := computer.LinkState{Status: computer.LinkUnreachable, Offline: true, Reason: "No answer at 192.0.2.20."}
	show := func(s computer.LinkState, after time.Duration) {
		reload()
		l.Current = s
		h.Now = h.Now.Add(after)
		reload()
	}

	show(offline, 0)
	uitest.WantText(t, bar, quiet)
	uitest.WantNoText(t, h.Frame.Content(), "192.0.2.20")

	l.report.Problems = []string{"The last backup failed."}
	show(offline, maxOffline-time.Minute)
	uitest.WantText(t, bar, "1 issue needs attention")
	l.report.Problems = nil

	show(computer.LinkState{Status: computer.LinkConnecting}, 0) // as after a restart
	show(offline, time.Minute)
	uitest.WantText(t, bar, "Cannot reach the relay", "Nothing has synced since", "No answer at 192.0.2.20.")

	show(connected, 0)
	show(offline, maxOffline)
	uitest.WantText(t, bar, quiet)
}

func TestLinkedStatus(t *testing.T) {
	h, l := screentest.New(t), newFakeLink()
	m, reload := newModes(h, l)
	reload()
	h.Frame.Resize(fyne.NewSize(1180, 760))
	bar := m.main.statusBar.content
	uitest.WantText(t, bar, "Running normally")

	l.report.Problems = []string{"The last backup failed.", "The disk is almost full."}
	m.main.showTitle(overviewTitle)
	reload()
	uitest.WantText(t, bar, "2 issues need attention")
	uitest.WantText(t, h.Frame.Content(), l.report.Problems...)

	for status, want := range map[computer.LinkStatus]string{computer.LinkUnreachable: "Cannot reach the relay", computer.LinkRevoked: "No access to the relay"} {
		l.Current.Status, l.Current.Message, l.Current.Reason = status, "the cause", "The cause."
		reload()
		uitest.WantText(t, bar, want, "The cause.", "Not connected to shelf")
		label := m.main.statusBar.access
		if want := fyne.MeasureText(label.Text, theme.TextSize(), label.Style).Width; label.Size().Width < want {
			t.Errorf("%q has a width of %v, want %v", label.Text, label.Size().Width, want)
		}
		uitest.WantText(t, h.Frame.Content(), "before it went out of reach")
	}
}

// The welcome ends with a choice, or as soon as the relay is in use.
func TestWelcome(t *testing.T) {
	for name, end := range map[string]func(*screentest.Harness){
		"choice": func(h *screentest.Harness) { uitest.TapText(h.T, h.Frame.Content(), "Run the relay on this computer") },
		"data":   func(h *screentest.Harness) { h.Write("notes", "one") },
		"device": func(h *screentest.Harness) { h.AddKey("Phone") },
	} {
		h := screentest.New(t)
		m, reload := newModes(h, &screentest.FakeLink{Local: h.Env.Owner})
		reload()
		uitest.WantText(t, h.Frame.Content(), "Welcome to Hearth", "Connect to my Hearth")
		uitest.WantNoText(t, h.Frame.Content(), "Overview")

		end(h)
		reload()
		uitest.WantText(t, h.Frame.Content(), "Overview")
		if !m.state.Welcomed || m.main.unused != (name == "choice") {
			t.Errorf("%s: welcomed %t, unused %t", name, m.state.Welcomed, m.main.unused)
		}
	}
}

// fullDisk is a relay whose disk is nearly full.
type fullDisk struct{ admin.Owner }

func (d fullDisk) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := d.Owner.Overview(ctx)
	o.DiskFree = 11_000_000
	o.Problem = "The disk is nearly full."
	return o, err
}

func TestWelcomeWithFullDisk(t *testing.T) {
	h := screentest.New(t)
	_, reload := newModes(h, &screentest.FakeLink{Local: fullDisk{h.Env.Owner}})
	reload()
	uitest.TapText(t, h.Frame.Content(), "Run the relay on this computer")
	reload()
	if text := uitest.VisibleText(h.Frame.Content()); strings.Count(text, "Only 11 MB of disk space left.") != 1 {
		t.Errorf("got %q, want the problem once", text)
	}
}

func TestRevocationNotifiesOnce(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	for _, step := range []struct {
		status computer.LinkStatus
		want   *fyne.Notification
	}{
		{computer.LinkUnreachable, nil},
		{computer.LinkRevoked, fyne.NewNotification("Hearth has stopped syncing", "Pair again.")},
		{computer.LinkRevoked, nil},
	} {
		test.AssertNotificationSent(t, step.want, func() {
			l.onLinkState(computer.LinkState{Status: step.status, Message: "pair again"}, nil)
			s.Drain()
		})
	}
}

func TestHiddenAdministratorReloadsRarely(t *testing.T) {
	h, l := screentest.New(t), newFakeLink()
	l.remote = h.Env.Owner
	m, _ := newModes(h, l)
	for hidden, want := range map[bool]time.Duration{false: minReloadInterval, true: trayReloadInterval} {
		m.desktop.hidden.Store(hidden)
		if got := m.main.reloadInterval(); got != want {
			t.Errorf("hidden %t: reloads every %v, want %v", hidden, got, want)
		}
	}
}

// waitingOwner stands for a relay whose answer would take until a timeout.
type waitingOwner struct {
	admin.Owner
	t *testing.T
}

func (c waitingOwner) Overview(context.Context) (admin.Overview, error) {
	c.t.Error("the window waits for an unreachable relay")
	return admin.Overview{}, context.DeadlineExceeded
}

func TestUnreachableRelayIsNotAsked(t *testing.T) {
	h, l := screentest.New(t), newFakeLink()
	l.remote = waitingOwner{h.Env.Owner, t}
	l.Current.Status = computer.LinkUnreachable
	_, reload := newModes(h, l)
	reload()
	uitest.WantText(t, h.Frame.Content(), "Cannot reach the relay")
}
