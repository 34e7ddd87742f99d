package streamlog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/base/testhook"
	"hearth/relay/admin"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// groupRows returns each row as "value count: [cell] content". A dimmed cell has a tilde.
func (s fixture) groupRows() (rows []string) {
	for i := range s.rows().Count() {
		state := s.rows().Row(i)
		text := state.Cells[valueColumn] + " " + state.Cells[numberColumn] + ": "
		for j, cell := range state.Cells[fieldColumn:][:len(s.listing.fields)] {
			if len(state.Colors) > 0 && state.Colors[fieldColumn+j] == style.ColorMuted {
				cell = "~" + cell
			}
			text += "[" + cell + "] "
		}
		for _, segment := range state.Segments {
			text += segment.Text
		}
		rows = append(rows, text)
	}
	return rows
}

func (s fixture) wantGroups(want ...string) {
	s.T.Helper()
	if got := s.groupRows(); !slices.Equal(got, want) {
		s.T.Errorf("the groups are\n%q, want\n%q", got, want)
	}
}

func (s fixture) wantLines(want map[string]int) {
	s.T.Helper()
	got := map[string]int{}
	for _, line := range s.chart.shown.lines {
		got[line.Name] = line.Series.Len()
	}
	if !maps.Equal(got, want) {
		s.T.Errorf("the lines have %v values, want %v", got, want)
	}
}

// report is an event of a sensor, with the content of its row.
type report struct {
	at              time.Time
	device, content string
	open, low       bool
}

// summarize returns the expected group rows of the reports that pass a test.
func summarize(reports []report, passes func(report) bool) (rows []string, counts map[string]int) {
	counts = map[string]int{}
	newest := map[string]string{}
	for _, r := range reports {
		if passes(r) {
			counts[r.device]++
			newest[r.device] = r.content
		}
	}
	for _, device := range slices.Sorted(maps.Keys(counts)) {
		rows = append(rows, fmt.Sprintf("%s %d: %s", device, counts[device], newest[device]))
	}
	return rows, counts
}

func TestQuestionsByMouse(t *testing.T) {
	start := midnight.Add(-30*time.Hour + 10*time.Minute)
	h := newHarnessAt(t, start)
	h.Now = midnight.Add(9 * time.Hour)

	var rooms, doors []report
	for hour := range 39 {
		at := start.Add(time.Duration(hour) * time.Hour)
		testhook.ClockOffset.Store(int64(time.Until(at)))
		var events []string
		for i, room := range []string{"hall", "attic", "bedroom 1"} {
			celsius := 10*i + hour%7
			battery := 80 - i*2*hour - hour/2
			events = append(events, fmt.Sprintf(`{"type":"climate","room":%q,"celsius":%d,"battery":%d}`, room, celsius, battery))
			content := fmt.Sprintf("celsius %d · battery %d", celsius, battery)
			rooms = append(rooms, report{at: at, device: room, content: content, low: battery < 10})
		}
		for i, door := range []string{"front", "back"} {
			open := hour%(i+2) == 0
			events = append(events, fmt.Sprintf(`{"type":"contact","door":%q,"open":%v}`, door, open))
			doors = append(doors, report{at: at, device: door, content: fmt.Sprintf("open %v", open), open: open})
		}
		h.Publish(events...)
	}
	s := openLog(h)

	// Each room's latest temperature.
	s.rightClick("attic", "Only this value ›", "type: climate")
	s.choose("Group by", "By room")
	want, _ := summarize(rooms, func(report) bool { return true })
	s.wantGroups(want...)
	uitest.WantText(t, s.Content, "3 values of room in 117 matches")

	// Which batteries are low?
	s.search("battery<10")
	for i, r := range rooms { // the matching field comes first
		celsius, battery, _ := strings.Cut(r.content, " · ")
		rooms[i].content = battery + " · " + celsius
	}
	want, _ = summarize(rooms, func(r report) bool { return r.low })
	s.wantGroups(want...)
	s.tap("Clear")

	// The rooms' curves of last night.
	s.choose("Chart", "celsius")
	s.choose(allTime, lastNight)
	_, counts := summarize(rooms, func(r report) bool {
		return r.at.After(midnight.Add(-2*time.Hour)) && r.at.Before(midnight.Add(6*time.Hour))
	})
	s.wantLines(counts)
	uitest.WantText(t, s.chart.content, "attic bedroom 1 hall", "0 5 10 15 20 25 30 22:00")
	s.tap("Clear")

	// How often was each door open yesterday?
	s.choose("Chart: celsius", noChart)
	s.choose("Group by: room", "By door")
	s.rightClick("true", "Only this value ›", "open: true")
	s.choose(allTime, yesterday)
	want, _ = summarize(doors, func(r report) bool { return r.open && r.at.Day() == 14 })
	s.wantGroups(want...)
}

