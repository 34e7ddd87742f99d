package streamlog

import (
	"slices"
	"strings"
	"testing"

	"hearth/ui/internal/uitest"
)

func TestOnlyTheWidthDecidesTheToolbarsLines(t *testing.T) {
	s, _ := openClimate(t)
	s.Write("notes", "milk")
	long := strings.Repeat("Wide_", 30)
	lines := func() []float32 {
		return []float32{s.toolbar.Size().Height, s.filter.period.content.Position().Y, s.chart.menu.Position().Y, s.columnMenu.Position().Y}
	}

	for _, width := range []float32{smallWidth, twoLineWidth, defaultWidth, oneLineWidth} {
		s.switchTo("notes")
		s.resize(width)
		want := lines()

		s.switchTo("house")
		s.ResetView()
		s.Drain()
		uitest.WantNoText(t, s.toolbar, "…")

		s.search(long)
		s.choose(allTime, lastNight)
		s.filter.toggleType(long)
		s.state.chooseChart(long)
		s.state.chooseGroup(long)
		s.state.leaveGroups("")
		s.tap("Pause")
		if got := lines(); !slices.Equal(got, want) {
			t.Errorf("at %v, the lines are at %v, want %v", width, got, want)
		}
		for _, o := range s.toolbar.Objects {
			if o.Size().Width < minGoToWidth || o.Position().X+o.Size().Width > width {
				t.Errorf("at %v, a %T has the position %v and the size %v", width, o, o.Position(), o.Size())
			}
		}
	}
}
