package streamlog

import (
	"time"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const noChart = "No chart"

// chart draws one numeric or boolean field of the matches, with one line for each group.
type chart struct {
	scan  *scan // nil while the chart is off
	lines []widgets.Line

	menu    *fieldSelect
	line    *widgets.LineChart
	legend  *legend
	content *fyne.Container
}

// newChart returns a chart that is off. It calls onField when the user chooses a field or none,
// onSelect for a click, onPeriod for a drag, and onGroup for an offered group field.
func newChart(onField func(), onSelect func(position uint64), onPeriod func(period), onGroup func(field string)) *chart {
	c := &chart{
		menu:   newFieldSelect("Chart", noChart, "", onField),
		line:   widgets.NewLineChart(onSelect),
		legend: newLegend(onGroup),
	}
	c.line.OnPeriod = func(since, until time.Time) { onPeriod(roundedPeriod(since, until)) }
	c.line.OnPositions = func(first, last uint64) { onPeriod(period{first: first, last: last}) }

	body := widgets.HeaderBody(c.legend.content, c.line)
	c.content = widgets.NewContainer(widgets.TopMargin(style.SmallGap), widgets.Padded(body, style.Gap, 0))
	return c
}

// height returns the least height of the chart and its legend at a width.
func (c *chart) height(width float32) float32 {
	widgets.WrappedHeight(c.legend.content, width-2*style.Gap)
	return c.content.MinSize().Height
}

// reset turns the chart off, and drops all names and values.
func (c *chart) reset() {
	c.stop()
	c.line.Mark(0, time.Time{})
	c.menu.reset()
}

// attach makes the stopped chart draw the matches of s, which has not started yet.
func (c *chart) attach(s *scan, groupField string) {
	c.scan = s
	s.chart = &chartData{field: c.menu.field, groupField: groupField, show: func(snapshot chartSnapshot) {
		if c.scan == s { // a shared scan outlives its chart
			c.show(snapshot)
		}
	}}
}

func (c *chart) show(s chartSnapshot) {
	c.lines = s.lines
	c.line.Set(s.plot)
	c.legend.set(s)
}

func (c *chart) advance(head uint64) {
	if c.scan != nil {
		c.scan.advance(head)
	}
}

func (c *chart) stop() {
	if c.scan == nil {
		return
	}

	c.scan.chart = nil
	if c.scan.listing == nil {
		c.scan.stop()
	}
	c.scan = nil
	c.show(chartSnapshot{})
}
