package widgets

import (
	"image"
	"image/color"
	"image/draw"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// BarChart is a small chart without axes, scaled to its largest value.
type BarChart struct {
	widget.BaseWidget
	color   fyne.ThemeColorName
	minSize fyne.Size
	values  []float64
}

// NewBarChart returns an empty chart in the primary color.
func NewBarChart(minSize fyne.Size) *BarChart {
	b := &BarChart{color: theme.ColorNamePrimary, minSize: minSize}
	b.ExtendBaseWidget(b)
	return b
}

// Set replaces the values and redraws if they changed.
func (b *BarChart) Set(values []float64) {
	if slices.Equal(b.values, values) {
		return
	}
	b.values = slices.Clone(values)
	b.Refresh()
}

// CreateRenderer implements fyne.Widget.
func (b *BarChart) CreateRenderer() fyne.WidgetRenderer { return newRasterRenderer(b.minSize, b.draw) }

// draw renders the chart at a size in pixels. It resolves colors each time, so that a
// refresh picks up a new theme.
func (b *BarChart) draw(width, height int) image.Image {
	img := image.NewNRGBA(image.Rect(0, 0, width, height))
	th, variant := b.Theme(), fyne.CurrentApp().Settings().ThemeVariant()
	bar, none := th.Color(b.color, variant), th.Color(theme.ColorNameSeparator, variant)
	for i, barHeight := range barHeights(b.values, height) {
		left, right := barBounds(i, len(b.values), width)
		fill := bar
		if b.values[i] <= 0 {
			fill = none
		}
		fillRect(img, image.Rect(left, height-barHeight, right, height), fill)
	}
	return img
}

func fillRect(img draw.Image, area image.Rectangle, c color.Color) {
	draw.Draw(img, area, image.NewUniform(c), image.Point{}, draw.Src)
}

// barHeights returns the height of each bar in pixels: 1 for zero, and at least 2 for a
// positive value.
func barHeights(values []float64, height int) []int {
	peak := 0.0
	for _, v := range values {
		peak = max(peak, v)
	}
	heights := make([]int, len(values))
	for i, v := range values {
		heights[i] = min(1, height)
		if v > 0 {
			heights[i] = min(height, max(2, int(v/peak*float64(height)+0.5)))
		}
	}
	return heights
}

// barBounds returns the horizontal pixel range of bar i of n. A third of each slot is
// left as a gap if it is wide enough.
func barBounds(i, n, width int) (left, right int) {
	left, right = i*width/n, (i+1)*width/n
	if slotWidth := right - left; slotWidth > 1 {
		right -= max(1, slotWidth/3)
	}
	return left, right
}

// HoverBarChart is a BarChart that reports the bar under the pointer.
type HoverBarChart struct {
	BarChart
	onHover func(i int) // -1 when the pointer leaves
}

// MouseIn implements desktop.Hoverable.
func (b *HoverBarChart) MouseIn(e *desktop.MouseEvent) { b.MouseMoved(e) }

// MouseMoved implements desktop.Hoverable.
func (b *HoverBarChart) MouseMoved(e *desktop.MouseEvent) {
	n := len(b.values)
	i := int(e.Position.X / max(1, b.Size().Width) * float32(n))
	b.onHover(min(max(i, 0), n-1))
}

// MouseOut implements desktop.Hoverable.
func (b *HoverBarChart) MouseOut() { b.onHover(-1) }

// NewHoverBarChart returns an empty chart that calls onHover with a bar's index.
func NewHoverBarChart(minSize fyne.Size, color fyne.ThemeColorName, onHover func(int)) *HoverBarChart {
	b := &HoverBarChart{color: color, minSize: minSize, onHover: GuardArg(onHover)}
	b.ExtendBaseWidget(b)
	return b
}
