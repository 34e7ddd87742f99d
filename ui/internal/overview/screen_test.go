package overview

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// openOverview shows the screen and reloads it as the main window does.
func openOverview(t *testing.T, h *screentest.Harness) *screentest.Fixture[*Screen] {
	t.Helper()
	if h.Env.Folders == nil {
		h.Env.Folders = &screentest.FakeFolders{}
	}
	var st *streams.Screen
	if h.Env.Owner != nil {
		st = streams.New(h.Env)
	}
	v := New(h.Env, st)
	s := screentest.Open(h, v)
	h.Show(h.Frame.Content(), func() {
		h.Load(v)
		health := Health{Folders: h.Env.Folders}
		if h.Env.Owner != nil && v.env.Connected() {
			var overviewErr, refusalsErr error
			health.Overview, overviewErr = h.Env.Owner.Overview(t.Context())
			health.Refusals, refusalsErr = h.Env.Owner.Refusals(t.Context())
			if err := errors.Join(overviewErr, refusalsErr); err != nil {
				t.Fatal(err)
			}
		} else {
			health = Health{Folders: h.Env.Folders, Refusals: v.health.Refusals, Device: new(h.Env.Link.DeviceStatus())}
		}
		v.SetStatus(health, health.Issues())
	})
	s.Reload()
	return s
}

func TestEmptyRelay(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	v := s.View
	uitest.WantText(t, v.Content(), "Last backup No backup yet")
	for _, empty := range []string{"Streams", "Latest refusals", "Folders", "Devices"} {
		uitest.WantNoText(t, v.Content(), empty)
	}
	wantOneLine(t, v.storage, v.backup)

	dialogs := 0
	s.Env.AddDevice = func() { dialogs++ }
	for _, label := range []string{"Add a device", "Sync a folder", "Connect an app", "Last backup"} {
		uitest.TapText(t, v.Content(), label)
	}
	want := []shell.Link{
		{To: shell.AddFolder},
		{To: shell.ToStreams},
		{To: shell.ToBackups},
	}
	if diff := cmp.Diff(want, s.Links); diff != "" || dialogs != 1 {
		t.Errorf("Add device opened %d times; links (-want +got):\n%s", dialogs, diff)
	}

	s.Env.Keys = []admin.Key{{ID: "1", Name: "Tablet"}}
	s.Reload()
	uitest.WantText(t, v.Content(), "Next steps")
	uitest.WantNoText(t, v.Content(), "Add a device")

	s.Write("notes", "one")
	s.Reload()
	wantOneLine(t, v.storage, v.backup)
	uitest.WantText(t, v.Content(), "shelf this computer Online Tablet")
	uitest.WantNoText(t, v.Content(), "Next steps")
}

func wantOneLine(t *testing.T, cards ...*card) {
	t.Helper()
	for _, c := range cards {
		if height := c.content.Size().Height; height == 0 || height >= 2*style.DenseRowHeight {
			t.Errorf("%q has a height of %v", uitest.VisibleText(c.content), height)
		}
	}
}

func TestStorageShowsItsBarWithFolders(t *testing.T) {
	h := screentest.New(t)
	source := screentest.NewFakeFolders(computer.Folder{Dir: "/photos", State: computer.FolderUpToDate})
	source.Folders[0].Current = 5000
	h.Env.Folders = source
	s := openOverview(t, h)
	uitest.WantText(t, s.View.storage.content, "Current files 5.0 kB")
	uitest.WantNoText(t, s.View.storage.content, "Time until full")
}

func TestDevices(t *testing.T) {
	h := screentest.New(t)
	h.Post("notes", []byte("no CBOR"))
	l := h.Link(true)
	l.Report = admin.DeviceStatus{Time: h.Now, KeyID: "self", Device: "Desktop", BackedUp: h.Now.Add(-time.Hour)}
	h.Env.Keys = []admin.Key{
		{ID: "1", Name: "Tablet"},
		{ID: "2", Name: "Work laptop", LastSeen: h.Now.Add(-2 * time.Hour)},
		{ID: "3", Name: "Stolen", LastSeen: h.Now, Revoked: h.Now},
		{ID: "4", Name: "Phone", LastSeen: h.Now.Add(-time.Hour), Waiting: 1},
		{ID: "self", Name: "Desktop", LastSeen: h.Now},
	}
	s := openOverview(t, h)
	card := s.View.devices.content
	uitest.WantText(t, card, "Desktop this computer Online shelf relay Online and healthy Phone Online Work laptop Last seen 2 h ago Tablet Never connected")
	uitest.WantNoText(t, card, "more")

	// The report omits some problems that an administrator sees.
	troubled := s.View.health
	troubled.Overview.Problems = problem.List{problem.New(problem.TimeZone, "", "")}
	s.View.SetStatus(troubled, nil)
	uitest.WantText(t, card, "relay Needs attention")
	s.Reload()

	// On the first day, a missing backup needs no attention here either.
	l.Report.Problems = []string{"Any words."}
	l.Report.Codes = []admin.ProblemCode{problem.NoBackup}
	health := s.View.health
	for onTrial, want := range map[bool]string{true: "relay Online Phone", false: "relay Needs attention"} {
		health.OnTrial = onTrial
		s.View.SetStatus(health, nil)
		uitest.WantText(t, card, want)
	}

	// Out of reach, the administrator keeps the last figures and claims nobody is online.
	used := s.View.storage.note.Text
	l.Current.Status = computer.LinkUnreachable
	s.Reload()
	uitest.WantNoText(t, card, "Online")
	uitest.WantText(t, s.View.Content(), "Not reachable", "Phone Last seen 1 h ago", used, "Newest 1 h ago", "has not reported since", "bad_request")
	uitest.WantNoText(t, s.View.Content(), "Next steps")
}

