package streamlog

import (
	"context"
	"maps"
	"slices"

	"hearth/internal/series"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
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
	lines   []widgets.Line
	plot    widgets.Plot
	numbers admin.Numbers // of all groups, also of those without a line
	notice  string        // what the numbers leave out
	others  int           // the number of groups without a line
	offers  []string      // fields by which the single line could be divided

	grouped       bool
	groups        []browse.Group   // also the groups without values
	before, after shell.ChartLines // at the start and the end of the step
	lacksLine     bool             // only a new pass can draw a ticked group
}

func (d *chartData) newConsumer(round *browse.Round) consumer {
	var places shell.ChartLines
	if d.groupField != "" {
		places = d.state.ChartLines
	}
	round.Chart = d.field
	round.Preferred = slices.AppendSeq(tickedLines(places), maps.Keys(places.Borrowers))

	c := consumer{finish: func(ctx context.Context, summary *browse.Summary) (func(), error) {
		if err := summary.NameGroups(ctx); err != nil {
			return nil, err
		}

		notice, err := summary.SkipNotice(ctx)
		if err != nil {
			return nil, err
		}

		snapshot := d.snapshot(summary, places)
		snapshot.notice = notice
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

func (d *chartData) snapshot(summary *browse.Summary, places shell.ChartLines) chartSnapshot {
	s := chartSnapshot{
		offers: d.senders.groupFields(d.field), grouped: d.groupField != "", groups: summary.Groups(), before: places,
	}

	groups := slices.DeleteFunc(slices.Clone(s.groups), func(g browse.Group) bool { return g.Charted == 0 })
	names := groupNames(groups)
	length := maxShortLabel
	if len(groups) <= fewLines {
		length = format.MaxTitleLen
	}

	for _, g := range s.groups {
		browse.MergeNumbers(&s.numbers, g.Numbers)
	}
	s.numbers.Timeless = s.numbers.Timeless || len(groups) > 1 // their times overlap

	var drawable, skipped []admin.GroupKey
	for _, g := range groups {
		if summary.HasLine(g.Key) {
			drawable = append(drawable, g.Key)
		} else if isTicked(places, g.Key) {
			skipped = append(skipped, g.Key)
		}
	}
	s.after = placeLines(places, drawable, skipped)
	s.lacksLine = len(skipped) > 0

	var allStates series.StateSet
	for _, g := range groups {
		color, placed := lineColor(s.after, g.Key)
		if !placed || !summary.HasLine(g.Key) {
			s.others++
			continue
		}

		values, states := summary.Line(g.Key)
		line := widgets.Line{Series: values, Lasting: summary.Lasting(g.Key), Color: color}
		if s.grouped {
			line.Name = names.Shorten(groupLabel(g, d.groupField), length)
		}
		s.lines = append(s.lines, line)
		allStates |= states
	}

	s.plot = widgets.NewPlot(s.lines)
	s.plot.States = allStates.Labels()
	return s
}
