package widgets

import (
	"math"
	"time"
)

// maxIntervals is about the width of a chart in pixels. It is a power of two.
const maxIntervals = 1024

// A Series summarizes any number of values over time in constant memory. It keeps the minimum and
// maximum of each interval, so that a spike stays visible. The intervals double in length whenever
// the times no longer fit. The zero value is empty, and an assignment copies a Series.
type Series struct {
	intervals   [maxIntervals]interval // a ring
	shift       uint                   // an interval lasts 1<<shift milliseconds
	first, last point
	count       int
}

type point struct {
	at       int64 // Unix milliseconds
	value    float64
	position uint64 // tells apart the entries of a batch, which share their time
}

type interval struct {
	low, high point
	used      bool
}

// Len returns the number of values added.
func (s *Series) Len() int { return s.count }

// Add adds the value of the entry at a position, unless it is NaN or infinite. Times may come in any order.
func (s *Series) Add(position uint64, t time.Time, value float64) {
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return
	}

	p := point{at: t.UnixMilli(), value: value, position: position}
	if s.count == 0 || p.at < s.first.at {
		s.first = p
	}
	if s.count == 0 || p.at > s.last.at {
		s.last = p
	}
	s.count++

	for s.last.at>>s.shift-s.first.at>>s.shift >= maxIntervals {
		s.widen()
	}
	s.insert(p)
}

// widen doubles the length of the intervals.
func (s *Series) widen() {
	old := s.intervals
	clear(s.intervals[:])
	s.shift++

	for _, in := range &old {
		if in.used {
			s.insert(in.low)
			s.insert(in.high)
		}
	}
}

func (s *Series) insert(p point) {
	switch in := s.interval(p.at >> s.shift); {
	case !in.used:
		*in = interval{low: p, high: p, used: true}
	case p.value < in.low.value:
		in.low = p
	case p.value > in.high.value:
		in.high = p
	}
}

func (s *Series) interval(number int64) *interval { return &s.intervals[number&(maxIntervals-1)] }

// points returns the first point, the extremes of each interval and the last point, in order of time.
func (s *Series) points() []point {
	if s.count == 0 {
		return nil
	}

	points := []point{s.first}
	add := func(p point) {
		if p != points[len(points)-1] {
			points = append(points, p)
		}
	}
	for number := s.first.at >> s.shift; number <= s.last.at>>s.shift; number++ {
		switch in := s.interval(number); {
		case !in.used:
		case in.low.at <= in.high.at:
			add(in.low)
			add(in.high)
		default:
			add(in.high)
			add(in.low)
		}
	}
	add(s.last)
	return points
}
