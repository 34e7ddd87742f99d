package widgets

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// MaxLines is the number of lines that a chart can tell apart.
const MaxLines = len(style.LineColors)

// Line is a series with the name that a chart shows for it, if any.
type Line struct {
	Name   string
	Series *Series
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
	name    string
	color   fyne.ThemeColorName
	strokes [][]point // the corners of each unbroken part
}

type linePoint struct {
	point
	line int // index in Plot.lines
}

// NewPlot puts up to [MaxLines] lines on common axes, in the order of [style.LineColors]. It may
// run in the background.
func NewPlot(lines []Line) Plot {
	if len(lines) == 0 {
		return Plot{}
	}

	longest := slices.MaxFunc(lines, func(a, b Line) int { return a.Series.Len() - b.Series.Len() })
	plot := Plot{
		States:     [2]string{"false", "true"},
		byPosition: longest.Series.byPosition(),
		boolean:    !slices.ContainsFunc(lines, func(l Line) bool { return !l.Series.isBoolean() }),
	}
	for _, line := range lines {
		plot.add(line)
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

func (p *Plot) add(line Line) {
	index := len(p.lines)
	strokes := line.Series.strokes(p.byPosition)
	for i, stroke := range strokes {
		for _, at := range stroke {
			p.points = append(p.points, linePoint{at, index})
		}
		if line.Series.isBoolean() {
			strokes[i] = steps(stroke)
		}
	}
	p.lines = append(p.lines, plotLine{name: line.Name, color: style.LineColors[index], strokes: strokes})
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

// axis returns the ends of the horizontal axis. The plot must have points.
func (p *Plot) axis() (first, last int64) { return p.points[0].x, p.points[len(p.points)-1].x }

// valueRange returns the ends of the vertical axis.
func (p *Plot) valueRange() (low, high float64) {
	if p.boolean {
		return 0, 1
	}
	return p.low.value, p.high.value
}
