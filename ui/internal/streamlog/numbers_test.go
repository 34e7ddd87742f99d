package streamlog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/relay/browse"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// wantCells compares each row's group, and the numbers of its reports or its duration.
func (s fixture) wantCells(want ...string) {
	s.T.Helper()
	var got []string
	for i := range s.rows().Count() {
		cells := s.rows().Row(i).Cells
		got = append(got, strings.TrimSpace(cells[valueColumn]+" "+strings.Join(cells[statsColumn:statsColumn+browse.StatsTimeMean], " ")))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the cells are\n%q, want\n%q", got, want)
	}
}

func TestNumbersOfGroups(t *testing.T) {
	s, _ := openClimate(t)
	s.resize(defaultWidth)
	s.choose("Chart", "c")
	s.Publish(`{"type":"climate","room":"attic","c":-2.5}`, `{"type":"climate","room":"den","c":"unavailable"}`)
	s.Reload()
	uitest.WantText(t, s.chart.content, "Count 3", "Lowest -2.5", "Highest 20", "Mean of reports 9.83")

	s.choose("Group by", "By room")
	uitest.WantText(t, s.columns.header, "Count Lowest Highest Mean of reports Mean over time")
	s.columns.header.SortBy(statsColumn + 3)
	s.wantCells("hall 1 20 20 20.00", "attic 2 -2.5 12 4.75", "den")

	s.choose("Save matches…", "CSV of the numbers")
	if got := s.saveAs("rooms.csv"); !regexp.MustCompile(`\n"attic",,2,-2.5,12,4.75,.*,0\r\n"hall",,1,20,20,20,.*,0\r\n$`).MatchString(got) {
		t.Errorf("saved %q", got)
	}

	s.state.Columns = []string{"type"}
	s.state.changed()
	s.Reload()
	uitest.WantText(t, s.columns.header, "type Count of c Lowest")
}

func TestGroupByDay(t *testing.T) {
	h := newHarnessAt(t, midnight.Add(-time.Hour))
	h.Publish(`{"type":"washer","kwh":1}`, `{"type":"washer","kwh":2}`, `{"type":"door"}`)
	s := openLog(h)
	s.resize(defaultWidth)
	first := midnight.Add(-time.Hour).Format(time.DateOnly)
	second := midnight.Format(time.DateOnly)

	s.choose("Group by", "Per day")
	s.pass(2 * time.Hour)
	h.Publish(`{"type":"door"}`)
	h.Reload()
	s.wantGroups(second+" 1: ", first+" 3: ")

	s.Open(s.stream) // empties the menus
	s.Drain()
	s.choose("Chart", "kwh")
	s.wantCells(second+" 0", first+" 2 1 2 1.50")
	h.Publish(`{"type":"washer","kwh":5}`)
	h.Reload()
	s.wantCells(second+" 1 5 5 5.00", first+" 2 1 2 1.50")
	if got := s.rows().Row(1).Cells[fieldColumn]; got != "2" {
		t.Errorf("the newest value of the first day is %q", got)
	}
	uitest.WantText(t, s.Content, "Group by: day", "Day Newest", "2 days in 5 matches")

	s.openGroup(1)
	s.Drain()
	s.wantRows(3, 2, 1)
	s.tap("‹ Groups")
	s.choose("Save matches…", "JSON lines, exact")
	want := fmt.Sprintf(`{"group":null,"period":%q,"count":1,"min":5,"max":5,"mean":5,"time_mean":`, midnight.Format(time.RFC3339))
	if got := s.saveAs("days.jsonl"); !strings.Contains(got, want) || strings.Count(got, "\n") != 2 {
		t.Errorf("saved %q", got)
	}
}

func TestOnlyChanges(t *testing.T) {
	const heat = `{"type":"thermostat","room":"hall","mode":"heat"}`
	h := newHarnessAt(t, midnight)
	h.Publish(slices.Repeat([]string{heat}, 700)...)
	h.Publish(slices.Repeat([]string{heat}, 700)...) // several ranges start with a repeat
	s := openLog(h)
	s.resize(defaultWidth)
	s.choose("Chart", onlyChanges)
	s.choose("Chart", "mode")
	s.wantRows(1)

	s.pass(90 * time.Minute)
	h.Publish(heat, `{"type":"thermostat","room":"den","mode":"eco"}`)
	h.Reload()
	s.wantRows(1402, 1)
	uitest.WantText(t, s.Content, "Lasted", "1h30m", "2 changes in 1,402 events")

	s.columnMenu.toggleColumn("room") // loads the rows again
	s.Drain()
	uitest.WantText(t, s.list, "1h30m")
	s.choose("Save matches…", "CSV, for a spreadsheet")
	if got := s.saveAs("changes.csv"); !strings.Contains(got, "writer,lasted,") || strings.Count(got, "\n") != 3 {
		t.Errorf("saved %q", got)
	}
}

func TestChangesWithinGroupsSurviveARestart(t *testing.T) {
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	h.Publish(`{"type":"t","room":"attic","c":1}`, `{"type":"t","room":"hall","c":2}`, `{"type":"t","room":"attic","c":1}`)
	s := openLog(h)
	s.choose("Group by", "By room")
	s.choose("Chart", "c")
	s.state.toggleChanges()

	s = s.restarted(dir)
	s.wantRows(2, 1)
	s.wantLines(map[string]int{"attic": 2, "hall": 1})

	s.state.choosePer("month")
	s = s.restarted(dir)
	uitest.WantText(t, s.Content, "Group by: month", "Mean of reports 1.33")
}
