package streamlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// readings is enough for three rounds of a pass.
const readings = 4000

func writeReadings(t *testing.T) *screentest.Harness {
	h := screentest.New(t)
	var entries []string
	for i := range readings {
		entries = append(entries, fmt.Sprintf(`{"room":%q,"c":%d,"ts":1798828727}`, []string{"attic", "hall"}[i%2], i+1))
	}
	h.Write("house", entries...)
	return h
}

func TestEachLineHasAColor(t *testing.T) {
	if browse.MaxLines != widgets.MaxLines {
		t.Errorf("%d lines have %d colors", browse.MaxLines, widgets.MaxLines)
	}
}

func TestOnePassFeedsRowsAndChart(t *testing.T) {
	for group, summary := range map[string]string{"By room": "1 value of room in 2,000 matches", noGroups: "2,000 matches in 4,000"} {
		h := writeReadings(t)
		spy := spyOn(h)
		s := openLog(h)
		s.choose("Group by", group)
		s.choose("Chart", "c")

		spy.reductions = nil
		s.search("hall")
		uitest.WantText(t, s.chart.line, "4,000 500 1,000")
		s.tick("Columns", "ts")
		s.choose("Chart: c", noChart)
		uitest.WantText(t, s.Content, summary, "1798828727")

		var scanned uint64
		for _, q := range spy.reductions {
			scanned += q.Scan.Before - 1 - q.Scan.After
		}
		if scanned != readings {
			t.Errorf("%s: scanned %d of %d entries", group, scanned, readings)
		}

		h.Write("house", `{"room":"hall","c":1}`)
		h.Reload()
		uitest.WantText(t, s.Content, "2,001 matches")
		s.wantLines(nil)
	}
}

// afterFirstStep calls f once the first step of the current search is on the screen, and then drains.
func (s fixture) afterFirstStep(f func()) {
	search := s.listing.search
	search.onChange = func() {
		search.onChange = s.onStep
		s.onStep()
		f()
	}
	s.Drain()
}

func TestNewestPartAppearsFirst(t *testing.T) {
	h := writeReadings(t)
	gate := &reduceGate{Owner: h.Env.Owner}
	h.Env.Owner = gate
	s := openLog(h)
	s.choose("Chart", "c")

	gate.upTo = 3000
	s.groupBy.choose("room")
	s.afterFirstStep(func() {
		uitest.WantText(t, s.Content, "in 1,000 matches, searching… 25 %", "hall Choose lines… Count 1,000", "3500.50 3,000 3,200 3,400 3,600 3,800 4,000")
		s.wantLines(map[string]int{"attic": 500, "hall": 500})
		s.Close() // only this ends the next step
	})
}

func TestColumnsChangeDuringAPass(t *testing.T) {
	s := openLog(writeReadings(t))
	s.choose("Chart", "c")
	s.groupBy.choose("room")
	s.afterFirstStep(func() {
		s.listing.setFields([]string{"ts", "c"}, "")
		s.wantGroups("attic 500: [] [3999] ts 1798828727", "hall 500: [] [4000] ts 1798828727")
	})
	s.wantGroups("attic 2,000: [1798828727] [3999] ", "hall 2,000: [1798828727] [4000] ")
}

// reduceGate fails the reductions of the entries up to a position. Without an error, it holds
// them until they are cancelled.
type reduceGate struct {
	admin.Owner
	upTo uint64
	err  error
}

func (g *reduceGate) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	switch {
	case q.Scan.After >= g.upTo:
		return g.Owner.Reduce(ctx, q)
	case g.err != nil:
		return admin.Reduction{}, g.err
	default:
		<-ctx.Done()
		return admin.Reduction{}, ctx.Err()
	}
}

