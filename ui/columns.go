package ui

import (
	"image/color"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// column describes a column of a list.
type column struct {
	title string
	width float32 // 0 marks the one flexible column, which takes the remaining width
	align fyne.TextAlign
	style fyne.TextStyle
	color fyne.ThemeColorName

	// hidePriority orders the columns to hide in a narrow row: highest first, 0 never.
	hidePriority int

	truncateMiddle bool // truncate in the middle instead of at the end
	chart          bool // show the row's values as a bar chart
}

// columns is the layout shared by a list's header and rows.
type columns struct {
	list         []column
	minFlexWidth float32 // other columns are hidden to keep the flexible one this wide

	// secondLine describes an optional second line. Its cells follow those of the first.
	secondLine *columns
}

// all returns the columns of both lines.
func (c columns) all() []column {
	if c.secondLine == nil {
		return c.list
	}
	return slices.Concat(c.list, c.secondLine.list)
}

// span is the horizontal extent of a column.
type span struct{ x, width float32 }

// spans returns the extent of each column of both lines in a row of the given width. Hidden
// columns have zero width.
func (c columns) spans(width float32) []span {
	maxPriority := 0
	for _, col := range c.list {
		maxPriority = max(maxPriority, col.hidePriority)
	}
	flex := c.flexWidth(width, maxPriority)
	for flex < c.minFlexWidth && maxPriority > 0 {
		maxPriority--
		flex = c.flexWidth(width, maxPriority)
	}
	spans := make([]span, len(c.list))
	x := float32(gap)
	for i, col := range c.list {
		if col.hidePriority > maxPriority {
			continue
		}
		w := col.width
		if w == 0 {
			w = max(0, flex)
		}
		spans[i] = span{x, w}
		x += w + gap
	}
	if c.secondLine != nil {
		return slices.Concat(spans, c.secondLine.spans(width))
	}
	return spans
}

// flexWidth returns the width of the flexible column when columns above maxPriority are hidden.
func (c columns) flexWidth(width float32, maxPriority int) float32 {
	rest := width - gap
	for _, col := range c.list {
		if col.hidePriority <= maxPriority {
			rest -= col.width + gap
		}
	}
	return rest
}

// row displays a list row or header.
type row struct {
	widget.BaseWidget
	columns       *columns
	height        float32
	header        bool
	focusedColumn int // header column with keyboard focus, or noColumn
	state         rowState
}

const (
	headerHeight = 30

	noColumn = -1
)

// rowState is the data that a row displays.
type rowState struct {
	cells     []string
	selected  bool
	focused   bool                  // selected in a list with keyboard focus
	isError   bool                  // the first cell reports an error
	colors    []fyne.ThemeColorName // per-cell overrides of the column colors
	values    []float64
	groupLine groupLine
}

// groupLine is a line at the left edge that joins a row to its neighbors.
type groupLine struct{ above, results bool }

func newRow(c *columns, height float32) *row {
	r := &row{columns: c, height: height, focusedColumn: noColumn}
	r.ExtendBaseWidget(r)
	return r
}

func newHeader(c *columns) *row {
	r := &row{columns: c, height: headerHeight, header: true, focusedColumn: noColumn}
	for _, col := range c.list {
		r.state.cells = append(r.state.cells, col.title)
	}
	r.ExtendBaseWidget(r)
	return r
}

// SetDeviceIsMobile does nothing. Fyne treats objects with this method as theme overrides and skips them,
// so a row keeps the window's theme. Under the list's theme, Fyne would reload and leak
// all fonts, 6 MB per style, each time the list is shown.
func (r *row) SetDeviceIsMobile(bool) {}

func (r *row) set(s rowState) {
	r.state = s
	r.Refresh()
}

func (r *row) CreateRenderer() fyne.WidgetRenderer {
	hidden := func() *canvas.Rectangle { return canvas.NewRectangle(color.Transparent) }
	v := &rowRenderer{row: r, background: hidden(), bar: hidden(), groupLine: hidden()}
	v.objects = []fyne.CanvasObject{v.background, v.bar, v.groupLine}
	v.columns = r.columns.all()
	for _, col := range v.columns {
		t := canvas.NewText("", color.Transparent)
		v.texts = append(v.texts, t)
		v.objects = append(v.objects, t)
		if col.chart && !r.header {
			v.chart = newBarChart(fyne.NewSize(col.width, chartHeight))
			v.objects = append(v.objects, v.chart)
		}
	}
	safeRenderer := guardRenderer(v)
	safeRenderer.Refresh()
	return safeRenderer
}

type rowRenderer struct {
	row                        *row
	columns                    []column
	background, bar, groupLine *canvas.Rectangle
	texts                      []*canvas.Text
	chart                      *barChart // nil without a chart column
	objects                    []fyne.CanvasObject
}

const (
	// focusBarWidth is the thickness of the keyboard focus marker.
	focusBarWidth = 3

	// Thickness of the group line, and the margin at its ends.
	groupLineWidth = 2
	groupLineInset = 7

	chartHeight = 18

	// lineOffset is the distance of each of two lines from the row's center.
	lineOffset = 9.5
)

func (v *rowRenderer) Layout(size fyne.Size) {
	v.background.Resize(size)
	v.bar.Move(fyne.Position{})
	v.bar.Resize(fyne.NewSize(focusBarWidth, size.Height))
	v.layoutGroupLine(size.Height)
	for i, s := range v.row.columns.spans(size.Width) {
		if i == v.row.focusedColumn {
			v.bar.Move(fyne.NewPos(s.x, size.Height-focusBarWidth))
			v.bar.Resize(fyne.NewSize(s.width, focusBarWidth))
		}
		if v.chart != nil && v.columns[i].chart {
			v.chart.Hidden = s.width == 0
			v.chart.Move(fyne.NewPos(s.x, (size.Height-chartHeight)/2))
			v.chart.Resize(fyne.NewSize(s.width, chartHeight))
		}
		t := v.texts[i]
		t.Hidden = s.width == 0
		t.Text = ""
		if i < len(v.row.state.cells) {
			t.Text = ellipsis(v.row.state.cells[i], v.columns[i].truncateMiddle, s.width, t.TextSize, t.TextStyle)
		}
		height := t.MinSize().Height
		t.Move(fyne.NewPos(s.x, v.centerY(i, size.Height)-height/2))
		t.Resize(fyne.NewSize(s.width, height))
	}
}

// centerY returns the vertical center of cell i.
func (v *rowRenderer) centerY(i int, height float32) float32 {
	switch {
	case v.row.columns.secondLine == nil:
		return height / 2
	case i < len(v.row.columns.list):
		return height/2 - lineOffset
	default:
		return height/2 + lineOffset
	}
}

// layoutGroupLine extends the line across the separator to rows of the same group.
func (v *rowRenderer) layoutGroupLine(height float32) {
	top, bottom := float32(groupLineInset), height-groupLineInset
	if v.row.state.groupLine.above {
		top = 0
	}
	if v.row.state.groupLine.results {
		bottom = height + 1
	}
	v.groupLine.Move(fyne.NewPos(gap/2, top))
	v.groupLine.Resize(fyne.NewSize(groupLineWidth, bottom-top))
}

func (v *rowRenderer) MinSize() fyne.Size {
	return fyne.NewSize(v.row.columns.minFlexWidth+2*gap, v.row.height)
}

func (v *rowRenderer) Refresh() {
	th, variant := fyne.CurrentApp().Settings().Theme(), fyne.CurrentApp().Settings().ThemeVariant()
	paint := func(name fyne.ThemeColorName) color.Color { return th.Color(name, variant) }
	v.background.FillColor, v.bar.FillColor, v.groupLine.FillColor = color.Transparent, color.Transparent, color.Transparent
	if v.row.state.selected {
		v.background.FillColor = paint(colorTint)
	}
	if v.row.state.focused || v.row.focusedColumn != noColumn {
		v.bar.FillColor = paint(theme.ColorNamePrimary)
	}
	if v.row.state.groupLine != (groupLine{}) {
		v.groupLine.FillColor = paint(theme.ColorNameInputBorder)
	}
	for i, col := range v.columns {
		t := v.texts[i]
		t.Alignment, t.TextStyle = col.align, col.style
		t.Color, t.TextSize = paint(col.color), th.Size(theme.SizeNameText)
		switch {
		case v.row.header:
			t.TextStyle = fyne.TextStyle{}
			t.Color, t.TextSize = paint(colorMuted), th.Size(theme.SizeNameCaptionText)
		case v.row.state.isError && i == 0:
			t.Color = paint(theme.ColorNameError)
		case i < len(v.row.state.colors) && v.row.state.colors[i] != "":
			t.Color = paint(v.row.state.colors[i])
		case col.style.Monospace:
			t.TextSize = th.Size(theme.SizeNameCaptionText) + 1 // monospace text looks larger
		}
	}
	v.Layout(v.row.Size())
	for _, o := range v.objects {
		if o != v.chart { // it refreshes itself when its values or the theme change
			o.Refresh()
		}
	}
	if v.chart != nil {
		v.chart.set(v.row.state.values)
	}
}

func (v *rowRenderer) Objects() []fyne.CanvasObject { return v.objects }
func (v *rowRenderer) Destroy()                     {}
