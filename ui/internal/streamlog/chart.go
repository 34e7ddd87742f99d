package streamlog

import (
	"slices"
	"time"

	"fyne.io/fyne/v2"

	"hearth/internal/browse"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// maxChartFields limits the menu. It keeps the fields that rows have shown most recently.
	maxChartFields = 100

	noChart = "No chart"
)

// chart draws one numeric field of the matches over time.
type chart struct {
	fields []string // of the loaded rows, latest last
	field  string
	on     bool
	scan   *scan // nil unless on
	series widgets.Series

	menu    *widgets.DropDown
	line    *widgets.LineChart
	content *fyne.Container
}

// newChart returns a chart that is off. It calls onField when the user chooses a field or none,
// and onSelect for a click.
func newChart(onField func(), onSelect func(position uint64)) *chart {
	c := &chart{line: widgets.NewLineChart(onSelect)}
	c.menu = widgets.NewDropDown(nil, func(label string) {
		i := slices.IndexFunc(c.fields, func(field string) bool { return fieldLabel(field) == label })
		c.on = i >= 0
		if c.on {
			c.field = c.fields[i]
		}
		onField()
	})
	c.menu.PlaceHolder = "Chart"
	c.content = widgets.NewContainer(widgets.TopMargin(style.SmallGap), widgets.Padded(c.line, style.Gap, 0))
	return c
}

func fieldLabel(field string) string { return render.Line(field, format.MaxNoticeLen) }

// reset turns the chart off, and empties its menu.
func (c *chart) reset() {
	c.stop()
	c.on = false
	c.field = ""
	c.fields = nil
	c.line.Mark(time.Time{})

	c.menu.Selected = ""
	c.menu.SetOptions(nil)
	c.menu.Hide()
}

// offerFields adds the numeric fields of rows to the menu.
func (c *chart) offerFields(rows []row) {
	known := len(c.fields)
	for _, r := range rows {
		for _, field := range r.numbers {
			if len(c.fields) < known+maxChartFields && !slices.Contains(c.fields, field) {
				c.fields = append(c.fields, field)
			}
		}
	}
	if len(c.fields) == known {
		return
	}
	c.fields = c.fields[max(0, len(c.fields)-maxChartFields):]

	options := []string{noChart}
	for _, field := range c.fields {
		options = append(options, fieldLabel(field))
	}
	slices.Sort(options[1:])
	c.menu.SetOptions(options)
	c.menu.Show()
}

// start draws the matches of s, if the chart is on.
func (c *chart) start(s *scan, head uint64) {
	c.stop()
	if c.on {
		c.scan = s
		s.newStep = c.newStep
		s.start(head)
	}
}

// newStep adds to a copy of the series, so that a failed step leaves no trace.
func (c *chart) newStep(bool) (visit func(browse.Record), apply func()) {
	series := c.series
	field := c.field

	visit = func(r browse.Record) {
		if value, ok := r.Number(field); ok {
			series.Add(r.Position, r.Time, value)
		}
	}
	return visit, func() {
		c.series = series
		c.line.Set(&c.series)
	}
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

	c.scan.stop()
	c.scan = nil
	c.series = widgets.Series{}
	c.line.Set(&c.series)
}
