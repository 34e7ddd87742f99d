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
		v.fitColumns(width)
		v.list.Refresh()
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
	minSearchWidth = 200 // beside the menus; fits two terms
	goToWidth      = 156
	menuWidth      = 102 // beside the search field
	minMenuWidth   = 96  // below it
)

// toolbarLayout arranges the search field, the "Go to" field and the menus, of which the first is
// the period. If the search field would be too short, the menus get their own lines.
type toolbarLayout struct {
	period     *periodSelect
	extraLines int
}

func (l *toolbarLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	height := objects[0].MinSize().Height
	return fyne.NewSize(0, height+float32(l.extraLines)*(style.SmallGap+height))
}

func (l *toolbarLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	search, goTo := objects[0], objects[1]
	menus := slices.DeleteFunc(slices.Clone(objects[2:]), func(o fyne.CanvasObject) bool { return !o.Visible() })
	height := search.MinSize().Height
	line := size.Width - 2*style.Gap

	others := float32(len(menus) - 1)
	otherWidth := float32(menuWidth)
	periodWidth := max(menuWidth, l.period.width())
	menusWidth := periodWidth + others*(style.SmallGap+otherWidth)
	searchWidth := line - style.SmallGap - goToWidth
	if rest := searchWidth - style.SmallGap - menusWidth; rest >= minSearchWidth {
		searchWidth = rest
	} else {
		periodWidth, otherWidth = l.shareLine(line, others)
	}

	l.extraLines = 0
	var x float32
	place := func(o fyne.CanvasObject, width float32) {
		if x > line {
			x = 0
			l.extraLines++
		}
		o.Move(fyne.NewPos(style.Gap+x, float32(l.extraLines)*(style.SmallGap+height)))
		o.Resize(fyne.NewSize(width, height))
		x += width + style.SmallGap
	}
	place(search, searchWidth)
	place(goTo, goToWidth)
	place(menus[0], periodWidth)
	for _, menu := range menus[1:] {
		place(menu, otherWidth)
	}
}

// shareLine divides a line between the period and the other menus. If the period leaves them too
// little room, it takes the whole line, and they share the next. Menus that are too many for one
// line stand in pairs.
func (l *toolbarLayout) shareLine(line, others float32) (periodWidth, otherWidth float32) {
	share := func(width, count float32) float32 { return (width+style.SmallGap)/count - style.SmallGap }

	equal := share(line, others+1)
	if equal < minMenuWidth {
		equal = share(line, 2)
	}

	periodWidth = l.period.width()
	if periodWidth <= equal || others == 0 {
		return equal, equal
	}

	otherWidth = share(line-periodWidth-style.SmallGap, others)
	if otherWidth < minMenuWidth {
		return line, share(line, others)
	}
	return periodWidth, otherWidth
}
