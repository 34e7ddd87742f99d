package widgets

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// Row displays a list row or header.
type Row struct {
	widget.BaseWidget
	columns       *Columns
	height        float32
	header        bool
	focusedColumn int // header column with keyboard focus, or noColumn
	State         RowState
}

const (
	headerHeight = 30

	noColumn = -1
)

// RowState is the data that a row displays.
type RowState struct {
	Cells     []string
	selected  bool
	focused   bool                  // shows the keyboard focus of its list
	IsError   bool                  // the first cell reports an error
	Colors    []fyne.ThemeColorName // per-cell overrides of the column colors
	Segments  []Segment             // drawn in the flexible column, whose cell must be empty
	Values    []float64
	GroupLine GroupLine
	Mark      RowMark
}

// GroupLine is a line at the left edge that joins a row to its neighbors.
type GroupLine struct{ Above, Results bool }

// NewRow returns an empty row.
func NewRow(c *Columns, height float32) *Row {
	r := &Row{columns: c, height: height, focusedColumn: noColumn}
	r.ExtendBaseWidget(r)
	return r
}

// NewHeader returns a row that shows the column titles.
func NewHeader(c *Columns) *Row {
	r := &Row{columns: c, height: headerHeight, header: true, focusedColumn: noColumn}
	for _, col := range c.List {
		r.State.Cells = append(r.State.Cells, col.Title)
	}
	r.ExtendBaseWidget(r)
	return r
}

// SetDeviceIsMobile does nothing. Fyne treats objects with this method as theme
// overrides and skips them, so a row keeps the window's theme. Under the list's theme,
// Fyne would reload and leak all fonts, 6 MB per style, each time the list is shown.
func (r *Row) SetDeviceIsMobile(bool) {}

// Set replaces the row's data.
func (r *Row) Set(s RowState) {
	r.State = s
	r.Refresh()
}

// CreateRenderer implements fyne.Widget.
func (r *Row) CreateRenderer() fyne.WidgetRenderer {
	hidden := func() *canvas.Rectangle { return canvas.NewRectangle(color.Transparent) }
	v := &rowRenderer{row: r, background: hidden(), ring: hidden(), groupLine: hidden()}
	v.objects = []fyne.CanvasObject{v.background, v.ring, v.groupLine}
	v.columns = r.columns.all()
	for _, col := range v.columns {
		t := canvas.NewText("", color.Transparent)
		v.texts = append(v.texts, t)
		v.objects = append(v.objects, t)
		if col.Chart && !r.header {
			v.chart = NewBarChart(fyne.NewSize(col.Width, ChartHeight))
			v.objects = append(v.objects, v.chart)
		}
	}
	v.fixed = len(v.objects)
	safeRenderer := guardRenderer(v)
	safeRenderer.Refresh()
	return safeRenderer
}

type rowRenderer struct {
	row                         *Row
	columns                     []Column
	background, ring, groupLine *canvas.Rectangle
	texts                       []*canvas.Text
	chart                       *BarChart // nil without a chart column
	segments                    segmentLine
	mark                        markIcon
	objects                     []fyne.CanvasObject
	fixed                       int // the number of objects before those of segments
}

const (
	// Thickness of the group line, and the margin at its ends.
	groupLineWidth = 2
	groupLineInset = 7

	// ChartHeight is the height of a bar chart in a row.
	ChartHeight = 18

	// lineOffset is the distance of each of two lines from the row's center.
	lineOffset = 9.5
)

