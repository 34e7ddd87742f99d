package streamlog

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// Each folder holds a views.json that a release wrote.
const (
	// released09 has every member, period name and column key of 0.9. Each of its streams had the
	// events of openClimate.
	released09 = "testdata/0.9"

	// released010 has the members that are new in 0.10: a chart's lines and the folded list.
	released010 = "testdata/0.10"

	// released011 has the members that are new in 0.11: the chart's share and an unticked line, "b" of
	// the letters "abc". Its window.json has every member, of which the text size is new.
	released011 = "testdata/0.11"

	// released012 has no new member. It charts the groups of openClimate, and sorts them by their
	// content, before which 0.13 has put the numbers.
	released012 = "testdata/0.12"

	// released013 has the members, units and column keys that are new in 0.13. Each of its streams had
	// the events of openClimate.
	released013 = "testdata/0.13"
)

// openReleased shows the events of openClimate with the view that a release saved for a stream.
func openReleased(t *testing.T, folder, stream string) fixture {
	t.Helper()
	views := shell.LoadState(folder).Views.Streams
	i := slices.IndexFunc(views, func(v shell.StreamView) bool { return v.Name == stream })
	if i < 0 {
		t.Fatalf("got %+v, want a view of %s", views, stream)
	}

	s, dir := openClimate(t)
	view := views[i]
	view.StreamID = shell.IDOf(s.stream)
	s.Env.State.Views.Streams = []shell.StreamView{view}
	s.Env.SaveViews()
	s = s.restarted(dir)

	// The controls drop a period or an order that they do not know.
	view.StreamID = shell.StreamID{}
	view.Lines = s.state.Lines // release 0.9 kept none
	if diff := cmp.Diff(view, s.state.StreamView); diff != "" {
		t.Errorf("the view of %s (-saved +shown):\n%s", stream, diff)
	}
	return s
}

// wantReleasedJSON checks that saved has the same JSON value as a release's file.
func wantReleasedJSON(t *testing.T, file, saved string) {
	t.Helper()
	released, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	decode := func(text string) (value any) {
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		return value
	}
	if diff := cmp.Diff(decode(string(released)), decode(saved)); diff != "" {
		t.Errorf("%s (-released +saved):\n%s", file, diff)
	}
}

func TestReleasedViewsLoseNoMember(t *testing.T) {
	s, dir := openClimate(t)
	for _, folder := range []string{released09, released010, released011, released012, released013} {
		s.Env.State.Views = shell.LoadState(folder).Views
		s.Env.SaveViews()
		wantReleasedJSON(t, folder+"/views.json", s.savedViews(dir))
	}
}

func TestReleasedWindowStateLosesNoMember(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(released011)); err != nil {
		t.Fatal(err)
	}

	state := shell.LoadState(dir)
	if state.TextSize != 120 {
		t.Errorf("got the text size %d, want 120", state.TextSize)
	}

	file := filepath.Join(dir, "window.json")
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	if err := state.Save(); err != nil {
		t.Fatal(err)
	}

	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	wantReleasedJSON(t, released011+"/window.json", string(saved))
}

func TestReleasedViewOfGroups(t *testing.T) {
	s := openReleased(t, released09, "groups")
	uitest.WantText(t, s.toolbar, "climate", "this computer (apps)", lastWeek)
	uitest.WantText(t, s.columns.header, "c ↓")
	uitest.WantText(t, s.list, "hall", "attic")
}

func TestReleasedViewOfOneGroup(t *testing.T) {
	s := openReleased(t, released09, "group")
	s.wantRows(1)
	uitest.WantText(t, s.toolbar, "Types: no relay events")
	for _, hidden := range []string{"Position", "Type", "Content"} {
		uitest.WantNoText(t, s.columns.header, hidden)
	}

	s.tap("‹ Groups")
	s.wantSearch("c>0")
	s.wantGroups("attic 1: c 12", "hall 1: c 20") // the charted field has no column
	s.wantLines(map[string]int{"attic": 1, "hall": 1})
}

func TestReleasedPeriodsAndOrders(t *testing.T) {
	for _, stream := range []string{"positions", "times", "value", "matches", "time", "content"} {
		t.Run(stream, func(t *testing.T) { openReleased(t, released09, stream) })
	}
}

// The file names each line by a hash of its group's value, so the hash must not change.
func TestReleasedLinesKeepTheirColors(t *testing.T) {
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	h.Publish(
		`{"type":"climate","room":"Hall","c":20}`,
		`{"type":"climate","c":5}`,
		`{"type":"climate","room":21.0,"c":18}`,
		`{"type":"climate","room":"attic","c":12}`,
	)
	s := openLog(h)

	views := shell.LoadState(released010).Views
	views.Streams[0].StreamID = shell.IDOf(s.stream)
	s.Env.State.Views = views
	s.Env.SaveViews()
	s = s.restarted(dir)

	got := map[string]int{}
	for _, line := range s.chart.legend.lines {
		got[line.Name] = line.Color
	}
	want := map[string]int{"Hall": 0, "no room": 1, "21.0": 2, "attic": 3}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the colors (-released +shown):\n%s", diff)
	}
}

func TestReleasedChartChoices(t *testing.T) {
	s, dir := chartLetters(t, "abc")
	s.wantColors("abc.....")

	views := shell.LoadState(released011).Views
	views.Streams[0].StreamID = shell.IDOf(s.stream)
	s.Env.State.Views = views
	s.Env.SaveViews()
	s = s.restarted(dir)

	s.wantColors("a.c.....")
	share := s.chart.content.Size().Height / s.Content.Size().Height
	if share < 0.49 || share > 0.51 {
		t.Errorf("the chart has %v of the log's height, want half", share)
	}
}

func TestReleasedChartedGroupsGainNumbers(t *testing.T) {
	s, dir := openClimate(t)
	views := shell.LoadState(released012).Views
	views.Streams[0].StreamID = shell.IDOf(s.stream)
	s.Env.State.Views = views
	s.Env.SaveViews()
	s = s.restarted(dir)

	want := views.Streams[0]
	want.StreamID = shell.StreamID{}
	if diff := cmp.Diff(want, s.state.StreamView); diff != "" {
		t.Errorf("the view (-saved +shown):\n%s", diff)
	}
	if got := s.state.sortColumn(); got != contentColumn {
		t.Errorf("the groups are sorted by column %d, want %d", got, contentColumn)
	}
	s.wantLines(map[string]int{"attic": 1, "hall": 1})
	s.wantCells("attic 1 12 12 12.00", "hall 1 20 20 20.00")
}

func TestReleasedNumbersAndChanges(t *testing.T) {
	for _, stream := range []string{"hour", "day", "month", "one-day", "changes", "count", "min", "max", "mean", "no-numbers"} {
		t.Run(stream, func(t *testing.T) { openReleased(t, released013, stream) })
	}
}
