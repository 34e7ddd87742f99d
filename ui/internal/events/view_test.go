package events

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/admin"
	"hearth/internal/needtest"
	"hearth/relay/console"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// openEvents shows the relay's only stream, driving the view as the Streams screen does.
func openEvents(t *testing.T, s *screentest.Harness) *View {
	t.Helper()
	stream := func() console.Stream {
		list, err := s.Env.Console.Streams(t.Context(), console.StreamRef{}, 1)
		if err != nil {
			t.Fatal(err)
		}
		return list[0]
	}
	e := New(s.Env, func() { s.Frame.Content().Refresh() })
	content := widgets.NewContainer(&widgets.DetailLayout{}, widgets.VBox(0), widgets.VBox(0), e.Heading, e.Body, e.PaneContent())
	s.Show(content, func() { e.Advance(stream().Head, func() {}) })
	s.OnEscape(func() {
		if !e.CloseMenu() {
			e.ClosePane()
		}
	})
	e.Open(stream())
	s.Drain()
	return e
}

// listedRows returns "type: summary" for the first rows.
func listedRows(e *View, rows int) []string {
	var list []string
	for i := range min(rows, (*eventRows)(e).Count()) {
		cells := (*eventRows)(e).Row(i).Cells
		list = append(list, cells[0]+": "+cells[len(cells)-1])
	}
	return list
}

// The scroll position is preserved with and without a filter.
func TestNewEventsPreserveScroll(t *testing.T) {
	for _, text := range []string{"", "it is"} {
		s := screentest.New(t)
		s.Publish(screentest.NumberedEvents("a", 300)...)
		e := openEvents(t, s)
		e.filter.text.SetText(text)
		s.Drain()
		e.list.ScrollToOffset(100 * (style.TwoLineRowHeight + 1))
		e.list.Select(100)
		s.Drain()
		before := listedRows(e, 101)[100]
		s.Publish(screentest.NumberedEvents("b", 7)...)
		s.Reload()
		if got := e.list.GetScrollOffset(); got != 107*(style.TwoLineRowHeight+1) {
			t.Errorf("filter %q: top row = %v, want 107", text, got/(style.TwoLineRowHeight+1))
		}
		if rows := listedRows(e, 108); rows[107] != before || rows[0] != "b: it is 6" || (*eventRows)(e).SelectedRow() != 107 {
			t.Errorf("filter %q: row 107 = %q, row 0 = %q, selection = %d", text, rows[107], rows[0], (*eventRows)(e).SelectedRow())
		}
		e.list.ScrollToTop()
		s.Publish(screentest.NumberedEvents("c", 1)...)
		s.Reload()
		if e.list.GetScrollOffset() != 0 {
			t.Errorf("filter %q: the list did not stay at the top", text)
		}
	}
}

func TestEventsAreFiltered(t *testing.T) {
	s := screentest.New(t)
	s.Publish(`{"type":"a","text":"one"}`, `{"type":"b","text":"two"}`, `{"type":"c","text":"Three"}`, `{"type":"a","text":"three"}`)
	e := openEvents(t, s)
	if diff := cmp.Diff([]string{"", "a", "b", "c"}, e.filter.types.types); diff != "" {
		t.Errorf("the types (-want +got):\n%s", diff)
	}
	for _, test := range []struct {
		name    string
		action  func()
		want    []string
		summary string
	}{
		{"words", func() { e.filter.text.SetText(" THREE ") }, []string{"a: three", "c: Three"}, "2 of 4 events"},
		{"and a type", func() { e.filter.types.toggle("c") }, []string{"c: Three"}, "1 of 4 events"},
		{"no words", func() { e.filter.text.SetText("") }, []string{"c: Three"}, "1 of 4 events"},
		{"two types", func() { e.filter.types.toggle("b") }, []string{"c: Three", "b: two"}, "2 of 4 events"},
		{"an actor", func() { e.filter.actor.SetSelected("user local") }, []string{"c: Three", "b: two"}, "2 of 4 events"},
		{"nothing", func() { e.filter.text.SetText("nowhere") }, nil, "No events match the filter."},
		{"everything", e.filter.reset, []string{"a: three", "c: Three", "b: two", "a: one"}, "three"},
	} {
		test.action()
		s.Drain()
		if diff := cmp.Diff(test.want, listedRows(e, 9)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
		uitest.WantText(t, e.Body, test.summary)
	}
	if e.footer.Visible() {
		t.Error("the footer is visible without a filter")
	}
	s.Publish(`{"type":"new"}`)
	s.Reload()
	if !slices.Contains(e.filter.types.types, "new") {
		t.Error("a new type is missing from the options")
	}
}

func TestTypeSelectByKeyboard(t *testing.T) {
	s := screentest.New(t)
	s.Publish(`{"type":"a"}`, `{"type":"b"}`)
	e := openEvents(t, s)
	types := e.filter.types
	s.Canvas.Focus(types)
	types.TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace}) // selects all types again
	s.Canvas.Focus(types.lines[2].Clickable)
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.Drain()
	if diff := cmp.Diff([]string{"b"}, types.selection()); diff != "" || types.Selected != "b" || len(listedRows(e, 9)) != 1 {
		t.Errorf("field = %q, want b; %s", types.Selected, diff)
	}
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.Canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the list")
	}
	types.TypedKey(&fyne.KeyEvent{Name: fyne.KeyDown})
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if len(types.selection()) != 0 || types.Selected != allTypes {
		t.Errorf("selection = %q, want none", types.selection())
	}
}

