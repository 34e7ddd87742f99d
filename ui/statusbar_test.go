package ui

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// The status is shown as text, not only as color, and a problem links to its fix.
func TestStatusBar(t *testing.T) {
	s := newFixture(t)
	h := s.window.statusBar
	show := func(o admin.Overview) { h.show(o, overview.Health{Overview: o}.Issues()) }
	show(admin.Overview{URLs: []string{"http://127.0.0.1:2451"}})
	uitest.WantText(t, h.content, "Running normally", "127.0.0.1:2451", "Not shared")
	uitest.WantNoText(t, h.content, "View issues")
	test.Tap(h.copy.Button)
	if got := fyne.CurrentApp().Clipboard().Content(); got != "http://127.0.0.1:2451" {
		t.Errorf("copied %q", got)
	}
	show(admin.Overview{Open: true, Problems: problem.List{problem.New(problem.Exposed, "", "192.0.2.1 connected.")}})
	uitest.WantText(t, h.content, "Something is wrong", "192.0.2.1 connected.", "Open to this network")
	test.Tap(uitest.FindButton(t, h.content, "Settings"))
	if s.window.currentScreen() != s.window.settings {
		t.Error("the button did not open Settings")
	}
	show(admin.Overview{Open: true})
	uitest.WantText(t, h.content, "1 issue needs attention", "Open to this network")
	uitest.WantNoText(t, h.content, "192.0.2.1")
	show(admin.Overview{Shared: true, URLs: []string{"http://127.0.0.1:2451"}})
	uitest.WantText(t, h.content, "Shared, but without a LAN address")
	show(admin.Overview{Shared: true, URLs: []string{"https://192.168.1.5:2451"}})
	uitest.WantText(t, h.content, "Running normally", "Shared on this network")
	show(admin.Overview{Shared: true, URLs: []string{"https://192.168.1.5:2451"}, Problems: problem.List{problem.New(problem.NotAnnounced, "", "")}})
	uitest.WantText(t, h.content, "1 issue needs attention", "Shared, but not announced")
	h.showUnreachable(errors.New("it has stopped"))
	uitest.WantText(t, h.content, "Not reachable", "it has stopped.")

	// The other addresses are in Settings.
	many := []string{"http://192.168.1.5:2451", "http://[2001:db8::5]:2451", "http://127.0.0.1:2451"}
	show(admin.Overview{Open: true, URLs: many})
	s.window.showOverview(admin.Overview{Open: true, URLs: many})
	uitest.WantText(t, h.content, "Apps on this computer use http://127.0.0.1:2451")
	s.window.showNetwork()
	uitest.WantText(t, s.window.content, many...)
}

func TestStatusBarOfSharedRelay(t *testing.T) {
	s := newFixture(t)
	b := s.window.statusBar
	o := admin.Overview{
		Name: "Shelf", Shared: true,
		URLs: []string{"https://hearth-0123abcd.local:2451", "https://192.168.1.5:2451", "http://127.0.0.1:2451"},
	}
	b.show(o, nil)
	uitest.WantText(t, b.content, "Shelf Running normally", "Shared on this network · Apps on this computer use http://127.0.0.1:2451")
	uitest.WantNoText(t, b.content, "192.168.1.5") // an app gets https_required or the wrong certificate there

	// A long name leaves room for the address.
	o.Name = strings.Repeat("Shelf", 12)
	b.show(o, nil)
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.WantText(t, b.content, "Running normally", "http://127.0.0.1:2451")

	b.show(admin.Overview{Name: "Shelf", URLs: o.URLs[2:]}, nil)
	uitest.WantText(t, b.content, "Shelf Running normally Not shared · Apps on this computer use http://127.0.0.1:2451")
}

func TestStatusBarNamesLinkedComputer(t *testing.T) {
	h := screentest.New(t)
	link := h.Link(false)
	link.Report.Time = h.Now
	s := openWindow(t, h, Options{})
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "Laptop Running normally Connected to shelf")

	link.Report.Device = "Work laptop"
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "Work laptop Running normally")
}

func TestAddDeviceIsMainButtonOfTwoScreens(t *testing.T) {
	s := newFixture(t)
	for _, screen := range s.window.screens {
		s.window.showScreen(screen)
		got := strings.Contains(uitest.VisibleText(s.window.statusBar.content), "Add device…")
		if want := screen.Title() == overviewTitle || screen.Title() == devicesTitle; got != want {
			t.Errorf("%s offers Add device: %t, want %t", screen.Title(), got, want)
		}
	}
}

func TestStatusBarCountsIssues(t *testing.T) {
	s := newFixture(t)
	s.Post("notes", []byte("no CBOR"))
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "Running normally")

	s.Write("notes", make([]string, 101)...) // too many to go without a backup
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "1 issue needs attention")
	uitest.WantNoText(t, s.window.statusBar.content, "Details") // a button of Streams
	uitest.TapText(t, s.window.statusBar.content, "View issues")
	s.Reload()
	uitest.WantNoText(t, s.window.statusBar.content, "View issues") // the overview is already shown
	uitest.WantText(t, s.window.overview.Content(), "Your data has no backup.")
}

func TestDiskInDrawerNeedsNoAttention(t *testing.T) {
	s := newFixture(t)
	s.Reload()
	disk := &admin.AbsentDisk{Folder: "/media/usb"}
	s.window.facts.Protection = &admin.Protection{State: admin.ProtectionUnavailable, AbsentDisk: disk}
	s.window.updateIssues()
	uitest.WantText(t, s.window.statusBar.content, "Running normally")

	disk.Due = true
	s.window.updateIssues()
	uitest.WantText(t, s.window.statusBar.content, "1 issue needs attention")
}

