package streamlog

import (
	"context"
	"slices"

	"hearth/internal/browse"
	"hearth/internal/series"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// Up to fewLines lines get longer names, because so few names may share no word that can be omitted.
const fewLines = 3

// chartData turns the lines of a summary into a plot.
type chartData struct {
	state             *state
	field, groupField string
	senders           senderSample // only the steps use it, in the background

	latest chartSnapshot
	show   func(chartSnapshot) // nil unless the chart is attached
}

// chartSnapshot is a chart after a step. It never changes.
type chartSnapshot struct {
	lines  []widgets.Line
	plot   widgets.Plot
	others int      // the number of groups without a line
	offers []string // fields by which the single line could be divided

	kept []browse.GroupKey // replaces the view's Lines, unless it is nil
}

func (d *chartData) newConsumer(round *browse.Round) consumer {
	round.Chart = d.field
	if d.groupField != "" {
		round.Preferred = d.state.Lines
	}
	c := consumer{finish: func(_ context.Context, summary *browse.Summary) (func(), error) {
		snapshot := d.snapshot(summary, round.Preferred)
		return func() { d.apply(snapshot) }, nil
	}}
	if d.groupField != "" {
		return c
	}

	round.Samples = d.senders.wanted()
	c.visit = func(found browse.Found) {
		for _, r := range found.Samples {
			d.senders.add(r)
		}
		round.Samples = d.senders.wanted()
	}
	return c
}

func (d *chartData) apply(s chartSnapshot) {
	d.latest = s
	if d.show != nil {
		d.show(s)
	}
}

func (d *chartData) snapshot(summary *browse.Summary, kept []browse.GroupKey) chartSnapshot {
	groups := slices.DeleteFunc(summary.Groups(), func(g browse.Group) bool { return g.Charted == 0 })
	names := groupNames(groups)
	length := maxShortLabel
	if len(groups) <= fewLines {
		length = format.MaxTitleLen
	}

	s := chartSnapshot{offers: d.senders.groupFields(d.field)}
	var drawn []browse.GroupKey
	var allStates series.StateSet
	for _, g := range groups {
		values, states := summary.Line(g.Key)
		if values == nil {
			s.others++
			continue
		}

		line := widgets.Line{Series: values}
		if d.groupField != "" {
			line.Name = names.Shorten(groupLabel(g, d.groupField), length)
		}
		s.lines = append(s.lines, line)
		drawn = append(drawn, g.Key)
		allStates |= states
	}

	order := placeLines(kept, drawn)
	for i, key := range drawn {
		s.lines[i].Color = slices.Index(order, key)
	}

	// Only a complete pass shows that a group has no values.
	oldest, _ := summary.Covered()
	final := oldest <= 1 || slices.Equal(order[:len(kept)], kept)
	if final && d.groupField != "" {
		s.kept = order
	}

	s.plot = widgets.NewPlot(s.lines)
	s.plot.States = allStates.Labels()
	return s
}

// placeLines returns kept with a place for each drawn group. A group without a line loses its place
// only when no other place is free, so up to eight groups keep their colors through any search.
func placeLines(kept, drawn []browse.GroupKey) []browse.GroupKey {
	order := slices.Clone(kept)
	isFree := func(key browse.GroupKey) bool { return !slices.Contains(drawn, key) }
	for _, key := range drawn {
		switch {
		case slices.Contains(order, key):
		case len(order) < browse.MaxLines:
			order = append(order, key)
		default:
			order[slices.IndexFunc(order, isFree)] = key
		}
	}
	return order
}