func TestEventPane(t *testing.T) {
	needtest.Long(t, "lays out 16 kB of JSON")
	s := screentest.New(t)
	long := strings.Repeat(`"x",`, 5000) + `"end"`
	s.Publish(`{"type":"a","n":1.500,"big":123456789012345678901234567890}`, `{"type":"long","list":[`+long+`]}`)
	e := openEvents(t, s)
	e.list.Select(1)
	s.Drain()
	uitest.WantText(t, e.pane.Content, "Event 1 · user local")
	if got, want := e.pane.text.Text, "{\n  \"type\": \"a\",\n  \"n\": 1.500,\n  \"big\": 123456789012345678901234567890\n}"; got != want || !e.pane.text.Selectable {
		t.Errorf("event text = %s", got)
	}
	test.Tap(e.pane.tabs[tabEnvelope])
	if !strings.Contains(e.pane.text.Text, `"correlation_id": "`+e.pane.event.ID) {
		t.Errorf("envelope lacks the correlation ID: %s", e.pane.text.Text)
	}
	e.list.Select(0)
	s.Drain()
	uitest.WantText(t, e.pane.Content, "preview of 20 kB")
	if n := len(e.pane.text.Text); n == 0 || n > maxJSONBytes || !strings.HasPrefix(e.pane.text.Text, "{\n  \"seq\": 2,") {
		t.Errorf("got %d bytes, want a truncated envelope", n)
	}
	e.list.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if e.pane.Content.Visible() || (*eventRows)(e).SelectedRow() != -1 {
		t.Error("the event is still open")
	}
}

// A load error keeps the existing rows and clears on recovery.
func TestEventsOfAnUnreachableRelay(t *testing.T) {
	s := screentest.New(t)
	s.Publish(screentest.NumberedEvents("a", 3)...)
	e := openEvents(t, s)
	faulty := &faultyEvents{Owner: s.Env.Console, err: errors.New("connection refused")}
	s.Env.Console = faulty
	s.Publish(screentest.NumberedEvents("b", 1)...)
	s.Reload()
	uitest.WantText(t, e.Body, "Cannot load events: connection refused.")
	if got := listedRows(e, 9); len(got) != 3 {
		t.Errorf("rows = %q, want 3", got)
	}
	e.filter.text.SetText("it is")
	s.Drain()
	uitest.WantText(t, e.Body, "Cannot load events: connection refused.")
	faulty.err = nil
	test.Tap(e.moreButton)
	s.Reload()
	if got := listedRows(e, 9); len(got) != 4 {
		t.Errorf("rows = %q, want 4", got)
	}
	uitest.WantNoText(t, s.Frame.Content(), "connection refused")
}

// faultyEvents is a console whose Events method fails while err is set.
type faultyEvents struct {
	admin.Owner
	err error
}

func (f *faultyEvents) Events(ctx context.Context, ref console.StreamRef, q console.EventQuery) (console.EventList, error) {
	if f.err != nil {
		return console.EventList{}, f.err
	}
	return f.Owner.Events(ctx, ref, q)
}
