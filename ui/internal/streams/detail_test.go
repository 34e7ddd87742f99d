package streams

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// openDetail shows the first stream in detail.
func openDetail(s *screentest.Fixture[*Screen]) *detail {
	s.T.Helper()
	s.Reload()
	s.View.list.Select(0)
	s.Drain()
	return s.View.detail
}

// A folder's stream has the folder's name. The details add the name that commands need.
func TestNameInPunycode(t *testing.T) {
	const raw = "xn--d1acoigc6ae0f"
	s := newFixture(t)
	s.Write(raw, "one")
	d := openDetail(s)
	test.Tap(d.details)
	uitest.WantText(t, d.content, "Документы", raw)
	for _, query := range []string{"докум", raw} {
		if got := filterAndSort(s.View.All, query, widgets.SortOrder{}); len(got) != 1 {
			t.Errorf("%q finds %q", query, streamNames(got))
		}
	}
	if got := lastAction(admin.Device{Action: admin.ActionWrite, Stream: raw}); got != "wrote to Документы" {
		t.Errorf("last action: %q", got)
	}
}

// The detail pane switches between events and entries with the stream's kind.
func TestEventsAreListed(t *testing.T) {
	s := newFixture(t)
	s.Publish(`{"type":"door.opened","door":"front"}`, `{"type":"service.error","service":"auth","message":"token check failed"}`)
	s.Write("notes", "one")
	d := openDetail(s)
	test.Tap(d.details)
	uitest.WantText(t, d.content, "house", "events", "service.error", "service auth", "door front")
	uitest.WantNoText(t, d.content, "Epoch")
	uitest.WantNoText(t, d.content, "Writer") // both events have the same writer
	s.View.list.Select(1)
	s.Drain()
	uitest.WantText(t, d.content, "notes", "entries", "Epoch 1 for all entries", "3 B")
	uitest.WantNoText(t, d.content, "door.opened")
	s.View.list.Select(0)
	s.Drain()
	uitest.WantText(t, d.content, "door.opened")
}

// The detail pane passes new events and Esc on to the event list.
func TestEventsInDetail(t *testing.T) {
	s := newFixture(t)
	s.Publish(`{"type":"first"}`)
	d := openDetail(s)
	s.Publish(`{"type":"second"}`)
	s.Reload()
	uitest.TapText(t, d.content, "second")
	s.Drain()
	uitest.TapText(t, d.content, "All types")
	s.View.Escape()
	if s.Canvas.Overlays().Top() != nil {
		t.Error("the first Esc must close only the menu")
	}
	uitest.WantText(t, d.content, "Event 2")
	s.View.Escape()
	uitest.WantNoText(t, d.content, "Event 2")
}

func TestEventsFitASmallWindow(t *testing.T) {
	s := newFixture(t)
	s.Publish(`{"type":"` + strings.Repeat("long", 30) + `","message":"` + strings.Repeat("word", 100) + `"}`)
	d := openDetail(s)
	list := logOf(d)
	uitest.FindAll[*widgets.Entry](d.content)[0].SetText("word")
	list.Select(0) // no results yet, so nothing is selected
	s.Drain()
	list.Select(0)
	s.Drain()
	for _, title := range []string{"Event", "Envelope", "Chain"} {
		uitest.TapText(t, d.content, title)
		if got := s.Frame.Content().MinSize(); got.Width > 800 || got.Height > 600 {
			t.Errorf("tab %s: minimum size %v exceeds 800x600", title, got)
		}
	}
}

// Selecting another stream clears the result.
func TestVerifyStream(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one", "two")
	s.Write("tasks", "three")
	s.Reload()
	s.View.Open(admin.StreamRef{Space: "default", Name: "notes"}, 0)
	s.Reload()
	d := s.View.detail
	choose(s, d.content, "Verify")
	uitest.WantText(t, d.content, "Verified 2 entries. No errors found. Checked 20")
	s.View.Open(admin.StreamRef{Space: "default", Name: "tasks"}, 0)
	s.Reload()
	uitest.WantNoText(t, d.content, "Verified")

	s.Env.Owner = screentest.FakeVerify{Owner: s.Env.Owner, Func: func(context.Context, admin.StreamRef, func(done, total uint64)) (admin.Verification, error) {
		return admin.Verification{}, errors.New("the disk is gone")
	}}
	choose(s, d.content, "Verify")
	uitest.WantText(t, d.content, "Cannot verify: the disk is gone.")
}

