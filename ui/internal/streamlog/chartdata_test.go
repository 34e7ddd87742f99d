package streamlog

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest/screentest"
)

// letterEvents returns an event for each letter, which is its type.
func letterEvents(letters string) (events []string) {
	for _, letter := range letters {
		events = append(events, fmt.Sprintf(`{"type":"%c","c":20}`, letter))
	}
	return events
}

// wantColors takes the letter of the line in each color, or a dot.
func (s fixture) wantColors(want string) {
	s.T.Helper()
	s.Drain()
	names := slices.Repeat([]string{"."}, 8)
	for _, line := range s.chart.legend.lines {
		names[line.Color] = line.Name
	}
	if got := strings.Join(names, ""); got != want {
		s.T.Errorf("the colors belong to %s, want %s", got, want)
	}
}

func chartLetters(t *testing.T, letters string) (s fixture, dir string) {
	dir = t.TempDir()
	h := screentest.NewIn(t, dir)
	h.Publish(letterEvents(letters)...)
	s = openLog(h)
	s.choose("Group by", "By type")
	s.choose("Chart", "c")
	return s, dir
}

func TestChartKeepsItsLinesAndColors(t *testing.T) {
	s, dir := chartLetters(t, "defghij")
	s.Publish(letterEvents("abc")...)
	s.Reload()
	s.wantColors("defghijc")

	s.Publish(letterEvents("ab")...)
	s = s.restarted(dir)
	s.wantColors("defghijc")

	s.search("type=g")
	s.wantColors("...g....")
	s.search("")
	s.click(0)
	s = s.restarted(dir)
	s.tap("‹ Groups")
	s.Reveal(1)
	s.Drain()
	s.tap("‹ Back")
	s.wantColors("defghijc")

	s.search("type!=e type!=h")
	s.wantColors("dafgbijc")
	s.Publish(letterEvents("eh")...)
	s = s.restarted(dir)
	s.tap("Clear")
	s.wantColors("defghijc")

	s.choose("Group by: type", "By c")
	s.wantColors("20.......")
}

func TestKeptLineOfASilentSensor(t *testing.T) {
	s, dir := chartLetters(t, "aabcdefgh")
	for range 15 { // more than the first step of a pass
		s.Publish(letterEvents(strings.Repeat("bcdefghij", 10))...)
	}

	s = s.restarted(dir)
	s.wantColors("abcdefgh")
	s.wantLines(map[string]int{"a": 2, "b": 151, "c": 151, "d": 151, "e": 151, "f": 151, "g": 151, "h": 151})
}

func TestLinesSurviveMidnight(t *testing.T) {
	h := newHarnessAt(t, midnight.Add(-time.Hour))
	h.Publish(letterEvents("ijabcdefgh")...)
	s := openLog(h)
	s.choose(allTime, today)
	s.choose("Group by", "By type")
	s.choose("Chart", "c")
	s.wantColors("abcdefgh")
	saved := s.marshalViews()

	s.pass(2 * time.Hour)
	s.Drain()
	s.wantColors("abcdefgh") // their values last

	s.pass(8 * format.Day)
	for _, c := range [][2]string{{"j", "j......."}, {"i", "ji......"}, {"hc", "jic....h"}, {"gfedba", "abcdefgh"}} {
		h.Publish(letterEvents(c[0])...)
		h.Reload()
		s.wantColors(c[1])
		if got := s.marshalViews(); got != saved {
			t.Errorf("after %s, the views changed from %s to %s", c[0], saved, got)
		}
	}
}

func (s fixture) marshalViews() string {
	data, err := json.Marshal(s.Env.State.Views)
	if err != nil {
		s.T.Fatal(err)
	}
	return string(data)
}
