package widgets

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2"

	"hearth/internal/series"
	"hearth/ui/internal/style"
)

// MaxLines is the number of lines that a chart can tell apart.
const MaxLines = len(style.LineColors)

// Line is a series with the name that a chart shows for it, if any.
type Line struct {
	Name    string
	Series  *series.Series
	Lasting series.Lasting
	Color   int // index in [style.LineColors]
}

func (l Line) isBoolean() bool {
	return l.Series.IsBoolean() && (len(l.Lasting.Lead) == 0 || l.Lasting.LeadIsBoolean)
}

// Plot is the content of a [LineChart]. The zero value is empty.
type Plot struct {
	// States label 0 and 1 if all values are boolean.
	States [2]string

	lines      []plotLine
	points     []linePoint // of all lines, from left to right
	low, high  linePoint
	byPosition bool // the axis shows positions instead of times
	boolean    bool
}

type plotLine struct {
	name      string
	color     fyne.ThemeColorName
	strokes   [][]point // the corners of each unbroken part
	last      point
	boolean   bool
	holds     bool // the last value continues to heldUntil, or to the end of the axis
	heldUntil int64
}

// point is a [series.Point] on the plot's axis.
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

type linePoint struct {
	point
	line int // index in Plot.lines
}

// NewPlot puts up to [MaxLines] lines on common axes. It may run in the background.
func NewPlot(lines []Line) Plot {
	if len(lines) == 0 {
		return Plot{}
	}

	longest := slices.MaxFunc(lines, func(a, b Line) int { return a.Series.Len() - b.Series.Len() })
	plot := Plot{
		States:     [2]string{"false", "true"},
		byPosition: longest.Series.Axis() == series.Position,
		boolean:    !slices.ContainsFunc(lines, func(l Line) bool { return !l.isBoolean() }),
	}
	for _, line := range lines {
		plot.add(line, longest.Series.Axis())
	}

	slices.SortFunc(plot.points, func(a, b linePoint) int { return a.compare(b.point) })
	for i, p := range plot.points {
		if i == 0 || p.value < plot.low.value {
			plot.low = p
		}
		if i == 0 || p.value > plot.high.value {
			plot.high = p
		}
	}
	return plot
}

func (p *Plot) add(line Line, axis series.Axis) {
	index := len(p.lines)
	drawn := plotLine{
		name:  line.Name,
		color: style.LineColors[line.Color],
		holds: axis == series.Time && line.Series.HoldsLastValue(),
	}

	for _, stroke := range line.Lasting.Strokes(line.Series, axis) {
		corners := make([]point, len(stroke))
		for i, at := range stroke {
			corners[i] = point{x: axis.X(at), at: at.At, value: at.Value, position: at.Position}
			p.points = append(p.points, linePoint{corners[i], index})
		}

		if line.isBoolean() {
			corners = steps(corners)
			drawn.boolean = true
		}
		drawn.strokes = append(drawn.strokes, corners)
		drawn.last = corners[len(corners)-1]
		drawn.heldUntil = line.Lasting.End(stroke[len(stroke)-1])
	}

	if line.Series.Len() == 0 && len(drawn.strokes) > 0 { // a solid line would hide that the sensor is silent
		lead := drawn.strokes[0]
		drawn.strokes[0] = lead[:1]
		drawn.last = lead[0]
		drawn.holds = true
		drawn.heldUntil = lead[1].x
	}
	p.lines = append(p.lines, drawn)
}

// steps returns the corners of a line that keeps each value until the next point.
func steps(points []point) []point {
	var corners []point
	for i, p := range points {
		if i > 0 && p.value != points[i-1].value {
			corners = append(corners, point{x: p.x, value: points[i-1].value})
		}
		corners = append(corners, p)
	}
	return corners
}
