package streamlog

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/widgets"
)

const (
	// defaultPaneShare is the open entry's share of the height that it divides with the rows.
	defaultPaneShare = 0.42

	// These fit three and seven lines below the pane's title.
	minPaneBody     = 64
	defaultPaneBody = 7 * lineHeight

	// minRowsHeight fits three rows. The chart gives way to them.
	minRowsHeight = 3 * (rowHeight + 1)

	// A chart of several lines grows by up to maxChartGrowth, if that leaves roomyRowsHeight.
	maxChartGrowth  = 72
	roomyRowsHeight = 6 * (rowHeight + 1)

	// headerHeight is less than in other lists, so that 15 rows fit a laptop.
	headerHeight = 22

	dividerHeight = 8
)

// viewLayout stacks the parts of a View.
type viewLayout struct{ v *View }

// MinSize fits the controls, the chart or the pane, and a row.
func (viewLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(360, 330) }

func (l viewLayout) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	v := l.v
	width := size.Width
	widthChanged := v.toolbar.Size().Width != width
	paneOpen := v.pane.content.Visible()
	if widthChanged && v.listing != nil {
		v.columns.fit(v.listing, width)
		v.banner.render(v)
	}

	y := widgets.PlaceRow(v.toolbar, 0, width, widgets.WrappedHeight(v.toolbar, width))
	y = widgets.PlaceRow(v.banner.content, y, width, widgets.WrappedHeight(v.banner.content, width))
	bottom := size.Height - widgets.WrappedHeight(v.footer.content, width)
	widgets.PlaceRow(v.footer.content, bottom, width, size.Height-bottom)

	chartHeight := v.chart.height(width)
	headingHeight := v.heading.MinSize().Height
	minPane := widgets.WrappedHeight(v.pane.top, width) + minPaneBody
	maxChartHeight := bottom - y - headingHeight - minRowsHeight
	if paneOpen {
		maxChartHeight -= minPane
	}
	v.chart.content.Hidden = v.chart.pass == nil || paneOpen && maxChartHeight < chartHeight
	if share := v.env.State.Views.ChartShare; share != 0 {
		if paneOpen { // the chart gives way to the entry, and hides its divider
			maxChartHeight = min(maxChartHeight, (bottom-y)/3)
		}
		chartHeight = max(chartHeight, min(share*size.Height, maxChartHeight))
	} else if v.chart.pass != nil && v.state.Group != "" && !paneOpen {
		spare := bottom - y - chartHeight - headingHeight - roomyRowsHeight
		chartHeight += min(max(spare, 0), maxChartGrowth)
	}
	y = widgets.PlaceRow(v.chart.content, y, width, min(chartHeight, bottom-y))
	widgets.Relayout(v.chart.body) // the legend can change its height within the same chart
	v.chartDivider.Hidden = v.chart.content.Hidden || paneOpen
	widgets.PlaceRow(v.chartDivider, y-dividerHeight/2, width, dividerHeight)
	v.heading.Hidden = v.chart.content.Visible() && bottom-y < headingHeight // a legend can take several lines
	v.body.Hidden = v.heading.Hidden
	y = widgets.PlaceRow(v.heading, y, width, headingHeight)

	height := max(0, bottom-y)
	if paneOpen {
		wanted := max(minPane, height*v.env.State.Views.EntryShare)
		if v.env.State.Views.EntryShare == 0 {
			paneTop := minPane - minPaneBody
			wanted = max(height*defaultPaneShare, paneTop+defaultPaneBody)
			wanted = min(wanted, height-minRowsHeight)
			wanted = max(wanted, paneTop+lineHeight) // below a banner, the entry gives way to the rows
		}

		pitch := v.list.Height + 1
		wholeRows := int((height - wanted) / pitch)
		wholeRows = min(wholeRows, v.list.Length()) // the entry gets the room that a short log leaves
		height = float32(max(1, wholeRows)) * pitch
	}
	y = widgets.PlaceRow(v.body, y, width, height)
	widgets.PlaceRow(v.pane.content, y, width, max(0, bottom-y))
	v.divider.Hidden = !paneOpen
	widgets.PlaceRow(v.divider, y-dividerHeight/2, width, dividerHeight)

	if widthChanged {
		v.list.Refresh()
	}
}

// moveDivider lets the pane start at the edge of a row that is nearest to the pointer.
func (l viewLayout) moveDivider(to fyne.Position) {
	v := l.v
	top := v.body.Position().Y
	bottom := v.footer.content.Position().Y
	height := max(1, bottom-to.Y-v.list.Height/2)
	v.env.State.Views.EntryShare = min(1, height/(bottom-top))
	widgets.Relayout(v.Content)
}

// moveChartDivider lets the chart end at the pointer.
func (l viewLayout) moveChartDivider(to fyne.Position) {
	v := l.v
	height := max(1, to.Y-v.chart.content.Position().Y)
	v.env.State.Views.ChartShare = min(1, height/v.Content.Size().Height)
	widgets.Relayout(v.Content)
}