func TestEpochs(t *testing.T) {
	s := newFixture(t)
	for epoch := range uint32(4) {
		s.Post("notes", protocol.Batch{Epoch: epoch + 1, Entries: protocol.NewEntries([]byte("a"), []byte("b"))}.Append(nil))
	}
	d := openDetail(s)
	test.Tap(d.details)
	s.Drain()
	uitest.WantText(t, d.content, "Epoch 4 since position 7")
	if !d.properties.epochs.all.Visible() {
		t.Error("Show all is hidden")
	}
	test.Tap(d.properties.epochs.all)
	s.Drain()
	uitest.WantText(t, s.Canvas.Overlays().Top(), "All epochs of notes", "First position")
	widgets.CloseTopDialog(s.Canvas)
	if s.Canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the dialog")
	}
	rows := &epochRows{starts: []admin.EpochStart{{Epoch: 4, Position: 7}, {Epoch: 1, Position: 1}}, head: 8}
	if diff := cmp.Diff([]string{"1", "1", "6"}, rows.Row(1).Cells); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	s.Post("notes", protocol.Batch{Epoch: 9, Entries: protocol.NewEntries([]byte("a"))}.Append(nil))
	s.Reload()
	uitest.WantText(t, d.content, "Epoch 9 since position 9")
}

func TestCheckCursor(t *testing.T) {
	s := newFixture(t)
	s.Write("calendar", "a")
	s.Write("notes", "a", "b")
	s.Reload()
	v := s.View
	v.list.Select(1)
	s.Drain()
	notes, calendar := v.All[1], v.All[0]
	entries, err := s.Env.Owner.Entries(t.Context(), notes.StreamRef, 2, 1)
	if err != nil {
		t.Fatal(err)
	}
	older := notes
	older.Head, older.Link = 1, entries[0].Link
	ahead := notes
	ahead.Head = 5
	diverged := notes
	diverged.Link = older.Link
	m := newCursorChecker(s.Env, notes, v.nameByIdentity)
	m.open(v.detail.content)
	for _, test := range []struct {
		pasted string
		want   []string
	}{
		{admin.HeadCursor(notes), []string{"Relay response: entries"}},
		{"  " + admin.HeadCursor(older) + "\n", []string{"Relay response: entries"}},
		{admin.HeadCursor(ahead), []string{"position 5", "cursor_ahead"}},
		{admin.HeadCursor(diverged), []string{"cursor_diverged"}},
		{admin.HeadCursor(calendar), []string{"“calendar”", "stream_replaced"}},
		{"5.nonsense", []string{"Cannot check", "cursor"}},
	} {
		m.cursor.SetText(test.pasted)
		s.Drain()
		uitest.WantText(t, m.content, test.want...)
		if verdict, err := s.Env.Owner.Check(t.Context(), notes.StreamRef, strings.TrimSpace(test.pasted)); err == nil {
			e := refusal.ExplainVerdict(verdict, notes)
			uitest.WantText(t, m.content, e.Title, e.What)
		}
	}
	m.cursor.SetText("")
	s.Drain()
	if m.result.Visible() {
		t.Error("a result is shown for empty input")
	}
	m.cursor.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.Canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the dialog")
	}
}

// A screen of 1920×1080 at scale 2 leaves the window about 960×500.
func TestShortWindow(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "milk")
	d := openDetail(s)
	s.Frame.Resize(fyne.NewSize(960, 500))
	test.Tap(d.details)
	uitest.WantText(t, d.content, "Identity")
	uitest.WantNoText(t, d.content, "milk")

	s.View.FocusGoTo()
	s.Submit("1")
	uitest.WantText(t, d.content, "Entry 1", "milk")
}

