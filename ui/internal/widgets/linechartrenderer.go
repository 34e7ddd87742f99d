package widgets

import (
	"image"
	"image/color"
	"math"
	"slices"
	"strconv"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"
	"golang.org/x/image/vector"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

const (
	plotInset     = 6 // keeps the line and the cursor inside the plot
	plotLineWidth = 1.5
	plotDotSize   = 7
)

// lineChartRenderer draws the lines into a raster. The mark, the cursor and the labels lie above
// it, so that moving them does not draw the lines again.
type lineChartRenderer struct {
	chart *LineChart

	plot             fyne.CanvasObject
	frame, mark, dot *canvas.Rectangle
	dragSelection    *canvas.Rectangle
	x, y             chartAxis
	caption          *Label // describes the cursor, a drag or the axis
}

func newLineChartRenderer(c *LineChart) *lineChartRenderer {
	r := &lineChartRenderer{
		chart:         c,
		frame:         canvas.NewRectangle(color.Transparent),
		dragSelection: new(canvas.Rectangle),
		mark:          new(canvas.Rectangle),
		dot:           &canvas.Rectangle{CornerRadius: plotDotSize / 2.0},
		caption:       Caption(""),
	}
	r.plot = newRasterRenderer(fyne.Size{}, r.draw).Objects()[0]
	return r
}

func (r *lineChartRenderer) Objects() []fyne.CanvasObject {
	axes := r.x.appendObjects(r.y.appendObjects(nil))
	return append(axes, r.dragSelection, r.frame, r.mark, r.plot, r.dot, r.caption)
}

func (r *lineChartRenderer) MinSize() fyne.Size { return fyne.NewSize(240, 104) }
func (r *lineChartRenderer) Destroy()           {}

func (r *lineChartRenderer) Refresh() {
	r.Layout(r.chart.Size())
	for _, o := range r.Objects() {
		o.Refresh()
	}
}

func (r *lineChartRenderer) Layout(size fyne.Size) {
	line := r.caption.measure("0").Height
	height := size.Height - line
	if r.chart.byPosition { // the caption always has a text, so it needs its own line
		height -= line
	}

	left := r.y.set(r.chart.yTicks(height)).Width + style.SmallGap/2
	area := fyne.NewSize(max(0, size.Width-left), max(0, height))
	r.x.set(r.chart.xTicks(area.Width))
	setBounds(r.plot, fyne.NewPos(left, 0), area)
	setBounds(r.frame, r.plot.Position(), area)
	r.layoutAxes(left, area)
	r.refreshOverlay()
}

// refreshOverlay updates the focus frame, the selection, the mark, the cursor and the caption.
func (r *lineChartRenderer) refreshOverlay() {
	c := r.chart
	origin := r.plot.Position()
	area := r.plot.Size()

	paintRing(r.frame, c.focused)

	r.dragSelection.FillColor = color.Transparent
	if first, last, ok := c.draggedRange(); ok {
		r.dragSelection.FillColor = r.color(theme.ColorNameSelection)
		left := c.locate(point{x: first}, area).X
		right := c.locate(point{x: last}, area).X
		setBounds(r.dragSelection, origin.AddXY(left, 0), fyne.NewSize(right-left, area.Height))
	}

	r.mark.FillColor = color.Transparent
	if marked, ok := c.markedX(); ok {
		r.mark.FillColor = r.color(style.ColorMuted)
		x := c.locate(point{x: marked}, area).X
		setBounds(r.mark, origin.AddXY(x-plotLineWidth/2, 0), fyne.NewSize(plotLineWidth, area.Height))
	}

	r.dot.FillColor = color.Transparent
	if c.cursor >= 0 {
		r.dot.FillColor = r.color(theme.ColorNameForeground)
		center := origin.Add(c.locate(c.points[c.cursor].point, area))
		setBounds(r.dot, center.SubtractXY(plotDotSize/2.0, plotDotSize/2.0), fyne.NewSquareSize(plotDotSize))
	}

	r.frame.Refresh()
	r.dragSelection.Refresh()
	r.mark.Refresh()
	r.dot.Refresh()
	r.refreshCaption()
}

// refreshCaption centers the caption below the plot, and hides the labels that would overlap.
func (r *lineChartRenderer) refreshCaption() {
	switch text := r.pointerLabel(); {
	case len(r.chart.points) == 0 && r.chart.loading:
		r.caption.SetColored("Loading…", style.ColorMuted)
	case len(r.chart.points) == 0:
		r.caption.SetColored("No values are drawn", style.ColorMuted)
	case text == "" && r.chart.byPosition:
		r.caption.SetColored("By position: a batch has only one time", style.ColorMuted)
	default:
		r.caption.SetColored(text, theme.ColorNameForeground)
	}

	size := r.caption.MinSize()
	room := r.chart.Size().Subtract(size)
	setBounds(r.caption, fyne.NewPos(room.Width/2, room.Height), size)

	sharesLine := r.caption.Text != "" && !r.chart.byPosition
	for _, label := range r.x.labels {
		label.Hidden = sharesLine && tooClose(label, r.caption)
	}
}

// tooClose reports whether two labels on one line lack a gap.
func tooClose(a, b *Label) bool {
	end := func(l *Label) float32 { return l.Position().X + l.Size().Width + style.SmallGap }
	return a.Position().X < end(b) && b.Position().X < end(a)
}

// pointerLabel describes the dragged range or the point under the cursor, or returns "".
func (r *lineChartRenderer) pointerLabel() string {
	c := r.chart
	if first, last, ok := c.draggedRange(); ok {
		return r.xLabel(first) + " – " + r.xLabel(last)
	}
	if c.cursor < 0 {
		return ""
	}

	p := c.points[c.cursor]
	label := r.valueLabel(p.value)
	if name := c.lines[p.line].name; name != "" {
		label = name + ": " + label
	}
	if c.byPosition {
		return label + " at position " + r.xLabel(p.x)
	}
	return label + " on " + r.xLabel(p.x)
}

func (r *lineChartRenderer) xLabel(x int64) string {
	if r.chart.byPosition {
		return format.Number(uint64(x))
	}
	return format.LogTime(time.UnixMilli(x), time.Now())
}

func (r *lineChartRenderer) valueLabel(value float64) string {
	if r.chart.boolean {
		return r.chart.States[int(value)]
	}
	return axisValue(value)
}

func (r *lineChartRenderer) color(name fyne.ThemeColorName) color.Color {
	return r.chart.Theme().Color(name, fyne.CurrentApp().Settings().ThemeVariant())
}

// draw renders the lines at a size in pixels.
func (r *lineChartRenderer) draw(width, height int) image.Image {
	img := image.NewRGBA(image.Rect(0, 0, width, height))
	area := r.plot.Size()
	if min(area.Width, area.Height) <= 2*plotInset {
		return img
	}

	scale := float32(width) / area.Width
	path := new(vector.Rasterizer)
	r.drawHeldValues(img, path, scale)
	for _, line := range r.chart.lines {
		path.Reset(width, height)
		for _, stroke := range line.strokes {
			r.trace(path, stroke, scale)
		}
		if line.boolean { // the last state may have no width
			r.trace(path, []point{line.last}, scale)
		}
		path.Draw(img, img.Bounds(), image.NewUniform(r.color(line.color)), image.Point{})
	}
	return img
}

// drawHeldValues draws a faint line from each held value to its end. The image must be
// blank. It fades as a whole, because overlapping faint lines would add up to a solid line.
func (r *lineChartRenderer) drawHeldValues(img *image.RGBA, path *vector.Rasterizer, scale float32) {
	if !slices.ContainsFunc(r.chart.lines, func(l plotLine) bool { return l.holds }) {
		return
	}

	_, end := r.chart.axis()
	for _, line := range r.chart.lines {
		if line.holds {
			path.Reset(img.Rect.Dx(), img.Rect.Dy())
			r.trace(path, []point{line.last, {x: min(end, line.heldUntil), value: line.last.value}}, scale)
			path.Draw(img, img.Bounds(), image.NewUniform(r.color(line.color)), image.Point{})
		}
	}

	for i := range img.Pix {
		img.Pix[i] /= 3
	}
}

// trace joins points. If they are too close together to be seen, it draws a dot.
func (r *lineChartRenderer) trace(path *vector.Rasterizer, points []point, scale float32) {
	pixel := func(p point) fyne.Position {
		at := r.chart.locate(p, r.plot.Size())
		return fyne.NewPos(at.X*scale, at.Y*scale)
	}

	var length float64
	from := pixel(points[0])
	for _, p := range points[1:] {
		to := pixel(p)
		addStroke(path, from, to, plotLineWidth*scale)
		length += math.Hypot(float64(to.X-from.X), float64(to.Y-from.Y))
		from = to
	}

	dotSize := 3 * plotLineWidth * scale
	if length < float64(dotSize) {
		addStroke(path, from, from, dotSize)
	}
}

// addStroke adds the outline of a straight line. A line without length becomes a square.
func addStroke(path *vector.Rasterizer, from, to fyne.Position, width float32) {
	if from == to {
		from.X -= width / 2
		to.X += width / 2
	}

	sin, cos := math.Sincos(math.Atan2(float64(to.Y-from.Y), float64(to.X-from.X)))
	side := fyne.NewDelta(float32(-sin)*width/2, float32(cos)*width/2)
	path.MoveTo(from.Add(side).Components())
	path.LineTo(to.Add(side).Components())
	path.LineTo(to.Subtract(side).Components())
	path.LineTo(from.Subtract(side).Components())
	path.ClosePath()
}

// axisValue formats a value with up to seven significant digits, but does not round a counter.
func axisValue(value float64) string {
	text := strconv.FormatFloat(value, 'g', 7, 64)
	switch size := math.Abs(value); {
	case size < 1e3 || size >= 1e15:
		return text
	case size >= 1e6:
		return humanize.Commaf(math.Round(value))
	}

	rounded, _ := strconv.ParseFloat(text, 64) // text is a number
	return humanize.Commaf(rounded)
}
