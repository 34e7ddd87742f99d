package widgets

import (
	"math"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/widget"
)

// chartKeySteps is the largest number of arrow keys that cross a chart.
const chartKeySteps = 50

// LineChart draws a [Plot], and lets the user choose one of its points or drag across a range.
//
// Left, Right, Home and End move the cursor, Up and Down move it to the maximum and minimum, and
// Enter or Space chooses its point. Esc cancels a drag.
type LineChart struct {
	widget.BaseWidget

	// A drag calls one of these with inclusive bounds, depending on the axis. Both must be set.
	OnPeriod    func(since, until time.Time)
	OnPositions func(first, last uint64)

	onSelect func(position uint64)

	Plot
	start, end time.Time // the span of the time axis; zero stands for the first or last point
	loading    bool

	cursor  int        // index of the point under the pointer or the keyboard; -1 for none
	marked  point      // has position 0 for none
	drag    *chartDrag // nil for none
	focused bool

	view *lineChartRenderer
}

// NewLineChart returns an empty chart that calls onSelect with the position of a chosen point.
func NewLineChart(onSelect func(position uint64)) *LineChart {
	c := &LineChart{onSelect: GuardArg(onSelect), cursor: -1}
	c.view = newLineChartRenderer(c)
	c.ExtendBaseWidget(c)
	return c
}

// Set replaces the lines.
func (c *LineChart) Set(plot Plot) {
	if c.cursor >= 0 {
		cursor := c.points[c.cursor].point
		c.cursor = slices.IndexFunc(plot.points, func(p linePoint) bool { return p.compare(cursor) >= 0 })
	}
	c.Plot = plot
	c.Refresh()
}

// SetSpan makes the time axis of this and later plots run from start to end. A zero bound stands for
// the first or last point, and the axis widens to contain all points. An axis of positions ignores
// the span. SetSpan redraws the chart only if the axis changes.
func (c *LineChart) SetSpan(start, end time.Time) {
	oldFirst, oldLast := c.axis()
	c.start, c.end = start, end

	if first, last := c.axis(); first != oldFirst || last != oldLast {
		c.Refresh()
	}
}

// SetLoading says whether values may still arrive for an empty chart.
func (c *LineChart) SetLoading(loading bool) {
	if c.loading != loading {
		c.loading = loading
		c.Refresh()
	}
}

// axis returns the ends of the horizontal axis, or zeros for a chart without points.
func (c *LineChart) axis() (first, last int64) {
	if len(c.points) == 0 {
		return 0, 0
	}

	first, last = c.points[0].x, c.points[len(c.points)-1].x
	if !c.byPosition && !c.start.IsZero() {
		first = min(first, c.start.UnixMilli())
	}
	if !c.byPosition && !c.end.IsZero() {
		last = max(last, c.end.UnixMilli())
	}
	return first, last
}

// Mark draws a vertical line at the entry with a position and time. Position 0 removes the line.
func (c *LineChart) Mark(position uint64, t time.Time) {
	c.marked = point{at: t.UnixMilli(), position: position}
	c.view.refreshOverlay()
}

// markedX returns the place of the mark on the axis, if it has one.
func (c *LineChart) markedX() (x int64, ok bool) {
	if c.marked.position == 0 || len(c.points) == 0 {
		return 0, false
	}

	x = c.marked.at
	if c.byPosition {
		x = int64(c.marked.position)
	}
	first, last := c.axis()
	return x, first <= x && x <= last
}

// locate returns the position of p in a plot of the given size. The chart must have points.
func (c *LineChart) locate(p point, size fyne.Size) fyne.Position {
	first, last := c.axis()
	ticks := c.view.y.ticks
	low, high := ticks[0].value, ticks[len(ticks)-1].value
	x := fraction(float64(p.x), float64(first), float64(last))
	y := 1 - fraction(p.value, low, high)
	return fyne.NewPos(plotInset+x*(size.Width-2*plotInset), plotInset+y*(size.Height-2*plotInset))
}