func TestUnreachableRelay(t *testing.T) {
	s := newFixture(t)
	s.AddKey("Laptop")
	s.window.showScreen(s.window.overview)
	s.Reload()
	uitest.WantText(t, s.window.overview.Content(), "Online")
	uitest.WantText(t, s.window.statusBar.content, "Running normally")
	if err := s.Relay.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.Reload()
	s.window.updateIssues()
	uitest.WantText(t, s.window.statusBar.content, "Not reachable")
	uitest.WantNoText(t, s.window.overview.Content(), "Online")
}

func TestDevicesOfUnreachableRelay(t *testing.T) {
	s := newFixture(t)
	s.AddKey("Laptop")
	s.window.showScreen(s.window.devices)
	s.Reload()
	uitest.WantText(t, s.window.devices.Content(), "Laptop")

	owner := s.Env.Owner
	s.Env.Owner = stoppedRelay{owner}
	s.Reload()
	uitest.WantNoText(t, s.window.devices.Content(), "Laptop")
	uitest.WantText(t, s.window.devices.Content(), "as soon as the relay can be reached")

	s.Env.Owner = owner
	s.Reload()
	uitest.WantText(t, s.window.devices.Content(), "Laptop")
}

// stoppedRelay fails the first request of each load.
type stoppedRelay struct{ admin.Owner }

func (stoppedRelay) Overview(context.Context) (admin.Overview, error) {
	return admin.Overview{}, errors.New("it has stopped")
}

func (stoppedRelay) Keys(context.Context) ([]admin.Key, error) {
	return nil, errors.New("it has stopped")
}

type relayWithoutDeadLetters struct{ admin.Owner }

func (relayWithoutDeadLetters) DeadLetters(context.Context, uint64, int) ([]admin.DeadLetter, error) {
	return nil, errors.New("disk error")
}

type relayWithoutHooks struct{ admin.Owner }

func (relayWithoutHooks) ListHooks(context.Context) ([]admin.Hook, error) {
	return nil, errors.New("disk error")
}

type relayWithoutChannels struct{ admin.Owner }

func (relayWithoutChannels) Resources(context.Context) (admin.Resources, error) {
	return admin.Resources{}, errors.New("disk error")
}

// relayWithoutFetches cannot say which device is refused.
type relayWithoutFetches struct{ admin.Owner }

func (relayWithoutFetches) Fetches(context.Context, admin.StreamRef) ([]admin.Fetch, error) {
	return nil, errors.New("disk error")
}

func TestRunningNormallyNeedsEvidence(t *testing.T) {
	s := newFixture(t)
	owner := s.Env.Owner
	for _, failing := range []admin.Owner{
		relayWithoutFetches{owner}, relayWithoutDeadLetters{owner}, relayWithoutHooks{owner}, relayWithoutChannels{owner},
	} {
		s.Env.Owner = failing
		s.Reload()
		uitest.WantText(t, s.window.statusBar.content, "State unknown")
	}

	h := screentest.New(t)
	link := h.Link(false)
	s = openWindow(t, h, Options{})
	old := h.Now.Add(-time.Hour)
	for want, report := range map[string]admin.DeviceStatus{
		"State unknown Connected":                     {},
		"Laptop State unknown Connected":              {Time: h.Now, Admin: true, RefusesDevice: true},
		"State unknown since " + format.DateTime(old): {Time: old},
		"Running normally":                            {Time: h.Now},
	} {
		link.Report = report
		s.Reload()
		uitest.WantText(t, s.window.statusBar.content, want)
	}
}

func TestEveryScreenReloadsOnceAMinute(t *testing.T) {
	s := newFixture(t)
	for _, title := range []string{overviewTitle, refusalsTitle} {
		s.window.showTitle(title)
		s.Reload()
		for _, want := range []int{0, 1} {
			select {
			case <-s.window.reloadRequests:
			default:
			}

			s.Now = s.Now.Add(maxLoadAge / 2)
			s.window.refreshTimes()
			if got := len(s.window.reloadRequests); got != want {
				t.Errorf("%s: got %d reloads, want %d", title, got, want)
			}
		}
	}
}

func TestHeaderBadgeAndTrayCountAlike(t *testing.T) {
	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	s.window.showTitle(settingsTitle)
	s.Reload()
	s.window.inbox.Alerts = []admin.Alert{{Rule: "doorbell", Title: "Ding dong"}}
	for _, test := range []struct {
		code   admin.ProblemCode // of a further problem
		header string
		count  int
	}{
		{problem.BackupDiskAway, "Running normally", 0},
		{problem.NotAnnounced, "1 issue needs attention View issues", 1},
		{problem.BackupFailed, "2 issues need attention View issues", 2},
	} {
		s.window.facts.Overview.Problems = append(s.window.facts.Overview.Problems, problem.New(test.code, "", ""))
		s.window.updateIssues()
		uitest.WantText(t, s.window.statusBar.content, test.header)
		if badge := s.window.sidebar.items[overviewTitle].count; badge != test.count || len(desktop.issues) != test.count {
			t.Errorf("%s: the badge counts %d and the tray %d, want %d", test.code, badge, len(desktop.issues), test.count)
		}
	}
}
