package streamlog

import (
	"slices"
	"testing"
	"time"

	"hearth/internal/series"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
)

// openGarage returns the log of a door that opens at 22:00, repeats that, and closes at 06:00. It is then noon.
func openGarage(t *testing.T) fixture {
	h := newHarnessAt(t, midnight.Add(-2*time.Hour))
	h.Publish(`{"type":"garage","open":true}`)
	s := openLog(h)
	s.resize(defaultWidth)
	for _, step := range []struct {
		after time.Duration
		open  string
	}{{470 * time.Minute, "true"}, {10 * time.Minute, "false"}} {
		s.pass(step.after)
		h.Publish(`{"type":"garage","open":` + step.open + "}")
	}

	s.pass(6 * time.Hour)
	h.Reload()
	s.choose("Chart", "open")
	return s
}

func TestChangesBeginWithTheValueThatLastsIntoThePeriod(t *testing.T) {
	s := openGarage(t)
	s.choose("Chart: open", onlyChanges)
	s.choose(allTime, today)
	s.wantRows(3, 1)
	uitest.WantText(t, s.list, "at least 6h", " so far")
	uitest.WantText(t, s.chart.content, "Count 2", "Mean of reports 0.5", "Mean over time true 50.0 % (6h")

	line := s.chart.shown.lines[0]
	first := line.Lasting.Strokes(line.Series, series.Time)[0][0]
	if first.At != midnight.UnixMilli() || first.Value != 1 {
		t.Errorf("the line starts with %+v", first)
	}

	s.pass(12 * time.Hour)
	s.filter.period.menu.SetSelected(yesterday)
	s.Drain()
	uitest.WantText(t, s.list, "at least 6h", "at least 1")
	uitest.WantNoText(t, s.list, "so far")
	uitest.WantText(t, s.chart.content, "true 25.0 %")
}

func TestMeanOverTimeFollowsTheClock(t *testing.T) {
	s := openGarage(t)
	s.choose("Group by", "By type")
	uitest.WantText(t, s.list, "true 57.1 %")

	s.pass(2 * time.Hour)
	s.Drain()
	uitest.WantText(t, s.list, "true 50.0 %")

	s.search("open=true")
	uitest.WantNoText(t, s.Content, "%")
}

func TestPeriodInsideOneState(t *testing.T) {
	s := openGarage(t)
	s.pass(3 * format.Day)
	s.choose(allTime, today)
	uitest.WantText(t, s.chart.content, "Count 0", "Mean over time true 0.0 % (0s)")
	uitest.WantNoText(t, s.chart.content, "Lowest")
	uitest.WantNoText(t, s.chart.content, "No values")

	s.choose("Group by", "By type")
	s.wantCells("garage 0")
	s.choose("Chart: open", noChart)
	s.wantCells()

	s.choose("Group by: type", "Per day")
	s.choose("Chart", "open")
	s.filter.period.menu.SetSelected(lastWeek)
	s.Drain()
	for i := range 3 { // these days share their report
		s.rows().SelectRow(i)
		s.Drain()
		if got := s.rows().SelectedRow(); got != i {
			t.Errorf("the row %d is selected instead of %d", got, i)
		}
	}
}

func TestSkippedValuesAreShown(t *testing.T) {
	s, _ := openClimate(t)
	s.resize(defaultWidth)
	s.choose("Chart", "c")
	s.choose("Group by", "By room")
	uitest.WantNoText(t, s.Content, "Skipped")

	s.Publish(`{"type":"climate","room":"den","c":"22,5"}`)
	s.Reload()
	uitest.WantText(t, s.chart.content, `Skipped 1 value that is neither a number nor a state, such as "22,5".`)
	uitest.WantText(t, s.columns.header, "Skipped")

	s.columns.header.SortBy(statsColumn + browse.StatsSkipped)
	var skipped []string
	for i := range s.rows().Count() {
		skipped = append(skipped, s.rows().Row(i).Cells[statsColumn+browse.StatsSkipped])
	}
	slices.Sort(skipped)
	if !slices.Equal(skipped, []string{"0", "0", "1"}) {
		t.Errorf("the rows have skipped %q", skipped)
	}
}
