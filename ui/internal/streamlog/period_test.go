package streamlog

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/base/testhook"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func timeIn(t *testing.T, zone, text string) time.Time {
	t.Helper()
	location, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}
	at, err := time.ParseInLocation(time.DateTime, text, location)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func TestYesterdayIsACalendarDay(t *testing.T) {
	for _, c := range []struct {
		zone, now, label string
		length           time.Duration
	}{
		{"Europe/Berlin", "2026-03-30 00:30:00", "29 Mar", 23 * time.Hour},
		{"Europe/Berlin", "2026-10-26 12:00:00", "25 Oct", 25 * time.Hour},
		{"Europe/Berlin", "2026-10-25 23:30:00", "24 Oct", 24 * time.Hour},
		{"America/Santiago", "2024-09-09 08:00:00", "8 Sep", 23 * time.Hour}, // has no midnight
		{"Asia/Kathmandu", "2027-01-01 00:00:00", "31 Dec", 24 * time.Hour},
	} {
		now := timeIn(t, c.zone, c.now)
		p := presetPeriod(yesterday, now)
		end := p.until.Add(time.Nanosecond)
		if p.label(now) != c.label || end.Sub(p.since) != c.length || !end.Equal(presetPeriod(today, now).since) {
			t.Errorf("at %v, yesterday is %q, from %v to %v", now, p.label(now), p.since, p.until)
		}
	}
}

func TestTypedPeriods(t *testing.T) {
	now := timeIn(t, "Europe/Berlin", "2026-10-25 09:15:30")
	for _, c := range [][3]string{
		{"", " ", allTime},
		{"yesterday 22:00", "6am", "24 Oct 22:00 – 25 Oct 06:00"},
		{"2h", "", "Since 25 Oct 07:15:30"},
		{"", "2024-02-29", "Until 29 Feb 2024"},
		{"02:30+02:00", "02:30+01:00", "25 Oct 02:30 +02:00 – 25 Oct 02:30"},
		{"22:00", "06:00", "the period ends before it starts"},
		{"dusk", "", "cannot read “From”"},
		{"", "03/04/2026", "cannot read “To”: the date is ambiguous"},
	} {
		p, err := parsePeriod(c[0], c[1], now)
		if got := p.label(now); got != c[2] && !strings.HasPrefix(fmt.Sprint(err), c[2]) {
			t.Errorf("from %q to %q: got %q, %v; want %q", c[0], c[1], got, err, c[2])
		}
	}
}

func (s fixture) choose(menu, option string) {
	s.T.Helper()
	s.tap(menu)
	s.TapMenu(option)
	s.Drain()
}

// dragChart drags between two shares of the chart's width.
func (s fixture) dragChart(from, to float32) {
	width := s.chart.line.Size().Width
	s.chart.line.Dragged(&fyne.DragEvent{Position: fyne.NewPos(to*width, 9), Dragged: fyne.NewDelta((to-from)*width, 0)})
	s.chart.line.DragEnd()
	s.Drain()
}

// charted returns the number of values in the chart's lines.
func (s fixture) charted() (count int) {
	for _, line := range s.chart.shown.lines {
		count += line.Series.Len()
	}
	return count
}

// wantMatches checks the rows, the count, the chart and the saved file.
func (s fixture) wantMatches(want ...uint64) {
	s.T.Helper()
	s.wantRows(want...)
	s.choose("Save matches…", "JSON lines, exact")
	saved := strings.Count(s.saveAs("matches.jsonl"), "\n")
	s.TapDialog("Close")

	counted := strings.HasPrefix(s.summary(), fmt.Sprint(len(want), " match"))
	if !counted || saved != len(want) || s.charted() != len(want) {
		s.T.Errorf("got %s, %d saved and %d charted; want %d", s.summary(), saved, s.charted(), len(want))
	}
}

