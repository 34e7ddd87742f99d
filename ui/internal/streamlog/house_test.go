package streamlog

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/relaytest/housetest"
	"hearth/relay/store"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// The widths of the log in windows of 1,180 and 680 pixels.
const defaultWidth, smallWidth = 705, 360

// openHouse shows the stream mqtt of a house.
func openHouse(t *testing.T) (s fixture, house housetest.House, dir string) {
	house = housetest.House{Seed: 1, End: time.Date(2026, 6, 15, 18, 0, 0, 0, time.Local), Span: 2 * time.Hour, Rules: true}
	dir = t.TempDir()
	if err := house.Store(t.Context(), dir); err != nil {
		t.Fatal(err)
	}

	h := screentest.NewIn(t, dir)
	h.Now = house.End
	s = openLog(h)
	s.switchTo(housetest.MQTT)
	s.resize(defaultWidth)
	return s, house, dir
}

func (s fixture) resize(width float32) {
	s.Frame.Resize(fyne.NewSize(width, 760))
	s.Content.Resize(fyne.NewSize(width, 760))
	s.Drain()
}

// tick toggles items of a menu of checkboxes, and closes it.
func (s fixture) tick(menu string, items ...string) {
	s.T.Helper()
	s.tap(menu)
	for _, item := range items {
		s.TapMenu(item)
	}
	s.Escape()
}

func TestEachDeviceHasItsOwnLabel(t *testing.T) {
	s, _, _ := openHouse(t)
	for i := range s.rows().Count() {
		s.rows().Row(i)
		s.Drain()
	}

	for _, width := range []float32{defaultWidth, smallWidth} {
		s.resize(width)
		types := map[string]string{}
		for i := range s.rows().Count() {
			r, _ := s.listing.cached(s.listing.position(i))
			label := s.rows().Row(i).Cells[typeColumn]
			if other, ok := types[label]; ok && other != r.Type || labelWidth(label) > s.columns.List[typeColumn].Width {
				t.Fatalf("at %v, %q stands for %q and %q, or is cut", width, label, r.Type, other)
			}
			types[label] = r.Type
		}
		if len(types) < 26 {
			t.Errorf("at %v, the labels are %q", width, types)
		}
	}
}

func TestTableOfLatestReadings(t *testing.T) {
	s, house, dir := openHouse(t)
	want := map[string]string{}
	for e := range house.Events() {
		if e.Stream != housetest.MQTT {
			continue
		}
		var event struct {
			Type string
			Data struct{ Temperature, Battery json.Number }
		}
		if err := json.Unmarshal(e.JSON, &event); err != nil {
			t.Fatal(err)
		}
		want[event.Type] = fmt.Sprint([]json.Number{event.Data.Temperature, event.Data.Battery})
	}

	s.choose("Group by", "By type")
	s.choose("Chart", "data.temperature")
	s.tick("Columns", "data.battery")
	for _, width := range []float32{defaultWidth, smallWidth} {
		s.resize(width)
		got := map[string]string{}
		for i, g := range s.listing.groups.shown.rows {
			got[g.Value] = fmt.Sprint(s.rows().Row(i).Cells[fieldColumn:][:2])
		}
		if !maps.Equal(got, want) {
			t.Errorf("got %v\nwant %v", got, want)
		}

		uitest.WantText(t, s.columns.header, "Newest temperature battery")
		uitest.WantText(t, s.toolbar, "Chart: temperature Group by: type Columns")
		uitest.WantText(t, s.chart.content, "…/Bedroom sensor", "…/Guest bedroom sensor")
		uitest.WantText(t, s.list, "…/Attic sensor")
		s = s.restarted(dir)
		s.switchTo(housetest.MQTT)
	}
}

func TestRadioRowsShowSensorAndReading(t *testing.T) {
	s, _, _ := openHouse(t)
	s.switchTo(housetest.Radio)
	uitest.WantText(t, s.list, "model Nexus-TH · id 181 · channel 1 · battery_ok 1 · temperature_C")
}

func TestChartOffersALinePerRadioSensor(t *testing.T) {
	s, _, _ := openHouse(t)
	s.switchTo(housetest.Radio)
	s.choose("Chart", "data.temperature_C")
	uitest.WantNoText(t, s.chart.content, "data.model")
	s.tap("Draw one line per data.id")
	s.wantLines(map[string]int{"181": 40, "42": 40, "9": 40})
}

func TestChartOfStates(t *testing.T) {
	s, _, _ := openHouse(t)
	s.search("lamp")
	s.choose("Chart", "data.state")
	uitest.WantText(t, s.chart.line, "off on")
	s.search("blind")
	uitest.WantText(t, s.chart.line, "closed open")
}

