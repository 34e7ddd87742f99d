package browse

import (
	"hearth/internal/admin"
	"hearth/internal/series"
)

// tally holds the groups and lines of consecutive scans.
type tally struct {
	groups map[GroupKey]*Group
	lines  map[GroupKey]*chartLine
}

type chartLine struct {
	series *series.Series
	states series.StateSet
}

func newTally(widths map[GroupKey]series.Widths) tally {
	return tally{groups: make(map[GroupKey]*Group), lines: newLines(widths)}
}

func newLines(widths map[GroupKey]series.Widths) map[GroupKey]*chartLine {
	lines := make(map[GroupKey]*chartLine)
	for key, w := range widths {
		lines[key] = &chartLine{series: series.New(w)}
	}
	return lines
}

// reduceLines returns the lines that have a value.
func reduceLines(lines map[GroupKey]*chartLine) map[GroupKey]admin.ReducedLine {
	reduced := make(map[GroupKey]admin.ReducedLine)
	for key, l := range lines {
		if l.series.Len() > 0 {
			reduced[key] = admin.ReducedLine{Part: l.series.Part(), States: uint8(l.states)}
		}
	}
	return reduced
}

// addGroup adds the numbers of a group. After an error, the tally is useless.
func (t *tally) addGroup(added Group) error {
	g := t.groups[added.Key]
	if g == nil {
		g = &Group{Key: added.Key}
		t.groups[g.Key] = g
	}
	g.Count += added.Count
	g.Newest = max(g.Newest, added.Newest)
	g.Charted = max(g.Charted, added.Charted)

	values := len(t.groups)
	if t.groups[NoValue] != nil {
		values--
	}
	if values > maxGroups {
		return ErrTooManyValues
	}
	return nil
}

// addLine adds the values of a range that adjoins the tally's range.
func (t *tally) addLine(key GroupKey, added admin.ReducedLine) {
	l := t.lines[key]
	if l == nil {
		l = &chartLine{series: new(series.Series)}
		t.lines[key] = l
	}
	l.series.Merge(added.Part)
	l.states |= series.StateSet(added.States)
}

// widths names the lines for the next scan.
func (t *tally) widths() map[GroupKey]series.Widths {
	widths := make(map[GroupKey]series.Widths)
	for key, l := range t.lines {
		widths[key] = l.series.Widths()
	}
	return widths
}

// hasLines reports whether the tally has drawn all its values of the named lines.
func (t *tally) hasLines(lines map[GroupKey]series.Widths) bool {
	for key := range lines {
		if g := t.groups[key]; g != nil && g.Charted != 0 && t.lines[key] == nil {
			return false
		}
	}
	return true
}
