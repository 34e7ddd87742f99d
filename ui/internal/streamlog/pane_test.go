package streamlog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestBatchesAreJoined(t *testing.T) {
	s := screentest.New(t)
	s.Write("notes", "1")
	s.Write("notes", "2", "3", "4")
	s.Write("notes", "5", "6")
	d := openLog(s)
	var got []widgets.GroupLine
	for i := range 6 {
		got = append(got, d.rows().Row(i).GroupLine)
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
		d.list.Select(int(6 - position))
		s.Drain()
		uitest.WantText(t, d.pane.content, want)
	}
}

// An entry opens in its detected format, unless the user selected another one that
// applies.
func TestEntryFormats(t *testing.T) {
	s := screentest.New(t)
	s.Write("notes", `{"list":["milk","bread"]}`, "\xa2\x01\x02\x03\x04", "plain text", "\x00\xff sealed", "")
	d := openLog(s)
	for i, want := range []string{"Hex empty", "Hex 9 bytes", "Text Hex 10 bytes", "CBOR Hex 5 bytes", "JSON Hex 25 bytes"} {
		d.click(i)
		uitest.WantText(t, d.pane.content, fmt.Sprint("Entry ", 5-i, " this computer"), "batch 1–5 "+want)
		if !strings.HasPrefix(want, d.pane.view.title) {
			t.Errorf("row %d is shown as %s", i, d.pane.view.title)
		}
	}
	uitest.WantText(t, d.pane.content, `{ "list" : [ "milk", "bread" ] }`)

	test.Tap(d.pane.tabs[1])
	d.click(2)
	if got := d.pane.clipboardText(); got != "706c61696e2074657874" {
		t.Errorf("copied %q, want Hex to stay selected", got)
	}
	d.list.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if d.pane.content.Visible() || d.rows().SelectedRow() != -1 {
		t.Error("the entry is still open")
	}
}

func TestWholeLinkIsShownAndCopied(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "milk")
	s := openLog(h)
	s.resize(defaultWidth)
	s.click(0)

	want := s.latest().Link
	uitest.WantText(t, s.pane.content, "chain link "+want)
	test.Tap(uitest.FindAll[*widgets.Button](s.pane.linkLine)[0])
	if got := fyne.CurrentApp().Clipboard().Content(); got != want || len(got) != 64 {
		t.Errorf("copied %q, want %q", got, want)
	}
}

func TestSaveEntry(t *testing.T) {
	s := screentest.New(t)
	whole := strings.Repeat("0123456789", 20_000)
	s.Write("notes", whole)
	d := openLog(s)
	d.list.Select(0)
	s.Drain()
	uitest.WantText(t, d.pane.content, "preview of 200 kB")
	if got := d.pane.clipboardText(); got != whole {
		t.Errorf("copied %d bytes", len(got))
	}
	test.Tap(d.pane.save.Button)
	uitest.WantText(t, s.Canvas.Overlays().Top(), "Save", "notes-1.txt")
	if got := d.saveAs("entry.txt"); got != whole {
		t.Errorf("saved %d bytes", len(got))
	}
}

func TestEventPane(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"a","n":1.500,"big":123456789012345678901234567890}`, `{"type":"long","list":[`+strings.Repeat(`"x",`, 10_000)+`"end"]}`)
	s := openLog(h)
	s.click(1)
	uitest.WantText(t, s.pane.content, "Event 1", "this computer")
	if got, want := s.pane.clipboardText(), `{"type":"a","n":1.500,"big":123456789012345678901234567890}`; got != want {
		t.Errorf("event text = %s", got)
	}

	uitest.TapText(t, s.pane.content, "Envelope")
	if !strings.Contains(s.pane.clipboardText(), `"correlation_id":"`+s.pane.entry.ID) {
		t.Errorf("the envelope lacks the correlation ID: %s", s.pane.clipboardText())
	}

	s.click(0)
	uitest.WantText(t, s.pane.content, "preview of 40 kB", `"seq" : 2,`)
	s.pane.text.TypedKey(&fyne.KeyEvent{Name: fyne.KeyPageDown})
	uitest.WantNoText(t, s.pane.content, `"seq"`)
}

// The window lays out only a screenful of any entry.
func TestHugeEntries(t *testing.T) {
	h := screentest.New(t)
	for _, unit := range []string{"x", "[", "\x81", "\n", "\x00\xff", "\u202e\x1b[2J"} {
		h.Write("notes", strings.Repeat(unit, 900_000/len(unit)))
	}
	s := openLog(h)
	for i := range s.rows().Count() {
		s.click(i)
		text := uitest.VisibleText(s.Content)
		if len(text) > 10_000 || strings.ContainsAny(text, "\u202e\x1b\x00") || !strings.Contains(text, "preview of 900 kB") {
			t.Errorf("row %d shows %d bytes: %.500q", i, len(text), text)
		}
	}
}

// BenchmarkScroll pages through a million entries and reports the slowest step on the UI
// thread, excluding GPU time.
func BenchmarkScroll(b *testing.B) {
	const total, batch = 1_000_000, 10_000
	s := screentest.New(b)
	for range total / batch {
		s.Write("notes", make([]string, batch)...)
	}
	d := openLog(s)
	end := float32(total * (rowHeight + 1))
	offset, slowest := float32(0), time.Duration(0)
	b.ResetTimer()
	for b.Loop() {
		offset += d.list.Size().Height
		if offset > end {
			offset = 0
		}
		start := time.Now()
		d.list.ScrollToOffset(offset)
		slowest = max(slowest, time.Since(start))
		s.Drain()
	}
	b.ReportMetric(float64(slowest.Microseconds())/1000, "ms/slowest")
}

// BenchmarkOpenHugeEntry opens an entry of 16 MiB, and pages through it. With a search, it also waits
// for the matches, which follow the text.
func BenchmarkOpenHugeEntry(b *testing.B) {
	const line = `{"level":"info","msg":"handled request","status":200},`
	h := screentest.New(b)
	h.Write("notes", "["+strings.Repeat(line, (16<<20-1024)/len(line))+`"kettle"]`)
	s := openLog(h)

	for _, search := range []string{"", "kettle"} {
		s.search(search)
		b.Run("search="+search, func(b *testing.B) {
			for b.Loop() {
				s.Escape()
				s.click(0)
			}
		})
	}
	b.Run("page", func(b *testing.B) {
		for b.Loop() {
			s.pane.text.TypedKey(&fyne.KeyEvent{Name: fyne.KeyPageDown})
			s.pane.text.TypedKey(&fyne.KeyEvent{Name: fyne.KeyPageUp})
		}
	})
}
