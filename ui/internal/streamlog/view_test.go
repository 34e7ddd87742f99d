package streamlog

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

type fixture struct {
	*screentest.Harness
	*View
}

// openLog shows the relay's first stream, and drives the view as the Streams screen does.
func openLog(h *screentest.Harness) fixture {
	s := fixture{h, New(h.Env, func() {})}
	h.Show(s.Content, func() { s.Advance(s.latest()) })
	h.OnEscape(s.Escape)
	s.Open(s.latest())
	h.Drain()
	return s
}

func (s fixture) latest() admin.Stream {
	list, err := s.Env.Owner.Streams(s.T.Context(), admin.StreamRef{}, 1)
	if err != nil {
		s.T.Fatal(err)
	}
	return list[0]
}

func (s fixture) rows() *logRows { return (*logRows)(s.View) }

func (s fixture) click(row int) {
	s.list.Select(row)
	s.Drain()
}

func (s fixture) tap(label string) {
	s.T.Helper()
	uitest.TapText(s.T, s.Content, label)
	s.Drain()
}

func (s fixture) search(text string) {
	s.filter.text.SetText(text)
	s.Drain()
}

// saveAs answers the open file dialog, and returns the content of the file.
func (s fixture) saveAs(name string) string {
	s.T.Helper()
	path := filepath.Join(s.T.TempDir(), name)
	s.Submit(path)
	data, err := os.ReadFile(path)
	if err != nil {
		s.T.Fatal(err)
	}
	return string(data)
}

func (s fixture) wantRows(want ...uint64) {
	s.T.Helper()
	var got []uint64
	for i := range s.listing.count() {
		got = append(got, s.listing.position(i))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the log lists %v, want %v", got, want)
	}
}

func numbered(count int) (entries []string) {
	for i := range count {
		entries = append(entries, fmt.Sprintf("note-%d-%s", i+1, []string{"odd", "even"}[i%2]))
	}
	return entries
}

// scanSpy records the scans of an owner, and fails them while err is set.
type scanSpy struct {
	admin.Owner
	mu         sync.Mutex
	queries    []admin.ScanQuery
	reductions []admin.ReduceQuery
	err        error
}

func spyOn(h *screentest.Harness) *scanSpy {
	spy := &scanSpy{Owner: h.Env.Owner}
	h.Env.Owner = spy
	return spy
}

func (s *scanSpy) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queries = append(s.queries, q)
	if s.err != nil {
		return admin.ScanResult{}, s.err
	}
	return s.Owner.Scan(ctx, q)
}

func (s *scanSpy) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queries = append(s.queries, q.Scan)
	s.reductions = append(s.reductions, q)
	if s.err != nil {
		return admin.Reduction{}, s.err
	}
	return s.Owner.Reduce(ctx, q)
}

func TestPauseAndFollow(t *testing.T) {
	for name, pause := range map[string]func(fixture){
		"select": func(s fixture) { s.click(0) },
		"button": func(s fixture) { s.tap("Pause") },
		"scroll": func(s fixture) { s.scroll(50) },
	} {
		for search, button := range map[string]string{"": "3 new", "note": "2 new"} {
			t.Run(name+" "+search, func(t *testing.T) {
				h := screentest.New(t)
				h.Write("notes", numbered(300)...)
				s := openLog(h)
				s.search(search)
				pause(s)
				uitest.WantText(t, s.Content, "paused", "Follow")

				before := uitest.VisibleText(s.list)
				h.Write("notes", "note milk", "other", "note bread")
				h.Reload()
				if after := uitest.VisibleText(s.list); after != before {
					t.Errorf("the rows moved:\n%s", after)
				}

				s.tap(button)
				h.Write("notes", "note tea")
				h.Reload()
				uitest.WantText(t, s.list, "milk", "bread", "tea")
				uitest.WantNoText(t, s.Content, "paused")
			})
		}
	}
}

