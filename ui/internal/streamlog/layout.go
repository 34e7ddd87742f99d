package streamlog

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// defaultPaneShare is the open entry's share of the height that it divides with the rows.
	defaultPaneShare = 0.42

	// minPaneBody fits three lines below the pane's title.
	minPaneBody = 64

	// minRowsHeight fits three rows. The chart gives way to them.
	minRowsHeight = 3 * (rowHeight + 1)

	dividerHeight = 8
)

// viewLayout stacks the parts of a View.
type viewLayout struct{ v *View }

// MinSize fits the controls, the chart or the pane, and a row.
func (viewLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(360, 330) }

func (l viewLayout) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	v := l.v
	width := size.Width
	widthChanged := v.body.Size().Width != width
	paneOpen := v.pane.content.Visible()

	y := widgets.PlaceRow(v.toolbar, 0, width, widgets.WrappedHeight(v.toolbar, width))
	y = widgets.PlaceRow(v.banner, y, width, widgets.WrappedHeight(v.banner, width))
	bottom := size.Height - widgets.WrappedHeight(v.footer.content, width)
	widgets.PlaceRow(v.footer.content, bottom, width, size.Height-bottom)

	chartHeight := v.chart.content.MinSize().Height
	headingHeight := v.heading.MinSize().Height
	minPane := widgets.WrappedHeight(v.pane.top, width) + minPaneBody
	crowded := paneOpen && bottom-y < chartHeight+headingHeight+minRowsHeight+minPane
	v.chart.content.Hidden = v.chart.scan == nil || crowded
	y = widgets.PlaceRow(v.chart.content, y, width, chartHeight)
	y = widgets.PlaceRow(v.heading, y, width, headingHeight)

	height := max(0, bottom-y)
	if paneOpen {
		pitch := v.list.Height + 1
		wholeRows := int((height - max(minPane, height*v.paneShare)) / pitch)
		height = float32(max(1, wholeRows)) * pitch
	}
	y = widgets.PlaceRow(v.body, y, width, height)
	widgets.PlaceRow(v.pane.content, y, width, max(0, bottom-y))
	v.divider.Hidden = !paneOpen
	widgets.PlaceRow(v.divider, y-dividerHeight/2, width, dividerHeight)

	if widthChanged {
		v.list.Refresh() // a narrow row shows the type with the content
	}
}

// moveDivider lets the pane start at the edge of a row that is nearest to the pointer.
func (v *View) moveDivider(to fyne.Position) {
	top := v.body.Position().Y
	bottom := v.footer.content.Position().Y
	v.paneShare = (bottom - to.Y - v.list.Height/2) / (bottom - top)
	widgets.Relayout(v.Content)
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