func (v *rowRenderer) Layout(size fyne.Size) {
	v.background.Resize(size)
	setBounds(v.ring, fyne.Position{}, size)
	v.layoutGroupLine(size.Height)
	v.objects = v.objects[:v.fixed]
	markX := float32(markInset)
	spans := v.row.columns.spans(size.Width)
	for i, s := range spans {
		if i == v.row.focusedColumn {
			setBounds(v.ring, fyne.NewPos(s.x-style.SmallGap, 0), fyne.NewSize(s.width+2*style.SmallGap, size.Height))
		}
		if v.chart != nil && v.columns[i].Chart {
			v.chart.Hidden = s.width == 0
			v.chart.Move(fyne.NewPos(s.x, (size.Height-ChartHeight)/2))
			v.chart.Resize(fyne.NewSize(s.width, ChartHeight))
		}
		if v.columns[i].Spill {
			s.width += v.unusedWidth(i+1, spans[i+1])
		}
		t := v.texts[i]
		t.Hidden = s.width == 0
		t.Text = ""
		if t.Hidden {
			continue
		}
		marked := v.columns[i].Marked && v.row.State.Mark != nil
		if marked {
			s.width -= style.SmallGap + markSize
		}
		if i < len(v.row.State.Cells) {
			t.Text = ellipsis(v.row.State.Cells[i], v.columns[i].TruncateMiddle, s.width, t.TextSize, t.TextStyle)
		}
		height := t.MinSize().Height
		t.Move(fyne.NewPos(s.x, v.centerY(i, size.Height)-height/2))
		t.Resize(fyne.NewSize(s.width, height))
		if marked {
			markX = s.x + t.MinSize().Width + style.SmallGap
		}
		if v.columns[i].Width == 0 {
			v.objects = v.segments.layout(v.objects, v.row.State.Segments, t)
		}
	}
	v.objects = v.mark.layout(v.objects, v.row.State.Mark, markX, size.Height)
}

// unusedWidth returns the part of its span that cell i leaves empty.
func (v *rowRenderer) unusedWidth(i int, s span) float32 {
	if i >= len(v.row.State.Cells) {
		return s.width
	}
	t := v.texts[i]
	return max(0, s.width-fyne.MeasureText(v.row.State.Cells[i], t.TextSize, t.TextStyle).Width)
}

// centerY returns the vertical center of cell i.
func (v *rowRenderer) centerY(i int, height float32) float32 {
	switch {
	case v.row.columns.SecondLine == nil:
		return height / 2
	case i < len(v.row.columns.List):
		return height/2 - lineOffset
	default:
		return height/2 + lineOffset
	}
}

// layoutGroupLine extends the line across the separator to rows of the same group.
func (v *rowRenderer) layoutGroupLine(height float32) {
	top, bottom := float32(groupLineInset), height-groupLineInset
	if v.row.State.GroupLine.Above {
		top = 0
	}
	if v.row.State.GroupLine.Results {
		bottom = height + 1
	}
	v.groupLine.Move(fyne.NewPos(style.Gap/2, top))
	v.groupLine.Resize(fyne.NewSize(groupLineWidth, bottom-top))
}

func (v *rowRenderer) MinSize() fyne.Size {
	return fyne.NewSize(v.row.columns.MinFlexWidth+2*style.Gap, v.row.height)
}

func (v *rowRenderer) Refresh() {
	th, variant := fyne.CurrentApp().Settings().Theme(), fyne.CurrentApp().Settings().ThemeVariant()
	paint := func(name fyne.ThemeColorName) color.Color { return th.Color(name, variant) }
	v.background.FillColor, v.groupLine.FillColor = color.Transparent, color.Transparent
	if v.row.State.selected {
		v.background.FillColor = paint(style.ColorTint)
	}
	paintRing(v.ring, v.row.State.focused || v.row.focusedColumn != noColumn)
	if v.row.State.GroupLine != (GroupLine{}) && v.row.State.Mark == nil {
		v.groupLine.FillColor = paint(theme.ColorNameInputBorder)
	}
	v.columns = v.row.columns.all() // only their number is fixed
	for i, col := range v.columns {
		if col.Hidden {
			continue
		}

		t := v.texts[i]
		t.Alignment, t.TextStyle = col.Align, col.Style
		t.Color, t.TextSize = paint(col.Color), th.Size(theme.SizeNameText)
		switch {
		case v.row.header:
			t.TextStyle = fyne.TextStyle{}
			t.Color, t.TextSize = paint(style.ColorMuted), th.Size(theme.SizeNameCaptionText)
		case v.row.State.IsError && i == 0:
			t.Color = paint(theme.ColorNameError)
		case i < len(v.row.State.Colors) && v.row.State.Colors[i] != "":
			t.Color = paint(v.row.State.Colors[i])
		case col.Style.Monospace:
			t.TextSize = th.Size(theme.SizeNameCaptionText) + 1 // monospace text looks larger
		}
	}
	v.Layout(v.row.Size())
	for _, o := range v.objects {
		if o != v.chart && o.Visible() { // the chart refreshes itself when its values or the theme change
			o.Refresh()
		}
	}
	if v.chart != nil {
		v.chart.Set(v.row.State.Values)
	}
}

func (v *rowRenderer) Objects() []fyne.CanvasObject { return v.objects }
func (v *rowRenderer) Destroy()                     {}
