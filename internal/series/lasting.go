package series

import (
	"math"
	"slices"
	"sort"
)

// Lasting says how long the values of a line last. With the zero value, each value lasts until the next.
type Lasting struct {
	Limit int64   // milliseconds for which a value lasts at most; 0 for no limit
	Gaps  []Point // the reports that end a value without having one, ordered by position

	// Lead holds both ends of a value from before the chart's period, or nothing.
	Lead          []Point
	LeadIsBoolean bool
}

// End returns the time at which the value of p ends, unless another value comes first.
func (l Lasting) End(p Point) int64 {
	end := int64(math.MaxInt64)
	if l.Limit > 0 {
		end = p.At + l.Limit
	}

	i := sort.Search(len(l.Gaps), func(i int) bool { return l.Gaps[i].Position > p.Position })
	if i < len(l.Gaps) {
		end = min(end, max(p.At, l.Gaps[i].At))
	}
	return end
}

// Strokes is like [Series.Strokes]. On a time axis, it adds the lead, and divides a stroke where a value ends.
func (l Lasting) Strokes(s *Series, axis Axis) [][]Point {
	if axis == Position {
		return s.Strokes(axis)
	}

	var strokes [][]Point
	for _, stroke := range s.Strokes(axis) {
		strokes = append(strokes, l.split(stroke, 1<<s.overTime.shift)...)
	}

	switch {
	case len(l.Lead) == 0:
		return strokes
	case len(strokes) > 0 && strokes[0][0].At == l.Lead[1].At:
		strokes[0] = slices.Concat(l.Lead, strokes[0])
		return strokes
	default:
		return slices.Insert(strokes, 0, l.Lead)
	}
}

// split divides a stroke at each time without a value that is longer than an interval of its series.
func (l Lasting) split(stroke []Point, width int64) (strokes [][]Point) {
	start := 0
	for i, p := range stroke[:len(stroke)-1] {
		p.At = l.End(p)
		if p.At < stroke[i+1].At-width {
			strokes = append(strokes, append(slices.Clone(stroke[start:i+1]), p))
			start = i + 1
		}
	}
	return append(strokes, stroke[start:])
}