// The title bar and a panel leave a window about 700 of a screen's 768 pixels.
func TestRowsFitALaptop(t *testing.T) {
	s := newFixture(t)
	s.Publish(slices.Repeat([]string{`{"type":"temperature","celsius":20}`}, 20)...)
	list := logOf(openDetail(s))
	s.Frame.Resize(fyne.NewSize(1366, 700))
	for _, want := range []float32{15, 8} {
		if got := list.Size().Height / (list.Height + 1); got < want {
			t.Errorf("%v rows fit, want %v", got, want)
		}
		list.Select(0)
		s.Drain()
	}
}

func TestReaderIsBehind(t *testing.T) {
	inBothModes(t, func(t *testing.T, open func() *fixture) {
		s := open()
		s.Key = s.AddKey("desktop").Secret
		s.Write("notes", make([]string, 4)...)
		s.Fetch("notes")
		s.Write("notes", make([]string, 40)...)
		d := openDetail(s)
		uitest.WantText(t, d.title, "desktop is 40 behind")
		test.Tap(d.details)
		uitest.WantText(t, d.content, "desktop: 40 behind")

		s.Fetch("notes")
		s.View.RefreshTimes()
		s.Drain()
		uitest.WantNoText(t, d.content, "40 behind")
	})
}

func TestFolderIsNotUnlocked(t *testing.T) {
	s := newFixture(t)
	s.Env.Folders = &screentest.FakeFolders{Folders: []computer.Folder{{Stream: "documents"}}}
	s.WriteEncrypted("documents", "secret", "hearth-sync\x02")
	s.WriteEncrypted("photos", "secret", "hearth-sync\x01")
	d := openDetail(s)
	uitest.WantText(t, d.title, "folder")
	uitest.WantNoText(t, d.title, "Unlock")
	uitest.TapText(t, d.title, "History")
	if diff := cmp.Diff([]shell.Link{{To: shell.ToFolderHistory, Stream: d.stream.StreamRef}}, s.Links); diff != "" {
		t.Error(diff)
	}

	s.View.list.Select(1) // another computer's folder
	s.Drain()
	uitest.TapText(t, d.title, "Unlock…")
	s.Submit("secret")
	uitest.WantText(t, d.content, "photos folder", "stays locked")
	if d.log.Unlocked() {
		t.Error("the window kept a folder's key")
	}
}

func TestFolderOfTheCommandIsNotUnlocked(t *testing.T) {
	s := newFixture(t)
	folders := screentest.NewFakeFolders(computer.Folder{Stream: "documents"})
	folders.OnRelay = []computer.RelayFolder{{Stream: "photos", Dir: "Photos"}}
	s.Env.Folders = folders
	s.WriteEncrypted("photos", "secret", "hearth-sync\x02")

	d := openDetail(s)
	uitest.WantText(t, d.title, "photos folder")
	uitest.WantNoText(t, d.title, "Unlock")
}

func TestAppWithBlobsIsUnlocked(t *testing.T) {
	s := newFixture(t)
	s.WriteEncrypted("notes", "secret", "buy milk")
	d := openDetail(s)
	stream := d.stream
	stream.Blobs = 1
	s.View.show([]admin.Stream{stream}, false)

	uitest.TapText(t, d.title, "Unlock…")
	s.Submit("secret")
	uitest.WantText(t, d.content, "buy milk")
}

func TestBlobsAreShown(t *testing.T) {
	s := newFixture(t)
	s.Write("photos", "log")
	d := openDetail(s)
	test.Tap(d.details)
	uitest.WantNoText(t, d.content, "Blobs")

	stream := s.View.All[0]
	stream.Blobs = 3
	stream.BlobBytes = 15e6
	s.View.show([]admin.Stream{stream}, false)
	uitest.WantText(t, d.content, "3 blobs, 15 MB")
	if size := (*streamRows)(s.View).Row(0).Cells[bySize]; size != "15 MB" {
		t.Errorf("size = %q, want 15 MB", size)
	}
}
