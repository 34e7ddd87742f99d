package ui

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/storage"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/relay/protocol"
)

// openDetail shows the first stream in detail.
func openDetail(s *harness) *detail {
	s.t.Helper()
	s.reload()
	s.window.streams.list.selectRow(0)
	s.drain()
	return s.window.streams.detail
}

func TestBatchesAreJoined(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "1")
	s.write("notes", "2", "3", "4")
	s.write("notes", "5", "6")
	d := openDetail(s)
	var got []groupLine
	for i := range 6 {
		got = append(got, (*entryRows)(d).row(i).groupLine)
	}
	want := []groupLine{
		{results: true},
		{above: true},
		{results: true},
		{above: true, results: true},
		{above: true},
		{},
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(groupLine{})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for position, want := range map[uint64]string{1: "single-entry batch", 3: "batch 2–4", 6: "batch 5–6"} {
		d.entries.selectRow(int(6 - position))
		s.drain()
		wantText(t, d.pane.content, want)
	}
}

// An entry opens in its detected format, unless the user selected another one that
// applies.
func TestEntryFormats(t *testing.T) {
	s := newFixture(t)
	s.write("notes", `{"list":["milk","bread"]}`, "\xa2\x01\x02\x03\x04", "plain text", "\x00\xff sealed", "")
	d := openDetail(s)
	for position, want := range map[uint64][]render.Kind{
		1: {render.KindJSON, kindHex}, 2: {render.KindCBOR, kindHex}, 3: {render.KindText, kindHex}, 4: {kindHex}, 5: {kindHex},
	} {
		d.entries.selectRow(int(5 - position))
		s.drain()
		if diff := cmp.Diff(want, d.pane.text.kinds()); diff != "" {
			t.Errorf("entry %d (-want +got):\n%s", position, diff)
		}
		if d.pane.text.kind != want[0] {
			t.Errorf("entry %d is shown as %s", position, d.pane.text.kind)
		}
	}
	d.entries.selectRow(4)
	s.drain()
	if got, want := d.pane.text.lines, []string{"{", `  "list": [`, `    "milk",`, `    "bread"`, "  ]", "}"}; !slices.Equal(got, want) {
		t.Errorf("JSON lines = %q", got)
	}
	test.Tap(d.pane.tabs[1])
	d.entries.selectRow(2)
	s.drain()
	if d.pane.text.kind != kindHex {
		t.Errorf("format = %s, want Hex to stay selected", d.pane.text.kind)
	}
	d.entries.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if d.pane.content.Visible() || (*entryRows)(d).selectedRow() != -1 {
		t.Error("the entry is still open")
	}
}

func TestSaveEntry(t *testing.T) {
	s := newFixture(t)
	whole := strings.Repeat("0123456789", 20_000)
	s.write("notes", whole)
	d := openDetail(s)
	d.entries.selectRow(0)
	s.drain()
	wantText(t, d.pane.content, "preview of 200 kB")
	test.Tap(d.pane.save.Button)
	wantText(t, s.canvas.Overlays().Top(), "Save")
	s.canvas.Overlays().Top().Hide()
	path := filepath.Join(t.TempDir(), fileName(d.stream.Name, 1, d.pane.text.kind))
	file, err := storage.Writer(storage.NewFileURI(path))
	if err != nil {
		t.Fatal(err)
	}
	d.pane.save.writeFile(file, saveTarget{ref: d.stream.StreamRef, position: 1})
	s.drain()
	wantText(t, d.pane.content, "Saved as notes-1.txt, 200,000 bytes.")
	if got, err := os.ReadFile(path); err != nil || string(got) != whole {
		t.Errorf("saved %d bytes, %v; want the complete entry", len(got), err)
	}

	file, err = storage.Writer(storage.NewFileURI(path))
	if err != nil {
		t.Fatal(err)
	}
	d.pane.save.writeFile(file, saveTarget{ref: d.stream.StreamRef, position: 2}) // beyond the head
	s.drain()
	wantText(t, d.pane.content, "Cannot save")
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("partial file was not removed: %v", err)
	}
}

