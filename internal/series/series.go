// Package series reduces the values of a chart's line to the points that are worth drawing.
//
// A point is the value of one entry. A series divides two axes, time and position, into intervals,
// and keeps four points of each interval. A part is the series of a range of positions, in the form
// that travels from a relay to a reader. Merging parts gives the same series as adding their values,
// wherever the ranges are cut. A stroke is a stretch of a line without an outage. A gap is a report that
// ends a value without having one.
package series

import (
	"math"
	"slices"
	"time"
)

// Up to fewBatches batches that average largeBatch values would be only a few vertical lines on a
// time axis.
const (
	fewBatches = 64
	largeBatch = 5
)

// Point is the value of an entry.
type Point struct {
	Position uint64  `json:"position"`
	At       int64   `json:"at"` // Unix milliseconds
	Value    float64 `json:"value"`
}

// Widths holds the widths of the intervals as powers of two: 10 means 1,024 milliseconds or positions.
type Widths struct {
	Time     uint8 `json:"time"`
	Position uint8 `json:"position"`
}

// Part is the series of a range of positions.
type Part struct {
	Count    int     `json:"count"`
	Booleans int     `json:"booleans"` // values that stand for false or true
	Batches  int     `json:"batches"`  // groups of consecutive values that share their time
	Repeats  int     `json:"repeats"`  // values that equal the value before them
	Points   []Point `json:"points"`   // ordered by position
}

// A Series summarizes any number of values in bounded memory. The zero value is empty.
type Series struct {
	overTime, overPosition downsampler

	count, booleans, batches, repeats int // the counts of [Part]
}

// New returns an empty series whose intervals have at least the given widths. Its part suits a
// series that already has those widths.
func New(w Widths) *Series {
	return &Series{overTime: downsampler{shift: w.Time}, overPosition: downsampler{shift: w.Position}}
}

// Widths returns the current widths, which never shrink.
func (s *Series) Widths() Widths { return Widths{s.overTime.shift, s.overPosition.shift} }

// Len returns the number of values added.
func (s *Series) Len() int { return s.count }

// MaxPoints returns an upper bound of the points in the series' part.
func (s *Series) MaxPoints() int {
	return min(s.count, pointsPerInterval*(len(s.overTime.intervals)+len(s.overPosition.intervals)))
}

// Clone returns an independent copy.
func (s *Series) Clone() *Series {
	clone := *s
	clone.overTime.intervals = slices.Clone(s.overTime.intervals)
	clone.overPosition.intervals = slices.Clone(s.overPosition.intervals)
	return &clone
}

// Add adds the value of an entry that precedes or follows all others, unless it is NaN or infinite.
func (s *Series) Add(position uint64, t time.Time, value float64) {
	if !math.IsNaN(value) && !math.IsInf(value, 0) {
		s.Merge(Part{Count: 1, Batches: 1, Points: []Point{{position, t.UnixMilli(), value}}})
	}
}

// AddBoolean is like Add for a 0 or 1 that stands for false or true.
func (s *Series) AddBoolean(position uint64, t time.Time, value float64) {
	s.booleans++
	s.Add(position, t, value)
}

// Part returns the kept points of both axes, with the counts.
func (s *Series) Part() Part {
	return Part{Count: s.count, Booleans: s.booleans, Batches: s.batches, Repeats: s.repeats, Points: s.allPoints()}
}

// Merge adds a part whose range precedes or follows all values of s.
func (s *Series) Merge(p Part) {
	if len(p.Points) == 0 {
		return
	}

	s.count += p.Count
	s.booleans += p.Booleans
	s.batches += p.Batches
	s.repeats += p.Repeats
	s.join(p.Points)

	positionIntervals := uint64(maxIntervals)
	if s.batches > fewBatches {
		positionIntervals = coarseIntervals
	}
	for _, point := range p.Points {
		s.overTime.add(Time, point, maxIntervals)
		s.overPosition.add(Position, point, positionIntervals)
	}
}

// join corrects the counts for the two values that become neighbors.
func (s *Series) join(points []Point) {
	if len(s.overPosition.intervals) == 0 {
		return
	}

	oldest, newest := s.overPosition.ends()
	before, after := newest, points[0]
	if after.Position < oldest.Position {
		before, after = points[len(points)-1], oldest
	}

	if before.At == after.At {
		s.batches--
	}
	if before.Value == after.Value {
		s.repeats++
	}
}

// Axis returns Position if the values share so few times that only their positions tell them apart.
func (s *Series) Axis() Axis {
	oneBatch := s.batches == 1 && s.count > 1
	fewLargeBatches := s.batches > 1 && s.batches <= fewBatches && s.count >= largeBatch*s.batches
	if oneBatch || fewLargeBatches {
		return Position
	}
	return Time
}

// IsBoolean reports whether all values stand for false or true.
func (s *Series) IsBoolean() bool { return s.booleans == s.count }

// reportsChanges reports whether the values are a state that is sent when it changes, as by a door.
func (s *Series) reportsChanges() bool { return s.IsBoolean() && 2*s.repeats < s.count }

// HoldsLastValue reports whether silence after the last value probably means an unchanged state, and
// not a dead sensor. That takes more changes than repeats, which a single report cannot show.
func (s *Series) HoldsLastValue() bool {
	changes := s.count - 1 - s.repeats
	return s.reportsChanges() && changes > s.repeats
}

// Strokes returns the points to draw from left to right, divided at outages.
func (s *Series) Strokes(axis Axis) [][]Point {
	switch {
	case s.count == 0:
		return nil
	case axis == Position:
		return [][]Point{s.allPoints()}
	case s.reportsChanges():
		return [][]Point{s.timePoints()}
	default:
		return splitAtOutages(s.timePoints(), s.overTime.shift)
	}
}

func (s *Series) timePoints() []Point { return Time.sort(s.overTime.appendPoints(nil)) }

func (s *Series) allPoints() []Point {
	return Position.sort(s.overPosition.appendPoints(s.overTime.appendPoints(nil)))
}
