package widgets

import (
	"cmp"
	"math"
	"slices"
	"time"
)

const (
	// maxIntervals is about the width of a chart in pixels. It is a power of two.
	maxIntervals = 1024

	// Up to fewBatches batches that average largeBatch values would be only a few vertical lines
	// on a time axis.
	fewBatches = 64
	largeBatch = 5
)

// A Series summarizes any number of values in constant memory, both over time and over their
// positions. The zero value is empty, and an assignment copies a Series.
type Series struct {
	overTime, overPosition downsampler

	count, booleans int
	batches         int   // groups of consecutive values that share their time
	repeats         int   // values that equal the value added before them
	latest          point // added last
}

// Len returns the number of values added.
func (s *Series) Len() int { return s.count }

// Add adds the value of the entry at a position, unless it is NaN or infinite. Batches may come in any order.
func (s *Series) Add(position uint64, t time.Time, value float64) {
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return
	}

	at := t.UnixMilli()
	if s.count == 0 || at != s.latest.at {
		s.batches++
	}
	if s.count > 0 && value == s.latest.value {
		s.repeats++
	}
	s.latest = point{x: at, at: at, value: value, position: position}
	s.count++

	s.overTime.add(s.latest)
	s.overPosition.add(point{x: int64(position), at: at, value: value, position: position})
}

// AddBoolean is like Add for a 0 or 1 that stands for false or true.
func (s *Series) AddBoolean(position uint64, t time.Time, value float64) {
	s.booleans++
	s.Add(position, t, value)
}

// byPosition reports whether the values share so few times that only their positions tell them apart.
func (s *Series) byPosition() bool {
	if s.batches <= 1 {
		return s.count > 1
	}
	return s.batches <= fewBatches && s.count >= largeBatch*s.batches
}

func (s *Series) isBoolean() bool { return s.booleans == s.count }

// reportsChanges reports whether the values are a state that is sent when it changes, as by a door.
func (s *Series) reportsChanges() bool { return s.isBoolean() && 2*s.repeats < s.count }

// strokes returns the points to draw from left to right, divided at outages.
func (s *Series) strokes(byPosition bool) [][]point {
	switch {
	case s.count == 0:
		return nil
	case byPosition:
		return [][]point{s.overPosition.points()}
	case s.reportsChanges():
		return [][]point{s.overTime.points()}
	default:
		return splitAtOutages(s.overTime.points(), s.overTime.shift)
	}
}

type point struct {
	x        int64 // at or position, depending on the axis
	at       int64 // Unix milliseconds
	value    float64
	position uint64
}

// compare orders points along the axis, and the points of a batch by position.
func (p point) compare(q point) int {
	return cmp.Or(cmp.Compare(p.x, q.x), cmp.Compare(p.position, q.position))
}

// An interval keeps four of its points (M4 aggregation). The extremes keep a spike visible, and
// the ends make the lines to the neighboring intervals exact.
type interval struct {
	first, low, high, last point
	used                   bool
}

func (in *interval) add(p point) {
	if !in.used {
		*in = interval{first: p, low: p, high: p, last: p, used: true}
		return
	}

	if p.compare(in.first) < 0 {
		in.first = p
	}
	if p.compare(in.last) > 0 {
		in.last = p
	}
	if p.value < in.low.value {
		in.low = p
	}
	if p.value > in.high.value {
		in.high = p
	}
}

// A downsampler divides an axis into intervals, which double in length whenever the points no longer fit.
type downsampler struct {
	intervals [maxIntervals]interval // a ring
	shift     uint                   // an interval has the length 1<<shift
	all       interval
}

func (d *downsampler) add(p point) {
	d.all.add(p)
	if !d.fits() {
		d.widen()
	}
	d.insert(p)
}

func (d *downsampler) fits() bool {
	return d.all.last.x>>d.shift-d.all.first.x>>d.shift < maxIntervals
}

func (d *downsampler) widen() {
	for !d.fits() {
		d.shift++
	}

	kept := d.points()
	clear(d.intervals[:])
	for _, p := range kept {
		d.insert(p)
	}
}

func (d *downsampler) insert(p point) { d.intervals[p.x>>d.shift&(maxIntervals-1)].add(p) }

// points returns the kept points in order.
func (d *downsampler) points() []point {
	var points []point
	for i := range d.intervals {
		if in := &d.intervals[i]; in.used {
			points = append(points, in.first, in.low, in.high, in.last)
		}
	}

	slices.SortFunc(points, point.compare)
	return slices.Compact(points)
}
