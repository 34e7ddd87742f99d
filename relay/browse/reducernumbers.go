package browse

import (
	"time"

	"hearth/internal/series"
	"hearth/relay/admin"
)

// typeKey identifies the type of a document for [admin.ValueSource].
func (r *Reducer) typeKey(d document) admin.GroupKey {
	const untyped = 1
	if r.query.GroupBy != "" {
		return 0
	}

	f, ok := r.types.find(d)
	if !ok {
		return untyped
	}
	r.grouper.foldValue(f, true)
	return groupKey(r.grouper.folded)
}

// addReading adds the charted field of a match to the numbers and the line of its group.
func (r *Reducer) addReading(g *reducedGroup, m *reducible, found reading, source admin.ValueSource) {
	if found.kind == invalidReading {
		mergeOmitted(&r.result.Invalid, admin.Omitted{Count: 1, Newest: m.position})
		return
	}
	if found.kind == noReading && r.query.Chart != "" { // without a field, a calendar counts the matches
		return
	}

	if g.timeline == nil {
		g.timeline = newTimeline(r.periods)
		r.size += timelineBytes
	}
	t := g.timeline
	periods := len(t.Periods)

	switch found.kind {
	case valueReading:
		t.add(&admin.ValueReport{ValueSource: source, Position: m.position, At: m.at(), Value: found.value, States: found.states})
		g.Charted = m.position
		r.draw(g, m, found)
	case gapReading:
		r.drawGap(t, m)
		t.add(&admin.ValueReport{ValueSource: source, Position: m.position, At: m.at(), Gap: true})
	case skippedReading:
		t.skip(m.position, m.at())
		mergeOmitted(&r.result.Skipped, admin.Omitted{Count: 1, Newest: m.position})
	default:
		n := t.numbersAt(m.at())
		n.Reports.Add(0)
		n.Newest = m.position
	}
	r.size += periodBytes * (len(t.Periods) - periods)
}

// draw adds a value to the line of its group, unless all lines are taken.
func (r *Reducer) draw(g *reducedGroup, m *reducible, found reading) {
	if r.query.NoLines || g.line == nil && len(r.lines) == MaxLines {
		return
	}
	if g.line == nil {
		g.line = &chartLine{series: new(series.Series)}
		r.lines[g.key] = g.line
	}

	l := g.line
	before := l.series.MaxPoints()
	if found.states == 0 {
		l.series.Add(m.position, time.UnixMicro(m.at()), found.value)
	} else {
		l.series.AddBoolean(m.position, time.UnixMicro(m.at()), found.value)
	}
	l.states |= found.states
	r.size += pointBytes * (l.series.MaxPoints() - before)
}

// drawGap notes a gap that may end a value. An earlier scan may give its group a line, so every group gets its gaps.
func (r *Reducer) drawGap(t *timeline, m *reducible) {
	if r.query.NoLines || t.Last.Gap {
		return
	}

	before := t.gaps.MaxPoints()
	t.gaps.Add(m.position, time.UnixMicro(m.at()), 0)
	r.size += pointBytes * (t.gaps.MaxPoints() - before)
}
