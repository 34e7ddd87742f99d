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

// chart draws one numeric or boolean field of the matches.
type chart struct {
	fields []string // of the loaded rows, latest last
	field  string   // empty while the chart is off
	scan   *scan    // nil while the chart is off
	series widgets.Series

	menu    *widgets.DropDown
	line    *widgets.LineChart
	content *fyne.Container
}

// newChart returns a chart that is off. It calls onField when the user chooses a field or none,
// onSelect for a click, and onPeriod for a drag.
func newChart(onField func(), onSelect func(position uint64), onPeriod func(period)) *chart {
	c := &chart{line: widgets.NewLineChart(onSelect)}
	c.line.OnPeriod = func(since, until time.Time) { onPeriod(roundedPeriod(since, until)) }
	c.line.OnPositions = func(first, last uint64) { onPeriod(period{first: first, last: last}) }

	c.menu = widgets.NewDropDown(nil, func(label string) {
		i := slices.IndexFunc(c.fields, func(field string) bool { return fieldLabel(field) == label })
		c.field = ""
		if i >= 0 {
			c.field = c.fields[i]
		}
		onField()
	})
	c.menu.PlaceHolder = "Chart"
	c.content = widgets.NewContainer(widgets.TopMargin(style.SmallGap), widgets.Padded(c.line, style.Gap, 0))
	return c
}

func fieldLabel(field string) string { return render.Line(field, format.MaxNoticeLen) }

// reset turns the chart off, and closes and empties its menu, which can list decrypted names.
func (c *chart) reset() {
	c.stop()
	c.field = ""
	c.fields = nil
	c.line.Mark(0, time.Time{})

	c.menu.CloseMenu()
	c.menu.Selected = ""
	c.menu.SetOptions(nil)
	c.menu.Hide()
}

// restore chooses a field after a reset, without calling onField.
func (c *chart) restore(field string) {
	if field == "" {
		return
	}

	c.field = field
	c.menu.Selected = fieldLabel(field)
	c.offerFields([]row{{numbers: []string{field}}})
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
	if c.field != "" {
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
		switch value, ok := r.Number(field); {
		case !ok:
		case (value == 0 || value == 1) && r.IsBoolean(field):
			series.AddBoolean(r.Position, r.Time, value)
		default:
			series.Add(r.Position, r.Time, value)
		}
	}
	return visit, func() {
		c.series = series
		c.line.Set(widgets.NewPlot([]widgets.Line{{Series: &c.series}}))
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
	c.line.Set(widgets.Plot{})
}
