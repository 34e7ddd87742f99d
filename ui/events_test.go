package ui

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
)

// publish appends one batch of events to the stream "house".
func (s *harness) publish(events ...string) {
	s.t.Helper()
	s.postEvents(`{"events":[{"event":` + strings.Join(events, `},{"event":`) + `}]}`)
}

// postEvents sends a publish request for the stream "house".
func (s *harness) postEvents(body string) {
	s.t.Helper()
	q := httptest.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://127.0.0.1/reflex/v1/streams/house/events", strings.NewReader(body))
	q.RemoteAddr = "127.0.0.1:40000"
	q.Header.Set("Content-Type", "application/json")
	status := httptest.NewRecorder()
	s.relay.ServeHTTP(status, q)
	if status.Code != http.StatusOK {
		s.t.Fatalf("publish: status %d: %s", status.Code, status.Body)
	}
}

// numberedEvents returns count events of one type.
func numberedEvents(kind string, count int) []string {
	var list []string
	for i := range count {
		list = append(list, fmt.Sprintf(`{"type":%q,"message":"it is %d"}`, kind, i))
	}
	return list
}

func openEvents(s *harness) *eventsView {
	s.t.Helper()
	return openDetail(s).events
}

// listedRows returns "type: summary" for the first rows.
func listedRows(e *eventsView, rows int) []string {
	var list []string
	for i := range min(rows, (*eventRows)(e).count()) {
		cells := (*eventRows)(e).row(i).cells
		list = append(list, cells[0]+": "+cells[len(cells)-1])
	}
	return list
}

// The detail pane switches between events and entries with the stream's kind.
func TestEventsAreListed(t *testing.T) {
	s := newFixture(t)
	s.publish(`{"type":"door.opened","door":"front"}`, `{"type":"service.error","service":"auth","message":"token check failed"}`)
	s.write("notes", "one")
	d := openDetail(s)
	s.now = s.now.Add(3 * time.Minute)
	d.refreshTimes()
	wantText(t, d.content, "house", "events", "service.error", "token check failed · service auth", "user local", "min ago", "door front")
	wantNoText(t, d.content, "Epochs")
	s.window.streams.list.selectRow(1)
	s.drain()
	wantText(t, d.content, "notes", "entries", "Epochs", "3 B")
	wantNoText(t, d.content, "door.opened")
	s.window.streams.list.selectRow(0)
	s.drain()
	wantText(t, d.content, "door.opened")
}

// The scroll position is preserved with and without a filter.
func TestNewEventsPreserveScroll(t *testing.T) {
	for _, text := range []string{"", "it is"} {
		s := newFixture(t)
		s.publish(numberedEvents("a", 300)...)
		e := openEvents(s)
		e.filter.text.SetText(text)
		s.drain()
		e.list.ScrollToOffset(100 * (twoLineRowHeight + 1))
		e.list.selectRow(100)
		s.drain()
		before := listedRows(e, 101)[100]
		s.publish(numberedEvents("b", 7)...)
		s.reload()
		if got := e.list.GetScrollOffset(); got != 107*(twoLineRowHeight+1) {
			t.Errorf("filter %q: top row = %v, want 107", text, got/(twoLineRowHeight+1))
		}
		if rows := listedRows(e, 108); rows[107] != before || rows[0] != "b: it is 6" || (*eventRows)(e).selectedRow() != 107 {
			t.Errorf("filter %q: row 107 = %q, row 0 = %q, selection = %d", text, rows[107], rows[0], (*eventRows)(e).selectedRow())
		}
		e.list.ScrollToTop()
		s.publish(numberedEvents("c", 1)...)
		s.reload()
		if e.list.GetScrollOffset() != 0 {
			t.Errorf("filter %q: the list did not stay at the top", text)
		}
	}
}

func TestEventsAreFiltered(t *testing.T) {
	s := newFixture(t)
	s.publish(`{"type":"a","text":"one"}`, `{"type":"b","text":"two"}`, `{"type":"c","text":"Three"}`, `{"type":"a","text":"three"}`)
	e := openEvents(s)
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
		s.drain()
		if diff := cmp.Diff(test.want, listedRows(e, 9)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
		wantText(t, e.body, test.summary)
	}
	if e.footer.Visible() {
		t.Error("the footer is visible without a filter")
	}
	s.publish(`{"type":"new"}`)
	s.reload()
	if !slices.Contains(e.filter.types.types, "new") {
		t.Error("a new type is missing from the options")
	}
}

