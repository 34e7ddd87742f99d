package streamlog

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/browse"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const noChart = "No chart"

// spanStep is the step in which the axis and the mean over time follow the clock. Each step draws the lines again.
const spanStep = 10 * time.Second

// chart draws one numeric or boolean field of the matches, with one line for each group.
type chart struct {
	state  *state
	pass   *pass // nil while the chart is off
	shown  chartSnapshot
	marked uint64
	keep   func(shell.ChartLines)

	menu      *fieldSelect
	line      *widgets.LineChart
	legend    *legend
	numbers   *fyne.Container    // of all values in the period
	notice    *widgets.Paragraph // says what the numbers leave out
	noticeBox *fyne.Container
	body      *fyne.Container // holds the legend and the lines
	content   *fyne.Container
}

// newChart returns a chart that is off. It calls onSelect for a click, and keep with the places
// of the drawn groups.
func newChart(s *state, onSelect func(position uint64), keep func(shell.ChartLines)) *chart {
	c := &chart{
		state:   s,
		keep:    keep,
		menu:    newFieldSelect("Chart", noChart, "", s.chooseChart),
		line:    widgets.NewLineChart(onSelect),
		legend:  newLegend(s),
		numbers: widgets.NewContainer(new(flowLayout)),
		notice:  widgets.NewMessage(theme.ColorNameWarning),
	}
	for range browse.StatsSkipped { // the notice counts the skipped values
		c.numbers.Add(widgets.Caption(""))
	}
	c.line.OnPeriod = func(since, until time.Time) { s.choosePeriod(roundedPeriod(since, until).saved()) }
	c.line.OnPositions = func(first, last uint64) { s.choosePeriod(shell.ViewPeriod{First: first, Last: last}) }

	c.noticeBox = widgets.VBox(0, c.notice)
	c.body = widgets.HeaderBody(widgets.VBox(0, c.legend.content, c.numbers, c.noticeBox), c.line)
	c.content = widgets.NewContainer(widgets.TopMargin(style.SmallGap/2), widgets.Padded(c.body, style.Gap, style.SmallGap/2))
	return c
}

// height returns the least height of the chart and its legend at a width.
func (c *chart) height(width float32) float32 {
	widgets.WrappedHeight(c.legend.content, width-2*style.Gap)
	widgets.WrappedHeight(c.numbers, width-2*style.Gap)
	widgets.WrappedHeight(c.noticeBox, width-2*style.Gap)
	return c.content.MinSize().Height
}

// reset turns the chart off, and drops all names and values.
func (c *chart) reset() {
	c.attach(nil)
	c.mark(browse.Record{})
	c.menu.reset()
	clear(c.legend.menu.names)
}

// field returns the drawn field, or "".
func (c *chart) field() string { return c.pass.chartField() }

// attach makes the chart draw the lines of p, or turns it off for nil.
func (c *chart) attach(p *pass) {
	if c.pass != nil {
		c.pass.dropChart()
	}

	c.pass = p
	if p == nil {
		c.show(chartSnapshot{})
		return
	}
	p.chart.show = c.show
	c.show(p.chart.latest)
}

// setSpan makes the time axis span a period, but not beyond now. All time ends at the last write.
func (c *chart) setSpan(p period, lastWrite, now time.Time) {
	end := now.Truncate(spanStep)
	switch {
	case p == period{}:
		end = lastWrite
	case p.last != 0: // positions have no known times
		end = time.Time{}
	case !p.until.IsZero() && p.until.Before(end):
		end = p.until
	}
	c.line.SetSpan(p.since, end)
}

// mark marks the open entry.
func (c *chart) mark(r browse.Record) {
	if r.Position != c.marked {
		c.marked = r.Position
		c.line.Mark(r.Position, r.Time)
	}
}

func (c *chart) show(s chartSnapshot) {
	c.shown = s
	c.line.Set(s.plot)
	if s.grouped && sameLines(s.before, c.state.ChartLines) { // the user may have chosen during the step
		c.keep(s.after)
	}

	c.legend.set(s)
	c.showNumbers(s)
	c.redraw()
}

func (c *chart) showNumbers(s chartSnapshot) {
	c.numbers.Hidden = s.numbers.Reports.Count+s.numbers.Lasting.Count == 0
	texts := browse.StatsTexts(s.numbers)
	for i, label := range c.numbers.Objects {
		label.(*widgets.Label).Set(browse.StatsTitles[i] + " " + texts[i])
		label.(*widgets.Label).Hidden = texts[i] == ""
	}

	listsWords := c.numbers.Hidden && c.state.OnlyChanges // the log shows what the chart skips
	if s.notice == "" || listsWords {
		c.notice.SetOrHide("")
	} else {
		c.notice.SetOrHide(wording.Capitalize(s.notice) + ".")
	}
}

// redraw starts a step if the chart shows other groups than the user has chosen.
func (c *chart) redraw() {
	if c.shown.grouped && !sameLines(c.shown.after, c.state.ChartLines) {
		c.pass.refresh()
	}
}

func (c *chart) advance(head uint64) {
	if c.pass != nil {
		c.pass.advance(head)
	}
}
