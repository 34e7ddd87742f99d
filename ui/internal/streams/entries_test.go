package streams

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/console/render"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestBatchesAreJoined(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "1")
	s.Write("notes", "2", "3", "4")
	s.Write("notes", "5", "6")
	d := openDetail(s)
	var got []widgets.GroupLine
	for i := range 6 {
		got = append(got, (*entryRows)(d).Row(i).GroupLine)
	}
	want := []widgets.GroupLine{
		{Results: true},
		{Above: true},
		{Results: true},
		{Above: true, Results: true},
		{Above: true},
		{},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for position, want := range map[uint64]string{1: "single-entry batch", 3: "batch 2–4", 6: "batch 5–6"} {
		d.entries.Select(int(6 - position))
		s.Drain()
		uitest.WantText(t, d.pane.Content, want)
	}
}

// An entry opens in its detected format, unless the user selected another one that
// applies.
func TestEntryFormats(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", `{"list":["milk","bread"]}`, "\xa2\x01\x02\x03\x04", "plain text", "\x00\xff sealed", "")
	d := openDetail(s)
	for position, want := range map[uint64][]render.Kind{
		1: {render.KindJSON, shell.KindHex}, 2: {render.KindCBOR, shell.KindHex}, 3: {render.KindText, shell.KindHex}, 4: {shell.KindHex}, 5: {shell.KindHex},
	} {
		d.entries.Select(int(5 - position))
		s.Drain()
		if diff := cmp.Diff(want, d.pane.text.kinds()); diff != "" {
			t.Errorf("entry %d (-want +got):\n%s", position, diff)
		}
		if d.pane.text.kind != want[0] {
			t.Errorf("entry %d is shown as %s", position, d.pane.text.kind)
		}
	}
	d.entries.Select(4)
	s.Drain()
	if got, want := d.pane.text.lines, []string{"{", `  "list": [`, `    "milk",`, `    "bread"`, "  ]", "}"}; !slices.Equal(got, want) {
		t.Errorf("JSON lines = %q", got)
	}
	test.Tap(d.pane.tabs[1])
	d.entries.Select(2)
	s.Drain()
	if d.pane.text.kind != shell.KindHex {
		t.Errorf("format = %s, want Hex to stay selected", d.pane.text.kind)
	}
	d.entries.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if d.pane.Content.Visible() || (*entryRows)(d).SelectedRow() != -1 {
		t.Error("the entry is still open")
	}
}

func TestSaveEntry(t *testing.T) {
	s := newFixture(t)
	whole := strings.Repeat("0123456789", 20_000)
	s.Write("notes", whole)
	d := openDetail(s)
	d.entries.Select(0)
	s.Drain()
	uitest.WantText(t, d.pane.Content, "preview of 200 kB")
	test.Tap(d.pane.save.Button)
	uitest.WantText(t, s.Canvas.Overlays().Top(), "Save", "notes-1.txt")
	s.Canvas.Overlays().Top().Hide()
}

func TestEntryTitle(t *testing.T) {
	for _, test := range []struct {
		size int
		cut  bool
		want string
	}{
		{0, false, "Entry 1,204 · empty"},
		{1, false, "Entry 1,204 · 1 byte"},
		{65_536, false, "Entry 1,204 · 65,536 bytes"},
		{3_000_000, true, "Entry 1,204 · preview of 3.0 MB"},
	} {
		if got := entryTitle(1204, test.size, test.cut); got != test.want {
			t.Errorf("%d bytes: got %q, want %q", test.size, got, test.want)
		}
	}
}

// BenchmarkScroll pages through a million entries and reports the slowest step on the UI
// thread, excluding GPU time.
func BenchmarkScroll(b *testing.B) {
	const total, batch = 1_000_000, 10_000
	s := newFixture(b)
	for range total / batch {
		s.Write("notes", make([]string, batch)...)
	}
	d := openDetail(s)
	end := float32(total * (style.DenseRowHeight + 1))
	offset, slowest := float32(0), time.Duration(0)
	b.ResetTimer()
	for b.Loop() {
		offset += d.entries.Size().Height
		if offset > end {
			offset = 0
		}
		start := time.Now()
		d.entries.ScrollToOffset(offset)
		slowest = max(slowest, time.Since(start))
		s.Drain()
	}
	b.ReportMetric(float64(slowest.Microseconds())/1000, "ms/slowest")
}