func TestWithoutAdministrator(t *testing.T) {
	h := screentest.New(t)
	l := h.Link(false)
	s := openOverview(t, h)
	content := s.View.Content()
	uitest.WantText(t, content, "Laptop this computer Online shelf relay Online", "has not reported")
	uitest.WantNoText(t, content, "healthy")
	for _, unwanted := range []string{"stream", "Streams", "refusals", "Next steps", "Storage"} {
		uitest.WantNoText(t, content, unwanted)
	}

	l.Report = admin.DeviceStatus{Time: s.Now, BackedUp: s.Now.Add(-3 * time.Hour)}
	s.Reload()
	uitest.WantText(t, content, "Online and healthy", "Newest 3 h ago")
	uitest.WantNoText(t, content, "has not reported")

	l.Report.Problems = []string{"The last backup failed."}
	s.Reload()
	uitest.WantText(t, content, "The last backup failed. Ask an administrator", "Needs attention")

	s.Now = s.Now.Add(25 * time.Hour)
	s.View.RefreshTimes()
	uitest.WantText(t, content, "The relay has not reported since "+l.Report.Time.Local().Format("2006-01-02 15:04"))
}

// A desktop's panel and the title bar leave a window about 690 of 768 pixels.
func TestStreamsAndRefusalsAreAboveTheFold(t *testing.T) {
	h := screentest.New(t)
	source := &screentest.FakeFolders{}
	for i := range 9 {
		source.Folders = append(source.Folders, computer.Folder{Dir: fmt.Sprint("/folder ", i), State: computer.FolderUpToDate})
		h.Write(fmt.Sprint("notes-", i), "one")
		h.Post(fmt.Sprint("notes-", i), []byte("no CBOR"))
	}
	h.Env.Folders = source
	s := openOverview(t, h)
	s.Frame.Resize(fyne.NewSize(1366, 690))

	v := s.View
	var alert admin.Alert
	alert.Space = "default"
	alert.Rule = "job"
	alert.Text = "No report since Thursday."
	health := v.health
	health.Protection = &admin.Protection{State: admin.ProtectionNoBackup}
	health.Overview.Open = true
	health.DeadLetters = make([]admin.DeadLetter, 1)
	health.Inbox.Alerts = []admin.Alert{alert}
	list := health.Issues()
	if len(list) < 4 {
		t.Fatalf("issues = %+v, want four", list)
	}
	v.SetStatus(health, list[:4])

	uitest.WantText(t, v.Content(), "folder 4 Up to date", "Streams 4 more", "Latest refusals 4 more", "Folders 4 more", "View rule")
	if need, have := v.relayRow.Position().Y+v.relayRow.Size().Height, v.Content().Size().Height; need > have {
		t.Errorf("the streams and refusals end at %v, below %v", need, have)
	}
	if width := s.Frame.Content().MinSize().Width; width > 800 {
		t.Errorf("minimum width = %v, want at most 800", width)
	}
}

func TestUnchangedRowsAreNotRedrawn(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "one")
	h.Post("notes", []byte("no CBOR"))
	h.Env.Keys = []admin.Key{{ID: "1", Name: "Tablet"}}
	s := openOverview(t, h)
	cells := func() (first []*string) {
		for _, c := range []*card{s.View.heads, s.View.refusals, s.View.devices} {
			first = append(first, &c.rows[0].State.Cells[0]) // Row.Set replaces the slice
		}
		return first
	}

	before := cells()
	s.Reload()
	s.View.RefreshTimes()
	if !slices.Equal(before, cells()) {
		t.Error("a row was redrawn")
	}
}

func TestStorageBar(t *testing.T) {
	uitest.UseApp()
	b := newStorageBar()
	for used, want := range map[uint64][]float32{1000: {50, 25, 0, 25}, 600: {100 * 500 / 750., 100 * 250 / 750., 0, 0}} {
		b.show(used, 500, 250, 0)
		b.bar.Resize(fyne.NewSize(100, 10))
		var got []float32
		for _, segment := range b.bar.Objects {
			got = append(got, segment.Size().Width)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%d bytes used: widths = %v, want %v", used, got, want)
		}
	}
}

func TestPhoneIsADevice(t *testing.T) {
	h := screentest.New(t)
	h.ServePhones().Added = []computer.Phone{{Name: "Tablet"}}
	uitest.WantText(t, openOverview(t, h).View.Content(), "Tablet", "Never connected")
}
