package streamlog

import (
	"maps"
	"slices"
	"strings"

	"hearth/internal/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// Up to fewLines lines get longer names, because so few names may share no word that can be omitted.
const fewLines = 3

// chartData collects the lines of a chart. Only the steps of its scan use it, in the background.
type chartData struct {
	field, groupField string
	show              func(chartSnapshot) // runs on the UI thread

	// series holds the lines by the key of their group, or one line with the key "". The first
	// groups that the scan finds, which are those with the newest values, get the lines.
	series map[string]*widgets.Series
	groups *browse.Groups
	texts  textSample
	states []browse.States // the words of the boolean values, as in off and on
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

		if s := d.writable(series, key); s != nil {
			d.add(s, r, value)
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

// add adds the value of a record to a line, and keeps the words of a boolean value for the axis.
func (d *chartData) add(s *widgets.Series, r browse.Record, value float64) {
	var states browse.States
	isBoolean := false
	if value == 0 || value == 1 {
		states, isBoolean = r.States(d.field)
	}
	if !isBoolean {
		s.Add(r.Position, r.Time, value)
		return
	}

	s.AddBoolean(r.Position, r.Time, value)
	if !slices.Contains(d.states, states) {
		d.states = append(d.states, states)
	}
}

// stateLabel returns the words for 0 or 1. Lamps and blinds can share a field, as in "on/open".
func (d *chartData) stateLabel(value int) string {
	var words []string
	for _, states := range d.states {
		words = append(words, states[value])
	}
	return strings.Join(words, "/")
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

	groups := d.groups.Sorted()
	names := groupNames(groups)
	length := maxShortLabel
	if len(groups) <= fewLines {
		length = format.MaxTitleLen
	}

	for _, g := range groups {
		series := d.series[g.Key]
		if series == nil {
			s.others++
			continue
		}
		s.lines = append(s.lines, widgets.Line{Name: names.Shorten(groupLabel(g, d.groupField), length), Series: series})
	}

	s.plot = widgets.NewPlot(s.lines)
	s.plot.States = [2]string{d.stateLabel(0), d.stateLabel(1)}
	return s
}
