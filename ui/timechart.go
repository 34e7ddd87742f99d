package ui

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
)

// timeChart shows counts per minute for the last hour, with the value of the hovered bar.
type timeChart struct {
	unit, units string // singular and plural
	counts      []int
	starts      []time.Time
	hovered     int // -1 for none

	bars    *hoverBarChart
	value   *label
	label   *label
	sum     *label
	line    *fyne.Container
	content fyne.CanvasObject
}

func newTimeChart(title, unit, units string, color fyne.ThemeColorName) *timeChart {
	c := &timeChart{unit: unit, units: units, hovered: -1, value: bold(""), label: newLabel("", colorMuted), sum: caption("")}
	c.bars = newHoverBarChart(fyne.NewSize(120, 84), color, c.hover)
	c.value.sizeName = theme.SizeNameHeadingText
	c.label.truncate, c.sum.truncate = true, true
	c.line = hBoxGrow(smallGap, 1, c.value, c.label)
	c.content = padded(vBox(8,
		hBoxGrow(12, 1, bold(title), c.sum),
		c.line,
		c.bars,
		hBoxGrow(smallGap, 0, caption("an hour ago"), caption("now")),
	), gap, 12)
	return c
}

// show displays counts[i] for the minute that begins at starts[i].
func (c *timeChart) show(starts []time.Time, counts []int) {
	c.starts, c.counts = starts, counts
	values := make([]float64, len(counts))
	for i, n := range counts {
		values[i] = float64(n)
	}
	c.bars.set(values)
	c.render()
}

func (c *timeChart) hover(i int) {
	c.hovered = i
	c.render()
}

// render updates the total and the value of the hovered or current minute.
func (c *timeChart) render() {
	if len(c.counts) == 0 {
		return
	}
	sum, peak := 0, 0
	for _, n := range c.counts {
		sum += n
		peak = max(peak, n)
	}
	text := number(sum) + " in the last hour"
	if peak > 0 {
		text += ", peak " + number(peak)
	}
	c.sum.set(text)
	if i := c.hovered; i >= 0 && i < len(c.counts) {
		c.setValue(c.counts[i], "at "+c.starts[i].Local().Format("15:04"))
	} else {
		c.setValue(c.counts[len(c.counts)-1], "this minute")
	}
}

func (c *timeChart) setValue(n int, more string) {
	noun := c.units
	if n == 1 {
		noun = c.unit
	}
	if value := number(n); value != c.value.text {
		c.value.set(value)
		c.line.Refresh() // the label's position depends on the value's width
	}
	c.label.set(noun + " " + more)
}

// hoverBarChart is a BarChart that reports the bar under the pointer.
type hoverBarChart struct {
	barChart
	onHover func(i int) // -1 when the pointer leaves
}

func newHoverBarChart(minSize fyne.Size, color fyne.ThemeColorName, onHover func(int)) *hoverBarChart {
	b := &hoverBarChart{barChart: barChart{color: color, minSize: minSize}, onHover: guardArg(onHover)}
	b.ExtendBaseWidget(b)
	return b
}

// MouseIn implements desktop.Hoverable.
func (b *hoverBarChart) MouseIn(e *desktop.MouseEvent) { b.MouseMoved(e) }

// MouseMoved implements desktop.Hoverable.
func (b *hoverBarChart) MouseMoved(e *desktop.MouseEvent) {
	n := len(b.values)
	i := int(e.Position.X / max(1, b.Size().Width) * float32(n))
	b.onHover(min(max(i, 0), n-1))
}

// MouseOut implements desktop.Hoverable.
func (b *hoverBarChart) MouseOut() { b.onHover(-1) }
