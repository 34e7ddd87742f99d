package ui

import (
	"context"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/ruleeditor"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

const (
	longName   = "a-name-that-is-as-long-as-a-name-may-be-which-is-64-characters.0"
	longDevice = "The laptop in the study on the second floor"
	relayName  = "Hearth on desktop"
	longIPv6   = "2001:db8:1111:2222:3333:4444:5555:6666"
	lanAddress = "192.168.178.120:2451"
)

// smallWindow is the size that every screen must fit.
var smallWindow = fyne.NewSize(680, minWindowHeight)

// sharedRelay is a relay that has an address on the home network.
type sharedRelay struct{ admin.Owner }

func (r sharedRelay) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := r.Owner.Overview(ctx)
	o.Name = relayName
	o.Shared = true
	o.URLs = []string{"http://127.0.0.1:2451", "https://" + lanAddress}
	return o, err
}

// newBusyHarness returns a relay with streams, refusals, devices and a folder, all with long names.
func newBusyHarness(t *testing.T) *screentest.Harness {
	h := screentest.New(t)
	h.Env.Owner = sharedRelay{h.Env.Owner}
	h.Env.ConnectToRelay = func() {}
	h.Env.Disconnect = func() {}
	h.Env.Restore = func(string) {}
	h.Values = screentest.DefaultSettings
	h.Values.Share.Value = true
	h.Values.Folder.Value = "/data/" + longName
	h.Values.Name = admin.Value[string]{Value: longName, Origin: admin.OriginFlag}
	h.LogLines = []admin.LogLine{{Text: strings.Repeat(longName, 3)}}
	h.Values.BackupFolder.Value = "/backups/" + longName
	h.Network = admin.Neighbourhood{
		Announced: []admin.Announcement{{Interface: "eth0", Addresses: []string{"192.0.2.20", longIPv6}, Instance: longName}},
		Found:     []admin.FoundRelay{{Name: longName, Host: longName + ".local", URLs: []string{"https://[" + longIPv6 + "]:2451"}, SeenAt: h.Now}},
	}

	folders := screentest.NewFakeFolders(computer.Folder{Dir: "/" + longName, State: computer.FolderUpToDate, Conflicts: []computer.Conflict{{Copy: computer.FileVersion{Path: longName + ".md"}}}})
	edits := computer.Edits{Dir: longName, Deleted: 1, Files: []computer.Edit{{Path: longName + "/a.jpg", Action: computer.Deleted, Size: 3e6, Version: 4}}}
	folders.Timeline = []computer.FolderChange{{Number: 1, Time: h.Now, Computer: longDevice, Edits: edits}}
	folders.OnRelay = []computer.RelayFolder{{Name: longName, Stream: longName, Size: 3e9}}
	h.Env.Folders = folders

	h.Write(longName, `{"room":"attic","celsius":21.5}`)
	h.Publish(`{"type":"thermometer.reading","celsius":21}`)
	h.WriteEncrypted("diary", "correct horse", "dear diary")
	h.Key = h.AddKey(longDevice).Secret
	h.Fetch(longName)
	h.Write(longName, `{"room":"cellar","celsius":12}`)
	h.Publish(`{"type":"thermometer.reading","celsius":22}`)
	h.Post(longName, []byte("no CBOR"))
	return h
}

// fits checks the current view in the smallest window, and in the smallest with a full sidebar.
func (s *fixture) fits(view string) {
	s.T.Helper()
	s.Reload()
	s.fitsSize(view, smallWindow.AddWidthHeight(sidebarWidth-railWidth, 0))
	s.fitsSize(view, smallWindow)
}

func (s *fixture) fitsSize(view string, size fyne.Size) {
	s.T.Helper()
	s.Frame.Resize(size)
	for _, fault := range uitest.Overlaps(s.window.content, size) {
		s.T.Errorf("%s at %v: %s", view, size.Width, fault)
	}
	if need := s.window.content.MinSize(); need.Max(size) != size {
		s.T.Errorf("%s at %v needs %v", view, size.Width, need)
	}
}

// tap taps a control of the current screen, and checks the view that it opens.
func (s *fixture) tap(label string) {
	s.T.Helper()
	uitest.TapText(s.T, s.window.slot, label)
	s.fits(s.window.currentScreen().Title() + ", " + label)
}

// selectRow selects the first row of list i of the current screen, and checks the view.
func (s *fixture) selectRow(view string, i int) {
	s.T.Helper()
	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.slot)[i].Select(0)
	s.fits(view)
}

// visitScreens checks each screen, and each tab of Settings.
func (s *fixture) visitScreens() {
	s.T.Helper()
	for _, screen := range s.window.screens {
		s.window.showScreen(screen)
		s.fits(screen.Title())
	}

	tabs := []string{settings.GeneralTab}
	if s.Env.Owner != nil {
		tabs = append(tabs, settings.NetworkTab, settings.AlertsTab, settings.AdvancedTab, settings.LogTab)
	}
	for _, tab := range tabs {
		s.tap(tab)
	}
}

