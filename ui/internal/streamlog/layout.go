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

	// A chart of several lines grows by up to maxChartGrowth, if that leaves roomyRowsHeight.
	maxChartGrowth  = 72
	roomyRowsHeight = 6 * (rowHeight + 1)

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

	chartHeight := v.chart.height(width)
	headingHeight := v.heading.MinSize().Height
	minPane := widgets.WrappedHeight(v.pane.top, width) + minPaneBody
	crowded := paneOpen && bottom-y < chartHeight+headingHeight+minRowsHeight+minPane
	v.chart.content.Hidden = v.chart.scan == nil || crowded
	if v.chart.groupField != "" && !paneOpen {
		spare := bottom - y - chartHeight - headingHeight - roomyRowsHeight
		chartHeight += min(max(spare, 0), maxChartGrowth)
	}
	y = widgets.PlaceRow(v.chart.content, y, width, min(chartHeight, bottom-y))
	v.heading.Hidden = v.chart.content.Visible() && bottom-y < headingHeight // a legend can take several lines
	v.body.Hidden = v.heading.Hidden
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
	minSearchWidth = 170 // beside the menus; fits two terms
	fullGoToWidth  = 156
	minGoToWidth   = 104 // saves a line on a laptop
	minMenuWidth   = 96
	maxMenuWidth   = 112 // beside the search field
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
	goToWidth := float32(fullGoToWidth)
	searchWidth := line - style.SmallGap - goToWidth
	otherWidth := min(max(searchWidth/(others+4)-style.SmallGap, minMenuWidth), maxMenuWidth) // the search has three shares
	periodWidth := max(otherWidth, l.period.width())
	rest := searchWidth - style.SmallGap - periodWidth - others*(style.SmallGap+otherWidth)
	switch {
	case rest >= minSearchWidth:
		searchWidth = rest
	case rest+fullGoToWidth-minGoToWidth >= minSearchWidth:
		searchWidth = rest + fullGoToWidth - minGoToWidth
		goToWidth = minGoToWidth
	default:
		periodWidth, otherWidth = l.shareLine(line, others)
	}
	fitGoToHint(goTo.(*widgets.Entry), goToWidth)

	l.extraLines = 0
	var x float32
	place := func(o fyne.CanvasObject, width float32) {
		if x+width > line+1 { // allows for rounding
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

func fitGoToHint(field *widgets.Entry, width float32) {
	hint := "Go to position or time"
	if width < fullGoToWidth {
		hint = "Go to"
	}
	if field.PlaceHolder != hint {
		field.SetPlaceHolder(hint)
	}
}

// shareLine divides a line between the period and the other menus. Menus that are too many for one
// line share two. A long period has fewer menus beside it.
func (l *toolbarLayout) shareLine(line, others float32) (periodWidth, otherWidth float32) {
	share := func(width, count float32) float32 { return (width+style.SmallGap)/count - style.SmallGap }

	count := others + 1
	if share(line, count) < minMenuWidth {
		count = float32(int(count+1) / 2)
	}
	equal := share(line, count)

	periodWidth = l.period.width()
	if periodWidth <= equal || others == 0 {
		return equal, equal
	}

	for beside := others; beside >= 1; beside-- {
		otherWidth = share(line-periodWidth-style.SmallGap, beside)
		if otherWidth >= minMenuWidth {
			return periodWidth, otherWidth
		}
	}
	return line, share(line, others)
}
