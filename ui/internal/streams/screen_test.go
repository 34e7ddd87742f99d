package streams

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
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
	uitest.WantNoText(t, v.detail.content, stream.Identity)
	test.Tap(v.detail.details)
	uitest.WantText(t, v.detail.content, "notes", stream.Identity, "chain link "+stream.Link[:12], "1.2 kB", "third")
	test.Tap(v.detail.details)
	if got := uitest.VisibleText(v.detail.content); strings.Index(got, "third") > strings.Index(got, "first") {
		t.Errorf("the newest entry is not first:\n%s", got)
	}

	if _, err := protocol.ParseCursor(admin.HeadCursor(stream)); err != nil {
		t.Errorf("invalid cursor %q: %v", admin.HeadCursor(stream), err)
	}
	logOf(v.detail).Select(2)
	s.Drain()
	uitest.WantText(t, v.detail.content, "Entry 1", "this computer", "5 bytes", "batch 1–3")
	uitest.TapText(t, v.detail.content, "Hex")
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
	uitest.WantText(t, v.detail.content, "calendar", "head 1")
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.WantText(t, v.body, "Name ↑ Head", "notes 2")

	choose(s, v.detail.content, "Hide")
	uitest.WantText(t, v.detail.content, "notes", "head 2")
}

func TestCopy(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "first")
	s.Reload()
	s.View.list.Select(0)
	s.Drain()
	stream := s.View.detail.stream
	choose(s, s.View.detail.content, "Copy cursor")
	if got, want := fyne.CurrentApp().Clipboard().Content(), admin.HeadCursor(stream); got != want {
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
	uitest.WantText(t, v.detail.content, "two")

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

// Opening a stream clears the filter and scrolls to it, even before the first load.
// restoredOwner has other content from position 2 on.
type restoredOwner struct{ admin.Owner }

func (c restoredOwner) Check(ctx context.Context, ref admin.StreamRef, cursor string) (admin.Verdict, error) {
	verdict, err := c.Owner.Check(ctx, ref, cursor)
	if verdict.Position == 2 { // the cursor of any other position fits one of the two histories
		verdict.Answer = protocol.CursorDiverged
	}
	return verdict, err
}

func (c restoredOwner) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	result, err := c.Owner.Scan(ctx, q)
	for i, m := range result.Matches {
		result.Matches[i].Data = bytes.ReplaceAll(m.Data, []byte("lost"), []byte("kept"))
	}
	return result, err
}

// After a restore, a busy stream can pass its old head before the window sees it again.
func TestRestoreReloadsTheLog(t *testing.T) {
	s := newFixture(t)
	s.Env.Started = s.Now
	for _, text := range []string{"first note", "lost note"} {
		s.Write("notes", text)
		s.Reload()
	}
	uitest.WantText(t, s.View.content, "lost note")

	// The new head arrives before the news of the restart.
	s.Env.Owner = restoredOwner{s.Env.Owner}
	restart := time.Now()
	time.Sleep(2 * time.Millisecond) // the relay stores milliseconds
	s.Write("notes", "new note")
	s.Reload()
	s.Env.Started = restart
	s.Reload()
	uitest.WantText(t, s.View.content, "kept note", "new note")
	uitest.WantNoText(t, s.View.content, "lost note")
}

func TestRestartKeepsThePlace(t *testing.T) {
	s := newFixture(t)
	s.Env.Started = s.Now
	s.Write("notes", "one", "two")
	s.Reload()
	uitest.TapText(t, s.View.content, "Pause")

	s.Env.Started = time.Now().Add(time.Minute)
	s.Reload()
	uitest.WantText(t, s.View.content, "paused")
}

