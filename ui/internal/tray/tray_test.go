package tray

import (
	"slices"
	"strconv"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// fakeTray records tray updates.
type fakeTray struct {
	menus, icons int
	icon         fyne.Resource
}

func (p *fakeTray) SetSystemTrayMenu(*fyne.Menu)         { p.menus++ }
func (p *fakeTray) SetSystemTrayIcon(icon fyne.Resource) { p.icons++; p.icon = icon }
func (p *fakeTray) SetSystemTrayWindow(fyne.Window)      {}

// The icon and menu follow the relay's status and are set only on a change.
func TestTrayMenu(t *testing.T) {
	test.NewTempApp(t)
	host := &fakeTray{}
	var calls []string
	tr := New(host, Actions{
		Show:      func() { calls = append(calls, "show") },
		ShowIssue: func(i int) { calls = append(calls, strconv.Itoa(i)) },
		Share:     func(on bool) { calls = append(calls, map[bool]string{true: "open", false: "close"}[on]) },
		Quit:      func() { calls = append(calls, "quit") },
	}, false)
	o := admin.Overview{Name: "Shelf", URLs: []string{"http://127.0.0.1:2451"}}
	const copyLocal = "Copy 127.0.0.1:2451"
	open := func() {
		o.Open = true
		o.URLs = []string{"http://192.168.1.20:2451", "http://127.0.0.1:2451"}
	}
	icons := map[string]bool{}
	for _, step := range []struct {
		change func()
		fixed  bool
		labels []string
	}{
		{func() {}, false, []string{"Shelf: this computer only", "Open Hearth", "Copy 127.0.0.1:2451", "Share on this network", "Quit Hearth"}},
		{open, false, []string{"Shelf: open to this network", "Open Hearth", copyLocal, "Turn off network access", "Quit Hearth"}},
		{func() { tr.UpdateIssues([]string{"a"}, false, true) }, false, []string{"Shelf: open to this network", "a", "View alerts", "Open Hearth", copyLocal, "Turn off network access", "Quit Hearth"}},
		{func() { tr.UpdateIssues([]string{"a"}, true, false) }, true, []string{"Shelf: open to this network", "a", "Open Hearth", copyLocal, "Turn off network access", "Quit Hearth"}},
		{func() { tr.UpdateIssues([]string{"a", "b", "c", "d", "e"}, true, false) }, true, []string{"Shelf: open to this network", "a", "b", "c", "2 more issues", "Open Hearth", copyLocal, "Turn off network access", "Quit Hearth"}},
		{func() { o.URLs, o.Open = nil, false; tr.UpdateIssues(nil, false, false) }, false, []string{"Shelf: this computer only", "Open Hearth", "Copy address", "Share on this network", "Quit Hearth"}},
	} {
		step.change()
		tr.Update(o, step.fixed)
		menus, drawn := host.menus, host.icons
		tr.Update(o, step.fixed)
		if host.menus != menus || host.icons != drawn {
			t.Error("the tray was updated without a change")
		}
		icons[host.icon.Name()] = true
		var labels []string
		for _, item := range tr.menu.Items {
			if item.IsSeparator {
				continue
			}
			labels = append(labels, item.Label)
			if network := item.Label == "Turn off network access" || item.Label == "Share on this network"; network && item.Disabled != step.fixed {
				t.Errorf("%q disabled: %t", item.Label, item.Disabled)
			}
			if item.Action != nil && !item.Disabled {
				item.Action()
			}
			if got := fyne.CurrentApp().Clipboard().Content(); item.Label == copyLocal && got != "http://127.0.0.1:2451" {
				t.Errorf("%q copied %q", item.Label, got)
			}
		}
		if !slices.Equal(labels, step.labels) {
			t.Errorf("menu = %q", labels)
		}
	}
	if len(icons) != 3 {
		t.Errorf("icons = %v, want 3", icons)
	}
	if got := fyne.CurrentApp().Clipboard().Content(); got != "http://127.0.0.1:2451" {
		t.Errorf("copied %q", got)
	}
	if want := []string{"show", "open", "quit", "show", "close", "quit", "0", "-1", "show", "close", "quit", "0", "show", "quit", "0", "1", "2", "-1", "show", "quit", "show", "open", "quit"}; !slices.Equal(slices.Compact(calls), want) {
		t.Errorf("actions = %q", calls)
	}
	tr.ShowUnreachable()
	if tr.menu.Items[0].Label != "Shelf: needs attention" {
		t.Errorf("status of an unreachable relay = %q", tr.menu.Items[0].Label)
	}
}

func TestSharedNeedsAddressAndAnnouncement(t *testing.T) {
	for _, code := range []admin.ProblemCode{problem.NoLANAddress, problem.NotAnnounced} {
		if got := statusOf(admin.Overview{Shared: true, Problems: problem.List{{Code: code}}}); got != statusHardToFind {
			t.Errorf("%s: the tray says %q", code, got)
		}
	}
}

func TestTrayQuitInServiceMode(t *testing.T) {
	tr := New(new(fakeTray), Actions{}, true)
	if quit := tr.menu.Items[len(tr.menu.Items)-1]; quit.Label != "Quit (relay keeps running)" || !quit.IsQuit {
		t.Errorf("last item = %+v, want a quit item that mentions the relay", quit)
	}
}

func TestTrayPauseItems(t *testing.T) {
	test.NewTempApp(t)
	var got []string
	tr := New(new(fakeTray), Actions{PauseFolders: func(pause bool) { got = append(got, strconv.FormatBool(pause)) }}, false)
	for folders, want := range map[Folders][]string{
		{}:                              nil,
		{Summary: "a"}:                  {"Pause all folders"}, // disabled
		{Summary: "a", CanPause: true}:  {"Pause all folders", "true"},
		{Summary: "a", CanResume: true}: {"Resume folders", "false"},
		{Summary: "a", CanPause: true, CanResume: true}: {"Pause all folders", "true", "Resume folders", "false"},
	} {
		got = nil
		tr.UpdateFolders(folders)
		for _, item := range tr.pauseItems() {
			got = append(got, item.Label)
			if !item.Disabled {
				item.Action()
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%+v: got %q, want %q", folders, got, want)
		}
	}
}