func TestFailedRoundKeepsEarlierMatches(t *testing.T) {
	h := writeReadings(t)
	gate := &reduceGate{Owner: h.Env.Owner, upTo: 1, err: errors.New("no answer")}
	h.Env.Owner = gate
	s := openLog(h)
	s.search("hall")
	uitest.WantText(t, s.Content, "no answer")

	gate.upTo = 0
	h.Reload()
	uitest.WantText(t, s.Content, "2,000 matches in 4,000")
}

func TestChartPassesTheLimitOfItsSearch(t *testing.T) {
	s := openLog(writeReadings(t))
	s.choose("Chart", "c")
	s.filter.text.SetText("room")
	s.listing.older = slices.Repeat([]uint64{readings}, maxMatches)
	s.afterFirstStep(func() { uitest.WantText(t, s.Content, "chart at 25 %") })

	s.wantLines(map[string]int{"": readings})
	uitest.WantText(t, s.Content, "2,001,000 matches in the newest 1,000 entries", "limit of 2,000,000")
}

func TestDateAgainstUnixTimes(t *testing.T) {
	s := openLog(writeReadings(t))
	s.search("ts>2027-01-01T00:00Z")
	uitest.WantText(t, s.Content, "Nothing matches", "write ts>1798761600.")
	s.search("c>2027-01-01")
	uitest.WantNoText(t, s.Content, "Unix")
}

func TestErrorEndsWithTheNextStep(t *testing.T) {
	h := writeReadings(t)
	gate := &reduceGate{Owner: h.Env.Owner, upTo: readings, err: errors.New("no answer")}
	h.Env.Owner = gate
	s := openLog(h)
	s.choose("Chart", "c")
	uitest.WantText(t, s.Content, "no answer", "the chart is incomplete")

	s.choose("Group by", "By room")
	gate.upTo = 0
	s.RefreshTimes()
	s.afterFirstStep(func() {
		uitest.WantText(t, s.Content, "25 %")
		uitest.WantNoText(t, s.Content, "no answer")
	})
}

func TestWayBackScansOnlyNewEntries(t *testing.T) {
	h := writeReadings(t)
	spy := spyOn(h)
	s := openLog(h)
	s.choose("Group by", "By room")
	s.choose("Chart", "c")
	s.click(0)
	h.Write("house", `{"room":"hall","c":1}`)
	h.Reload()

	spy.reductions = nil
	s.tap("‹ Groups")
	s.wantGroups("attic 2,000: [3999] ts 1798828727", "hall 2,001: [1] ")
	s.wantLines(map[string]int{"attic": 2000, "hall": 2001})
	if len(spy.reductions) != 1 {
		t.Errorf("the way back took %d scans", len(spy.reductions))
	}

	s.click(0)
	s.choose("Chart: c", "ts")
	s.tap("‹ Groups")
	s.wantLines(map[string]int{"attic": 2000, "hall": 2000})
}

func TestNewEntriesAppearDuringALongPass(t *testing.T) {
	for _, group := range []string{noGroups, "By room"} {
		for _, paused := range []bool{false, true} {
			h := writeReadings(t)
			gate := &reduceGate{Owner: h.Env.Owner, err: errors.New("no answer")}
			h.Env.Owner = gate
			s := openLog(h)
			s.choose("Group by", group)
			s.choose("Chart", "c")
			s.userPaused = paused

			gate.upTo = 1000 // the pass cannot end
			s.filter.text.SetText("room")
			h.Write("house", `{"room":"cellar","c":-7}`)
			h.Reload()
			if shown := strings.Contains(uitest.VisibleText(s.list), "cellar"); shown == paused || s.listing.search.complete() {
				t.Errorf("%s, paused %v: the log shows\n%s", group, paused, uitest.VisibleText(s.Content))
			}

			gate.upTo = 0
			s.userPaused = false
			h.Reload()
			uitest.WantText(t, s.Content, "4,001 matches")
			if got := s.charted(); got != readings+1 {
				t.Errorf("%s: charted %d values", group, got)
			}
		}
	}
}
