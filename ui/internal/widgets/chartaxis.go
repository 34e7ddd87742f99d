package widgets

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
)

// The least distances between ticks, in pixels.
const (
	xTickGap = 80
	yTickGap = 21
)

// chartAxis holds a label and a line of the grid for each tick.
type chartAxis struct {
	ticks  []tick
	labels []*Label
	grid   []*canvas.Rectangle
}

// set replaces the ticks, and returns the size of the largest label.
func (a *chartAxis) set(ticks []tick) (size fyne.Size) {
	for len(a.labels) < len(ticks) {
		a.labels = append(a.labels, Caption(""))
		a.grid = append(a.grid, new(canvas.Rectangle))
	}
	a.ticks = ticks
	a.labels = a.labels[:len(ticks)]
	a.grid = a.grid[:len(ticks)]

	for i, t := range ticks {
		a.labels[i].Set(t.label)
		size = size.Max(a.labels[i].MinSize())
	}
	return size
}

func (a *chartAxis) appendObjects(objects []fyne.CanvasObject) []fyne.CanvasObject {
	for i, label := range a.labels {
		objects = append(objects, a.grid[i], label)
	}
	return objects
}

// xTicks returns the ticks for a plot of the given width.
func (c *LineChart) xTicks(width float32) []tick {
	n := max(3, int(width/xTickGap))
	switch first, last := c.axis(); {
	case len(c.points) == 0:
		return nil
	case c.byPosition:
		return positionTicks(first, last, n)
	default:
		return timeTicks(time.UnixMilli(first), time.UnixMilli(last), n)
	}
}

// yTicks returns the ticks for a plot of the given height. The axis runs from the first to the last.
func (c *LineChart) yTicks(height float32) []tick {
	switch {
	case len(c.points) == 0:
		return nil
	case c.boolean:
		return []tick{{0, c.States[0]}, {1, c.States[1]}}
	default:
		return valueTicks(c.low.value, c.high.value, int(height/yTickGap))
	}
}

// layoutAxes places the labels and the grid for a plot that starts at left.
func (r *lineChartRenderer) layoutAxes(left float32, area fyne.Size) {
	gridColor := r.color(theme.ColorNameSeparator)
	for i, t := range r.y.ticks {
		y := r.chart.locate(point{value: t.value}, area).Y
		size := r.y.labels[i].MinSize()
		setBounds(r.y.labels[i], fyne.NewPos(left-style.SmallGap/2-size.Width, max(0, y-size.Height/2)), size)
		setBounds(r.y.grid[i], fyne.NewPos(left+plotInset, y-0.5), fyne.NewSize(area.Width-2*plotInset, 1))
		r.y.grid[i].FillColor = gridColor
	}

	for i, t := range r.x.ticks {
		x := left + r.chart.locate(point{x: int64(t.value)}, area).X
		size := r.x.labels[i].MinSize()
		start := min(max(x-size.Width/2, 0), left+area.Width-size.Width)
		setBounds(r.x.labels[i], fyne.NewPos(start, area.Height), size)
		setBounds(r.x.grid[i], fyne.NewPos(x-0.5, plotInset), fyne.NewSize(1, area.Height-plotInset))
		r.x.grid[i].FillColor = gridColor
	}
}
