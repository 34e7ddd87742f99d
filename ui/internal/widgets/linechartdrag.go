package widgets

import (
	"math"
	"time"

	"fyne.io/fyne/v2"
)

// minDragWidth is in pixels. A shorter drag counts as a click.
const minDragWidth = 5

// chartDrag is a drag across a LineChart, in the widget's coordinates.
type chartDrag struct {
	from, to fyne.Position
	canceled bool
}

// Dragged implements fyne.Draggable.
func (c *LineChart) Dragged(e *fyne.DragEvent) {
	if c.drag == nil {
		c.drag = &chartDrag{from: e.Position.Subtract(e.Dragged)}
		WindowOf(c).Canvas().Focus(c) // for Esc
	}
	c.drag.to = e.Position
	c.moveCursor(-1)
}

// DragEnd implements fyne.Draggable.
func (c *LineChart) DragEnd() {
	first, last, isRange := c.draggedRange()
	drag := c.drag
	c.drag = nil
	c.view.refreshOverlay()

	switch {
	case drag == nil || drag.canceled:
	case !isRange:
		c.Tapped(&fyne.PointEvent{Position: drag.from})
	case c.byPosition:
		Guard(func() { c.OnPositions(uint64(first), uint64(last)) })()
	default:
		end := time.UnixMilli(last + 1).Add(-time.Nanosecond)
		Guard(func() { c.OnPeriod(time.UnixMilli(first), end) })()
	}
}

// draggedRange returns the part of the axis that the current drag covers, if any.
func (c *LineChart) draggedRange() (first, last int64, ok bool) {
	if c.drag == nil || c.drag.canceled || len(c.points) == 0 {
		return 0, 0, false
	}

	left := min(c.drag.from.X, c.drag.to.X)
	right := max(c.drag.from.X, c.drag.to.X)
	return c.axisAt(left), c.axisAt(right), right-left >= minDragWidth
}

// axisAt returns the value of the axis that is nearest to an x coordinate of the widget.
func (c *LineChart) axisAt(x float32) int64 {
	plot := c.view.plot
	share := (x - plot.Position().X - plotInset) / max(1, plot.Size().Width-2*plotInset)
	share = min(max(share, 0), 1)

	first, last := c.axis()
	return first + int64(math.Round(float64(share)*float64(last-first)))
}
