package series

import "slices"

const (
	// outageFactor is how many usual gaps make an outage. A few lost reports do not.
	outageFactor = 5

	// nearbyGaps is the number of gaps that define the usual gap at a place.
	nearbyGaps = 16
)

// splitAtOutages divides the points of a downsampler, whose intervals have the width 1<<shift.
// It looks only at the gaps between intervals, because the others are too short to be seen.
func splitAtOutages(points []Point, shift uint8) [][]Point {
	var gaps []int64
	var ends []int // the index of the point after each gap
	for i := 1; i < len(points); i++ {
		if points[i].At>>shift != points[i-1].At>>shift {
			gaps = append(gaps, points[i].At-points[i-1].At)
			ends = append(ends, i)
		}
	}

	var strokes [][]Point
	start := 0
	for i, gap := range gaps {
		if gap > 1<<shift && gap > outageFactor*usualGap(gaps, i) {
			strokes = append(strokes, points[start:ends[i]])
			start = ends[i]
		}
	}
	return append(strokes, points[start:])
}

// usualGap returns the upper quartile of the gaps around gap i. Only nearby gaps count, because a
// sensor can change its rate. The median would make an outage of each pause between short bursts.
func usualGap(gaps []int64, i int) int64 {
	if len(gaps) == 1 {
		return gaps[0]
	}

	first := max(0, min(i-nearbyGaps/2, len(gaps)-1-nearbyGaps))
	end := min(len(gaps), first+1+nearbyGaps)
	others := slices.Concat(gaps[first:i], gaps[i+1:end])
	slices.Sort(others)
	return others[len(others)*3/4]
}
