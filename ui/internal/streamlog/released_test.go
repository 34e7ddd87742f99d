package streamlog

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
)

// releasedFolder holds a views.json that release 0.9 wrote. The file has every member, period name
// and column key of that release. Each of its streams had the events of openClimate.
const releasedFolder = "testdata/0.9"

// openReleased shows the events of openClimate with the view that the release saved for a stream.
func openReleased(t *testing.T, stream string) fixture {
	t.Helper()
	views := shell.LoadState(releasedFolder).Views.Streams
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
	view.Lines = s.state.Lines // the release kept none
	if diff := cmp.Diff(view, s.state.StreamView); diff != "" {
		t.Errorf("the view of %s (-saved +shown):\n%s", stream, diff)
	}
	return s
}

func TestReleasedViewsLoseNoMember(t *testing.T) {
	released, err := os.ReadFile(releasedFolder + "/views.json")
	if err != nil {
		t.Fatal(err)
	}

	s, dir := openClimate(t)
	s.Env.State.Views = shell.LoadState(releasedFolder).Views
	s.Env.SaveViews()

	decode := func(text string) (value any) {
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		return value
	}
	if diff := cmp.Diff(decode(string(released)), decode(s.savedViews(dir))); diff != "" {
		t.Errorf("views.json (-released +saved):\n%s", diff)
	}
}

func TestReleasedViewOfGroups(t *testing.T) {
	s := openReleased(t, "groups")
	uitest.WantText(t, s.toolbar, "climate", "this computer (apps)", lastWeek)
	uitest.WantText(t, s.columns.header, "c ↓")
	uitest.WantText(t, s.list, "hall", "attic")
}

func TestReleasedViewOfOneGroup(t *testing.T) {
	s := openReleased(t, "group")
	s.wantRows(1)
	uitest.WantText(t, s.toolbar, "No relay events")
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
		t.Run(stream, func(t *testing.T) { openReleased(t, stream) })
	}
}
