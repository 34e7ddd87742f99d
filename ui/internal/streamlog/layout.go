package streamlog

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// paneShare is the open entry's share of the height that it divides with the rows.
	paneShare = 0.42

	// minPaneHeight fits the pane's title and three lines.
	minPaneHeight = 120

	// minRowsHeight fits three rows. The chart gives way to them.
	minRowsHeight = 3 * (rowHeight + 1)
)

// viewLayout stacks the parts of a View.
type viewLayout struct{ v *View }

// MinSize fits the controls, the chart or the pane, and two rows.
func (viewLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(360, 330) }

func (l viewLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	v := l.v
	header, rows := objects[3], objects[4]
	widthChanged := rows.Size().Width != size.Width

	y := float32(0)
	for _, c := range []*fyne.Container{v.toolbar, v.banner} { // their height depends on their width
		c.Resize(fyne.NewSize(size.Width, c.Size().Height))
		widgets.Relayout(c)
		y = widgets.PlaceRow(c, y, size.Width, c.MinSize().Height)
	}

	bottom := size.Height - v.footer.content.MinSize().Height
	needed := v.chart.content.MinSize().Height + header.MinSize().Height + minRowsHeight + minPaneHeight
	v.chart.content.Hidden = v.chart.scan == nil || v.pane.content.Visible() && bottom-y < needed
	y = widgets.PlaceRow(v.chart.content, y, size.Width, v.chart.content.MinSize().Height)
	y = widgets.PlaceRow(header, y, size.Width, header.MinSize().Height)

	height := max(0, bottom-y)
	if v.pane.content.Visible() {
		wholeRows := int(height-max(minPaneHeight, height*paneShare)) / (rowHeight + 1)
		height = float32(max(0, wholeRows) * (rowHeight + 1))
	}
	y = widgets.PlaceRow(rows, y, size.Width, height)
	widgets.PlaceRow(v.pane.content, y, size.Width, bottom-y)
	widgets.PlaceRow(v.footer.content, bottom, size.Width, size.Height-bottom)

	if widthChanged {
		v.list.Refresh() // a narrow row shows the type with the content
	}
}

// Widths of the controls in the toolbar.
const (
	minSearchWidth = 160
	goToWidth      = 156
	menuWidth      = 102
	maxMenuWidth   = 150
)

// toolbarLayout arranges the search field, the "Go to" field and the menus. In a narrow window,
// the menus get a second line.
type toolbarLayout struct{ wrapped bool }

func (l *toolbarLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	height := objects[0].MinSize().Height
	if l.wrapped {
		height += style.SmallGap + height
	}
	return fyne.NewSize(0, height)
}

func (l *toolbarLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	search, goTo := objects[0], objects[1]
	menus := slices.DeleteFunc(slices.Clone(objects[2:]), func(o fyne.CanvasObject) bool { return !o.Visible() })
	count := float32(len(menus))
	height := search.MinSize().Height
	line := size.Width - 2*style.Gap

	searchWidth := line - style.SmallGap - goToWidth
	spare := searchWidth - minSearchWidth - count*(menuWidth+style.SmallGap)
	l.wrapped = spare < 0 && count > 0
	width := min(menuWidth+spare/(count+5), maxMenuWidth)
	if l.wrapped {
		width = (line+style.SmallGap)/count - style.SmallGap
	} else {
		searchWidth -= count * (width + style.SmallGap)
	}

	at := fyne.NewPos(style.Gap, 0)
	place := func(o fyne.CanvasObject, width float32) {
		o.Move(at)
		o.Resize(fyne.NewSize(width, height))
		at.X += width + style.SmallGap
	}
	place(search, searchWidth)
	place(goTo, goToWidth)
	if l.wrapped {
		at = fyne.NewPos(style.Gap, height+style.SmallGap)
	}
	for _, menu := range menus {
		place(menu, width)
	}
}
