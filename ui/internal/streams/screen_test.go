package streams

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func newFixture(t testing.TB) *screentest.Fixture[*Screen] {
	t.Helper()
	h := screentest.New(t)
	v := New(h.Env)
	h.OnEscape(v.Escape)
	return screentest.Open(h, v)
}

func TestStreamInDetail(t *testing.T) {
	s := newFixture(t)
	s.Write("calendar", "x")
	s.Write("notes", "first", strings.Repeat("b", 1200), "third")
	s.Reload()
	v := s.View
	v.list.Select(1)
	s.Drain()
	stream := v.detail.stream
	uitest.WantText(t, v.detail.content, "notes", stream.Identity, "chain link "+stream.Link[:12], "1.2 kB", "5 B")
	if got := uitest.VisibleText(v.detail.content); strings.Index(got, "\n3\n") > strings.Index(got, "\n1\n") {
		t.Errorf("the newest entry is not first:\n%s", got)
	}

	if _, err := protocol.ParseCursor(cursor(stream)); err != nil {
		t.Errorf("invalid cursor %q: %v", cursor(stream), err)
	}
	v.detail.entries.Select(2)
	s.Drain()
	uitest.WantText(t, v.detail.content, "Entry 1 · 5 bytes", "batch 1–3 · no key")
	if got := v.detail.pane.text.Row(0).Cells[0]; got != "first" {
		t.Errorf("text = %q, want first", got)
	}
	test.Tap(v.detail.pane.tabs[1])
	uitest.WantText(t, v.detail.content, "0000 66 69 72 73 74 first")
}

func TestOpensWithAStreamSelected(t *testing.T) {
	s := newFixture(t)
	s.Write("calendar", "x")
	s.Write("notes", "one", "two")
	v := s.View

	// Overview shares the list, and must not load entries.
	show, err := v.LoadList(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	show()
	if v.detail.shown {
		t.Error("listing the streams selected one")
	}

	s.Reload()
	uitest.WantText(t, v.detail.content, "calendar", "Head 1 chain link")
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.WantText(t, v.body, "Name ↑ Head", "notes 2")

	uitest.TapText(t, v.detail.content, "Hide…")
	s.TapDialog("Hide stream")
	uitest.WantText(t, v.detail.content, "notes", "Head 2 chain link")
}

func TestCopy(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "first")
	s.Reload()
	s.View.list.Select(0)
	s.Drain()
	stream := s.View.detail.stream
	uitest.TapText(t, s.View.body, "More")
	test.Tap(uitest.FindAll[*widgets.Clickable](s.Dialog())[0])
	if got, want := fyne.CurrentApp().Clipboard().Content(), cursor(stream); got != want {
		t.Errorf("the clipboard has %q, want %q", got, want)
	}
}

// Neither new streams nor a filter change the selection.
func TestSelectionFollowsTheStream(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	s.Reload()
	v := s.View
	v.list.Select(0)
	s.Drain()
	s.Write("calendar", "x") // sorts before the selection
	s.Write("notes", "two")
	s.Reload()
	if got := (*streamRows)(v).SelectedRow(); got != 1 {
		t.Errorf("row %d is selected, want 1", got)
	}
	if v.detail.stream.Name != "notes" || v.detail.stream.Head != 2 {
		t.Errorf("the detail shows %+v", v.detail.stream)
	}
	uitest.WantText(t, v.detail.content, "just now")

	test.Type(v.filter, "CAL")
	if len(v.shown) != 1 || (*streamRows)(v).SelectedRow() != -1 {
		t.Errorf("got %d rows, want 1 and no selection", len(v.shown))
	}
	uitest.WantText(t, v.body, "1 of 2", "calendar")
	v.filter.SetText("")
	if got := (*streamRows)(v).SelectedRow(); got != 1 {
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
	s.Write("notes", batch...)
	counter := &pageCounter{Owner: s.Env.Console}
	s.Env.Console = counter
	s.Reload()
	v := s.View
	v.list.Select(0)
	s.Drain()
	d := v.detail
	if got := counter.pages; got != 1 {
		t.Errorf("%d pages were read for one screen", got)
	}
	d.entries.ScrollTo(2_000)
	s.Drain()
	if got := counter.pages; got > 3 {
		t.Errorf("%d pages were read for two screens", got)
	}
	place := d.entries.GetScrollOffset()
	s.Write("notes", "one more", "and another")
	s.Reload()
	if got, want := d.entries.GetScrollOffset(), place+2*(style.DenseRowHeight+1); got != want {
		t.Errorf("offset after two new entries = %v, want %v", got, want)
	}

	d.entries.ScrollToTop()
	s.Drain()
	first, ok := d.pager.At(total + 2)
	if !ok || first.Size != len("and another") {
		t.Errorf("the newest entry is %+v, %v", first, ok)
	}
	for i := range total { // covers all page boundaries
		position := uint64(i + 1)
		if _, ok := d.pager.At(position); !ok {
			s.Drain()
		}
		e, ok := d.pager.At(position)
		if want := len(fmt.Sprint("entry ", position)); !ok || e.Position != position || e.Size != want {
			t.Fatalf("entry %d is %+v, %v", position, e, ok)
		}
	}
}

// New entries are loaded before they are displayed.
func TestGrowingStreamHasNoEmptyRows(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	s.Reload()
	v := s.View
	v.list.Select(0)
	s.Drain()
	head := 1
	// Grow within a page, across one and several boundaries, and up to a boundary.
	for _, grow := range []int{1, 100, 40, 2 * shell.PageRows, 3*shell.PageRows + 7, shell.PageRows - 20} {
		s.Write("notes", make([]string, grow)...)
		show, err := v.Load(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		show()
		for range 2 { // before and after the load
			for i := range min(30, head) {
				if got := (*entryRows)(v.detail).Row(i).Cells; got[2] == "…" {
					t.Errorf("row %d of %d is empty: %q", i, head, got)
				}
			}
			s.Drain()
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
		s.Write(fmt.Sprintf("stream-%02d", i), "one")
	}
	for _, name := range []string{"stream-55", "stream-02"} {
		s.View.Open(console.StreamRef{Space: format.DefaultSpace, Name: name})
		s.Reload()
		uitest.WantText(t, s.View.detail.content, name)
		uitest.WantText(t, s.View.list, name)
		s.View.filter.SetText("no such stream")
	}
}

// pageCounter counts the pages of entries that are read from a console.
type pageCounter struct {
	admin.Owner
	pages int
}

func (c *pageCounter) Entries(ctx context.Context, ref console.StreamRef, before uint64, limit int) ([]console.Entry, error) {
	c.pages++
	return c.Owner.Entries(ctx, ref, before, limit)
}