func TestScreensFitSmallWindow(t *testing.T) {
	t.Run("empty", func(t *testing.T) { newFixture(t).visitScreens() })
	t.Run("relay", func(t *testing.T) { openWindow(t, newBusyHarness(t), Options{}).visitScreens() })

	for name, administrator := range map[string]bool{"administrator": true, "linked": false} {
		t.Run(name, func(t *testing.T) {
			h := newBusyHarness(t)
			link := h.Link(administrator)
			link.Current.Relay = longName
			link.Current.Device = longDevice
			link.Report = admin.DeviceStatus{Time: h.Now, Problems: []string{"The last backup failed."}}
			s := openWindow(t, h, Options{})
			s.visitScreens()

			link.Current.Status = computer.LinkUnreachable
			link.Current.Message = "no answer at " + lanAddress
			s.visitScreens()
		})
	}
}

func TestStreamsFitSmallWindow(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	s.Reload()
	for _, stream := range slices.Clone(s.window.streams.All) {
		s.window.streams.Open(stream.StreamRef, 0)
		s.fits(stream.Name)
		s.window.streams.Open(stream.StreamRef, 1)
		s.fits("an entry of " + stream.Name)
		s.tap("Details")
		s.tap("Hide details")
	}
	s.tap("Activity")
}

// The stream "house" has all six menus.
func TestStreamMenusFitEachWidth(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	s.window.streams.Open(admin.StreamRef{Space: "default", Name: "house"}, 0)
	s.Reload()
	uitest.WantText(t, s.window.slot, "All time", "All types", "All writers", "Chart", "Group by", "Columns")

	for _, period := range []string{"All time", "Today", "Last 7 days"} {
		uitest.FindAll[*widgets.DropDown](s.window.slot)[0].SetSelected(period)
		s.Drain()
		for size := smallWindow; size.Width < 1000; size.Width += 20 {
			s.fitsSize(period, size)
		}
	}
}

func TestGroupsFitSmallWindow(t *testing.T) {
	h := newBusyHarness(t)
	for room := range strings.FieldsSeq("a b c d e f g h i j") {
		h.Publish(`{"type":"thermometer.reading","` + longName + `":"` + room + longName + `","celsius":20}`)
	}
	s := openWindow(t, h, Options{})
	s.window.streams.Open(admin.StreamRef{Space: "default", Name: "house"}, 0)
	s.Reload()

	for _, choice := range [][2]string{{"All time", "Last 7 days"}, {"Chart", "celsius"}, {"Group by", "By " + longName}} {
		uitest.TapText(t, s.window.slot, choice[0])
		s.TapMenu(choice[1])
		s.fits(choice[1])
	}
	uitest.WantText(t, s.window.slot, "3 other values are not drawn", "10 values of")
}

func TestBackupsFitSmallWindow(t *testing.T) {
	h := newBusyHarness(t)
	h.ApplyBackupSettings(t.TempDir())
	h.Env.Folders = syncDocuments(t, h)
	s := openWindow(t, h, Options{})
	s.window.showTitle(backupsTitle)
	s.Reload()
	uitest.TapText(t, s.window.content, "Set up backups…")
	s.Drain()
	s.TapDialog("Choose…")
	s.Submit(t.TempDir())
	s.TapDialog("New…")
	s.Submit(t.TempDir() + "/recovery.txt")
	s.fits("the set-up")
	s.TapDialog("Back up now")
	s.fits("the first backup")
	s.TapDialog("Done")

	s.Reload()
	uitest.TapText(t, s.window.content, "Back up now")
	s.Drain()
	s.fits("a backup")
	uitest.WantText(t, s.window.slot, "Last backup: just now")
	s.tap("Backup settings")
}

func TestAlertSettingsFitSmallWindow(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	s.window.navigate(shell.Link{To: shell.ToSettings, Tab: settings.AlertsTab})
	s.Reload()
	uitest.TapText(t, s.window.slot, "Other channel…")
	fields := uitest.FindAll[*widgets.Entry](s.Dialog())
	fields[0].SetText(longName[:40])
	fields[1].SetText("https://[" + longIPv6 + "]")
	fields[2].SetText("alerts")
	s.TapDialog("Save")
	s.fits("a channel")
	uitest.WantText(t, s.window.slot, longName[:8])
}

func TestWelcomeFitsSmallWindow(t *testing.T) {
	h := screentest.New(t)
	m, reload := newModes(h, &screentest.FakeLink{Local: h.Env.Owner})
	h.Show(m.main.content, reload)
	s := &fixture{h, m.main}
	s.fits("the welcome")
	uitest.WantText(t, s.window.content, "Welcome to Hearth")
}

func TestFolderHistoryFitsSmallWindow(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	s.window.showTitle(foldersTitle)
	s.Reload()
	s.tap("History")
}

