package streamlog

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/series"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
)

var lawSeeds = flag.Uint64("seeds", 4, "number of runs of TestViewIsCurrentOrPaused")

// table returns the counts, and the rows with their cells.
func (s fixture) table() []string {
	for i := range s.rows().Count() {
		s.rows().Row(i)
		s.Drain()
	}

	lines := []string{s.footer.summary.Text, s.filter.period.menu.Selected}
	for _, line := range s.chart.shown.lines {
		lines = append(lines, fmt.Sprintf("%s: %d values in color %d", line.Name, line.Series.Len(), line.Color))
	}
	for i, text := range s.groupRows() {
		cells := s.rows().Row(i).Cells
		lines = append(lines, fmt.Sprint(s.rows().position(i), " ", cells[timeColumn], " ", text, cells[statsColumn:contentColumn]))
	}
	return lines
}

// newTwin returns a function that returns the table of a fresh view with the choices of s.
func newTwin(s fixture) func() []string {
	env := *s.Env
	env.State = shell.LoadState(s.T.TempDir())
	twin := fixture{s.Harness, New(&env, func() {})}
	w := uitest.NewWindow(s.T)
	w.SetContent(twin.Content)
	w.Resize(s.Canvas.Size())

	return func() []string {
		twin.views.put(shell.IDOf(s.stream), s.state.StreamView, onDisk)
		twin.Open(s.stream)
		s.Drain()
		return twin.table()
	}
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func randomReports(r *rand.Rand, count int) (events []string) {
	for range count {
		room := pick(r, `,"room":"attic"`, `,"room":"Attic"`, `,"room":"hall"`, `,"room":"bath"`, "")
		events = append(events, fmt.Sprintf(`{"type":"d%d"%s,%q:%d}`, r.IntN(30), room, pick(r, "c", "w"), r.IntN(100)))
	}
	return events
}

// action is something that happens to a view. It returns whether it may pause the view.
type action func() (mayPause bool)

func actionsOn(s fixture, spy *scanSpy, r *rand.Rand) map[string]action {
	live := func(f func()) action { return func() bool { f(); return false } }
	pausing := func(f func()) action { return func() bool { f(); return true } }
	key := func(o fyne.Focusable, name fyne.KeyName) {
		s.Canvas.Focus(o)
		o.TypedKey(&fyne.KeyEvent{Name: name})
	}

	return map[string]action{
		"search": live(func() { s.filter.text.SetText(pick(r, "", "", "hall", "c>50", "nothing")) }),
		"period": live(func() {
			s.filter.period.menu.SetSelected(pick(r, allTime, lastHour, today, lastNight, yesterday, lastWeek))
		}),
		"group":        live(func() { s.groupBy.choose(pick(r, "", "room", "type")) }),
		"per":          live(func() { s.state.choosePer(pick(r, series.Units...)) }),
		"changes":      live(s.state.toggleChanges),
		"chart":        live(func() { s.chart.menu.choose(pick(r, "", "c", "w")) }),
		"column":       live(func() { s.columnMenu.toggleColumn(pick(r, "c", "w", "room")) }),
		"sort":         live(func() { s.columns.header.SortBy(pick(r, valueColumn, numberColumn, timeColumn, fieldColumn)) }),
		"other choice": live(func() { pick(r, s.clearFilter, s.ResetView, s.filter.toggleRelayEvents)() }),
		"escape":       live(s.Escape),
		"enter":        live(func() { key(s.filter.text, fyne.KeyReturn) }),
		"tab":          live(s.Canvas.FocusNext),
		"other window": live(s.leaveAndReturn),
		"other screen": live(func() { s.SetOffScreen(true) }),
		"dropout":      live(func() { spy.err = errors.New("no answer") }),
		"minutes":      live(func() { s.pass(time.Duration(r.IntN(40)) * time.Minute) }),
		"sleep":        live(func() { s.pass(time.Duration(pick(r, 3, 9, 9, 24, 100)) * time.Hour) }),
		"reports": live(func() {
			s.Publish(randomReports(r, 1+r.IntN(12))...)
			s.Advance(s.latest())
		}),
		"line": live(func() {
			if groups := s.chart.shown.groups; s.chart.shown.grouped && len(groups) > 0 {
				key := pick(r, pick(r, groups...).Key, pick(r, append(tickedLines(s.state.ChartLines), groups[0].Key)...))
				s.state.ChartLines, _ = toggleLine(s.state.ChartLines, key)
				s.state.changed()
			}
		}),
		"scroll": func() bool {
			s.scroll(pick[float32](r, 90, -9000))
			return !s.state.showsGroups()
		},
		"click": pausing(func() { s.list.Select(r.IntN(3)) }),
		"key":   pausing(func() { key(s.list, pick(r, fyne.KeyDown, fyne.KeyEnd, fyne.KeyReturn)) }),
		"pause": pausing(func() { s.footer.pause.Tapped(nil) }),
		"link":  pausing(func() { s.Reveal(1 + r.Uint64N(s.stream.Head)) }),
	}
}

// Once its passes have ended, a visible view has the rows, counts and cells of a fresh view with the
// same choices, or it says "paused". It pauses only when the user asks for it.
func TestViewIsCurrentOrPaused(t *testing.T) {
	for seed := range *lawSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { testLaw(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func testLaw(t *testing.T, r *rand.Rand) {
	h := newHarnessAt(t, midnight.Add(-time.Hour))
	h.Publish(randomReports(r, 40)...)
	spy := spyOn(h)
	s := openLog(h)
	h.Frame.Resize(fyne.NewSize(1180, 420)) // few groups are enough to scroll
	fresh := newTwin(s)
	actions := actionsOn(s, spy, r)

	// In two rounds of three, the user only watches. A choice would hide a stale view behind a new pass.
	all := append(slices.Sorted(maps.Keys(actions)), "group", "group", "period", "chart", "line", "line")
	passive := []string{"reports", "reports", "reports", "reports", "minutes", "sleep", "scroll", "other window", "dropout"}
	s.groupBy.choose(pick(r, "room", "type"))
	s.chart.menu.choose("c")

	paused := false
	for range 60 {
		names := pick(r, all, passive, passive)
		mayPause := paused
		for range 1 + r.IntN(3) {
			name := pick(r, names...)
			mayPause = actions[name]() || mayPause
			t.Logf("%s: %+v", name, s.state.StreamView)
			for range r.IntN(4) {
				r.Shuffle(len(h.Queue), reflect.Swapper(h.Queue))
				s.step()
			}
		}

		spy.err = nil
		s.SetOffScreen(false)
		h.Reload()
		paused = strings.Contains(s.footer.summary.Text, "paused")
		switch {
		case paused && !mayPause:
			t.Fatal("the view has paused by itself")
		case paused && r.IntN(2) == 0:
			continue
		case paused:
			s.tap(s.footer.pause.Text)
			paused = false
		}

		if diff := cmp.Diff(fresh(), s.table()); diff != "" {
			t.Fatalf("at %v (-fresh +open):\n%s", h.Now, diff)
		}
	}
}
