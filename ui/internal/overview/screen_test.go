package overview

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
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
	if h.Env.Console != nil {
		st = streams.New(h.Env)
	}
	v := New(h.Env, st)
	s := screentest.Open(h, v)
	h.Show(h.Frame.Content(), func() {
		show, err := v.Load(t.Context())
		health := Health{Folders: h.Env.Folders, RecentRefusals: 2}
		if h.Env.Console != nil && v.env.Connected() {
			var overviewErr error
			health.Overview, overviewErr = h.Env.Console.Overview(t.Context())
			err = errors.Join(err, overviewErr)
		} else {
			health = Health{Folders: h.Env.Folders, Device: new(h.Env.Link.DeviceStatus())}
		}
		if err != nil {
			t.Fatal(err)
		}
		show()
		v.SetStatus(health, health.Issues())
	})
	s.Reload()
	return s
}

func TestEmptyCardsGiveTheNextStep(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	uitest.WantText(t, s.View.Content(), "Add one in Folders", "shelf this computer Online", "Use “Add device…”",
		"At home Never", "Choose a schedule in Backups.", "No streams yet.")
}

func TestActiveStreams(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	s.Write("calendar", "one")
	for range 3 {
		s.Write("notes", "one", "two")
	}
	s.Reload()
	uitest.WantText(t, s.View.active.content, "notes 6 3 just now calendar 1 1 just now", "2 refusals in the last 24 hours")
	uitest.WantNoText(t, s.View.storage.content, "Time until full")

	for _, label := range []string{"notes", "2 refusals in the last 24 hours", "Folders", "Devices", "Last backup"} {
		uitest.TapText(t, s.View.Content(), label)
	}
	want := []shell.Link{
		{To: shell.ToStream, Stream: console.StreamRef{Space: "default", Name: "notes"}},
		{To: shell.ToRefusals},
		{To: shell.ToSyncedFolders},
		{To: shell.ToDevices},
		{To: shell.ToBackups},
	}
	if diff := cmp.Diff(want, s.Links); diff != "" {
		t.Errorf("links (-want +got):\n%s", diff)
	}
}

func TestDevices(t *testing.T) {
	h := screentest.New(t)
	l := h.Link(true)
	l.Report = admin.DeviceStatus{Time: h.Now, KeyID: "self", Device: "Desktop", BackedUp: h.Now.Add(-time.Hour)}
	h.Env.Keys = []console.Key{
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

	// Out of reach, the administrator keeps the last figures and claims nobody is online.
	used := s.View.storage.note.Text
	l.Current.Status = console.LinkUnreachable
	s.Reload()
	uitest.WantNoText(t, card, "Online")
	uitest.WantText(t, s.View.Content(), "Not reachable", "Phone Last seen 1 h ago", used, "Newest 1 h ago", "has not reported since")
}

func TestWithoutAdministrator(t *testing.T) {
	h := screentest.New(t)
	l := h.Link(false)
	s := openOverview(t, h)
	content := s.View.Content()
	uitest.WantText(t, content, "Laptop this computer Online shelf relay Online", "has not reported", "need an administrator")
	uitest.WantNoText(t, content, "healthy")
	uitest.WantNoText(t, content, "stream")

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

func TestAllCardsFit(t *testing.T) {
	h := screentest.New(t)
	source := &screentest.FakeFolders{}
	for i := range 9 {
		source.Folders = append(source.Folders, console.Folder{Dir: fmt.Sprint("/folder ", i), State: console.FolderUpToDate})
		h.Write(fmt.Sprint("notes-", i), "one")
	}
	h.Env.Folders = source
	s := openOverview(t, h)
	v := s.View
	var alert console.Alert
	alert.Space = "default"
	alert.Rule = "job"
	alert.Text = "No report since Thursday."
	v.SetStatus(v.health, Inbox{Alerts: []console.Alert{alert}}.issues())
	uitest.WantText(t, v.Content(), "folder 4 Up to date", "4 more", "View rule")
	if need, have := v.cards.MinSize().Height, v.Content().Size().Height; need > have {
		t.Errorf("the cards need a height of %v, but have %v", need, have)
	}
	if width := s.Frame.Content().MinSize().Width; width > 800 {
		t.Errorf("minimum width = %v, want at most 800", width)
	}
}

func TestUnchangedRowsAreNotRedrawn(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "one")
	s := openOverview(t, h)
	cells := func() (first []*string) {
		for _, c := range []*card{s.View.devices, s.View.backup, s.View.active} {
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

// manyStreams is a relay with ten pages of streams.
type manyStreams struct {
	admin.Owner
	listings int
}

func (m *manyStreams) Streams(_ context.Context, after console.StreamRef, limit int) (page []console.Stream, _ error) {
	if after.Name == "" {
		m.listings++
	}
	for i := 0; i < 10_000 && len(page) < limit; i++ {
		if name := fmt.Sprintf("%05d", i); name > after.Name {
			page = append(page, console.Stream{StreamRef: console.StreamRef{Name: name}})
		}
	}
	return page, nil
}

func TestManyStreamsAreListedRarely(t *testing.T) {
	h := screentest.New(t)
	relay := &manyStreams{Owner: h.Env.Console}
	h.Env.Console = relay
	s := openOverview(t, h)
	for range 30 {
		s.Now = s.Now.Add(time.Second)
		s.Reload()
	}
	if relay.listings != 2 {
		t.Errorf("got %d listings in 30 seconds, want 2", relay.listings)
	}
}

func TestReloadsOnceAMinute(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	for range 12 {
		s.Now = s.Now.Add(10 * time.Second)
		s.View.RefreshTimes()
	}
	if s.Reloads != 2 {
		t.Errorf("got %d reloads in two minutes, want 2", s.Reloads)
	}
}