func TestTypeSelectByKeyboard(t *testing.T) {
	s := newFixture(t)
	s.publish(`{"type":"a"}`, `{"type":"b"}`)
	e := openEvents(s)
	types := e.filter.types
	s.canvas.Focus(types)
	types.TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace}) // selects all types again
	s.canvas.Focus(types.lines[2].clickable)
	s.canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.drain()
	if diff := cmp.Diff([]string{"b"}, types.selection()); diff != "" || types.Selected != "b" || len(listedRows(e, 9)) != 1 {
		t.Errorf("field = %q, want b; %s", types.Selected, diff)
	}
	s.canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.canvas.Overlays().Top() != nil {
		t.Error("Esc did not close the list")
	}
	types.TypedKey(&fyne.KeyEvent{Name: fyne.KeyDown})
	s.canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if len(types.selection()) != 0 || types.Selected != allTypes {
		t.Errorf("selection = %q, want none", types.selection())
	}
}

func TestEventPane(t *testing.T) {
	s := newFixture(t)
	long := strings.Repeat(`"x",`, 5000) + `"end"`
	s.publish(`{"type":"a","n":1.500,"big":123456789012345678901234567890}`, `{"type":"long","list":[`+long+`]}`)
	e := openEvents(s)
	e.list.selectRow(1)
	s.drain()
	wantText(t, e.pane.content, "Event 1 · user local")
	if got, want := e.pane.text.Text, "{\n  \"type\": \"a\",\n  \"n\": 1.500,\n  \"big\": 123456789012345678901234567890\n}"; got != want || !e.pane.text.Selectable {
		t.Errorf("event text = %s", got)
	}
	test.Tap(e.pane.tabs[tabEnvelope])
	if !strings.Contains(e.pane.text.Text, `"correlation_id": "`+e.pane.event.ID) {
		t.Errorf("envelope lacks the correlation ID: %s", e.pane.text.Text)
	}
	e.list.selectRow(0)
	s.drain()
	wantText(t, e.pane.content, "preview of 20 kB")
	if n := len(e.pane.text.Text); n == 0 || n > maxJSONBytes || !strings.HasPrefix(e.pane.text.Text, "{\n  \"seq\": 2,") {
		t.Errorf("got %d bytes, want a truncated envelope", n)
	}
	e.list.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if e.pane.content.Visible() || (*eventRows)(e).selectedRow() != -1 {
		t.Error("the event is still open")
	}
}

// The system stream sorts last and does not replace the instructions for an empty relay.
func TestSystemStream(t *testing.T) {
	s := newFixture(t)
	own := console.StreamRef{Space: defaultSpace, Name: console.RelayStream}
	v := s.window.streams
	v.show([]console.Stream{{StreamRef: own, Kind: console.KindEvents, Head: 1}}, false)
	wantText(t, v.body, "No streams yet", systemStreamTitle)
	test.Tap(v.systemButton)
	wantNoText(t, v.body, "No streams yet")
	if v.selected != own || !v.detail.shown {
		t.Errorf("selected %v, want the system stream", v.selected)
	}
	z := console.StreamRef{Space: defaultSpace, Name: "zebra"}
	for _, descending := range []bool{false, true} {
		shown := filterAndSort([]console.Stream{{StreamRef: own}, {StreamRef: z}}, "", sortOrder{column: byName, descending: descending})
		if shown[1].StreamRef != own {
			t.Errorf("the system stream is not last (descending: %v)", descending)
		}
	}
}

// A load error keeps the existing rows and clears on recovery.
func TestEventsOfAnUnreachableRelay(t *testing.T) {
	s := newFixture(t)
	s.publish(numberedEvents("a", 3)...)
	e := openEvents(s)
	faulty := &faultyEvents{Console: s.window.env.console, err: errors.New("connection refused")}
	s.window.env.console = faulty
	s.publish(numberedEvents("b", 1)...)
	s.reload()
	wantText(t, e.body, "Cannot load events: connection refused.")
	if got := listedRows(e, 9); len(got) != 3 {
		t.Errorf("rows = %q, want 3", got)
	}
	e.filter.text.SetText("it is")
	s.drain()
	wantText(t, e.body, "Cannot load events: connection refused.")
	faulty.err = nil
	test.Tap(e.moreButton)
	s.reload()
	if got := listedRows(e, 9); len(got) != 4 {
		t.Errorf("rows = %q, want 4", got)
	}
	wantNoText(t, s.window.content, "connection refused")
}

func TestEventsFitASmallWindow(t *testing.T) {
	s := newFixture(t)
	s.publish(`{"type":"` + strings.Repeat("long", 30) + `","message":"` + strings.Repeat("word", 100) + `"}`)
	e := openEvents(s)
	for _, tabIndex := range []int{tabEvent, tabEnvelope, tabChain} {
		e.filter.text.SetText("word")
		e.list.selectRow(0) // no results yet, so nothing is selected
		s.drain()
		e.list.selectRow(0)
		s.drain()
		e.pane.showTab(tabIndex)
		if got := s.window.content.MinSize(); got.Width > 800 || got.Height > 600 {
			t.Errorf("tab %d: minimum size %v exceeds 800x600", tabIndex, got)
		}
	}
}