func TestOnlyVisibleRowsAreLoaded(t *testing.T) {
	h := screentest.New(t)
	entries := numbered(4 * cachedRows)
	h.Write("notes", entries...)
	spy := spyOn(h)
	s := openLog(h)
	s.list.ScrollTo(2000)
	h.Drain()
	if len(spy.queries) != 3 {
		t.Errorf("got %d scans, want one for the kind of stream and one for each screen", len(spy.queries))
	}

	for i, want := range entries {
		s.listing.row(uint64(i + 1))
		h.Drain()
		if r, ok := s.listing.cached(uint64(i + 1)); !ok || r.content[0].Text != want {
			t.Fatalf("entry %d is %+v", i+1, r)
		}
	}
	if n := len(s.listing.rows) + len(s.listing.previous); n > 2*(cachedRows+pageRows) {
		t.Errorf("%d rows are cached", n)
	}
}

func TestGrowingStreamHasNoEmptyRows(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", "one")
	s := openLog(h)
	for _, grow := range []int{1, 100, 40, 2 * pageRows, 3*pageRows + 7, 2 * cachedRows} {
		h.Write("notes", make([]string, grow)...)
		s.Advance(s.latest())
		uitest.WantNoText(t, s.list, "…")
		h.Drain()
		uitest.WantNoText(t, s.list, "…")
		if got := s.listing.position(0); got != s.latest().Head {
			t.Errorf("after %d more entries, the log starts at %d", grow, got)
		}
	}
}

func TestGoTo(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", numbered(1500)...)
	s := openLog(h)
	older := s.latest()
	later := older.WrittenAt.Add(time.Millisecond)
	h.WaitFor("the next millisecond", func() bool { return time.Now().After(later) })
	h.Write("notes", numbered(500)...)
	h.Reload()

	for _, c := range [][]string{
		{"1,234", "Entry 1,234", "note-1233-odd", "note-1235-odd"},
		{"0", "Entry 1 this computer"},
		{"9999", "Entry 2,000", "The stream ends at position 2,000"},
		{"yesterday 15:00", "Entry 1 this computer"},
		{later.Format(time.RFC3339Nano), "Entry 1,501"},
		{"2200-01-01", "Entry 2,000", "The stream ends before 2200-01-01"},
		{fmt.Sprintf("1500.%s.%s", older.Identity, older.Link), "Entry 1,500"},
		{fmt.Sprintf("7.%s.%s", strings.Repeat("0", 32), older.Link), "Entry 1,500", "belongs to another stream"},
		{"03/04/2026", "Entry 1,500", "2026-"},
	} {
		s.FocusGoTo()
		h.Submit(c[0])
		uitest.WantText(t, s.Content, c[1:]...)
	}

	s.filter.text.SetText("even") // the search is still running
	s.FocusGoTo()
	h.Submit("101")
	uitest.WantText(t, s.Content, "Entry 102")
	s.tap("Clear")
	uitest.WantText(t, s.list, "note-101-odd", "note-102-even", "note-103-odd")
}

// An error keeps the rows, and clears when the relay returns.
func TestUnreachableRelay(t *testing.T) {
	const message = "Cannot read the stream: connection refused."
	h := screentest.New(t)
	h.Publish(screentest.NumberedEvents("a", 3)...)
	spy := spyOn(h)
	s := openLog(h)

	spy.err = errors.New("connection refused")
	h.Publish(screentest.NumberedEvents("b", 1)...)
	h.Reload()
	uitest.WantText(t, s.Content, message)
	s.wantRows(3, 2, 1)
	s.click(0)
	uitest.WantText(t, s.Content, "Cannot load the entry")
	s.Escape()
	s.search("it is")
	uitest.WantText(t, s.Content, message)

	spy.err = nil
	h.Reload()
	s.wantRows(4, 3, 2, 1)
	uitest.WantNoText(t, s.Content, "connection refused")
}

func TestPlaceSurvivesANewRenderer(t *testing.T) {
	h := screentest.New(t)
	h.Write("notes", numbered(300)...)
	s := openLog(h)
	s.list.ScrollToOffset(1000)

	s.list.CreateRenderer().Layout(s.list.Size())
	s.list.Resize(s.list.Size())
	if got := s.list.GetScrollOffset(); got != 1000 {
		t.Errorf("the offset is %v, want 1000", got)
	}
}