func openRooms(t *testing.T) fixture {
	h := screentest.New(t)
	h.Write("house", `{"room":"hall","c":20}`, `{"room":"attic","c":12}`, `{"door":"front"}`, `{"room":"hall","c":21}`)
	s := openLog(h)
	s.choose("Group by", "By room")
	return s
}

func TestGroupsFollowAndPause(t *testing.T) {
	s := openRooms(t)
	before := []string{"attic 1: c 12", "hall 2: c 21", "no room 1: door front"}
	s.wantGroups(before...)

	s.tap("Pause")
	s.Write("house", `{"room":"cellar","c":9}`, `{"room":"attic","c":13}`)
	s.Reload()
	s.wantGroups(before...)
	uitest.WantText(t, s.Content, "2 values of room in 4 matches · paused")

	s.tap("2 new")
	s.Write("house", `{"room":"attic","c":14}`)
	s.Reload()
	s.wantGroups("attic 3: c 14", "cellar 1: c 9", before[1], before[2])

	s.Write("notes", "milk")
	s.switchTo("notes")
	s.wantRows(1)
	s.switchTo("house")
	uitest.WantText(t, s.Content, "Group by: room", "3 values of room in 7 matches")

	s.choose("Group by: room", noGroups)
	s.wantRows(7, 6, 5, 4, 3, 2, 1)
}

func TestNarrowGroupsKeepTheirContent(t *testing.T) {
	s := openRooms(t)
	uitest.WantText(t, s.columns.header, "room Matches Newest Content")
	s.Frame.Resize(fyne.NewSize(360, 600))
	uitest.WantText(t, s.list, "attic 1 c 12", "hall 2 c 21")
}

func TestOpenGroup(t *testing.T) {
	s := openRooms(t)
	test.TapCanvas(s.Canvas, s.pointAt(2))
	s.Drain()
	uitest.WantText(t, s.Content, "Entry 3", "no room")

	s.press(fyne.KeyHome)
	uitest.WantText(t, s.Content, "Entry 2", "no room")
	s.press(fyne.KeyReturn)
	s.wantSearch("room=attic")
	s.wantRows(2)

	s.tap("Clear")
	s.choose("Group by", "By room")
	test.TapCanvas(s.Canvas, s.pointAt(1))
	s.Drain()
	s.wantRows(4, 1)
	uitest.WantNoText(t, s.Content, "paused")
}

func TestChartKeepsGroupsAndGoToEndsThem(t *testing.T) {
	s := openRooms(t)
	s.choose("Chart", "c")
	s.Canvas.Focus(s.chart.line)
	s.press(fyne.KeyHome, fyne.KeyReturn)
	uitest.WantText(t, s.Content, "Entry 1", "no room")

	s.FocusGoTo()
	s.Submit("3")
	uitest.WantText(t, s.Content, "Entry 3")
	s.wantRows(4, 3, 2, 1)
}

