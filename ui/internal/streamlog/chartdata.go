package streamlog

import (
	"maps"

	"hearth/internal/browse"
	"hearth/ui/internal/widgets"
)

// chartData collects the lines of a chart. Only the steps of its scan use it, in the background.
type chartData struct {
	field, groupField string
	show              func(chartSnapshot) // runs on the UI thread

	// series holds the lines by the key of their group, or one line with the key "". The first
	// groups that the scan finds, which are those with the newest values, get the lines.
	series map[string]*widgets.Series
	groups *browse.Groups
	texts  textSample
}

// chartSnapshot is a chart after a step. It never changes.
type chartSnapshot struct {
	lines  []widgets.Line
	plot   widgets.Plot
	others int      // the number of groups without a line
	offers []string // fields by which the single line could be divided
}

func newChartData(field, groupField string, show func(chartSnapshot)) *chartData {
	return &chartData{field: field, groupField: groupField, show: show, series: map[string]*widgets.Series{}, groups: browse.NewGroups(groupField)}
}

// newStep adds to copies of the series, so that a failed step leaves no trace.
func (d *chartData) newStep(bool) step {
	series := maps.Clone(d.series)
	groups := browse.NewGroups(d.groupField)

	visit := func(r browse.Record) error {
		value, ok := r.Number(d.field)
		if !ok {
			return nil
		}
		key, err := d.keyOf(r, groups)
		if err != nil {
			return err
		}

		switch s := d.writable(series, key); {
		case s == nil:
		case (value == 0 || value == 1) && r.IsBoolean(d.field):
			s.AddBoolean(r.Position, r.Time, value)
		default:
			s.Add(r.Position, r.Time, value)
		}
		return nil
	}
	finish := func() (func(), error) {
		if err := d.groups.Merge(groups); err != nil {
			return nil, err
		}

		d.series = series
		snapshot := d.snapshot()
		return func() { d.show(snapshot) }, nil
	}
	return step{visit, finish}
}

// keyOf notes a record in groups or in the sample, and returns the key of its line.
func (d *chartData) keyOf(r browse.Record, groups *browse.Groups) (string, error) {
	if d.groupField == "" {
		d.texts.add(r)
		return "", nil
	}

	g, err := groups.Add(r)
	if err != nil {
		return "", err
	}
	return g.Key, nil
}

// writable returns a step's own series for a key, or nil if all lines are taken.
func (d *chartData) writable(series map[string]*widgets.Series, key string) *widgets.Series {
	switch s := series[key]; {
	case s == nil && len(series) < widgets.MaxLines:
		series[key] = new(widgets.Series)
	case s != nil && s == d.series[key]:
		series[key] = new(*s)
	}
	return series[key]
}

func (d *chartData) snapshot() chartSnapshot {
	s := chartSnapshot{offers: d.texts.groupFields()}
	if single := d.series[""]; d.groupField == "" && single != nil {
		s.lines = []widgets.Line{{Series: single}}
	}

	for _, g := range d.groups.Sorted() {
		series := d.series[g.Key]
		if series == nil {
			s.others++
			continue
		}
		s.lines = append(s.lines, widgets.Line{Name: shortLabel(groupLabel(g, d.groupField)), Series: series})
	}

	s.plot = widgets.NewPlot(s.lines)
	return s
}
