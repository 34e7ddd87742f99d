package clock

import (
	"testing"
	"time"
)

func TestStreamTime(t *testing.T) {
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	last := time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name          string
		written, wall time.Duration // wall clock at the latest event and now, relative to last
		elapsed, want time.Duration
	}{
		{"normal", 0, time.Second, time.Second, time.Second},
		{"sleep", 0, day, time.Second, day},
		{"fast monotonic clock", 0, 10 * time.Hour, 11 * time.Hour, 10 * time.Hour},
		{"small step back", 0, -10 * time.Second, 4 * time.Second, 2 * time.Second},
		{"set back", 0, -year, 100 * time.Second, 99 * time.Second},
		{"silence longer than the lead", -2 * time.Hour, 8 * time.Hour, 10 * time.Hour, 594 * time.Minute},
		{"downtime", -year, -year + 100*time.Hour, 0, 99 * time.Hour},
		{"slow clock corrected", -day, 5 * time.Second, time.Second, 5 * time.Second},
		{"unset clock almost corrected", -56 * year, -time.Hour, 100 * time.Second, 99 * time.Second},
	} {
		s := Stream{Last: last, Wall: last.Add(c.written), Mono: last}
		if got := s.Time(last.Add(c.wall), last.Add(c.elapsed)).Sub(last); got != c.want {
			t.Errorf("%s: advanced by %v, want %v", c.name, got, c.want)
		}
	}
}

// A clock that runs fast and is stepped back twice a minute leaves no growing lead.
func TestStreamWithFrequentSteps(t *testing.T) {
	wall := time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)
	s := Stream{Last: wall, Wall: wall, Mono: wall}
	for i := range 100_000 {
		mono := s.Mono.Add(time.Second)
		wall = wall.Add(time.Second)
		if i%30 == 0 {
			wall = wall.Add(-3 * time.Second)
		}

		next := s.Time(wall, mono)
		if next.Before(s.Last) || next.Sub(wall) > 3*time.Second {
			t.Fatalf("second %d: stream time is %v after %v, at %v", i, next, s.Last, wall)
		}
		s = Stream{Last: next, Wall: wall, Mono: mono}
	}
}