func TestSaveGroups(t *testing.T) {
	s := openRooms(t)
	s.choose("Save matches…", "JSON lines, exact")
	uitest.WantText(t, s.Dialog(), "Save the newest match of each room")

	lines := strings.Split(s.saveAs("latest.jsonl"), "\n")
	if len(lines) != 3 || !strings.Contains(lines[0], `"c":12`) || !strings.Contains(lines[1], `"c":21`) {
		t.Errorf("saved %q", lines)
	}
	uitest.WantText(t, s.Dialog(), "Saved 2 entries, the newest match of each room, to")
}

// flakyScans returns few matches at a time, and fails once in the middle of a step.
type flakyScans struct {
	admin.Owner
	untilFailure int
}

func (f *flakyScans) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	f.untilFailure--
	if f.untilFailure == 0 {
		return admin.Reduction{}, errors.New("no answer")
	}
	q.Scan.Before = min(q.Scan.Before, q.Scan.After+3)
	return f.Owner.Reduce(ctx, q)
}

func TestRepeatedStepCountsOnce(t *testing.T) {
	h := screentest.New(t)
	batch := slices.Repeat([]string{`{"room":"hall","c":1}`}, 6)
	h.Write("house", batch...)
	flaky := &flakyScans{Owner: h.Env.Owner}
	h.Env.Owner = flaky
	s := openLog(h)
	s.choose("Group by", "By room")
	s.choose("Chart", "c")

	for i, failure := range []int{1, 2, 3} { // in each scan of a step
		flaky.untilFailure = failure
		h.Write("house", batch...)
		h.Reload()
		uitest.WantText(t, s.Content, "no answer")

		h.Reload()
		count := (i + 2) * len(batch)
		s.wantGroups(fmt.Sprintf("hall %d: [1] ", count))
		s.wantLines(map[string]int{"hall": count})
	}
}

func TestTooManyValues(t *testing.T) {
	h := screentest.New(t)
	var entries []string
	for i := range 10_001 {
		entries = append(entries, fmt.Sprintf(`{"id":%d}`, i))
	}
	for batch := range slices.Chunk(entries, 5000) {
		h.Write("log", batch...)
	}
	spy := spyOn(h)
	s := openLog(h)
	s.choose("Group by", "By id")
	uitest.WantText(t, s.Content, "more than 10,000 values", "another field")
	s.wantGroups()

	spy.queries = nil
	h.Reload()
	if len(spy.queries) > 0 {
		t.Error("the pass was repeated")
	}
}

// A restore can leave a stream with fewer entries. The Streams screen then opens it again.
func TestGroupsOfARestoredStream(t *testing.T) {
	s := openRooms(t)
	restored := s.latest()
	restored.Head = 2
	s.Open(restored)
	s.Drain()
	s.wantGroups("attic 1: c 12", "hall 1: c 20")
}

func TestChartOffersAndLimitsLines(t *testing.T) {
	h := screentest.New(t)
	for i := range 30 {
		h.Publish(fmt.Sprintf(`{"type":"t","id":"x%d","room":"room %d","celsius":%d}`, i, i%10+1, i))
	}
	s := openLog(h)
	s.choose("Chart", "celsius")
	uitest.WantNoText(t, s.chart.content, "per id")
	s.search(`room="room 1"`)
	uitest.WantNoText(t, s.chart.content, "per room")
	s.search("")

	s.tap("Draw one line per room")
	uitest.WantText(t, s.chart.content, "room 3 room 4 room 5 room 6 room 7 room 8 room 9 room 10 2 other values are not drawn")
	uitest.WantNoText(t, s.chart.content, "per room")
}