// fraction maps low to 0 and high to 1. An empty range maps to the middle.
func fraction(value, low, high float64) float32 {
	span := high/2 - low/2 // the full difference can overflow
	if span == 0 {
		return 0.5
	}
	return float32((value/2 - low/2) / span)
}

// nearest returns the index of the point nearest to a position in the widget, or -1. With one line,
// height counts little: enough to hit a spike, but not to leave the time under the pointer.
func (c *LineChart) nearest(to fyne.Position) int {
	heightWeight := 0.1
	if len(c.lines) > 1 {
		heightWeight = 1
	}

	to = to.Subtract(c.view.plot.Position())
	best := -1
	shortest := math.Inf(1)
	for i, p := range c.points {
		offset := c.locate(p.point, c.view.plot.Size()).Subtract(to)
		if distance := math.Hypot(float64(offset.X), heightWeight*float64(offset.Y)); distance < shortest {
			best = i
			shortest = distance
		}
	}
	return best
}

func (c *LineChart) moveCursor(i int) {
	c.cursor = i
	c.view.refreshOverlay()
}

func (c *LineChart) choose(i int) {
	if i >= 0 {
		c.onSelect(c.points[i].position)
	}
}

// keyCursor returns the point from which the keyboard continues: the cursor, the mark or the end.
func (c *LineChart) keyCursor() int {
	if c.cursor >= 0 {
		return c.cursor
	}

	last := len(c.points) - 1
	x, ok := c.markedX()
	if !ok || x > c.points[last].x {
		return last
	}
	return slices.IndexFunc(c.points, func(p linePoint) bool { return p.x >= x })
}

// Tapped implements fyne.Tappable.
func (c *LineChart) Tapped(e *fyne.PointEvent) {
	WindowOf(c).Canvas().Focus(c)
	c.moveCursor(c.nearest(e.Position))
	c.choose(c.cursor)
}

// Cursor implements desktop.Cursorable.
func (c *LineChart) Cursor() desktop.Cursor { return desktop.PointerCursor }

// MouseIn implements desktop.Hoverable.
func (c *LineChart) MouseIn(e *desktop.MouseEvent) { c.MouseMoved(e) }

// MouseMoved implements desktop.Hoverable.
func (c *LineChart) MouseMoved(e *desktop.MouseEvent) { c.moveCursor(c.nearest(e.Position)) }

// MouseOut implements desktop.Hoverable.
func (c *LineChart) MouseOut() { c.moveCursor(-1) }

// FocusGained implements fyne.Focusable.
func (c *LineChart) FocusGained() {
	c.focused = true
	c.moveCursor(c.keyCursor())
}

// FocusLost implements fyne.Focusable.
func (c *LineChart) FocusLost() {
	c.focused = false
	c.moveCursor(-1)
}

// TypedKey implements fyne.Focusable.
func (c *LineChart) TypedKey(e *fyne.KeyEvent) {
	if c.drag != nil && e.Name == fyne.KeyEscape {
		c.drag.canceled = true
		c.view.refreshOverlay()
		return
	}
	if len(c.points) == 0 {
		ForwardKey(c, e)
		return
	}

	last := len(c.points) - 1
	step := 1 + last/chartKeySteps
	switch e.Name {
	case fyne.KeyLeft:
		c.moveCursor(max(c.keyCursor()-step, 0))
	case fyne.KeyRight:
		c.moveCursor(min(c.keyCursor()+step, last))
	case fyne.KeyHome:
		c.moveCursor(0)
	case fyne.KeyEnd:
		c.moveCursor(last)
	case fyne.KeyUp:
		c.moveCursor(slices.Index(c.points, c.high))
	case fyne.KeyDown:
		c.moveCursor(slices.Index(c.points, c.low))
	case fyne.KeySpace, fyne.KeyReturn, fyne.KeyEnter:
		c.choose(c.keyCursor())
	default:
		ForwardKey(c, e)
	}
}

// TypedRune forwards the character to the window.
func (c *LineChart) TypedRune(r rune) { ForwardRune(c, r) }

// CreateRenderer implements fyne.Widget.
func (c *LineChart) CreateRenderer() fyne.WidgetRenderer { return guardRenderer(c.view) }
