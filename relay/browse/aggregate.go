package browse

import (
	"hearth/internal/series"
	"hearth/relay/admin"
)

// aggregate holds the groups and lines of consecutive scans.
type aggregate struct {
	groups map[admin.GroupKey]*Group
	lines  map[admin.GroupKey]*chartLine
	values int // the groups that have a value and a match

	timelines        map[admin.GroupKey]*timeline // of the groups that have the charted field, or of all groups for a calendar alone
	periods          *periodFinder
	skipped, invalid admin.Omitted
}

type chartLine struct {
	series *series.Series
	states series.StateSet
}

func newAggregate(widths map[admin.GroupKey]series.Widths, calendar *series.Calendar) aggregate {
	return aggregate{
		groups: make(map[admin.GroupKey]*Group), lines: newLines(widths),
		timelines: make(map[admin.GroupKey]*timeline), periods: newPeriodFinder(calendar),
	}
}

func newLines(widths map[admin.GroupKey]series.Widths) map[admin.GroupKey]*chartLine {
	lines := make(map[admin.GroupKey]*chartLine)
	for key, w := range widths {
		lines[key] = &chartLine{series: series.New(w)}
	}
	return lines
}

// reduceLines returns the lines that have a value.
func reduceLines(lines map[admin.GroupKey]*chartLine) map[admin.GroupKey]admin.ReducedLine {
	reduced := make(map[admin.GroupKey]admin.ReducedLine)
	for key, l := range lines {
		if l.series.Len() > 0 {
			reduced[key] = admin.ReducedLine{Part: l.series.Part(), States: l.states}
		}
	}
	return reduced
}

// addGroup adds the matches of a group. After an error, the aggregate is useless.
func (a *aggregate) addGroup(added Group) error {
	g := a.groups[added.Key]
	if g == nil {
		g = &Group{Key: added.Key}
		a.groups[g.Key] = g
	}
	if g.Count == 0 && added.Count > 0 && g.Key != NoValue { // a group that is only carried does not count
		a.values++
	}
	g.Count += added.Count
	g.Newest = max(g.Newest, added.Newest)
	g.Charted = max(g.Charted, added.Charted)
	if added.carried.Position != 0 {
		g.carried = added.carried
	}

	if a.values > maxGroups {
		return ErrTooManyValues
	}
	return nil
}

// addTimeline adds the numbers of a range that adjoins the aggregate's range.
func (a *aggregate) addTimeline(key admin.GroupKey, added admin.Timeline) {
	if added.First.Position == 0 && len(added.Periods) == 0 {
		return
	}

	t := a.timelines[key]
	if t == nil {
		t = newTimeline(a.periods)
		a.timelines[key] = t
	}
	t.merge(added)
}

// addLine adds the values of a range that adjoins the aggregate's range.
func (a *aggregate) addLine(key admin.GroupKey, added admin.ReducedLine) {
	l := a.lines[key]
	if l == nil {
		l = &chartLine{series: new(series.Series)}
		a.lines[key] = l
	}
	l.series.Merge(added.Part)
	l.states |= added.States
}

// widths names the lines for the next scan.
func (a *aggregate) widths() map[admin.GroupKey]series.Widths {
	widths := make(map[admin.GroupKey]series.Widths)
	for key, l := range a.lines {
		widths[key] = l.series.Widths()
	}
	return widths
}

// hasLines reports whether the aggregate has drawn all its values of the named lines.
func (a *aggregate) hasLines(lines map[admin.GroupKey]series.Widths) bool {
	for key := range lines {
		if g := a.groups[key]; g != nil && g.Charted != 0 && a.lines[key] == nil {
			return false
		}
	}
	return true
}
