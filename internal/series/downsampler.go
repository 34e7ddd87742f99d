package series

import (
	"cmp"
	"slices"
	"sort"
)

const (
	// maxIntervals is about the width of a chart in pixels.
	maxIntervals = 1024

	pointsPerInterval = 4

	// coarseIntervals divide the positions of a series that is drawn over time, unless a longer series
	// of its chart needs positions. Each kept point costs a transfer and a check.
	coarseIntervals = 64
)

// Axis is the horizontal axis of a chart.
type Axis uint8

// Axes.
const (
	Time Axis = iota
	Position
)

// X returns the place of a point on the axis.
func (a Axis) X(p Point) int64 {
	if a == Position {
		return int64(p.Position)
	}
	return p.At
}

// compare orders points along the axis, and the points of a batch by position.
func (a Axis) compare(p, q Point) int {
	if order := cmp.Compare(a.X(p), a.X(q)); order != 0 {
		return order
	}
	return cmp.Compare(p.Position, q.Position)
}

// sort orders points in place, and removes duplicates.
func (a Axis) sort(points []Point) []Point {
	slices.SortFunc(points, a.compare)
	return slices.Compact(points)
}

// An interval keeps four of its points (M4 aggregation). The extremes keep a spike visible, and
// the ends make the lines to the neighboring intervals exact.
type interval struct{ first, low, high, last Point }

// add keeps the newest of equal extremes, so that the order of the calls does not matter.
func (in *interval) add(axis Axis, p Point) {
	if axis.compare(p, in.first) < 0 {
		in.first = p
	}
	if axis.compare(p, in.last) > 0 {
		in.last = p
	}
	if p.Value < in.low.Value || p.Value == in.low.Value && p.Position > in.low.Position {
		in.low = p
	}
	if p.Value > in.high.Value || p.Value == in.high.Value && p.Position > in.high.Position {
		in.high = p
	}
}

// A downsampler divides an axis into intervals, which double in width whenever the points no longer
// fit. Intervals start at multiples of their width, so a narrower interval lies within one wider interval.
type downsampler struct {
	intervals []interval // only those with a point, in order
	shift     uint8      // an interval has the width 1<<shift
}

// add adds a point, and widens the intervals until all points lie within limit intervals.
func (d *downsampler) add(axis Axis, p Point, limit uint64) {
	d.insert(axis, p)

	first, last := d.ends()
	shift := d.shift
	for uint64(axis.X(last)>>shift-axis.X(first)>>shift) >= limit {
		shift++
	}
	d.widen(axis, shift)
}

// ends returns the first and the last point. There must be a point.
func (d *downsampler) ends() (first, last Point) {
	return d.intervals[0].first, d.intervals[len(d.intervals)-1].last
}

// widen gives the intervals a width of at least 1<<shift.
func (d *downsampler) widen(axis Axis, shift uint8) {
	if shift <= d.shift {
		return
	}

	kept := d.appendPoints(nil)
	d.intervals = d.intervals[:0]
	d.shift = shift
	for _, p := range kept {
		d.insert(axis, p)
	}
}

func (d *downsampler) insert(axis Axis, p Point) {
	number := axis.X(p) >> d.shift
	if last := len(d.intervals) - 1; last >= 0 && axis.X(d.intervals[last].first)>>d.shift == number { // as for most points
		d.intervals[last].add(axis, p)
		return
	}

	numberAt := func(i int) int64 { return axis.X(d.intervals[i].first) >> d.shift }
	i := sort.Search(len(d.intervals), func(i int) bool { return numberAt(i) >= number })
	if i < len(d.intervals) && numberAt(i) == number {
		d.intervals[i].add(axis, p)
	} else {
		d.intervals = slices.Insert(d.intervals, i, interval{first: p, low: p, high: p, last: p})
	}
}

// appendPoints appends the kept points, some of them repeatedly.
func (d *downsampler) appendPoints(points []Point) []Point {
	points = slices.Grow(points, pointsPerInterval*len(d.intervals))
	for _, in := range d.intervals {
		points = append(points, in.first, in.low, in.high, in.last)
	}
	return points
}