func TestPeriodIncludesItsLastSecond(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"door"}`)
	s := openLog(h)

	shown := time.Date(2026, 6, 15, 12, 0, 5, 0, time.Local)
	s.state.choosePeriod(period{until: shown}.saved())
	if got, want := s.listing.selection.Until, shown.Add(time.Second-time.Nanosecond); !got.Equal(want) {
		t.Errorf("the query ends at %v, want %v", got, want)
	}
}

func TestPeriod(t *testing.T) {
	const door = `{"type":"door","open":true}`
	for kind, write := range map[Kind]func(*screentest.Harness){
		Events:  func(h *screentest.Harness) { h.Publish(door) },
		Entries: func(h *screentest.Harness) { h.Write("doors", door) },
	} {
		t.Run(string(kind), func(t *testing.T) {
			noon := time.Date(2026, 6, 15, 12, 0, 0, 0, time.Local)
			setClock := func(hours int) {
				testhook.ClockOffset.Store(int64(time.Until(noon.Add(time.Duration(hours) * time.Hour))))
			}
			t.Cleanup(func() { testhook.ClockOffset.Store(0) })
			setClock(-48)
			h := screentest.New(t)
			for _, hours := range []int{-48, -35, -13, -11, 0} {
				setClock(hours)
				write(h)
			}
			h.Now = noon
			s := openLog(h)
			s.choose("Chart", "open")
			uitest.WantText(t, s.chart.line, "false true")

			s.choose(allTime, yesterday)
			s.wantMatches(3, 2)
			test.Tap(s.filter.period.remove)
			h.Drain()
			s.wantRows(5, 4, 3, 2, 1)

			s.dragChart(0.5, 1)
			s.wantMatches(5, 4, 3)
			s.tap("Clear")

			s.choose(allTime, typedPeriod)
			uitest.FindAll[*widgets.Entry](h.Dialog())[1].SetText("06:00")
			h.Submit("22:00")
			uitest.WantText(t, h.Dialog(), "ends before it starts")
			h.Submit("yesterday 22:00")
			s.wantMatches(4, 3)
			s.search("open=false")
			uitest.WantText(t, s.Content, "Nothing matches in this period")

			s.choose("14 Jun 22:00 – 15 Jun 06:00", lastHour)
			s.search("door")
			write(h)
			h.Reload()
			s.wantMatches(6, 5)

			h.Now = noon.AddDate(0, 0, 1)
			setClock(24)
			write(h)
			h.Reload()
			s.wantMatches(7)
			uitest.WantText(t, s.toolbar, lastHour)
		})
	}
}

func TestDragWithinABatch(t *testing.T) {
	h := screentest.New(t)
	h.Write("tank", "100", "99", "98", "97", "96")
	s := openLog(h)
	s.choose("Chart", "value")
	uitest.WantText(t, s.chart.line, "By position")

	s.dragChart(0.25, 0.75)
	h.Write("tank", "95")
	h.Reload()
	s.wantMatches(4, 3, 2)
	uitest.WantText(t, s.toolbar, "Positions 2 – 4")
}

func TestChartSpansItsPeriod(t *testing.T) {
	h := newHarnessAt(t, midnight.Add(-14*time.Hour))
	h.Publish(`{"type":"cellar","c":9}`)
	s := openLog(h)
	s.pass(15 * time.Hour)
	h.Publish(`{"type":"cellar","c":8}`)
	s.pass(3 * time.Hour)
	h.Publish(`{"type":"door"}`)
	s.pass(4 * time.Hour)
	h.Reload()
	s.choose("Chart", "c")

	for name, ticks := range map[string]string{
		allTime:   `^8 8.5 9 (10:00 )?12:00 .* 15 Jun 02:00 04:00$`, // the first event can be just after 10:00
		today:     `^8 8.5 9 15 Jun 01:00 .* 08:00$`,
		yesterday: `^9 14 Jun 02:00 .* 22:00$`,
		lastNight: `^8 8.5 9 22:00 23:00 15 Jun .* 06:00$`,
		lastWeek:  `^8 8.5 9 12:00 9 Jun .* 15 Jun$`,
	} {
		s.filter.period.menu.SetSelected(name)
		h.Drain()
		if got := strings.ReplaceAll(uitest.VisibleText(s.chart.line), "\n", " "); !regexp.MustCompile(ticks).MatchString(got) {
			t.Errorf("%s has the ticks %s, want %s", name, got, ticks)
		}
	}

	s.filter.period.menu.SetSelected(today)
	h.Drain()
	s.pass(time.Hour)
	uitest.WantText(t, s.chart.line, "08:00 09:00")
}