func TestAutomationsFitSmallWindow(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	s.window.showTitle(automationsTitle)
	s.Reload()
	s.SaveRule(`{"name": "` + longName + `", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}},
		"then": {"action": "publish", "params": {"event": {"type": "ring", "message": "{{event.door}} rings"}}}, "retry": {"max_attempts": 1}}`)
	s.Publish(`{"type":"bell"}`)
	s.WaitFor("a dead letter", func() bool { return len(s.window.facts.DeadLetters) > 0 })
	s.fits("a rule")
	s.selectRow("a run of a rule", 1)
	s.tap("Runs")
	s.selectRow("a run", 0)
	s.window.automations.ShowDeadLetters()
	s.selectRow("a dead letter", 0)
	s.window.automations.SetCounts(format.MaxCount+1, format.MaxCount+1)
	s.fitsSize("large counts", smallWindow)

	s.tap("Schedules")
	s.tap("New schedule…")
	s.tap("Save")
	s.tap("Hooks")
	s.tap("New hook…")
	uitest.FindAll[*widgets.Entry](s.Dialog())[0].SetText(longName[:40])
	s.TapDialog("Create hook")
	widgets.CloseTopDialog(s.Canvas)
	s.fits("a hook")

	uitest.TapText(t, s.window.content, "New rule…")
	s.fits("a new rule")
	for _, template := range ruleeditor.Templates {
		uitest.TapText(t, s.window.slot, "Templates")
		s.TapMenu(template.Title)
		s.fits(template.Title)
	}
	s.SetSource(`{"name": "` + longName + `"}`)
	s.fits("a rule as text")
}

func TestSmallWindowNamesTheRelay(t *testing.T) {
	s := openWindow(t, newBusyHarness(t), Options{})
	s.fits("Streams")
	uitest.WantText(t, s.window.statusBar.content, relayName, "1 issue needs attention")
	uitest.WantText(t, s.window.sidebar.content, "Overview", "Automations", "Settings")
}

func TestEncryptedStreamWithAllButtonsFits(t *testing.T) {
	h := screentest.New(t)
	h.WriteEncrypted("diary", "correct horse", "dear diary")
	s := openWindow(t, h, Options{})
	s.window.showTitle(streamsTitle)
	s.Reload()
	s.window.streams.FilterField().TypedRune('a')
	uitest.WantText(t, s.window.slot, "Reset view", "Unlock…")
	s.fits("a locked stream")
	s.tap("Details")
}

func TestFoldedListLeavesRowsBelowAChart(t *testing.T) {
	h := screentest.New(t)
	h.Env.Owner = sharedRelay{h.Env.Owner}
	for _, letter := range "abcdefghij" {
		h.Publish(`{"type":"` + strings.Repeat(string(letter), 40) + `","celsius":21}`)
	}
	h.Env.State.Views.ListFolded = true
	s := openWindow(t, h, Options{})
	s.window.showTitle(streamsTitle)
	s.Reload()
	for menu, choice := range map[string]string{"Group by": "By type", "Chart": "celsius", "All time": "Last 7 days"} {
		uitest.TapText(t, s.window.slot, menu)
		s.TapMenu(choice)
	}
	s.tap("Pause")

	s.fitsSize("a grouped chart", fyne.NewSize(680, 620))
	uitest.WantText(t, s.window.slot, "2 other values are not drawn")
	if lists := uitest.FindAll[*widgets.RowList](s.window.slot); len(lists) != 1 || lists[0].Size().Height < 3*(lists[0].Height+1) {
		t.Errorf("the first of %d lists has the size %v", len(lists), lists[0].Size())
	}
}

func TestOpenEntryLeavesThreeRowsInTheSmallestWindow(t *testing.T) {
	h := newBusyHarness(t)
	h.Publish(screentest.NumberedEvents("door", 10)...)
	s := openWindow(t, h, Options{})
	s.window.streams.Open(admin.StreamRef{Space: "default", Name: "house"}, 5)
	s.fits("an entry")

	for _, banner := range []string{"", "Cannot load the streams."} {
		s.window.showError(banner)
		s.fitsSize("an entry", s.window.content.MinSize())
		log := uitest.FindAll[*widgets.RowList](s.window.slot)[1]
		if rows := log.Size().Height / (log.Height + 1); rows < 3 {
			t.Errorf("below the banner %q, the log has %v rows", banner, rows)
		}
	}
}

func TestSettingsFillTheWidth(t *testing.T) {
	s := newFixture(t)
	for _, tab := range []string{settings.GeneralTab, settings.NetworkTab, settings.AlertsTab, settings.AdvancedTab} {
		s.window.navigate(shell.Link{To: shell.ToSettings, Tab: tab})
		s.Reload()
		uitest.WantText(t, s.window.content, tab) // lays the page out
		card := uitest.FindAll[*widgets.Panel](s.window.slot)[0]
		if got, want := card.Size().Width, s.window.slot.Size().Width; got < want-style.Gap {
			t.Errorf("%s: the card has %v of %v", tab, got, want)
		}
	}
}