func TestRelayEventsAreSkipped(t *testing.T) {
	h := screentest.New(t)
	const rule = `{name: echo, streams: [house], when: {filter: {kind: "on", types: [climate]}}, then: {action: publish, params: {event: {type: echo}}}}`
	h.Publish(`{"type":"door"}`)
	if _, err := h.Relay.Owner().PutRule(t.Context(), admin.StreamRef{}, rule); err != nil {
		t.Fatal(err)
	}
	h.Publish(`{"type":"climate","celsius":1}`)
	s := openLog(h)
	h.WaitFor("the run", func() bool { return strings.Contains(uitest.VisibleText(s.list), "run_succeeded") })
	if !slices.Equal(s.chart.menu.fields, []string{"celsius"}) {
		t.Errorf("the chart offers %q", s.chart.menu.fields)
	}
	s.choose("Group by", "By type")
	s.wantGroups("climate 1: celsius 1", "door 1: ", "echo 1: ")

	s.choose("All types", "run_started")
	s.Escape()
	s.choose("Chart", "attempt")
	s.wantLines(map[string]int{"run_started": 1})
}

func TestMenusOpenBelowTheirButtons(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"room":"attic","celsius":21}`)
	s := openLog(h)

	driver := fyne.CurrentApp().Driver()
	for _, menu := range []*fieldSelect{s.groupBy, s.chart.menu} {
		test.Tap(menu)
		button := driver.AbsolutePositionForObject(menu.pickerButton)
		list := driver.AbsolutePositionForObject(driver.CanvasForObject(s.Content).Focused().(fyne.CanvasObject))
		if button.IsZero() || list.Y < button.Y+menu.Size().Height {
			t.Errorf("the list of %s at %v opens at %v", menu.title, button, list)
		}
		menu.Close()
	}
}

func TestGroupShowsTheChartedFieldFirst(t *testing.T) {
	h := screentest.New(t)
	h.Write("log", `{"battery":90,"device":{"friendlyName":"attic"},"temperature":21}`)
	s := openLog(h)

	s.choose("Group by", "By device.friendlyName")
	s.wantGroups("attic 1: battery 90 · temperature 21")
	s.choose("Chart", "temperature")
	s.wantGroups("attic 1: [21] battery 90")

	s.click(0)
	test.Type(s.filter.text, "battery>10")
	if got := s.filter.text.Text; got != "device.friendlyName=attic battery>10" {
		t.Errorf("typing after a click gives %q", got)
	}
}

func TestSortGroups(t *testing.T) {
	s := openRooms(t)
	s.Write("house", `{"room":"bath"}`, `{"room":"cellar","c":9}`)
	s.Reload()
	s.tick("Columns", "c")
	wantOrder := func(want string) {
		t.Helper()
		var got []string
		for i := range s.rows().Count() {
			got = append(got, s.rows().Row(i).Cells[valueColumn])
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}

	wantOrder("attic, cellar, hall, bath, no room")
	for _, click := range []struct {
		column int
		want   string
	}{
		{valueColumn, "attic, bath, cellar, hall, no room"},
		{valueColumn, "hall, cellar, bath, attic, no room"},
		{numberColumn, "hall, attic, bath, cellar, no room"},
		{timeColumn, "cellar, bath, hall, no room, attic"},
		{fieldColumn, "hall, attic, cellar, bath, no room"},
		{fieldColumn, "cellar, attic, hall, bath, no room"},
	} {
		s.columns.header.SortBy(click.column)
		wantOrder(click.want)
	}

	s.Write("house", `{"room":"hall","c":-1}`)
	s.Reload()
	wantOrder("hall, cellar, attic, bath, no room")
	s.tick("Columns", "c")
	wantOrder("attic, bath, cellar, hall, no room")
}

func TestBackFromAGroup(t *testing.T) {
	s := openRooms(t)
	s.search("c>0")
	s.choose("Chart", "c")
	s.columns.header.SortBy(fieldColumn)

	for _, back := range []func(){
		func() { s.tap("‹ Groups") },
		func() {
			s.click(0)
			s.Escape() // closes the entry
			s.wantRows(4, 1)
			s.Escape()
			s.Drain()
		},
	} {
		s.click(0)
		s.wantRows(4, 1)
		uitest.WantText(t, s.columns.header, "Time c Content")
		back()
		s.wantSearch("c>0")
		s.wantGroups("hall 2: [21] ", "attic 1: [12] ")
		uitest.WantNoText(t, s.toolbar, "Groups")
	}
}