// The window learns of the restart on another screen, which does not load the heads.
func TestOpenAtPositionAfterRestart(t *testing.T) {
	for _, tt := range []struct {
		name, viewed string
		restored     bool
		listedHead   uint64 // 0 for the true head
	}{
		{name: "another stream", viewed: "calendar"},
		{name: "the same stream", viewed: "notes"},
		{name: "the same stream, restored", viewed: "notes", restored: true},
		{name: "a restore has lowered the head", viewed: "calendar", listedHead: 900},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newFixture(t)
			restart := time.Now().Add(-time.Minute) // the streams were written since
			if tt.restored {
				restart = time.Now().Add(time.Minute)
			}
			s.Env.Started = restart.Add(-time.Hour)
			s.Write("calendar", "one")
			s.Write("notes", make([]string, 200)...)
			s.View.Open(admin.StreamRef{Space: format.DefaultSpace, Name: tt.viewed}, 0)
			s.Reload()

			notes := &s.View.All[slices.IndexFunc(s.View.All, func(s admin.Stream) bool { return s.Name == "notes" })]
			notes.Head = max(notes.Head, tt.listedHead)
			if tt.restored {
				s.Env.Owner = divergedOwner{s.Env.Owner}
			}
			s.Env.Started = restart

			s.View.Open(notes.StreamRef, 12)
			s.View.RefreshTimes()
			s.Reload()
			uitest.WantText(t, s.View.detail.content, "Entry 12", "paused")
		})
	}
}

// divergedOwner knows no cursor, as after a restore.
type divergedOwner struct{ admin.Owner }

func (divergedOwner) Check(context.Context, admin.StreamRef, string) (admin.Verdict, error) {
	return admin.Verdict{Answer: protocol.CursorDiverged}, nil
}

func TestOpenStream(t *testing.T) {
	s := newFixture(t)
	for i := range 60 {
		s.Write(fmt.Sprintf("stream-%02d", i), "one")
	}
	for _, name := range []string{"stream-55", "stream-02"} {
		s.View.Open(admin.StreamRef{Space: format.DefaultSpace, Name: name}, 0)
		s.Reload()
		uitest.WantText(t, s.View.detail.content, name)
		uitest.WantText(t, s.View.list, name)
		s.View.filter.SetText("no such stream")
	}
}

func TestOpenAtPosition(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", make([]string, 2000)...)
	ref := openDetail(s).stream.StreamRef
	test.Type(s.View.FilterField(), "nothing")

	s.View.Open(ref, 1234)
	s.Reload()
	uitest.WantText(t, s.View.detail.content, "Entry 1,234", "1,235", "1,233", "paused")

	s.Write("notes", "written since the last reload")
	s.View.Open(ref, 2001)
	s.Drain()
	s.Reload()
	uitest.WantText(t, s.View.detail.content, "Entry 2,001")
}

// A narrow list shows the column that it is sorted by.
func TestSortByHiddenColumn(t *testing.T) {
	s := newFixture(t)
	s.Write("a", "x")
	s.Write("b", "longer")
	s.Reload()
	s.View.header.SortBy(bySize)
	uitest.WantText(t, s.View.listPane, "b 6 B a 1 B", "Size ↓")
}

// choose picks an item from the menu behind the three dots in o, or else taps a button.
func choose(s *fixture, o fyne.CanvasObject, label string) {
	s.T.Helper()
	for _, b := range uitest.FindAll[*widgets.Button](o) {
		if b.Icon == theme.MoreHorizontalIcon() || b.Text == "More" {
			test.Tap(b)
			s.TapMenu(label)
			return
		}
	}
	uitest.TapText(s.T, o, label)
	s.Drain()
}

// logOf returns the rows of the log.
func logOf(d *detail) *widgets.RowList { return uitest.FindAll[*widgets.RowList](d.log.Content)[0] }

func TestFilterIsAsLightAsTheToolbar(t *testing.T) {
	s := newFixture(t)
	if got := s.View.filter.Ring.Border; got != style.ColorOutline {
		t.Errorf("the filter's border is %q, want %q", got, style.ColorOutline)
	}
}
