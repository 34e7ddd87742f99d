package ui

import (
	"fmt"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
	"hearth/relay/protocol"
)

func TestStreamsBeginEmpty(t *testing.T) {
	s := newFixture(t)
	s.window.streams.setURL("http://127.0.0.1:2451")
	s.reload()
	wantText(t, s.window.content, "No streams yet", "http://127.0.0.1:2451", "0 streams")
	s.write("notes", "one", "two")
	s.reload()
	wantText(t, s.window.content, "notes", "just now", "Select a stream", "1 stream", "2 entries")
	wantNoText(t, s.window.content, "No streams yet")
}

func TestStreamInDetail(t *testing.T) {
	s := newFixture(t)
	s.write("calendar", "x")
	s.write("notes", "first", strings.Repeat("b", 1200), "third")
	s.reload()
	v := s.window.streams
	v.list.selectRow(1)
	s.drain()
	stream := v.detail.stream
	wantText(t, v.detail.content, "notes", stream.Identity, "link "+stream.Link[:12], "1.2 kB", "5 B")
	if got := visibleText(v.detail.content); strings.Index(got, "\n3\n") > strings.Index(got, "\n1\n") {
		t.Errorf("the newest entry is not first:\n%s", got)
	}

	if _, err := protocol.ParseCursor(cursor(stream)); err != nil {
		t.Errorf("invalid cursor %q: %v", cursor(stream), err)
	}
	v.detail.entries.selectRow(2)
	s.drain()
	wantText(t, v.detail.content, "Entry 1 · 5 bytes", "batch 1–3 · no key")
	if got := v.detail.pane.text.row(0).cells[0]; got != "first" {
		t.Errorf("text = %q, want first", got)
	}
	test.Tap(v.detail.pane.tabs[1])
	wantText(t, v.detail.content, "0000 66 69 72 73 74 first")
}

func TestCopy(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "first")
	s.reload()
	s.window.streams.list.selectRow(0)
	s.drain()
	stream := s.window.streams.detail.stream
	b := newCopyButton("", func() string { return cursor(stream) })
	test.Tap(b.Button)
	if got, want := fyne.CurrentApp().Clipboard().Content(), cursor(stream); got != want {
		t.Errorf("the clipboard has %q, want %q", got, want)
	}
}

// Neither new streams nor a filter change the selection.
func TestSelectionFollowsTheStream(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "one")
	s.reload()
	v := s.window.streams
	v.list.selectRow(0)
	s.drain()
	s.write("calendar", "x") // sorts before the selection
	s.write("notes", "two")
	s.reload()
	if got := (*streamRows)(v).selectedRow(); got != 1 {
		t.Errorf("row %d is selected, want 1", got)
	}
	if v.detail.stream.Name != "notes" || v.detail.stream.Head != 2 {
		t.Errorf("the detail shows %+v", v.detail.stream)
	}
	wantText(t, v.detail.content, "just now")

	test.Type(v.filter, "CAL")
	if len(v.shown) != 1 || (*streamRows)(v).selectedRow() != -1 {
		t.Errorf("got %d rows, want 1 and no selection", len(v.shown))
	}
	wantText(t, v.body, "1 of 2", "calendar")
	v.filter.SetText("")
	if got := (*streamRows)(v).selectedRow(); got != 1 {
		t.Errorf("row %d is selected after the filter, want 1", got)
	}
}

// Only visible pages are loaded, and new entries preserve the scroll position.
func TestEntryPaging(t *testing.T) {
	s := newFixture(t)
	const total = 3_000
	var batch []string
	for i := range total {
		batch = append(batch, fmt.Sprint("entry ", i+1))
	}
	s.write("notes", batch...)
	s.reload()
	v := s.window.streams
	v.list.selectRow(0)
	s.drain()
	d := v.detail
	if got := len(d.pager.pages); got != 1 {
		t.Errorf("%d pages were read for one screen", got)
	}
	d.entries.ScrollTo(2_000)
	s.drain()
	if got := len(d.pager.pages); got > 3 {
		t.Errorf("%d pages were read for two screens", got)
	}
	place := d.entries.GetScrollOffset()
	s.write("notes", "one more", "and another")
	s.reload()
	if got, want := d.entries.GetScrollOffset(), place+2*(denseRowHeight+1); got != want {
		t.Errorf("offset after two new entries = %v, want %v", got, want)
	}

	d.entries.ScrollToTop()
	s.drain()
	first, ok := d.pager.at(total + 2)
	if !ok || first.Size != len("and another") {
		t.Errorf("the newest entry is %+v, %v", first, ok)
	}
	for i := range total { // covers all page boundaries
		position := uint64(i + 1)
		if _, ok := d.pager.at(position); !ok {
			s.drain()
		}
		e, ok := d.pager.at(position)
		if want := len(fmt.Sprint("entry ", position)); !ok || e.Position != position || e.Size != want {
			t.Fatalf("entry %d is %+v, %v", position, e, ok)
		}
	}
}

// A long list of streams is read page by page.
func TestManyStreams(t *testing.T) {
	s := newFixture(t)
	const total = streamPageSize + 5
	for i := range total {
		s.write(fmt.Sprintf("s%04d", i), "x")
	}
	s.reload()
	if got := len(s.window.streams.all); got != total {
		t.Errorf("%d streams are listed, want %d", got, total)
	}
	wantText(t, s.window.sidebar.content, "1,005 streams")
}

// New entries are loaded before they are displayed.
func TestGrowingStreamHasNoEmptyRows(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "one")
	s.reload()
	v := s.window.streams
	v.list.selectRow(0)
	s.drain()
	head := 1
	// Grow within a page, across one and several boundaries, and up to a boundary.
	for _, grow := range []int{1, 100, 40, 2 * pageRows, 3*pageRows + 7, pageRows - 20} {
		s.write("notes", make([]string, grow)...)
		s.window.load(t.Context())()
		for range 2 { // before and after the load
			for i := range min(30, head) {
				if got := (*entryRows)(v.detail).row(i).cells; got[2] == "…" {
					t.Errorf("row %d of %d is empty: %q", i, head, got)
				}
			}
			s.drain()
		}
		head += grow
		if got := v.detail.stream.Head; got != uint64(head) {
			t.Errorf("the head is %d, want %d", got, head)
		}
	}
}

// Opening a stream clears the filter and scrolls to it, even before the first load.
func TestOpenStream(t *testing.T) {
	s := newFixture(t)
	for i := range 60 {
		s.write(fmt.Sprintf("stream-%02d", i), "one")
	}
	for _, name := range []string{"stream-55", "stream-02"} {
		s.window.showScreen(s.window.network)
		s.window.env.openStream(console.StreamRef{Space: defaultSpace, Name: name})
		s.reload()
		wantText(t, s.window.streams.detail.content, name)
		wantText(t, s.window.streams.list, name)
		s.window.streams.filter.SetText("no such stream")
	}
}