func TestFileName(t *testing.T) {
	for _, test := range []struct {
		stream string
		kind   render.Kind
		want   string
	}{
		{"notes", render.KindJSON, "notes-7.json"},
		{"..a/b:c", kindHex, "a-b-c-7.bin"},
	} {
		if got := fileName(test.stream, 7, test.kind); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestEpochs(t *testing.T) {
	s := newFixture(t)
	for epoch := range uint32(4) {
		s.post("notes", protocol.Batch{Epoch: epoch + 1, Entries: protocol.NewEntries([]byte("a"), []byte("b"))}.Append(nil))
	}
	d := openDetail(s)
	wantText(t, d.content, "4 from 7 · 3 from 5")
	if !d.epochs.all.Visible() {
		t.Error("Show all is hidden")
	}
	test.Tap(d.epochs.all)
	s.drain()
	wantText(t, s.canvas.Overlays().Top(), "Epochs of notes", "First position")
	s.window.escape()
	if s.canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the dialog")
	}
	rows := &epochRows{starts: []console.EpochStart{{Epoch: 4, Position: 7}, {Epoch: 1, Position: 1}}, head: 8}
	if diff := cmp.Diff([]string{"1", "1", "6"}, rows.row(1).cells); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	s.post("notes", protocol.Batch{Epoch: 9, Entries: protocol.NewEntries([]byte("a"))}.Append(nil))
	s.reload()
	wantText(t, d.content, "9 from 9 · 4 from 7")
}

func TestCheckCursor(t *testing.T) {
	s := newFixture(t)
	s.write("calendar", "a")
	s.write("notes", "a", "b")
	s.reload()
	v := s.window.streams
	v.list.selectRow(1)
	s.drain()
	notes, calendar := v.all[1], v.all[0]
	entries, err := s.window.env.console.Entries(t.Context(), notes.StreamRef, 2, 1)
	if err != nil {
		t.Fatal(err)
	}
	older := notes
	older.Head, older.Link = 1, entries[0].Link
	ahead := notes
	ahead.Head = 5
	diverged := notes
	diverged.Link = older.Link
	m := newCursorChecker(s.window.env, notes, v.nameByIdentity)
	v.detail.cursorDialog = m.open(v.detail.content)
	for _, test := range []struct {
		pasted string
		want   []string
	}{
		{cursor(notes), []string{"Yes", "everything", "entries"}},
		{"  " + cursor(older) + "\n", []string{"Yes", "go on", "1 of them"}},
		{cursor(ahead), []string{"missing here", "position 5", "cursor_ahead"}},
		{cursor(diverged), []string{"parted", "cursor_diverged"}},
		{cursor(calendar), []string{"No", "“calendar”", "stream_replaced"}},
		{"5.nonsense", []string{"Cannot check", "cursor"}},
	} {
		m.cursor.SetText(test.pasted)
		s.drain()
		wantText(t, m.content, test.want...)
	}
	m.cursor.SetText("")
	s.drain()
	if m.result.Visible() {
		t.Error("a result is shown for empty input")
	}
	m.cursor.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the dialog")
	}
}

func TestShortWindowHidesInfo(t *testing.T) {
	s := newFixture(t)
	s.write("notes", strings.Repeat("a", 500))
	d := openDetail(s)
	d.content.Resize(d.content.Size().SubtractWidthHeight(0, d.content.Size().Height-450))
	if d.info.Hidden {
		t.Error("info is hidden with no entry open")
	}
	d.entries.selectRow(0)
	s.drain()
	if !d.info.Hidden || d.pane.lines.Size().Height < 50 {
		t.Errorf("info visible = %v, entry size = %v; want false and a height of 50 or more", !d.info.Hidden, d.pane.lines.Size())
	}
	d.pane.close()
	if d.info.Hidden {
		t.Error("info is hidden after closing the entry")
	}
}