func TestEmptyChartSaysWhetherItIsLoading(t *testing.T) {
	s, _, _ := openHouse(t)
	s.search("no-such-device")
	s.state.chooseChart("data.state")
	uitest.WantText(t, s.chart.line, "Loading…")
	s.Drain()
	uitest.WantText(t, s.chart.line, "No values")
}

func TestCSVFollowsTheView(t *testing.T) {
	s, _, _ := openHouse(t)
	s.tick(allTypes, hideRelayEvents)
	s.tick("Columns", "data.temperature", "data.battery")
	s.search("door")
	s.tap("Clear")
	uitest.WantText(t, s.toolbar, "Types: no relay events")

	s.choose("Save matches…", "CSV, for a spreadsheet")
	rows, err := csv.NewReader(strings.NewReader(s.saveAs("mqtt.csv"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(rows[0][2:7], " "); got != "type writer data.temperature data.battery received" {
		t.Errorf("the columns start with %s", got)
	}

	count := len(rows) - 1
	isRelayEvent := func(row []string) bool { return store.IsReservedType(row[2]) }
	if count != s.listing.count() || count >= int(s.stream.Head) || slices.ContainsFunc(rows, isRelayEvent) {
		t.Errorf("saved %d of %d events, and listed %d", count, s.stream.Head, s.listing.count())
	}
}

func TestKeptFilterStillNamesItsDevice(t *testing.T) {
	s, _, _ := openHouse(t)
	s.resize(smallWidth)
	s.search("battery<10")
	s.switchTo(housetest.MQTT)
	uitest.WantText(t, s.list, "…/Garage door")

	s.choose("Group by", "By type")
	s.choose("Chart", "data.battery")
	s.search("battery=83")
	s.switchTo(housetest.MQTT)
	uitest.WantText(t, s.list, "/Bedroom sens")
	uitest.WantText(t, s.chart.content, "zigbee2mqtt/Bedroom sensor")
}

// The table of a house with a dead sensor and a plug with partial messages stays open overnight.
func TestHouseTableOvernight(t *testing.T) {
	const power = "data.params.switch:0.apower"
	house := housetest.House{Seed: 1, End: midnight.Add(3 * time.Hour), Span: 5 * time.Hour, Quirks: true}
	events := slices.DeleteFunc(slices.Collect(house.Events()), func(e housetest.Event) bool { return e.Stream != housetest.MQTT })
	h := newHarnessAt(t, midnight.Add(-2*time.Hour))
	h.Publish(`{"type":"start"}`)
	s := openLog(h)
	s.choose(allTime, today)
	s.groupBy.choose("type")
	s.chart.menu.choose(power)

	counts := map[string]uint64{"start": 1}
	watts := map[string]string{}
	for _, passed := range []time.Duration{119 * time.Minute, 2 * time.Minute, 3 * time.Hour} {
		day := h.Now.Day()
		s.pass(passed)
		if h.Now.Day() != day {
			clear(counts)
			for name, value := range watts {
				if value != "" { // it lasts into the day, and keeps its row
					counts[name] = 0
				}
			}
		}

		var due []string
		for ; len(events) > 0 && events[0].Time.Before(h.Now); events = events[1:] {
			var event struct {
				Type string
				Data struct {
					Params struct {
						Switch struct{ Apower json.Number } `json:"switch:0"`
					}
				}
			}
			if err := json.Unmarshal(events[0].JSON, &event); err != nil {
				t.Fatal(err)
			}
			counts[event.Type]++
			watts[event.Type] = cmp.Or(string(event.Data.Params.Switch.Apower), watts[event.Type])
			due = append(due, string(events[0].JSON))
		}
		for batch := range slices.Chunk(due, 500) {
			h.Publish(batch...)
		}
		h.Reload()

		uitest.WantText(t, s.Content, today, fmt.Sprint(len(counts), " types in "))
		for i, g := range s.listing.groups.shown.rows {
			if cell := s.rows().Row(i).Cells[fieldColumn]; g.Count != counts[g.Value] || cell != watts[g.Value] {
				t.Errorf("at %v, %s has %d matches and %q, want %d and %q", h.Now, g.Value, g.Count, cell, counts[g.Value], watts[g.Value])
			}
		}
	}
	if rows := strings.Join(s.groupRows(), "\n"); !strings.Contains(rows, "[~4") {
		t.Errorf("the plug's last value is not dimmed:\n%s", rows)
	}
}
