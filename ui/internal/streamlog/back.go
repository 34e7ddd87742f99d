package streamlog

import (
	"reflect"
	"time"

	"hearth/internal/series"
	"hearth/relay/browse"
)

// parkedGroups spares the way back from a group a second pass over the whole stream.
type parkedGroups struct {
	summary *browse.Summary
	last    lastValues
	query   browse.Query
	chart   string
}

// park keeps the summary of a pass that groups, unless a step uses it.
func park(p *pass) parkedGroups {
	if p.job.Running() || p.err != nil || p.listing.groups.latest.values > manyGroups {
		return parkedGroups{}
	}
	return parkedGroups{summary: p.summary, last: p.listing.groups.last, query: p.query, chart: p.chartField()}
}

// resume gives the summary to a new pass with the same groups and chart, and otherwise drops it.
func (g *parkedGroups) resume(p *pass) {
	if g.chart == p.chartField() && reflect.DeepEqual(g.query, p.query) {
		p.summary = g.summary
		p.listing.groups.last = g.last
	}
	*g = parkedGroups{}
}

// openGroup lists the matches of the group in row i. A group without a term stays selected, so the
// pane shows its newest match.
func (v *View) openGroup(i int) {
	groups := v.listing.groups
	if groups != nil && groups.per != "" {
		v.openPeriod(groups.shown.rows[i].newest.Time)
		return
	}
	if groups == nil || groups.shown.rows[i].Term == "" {
		return
	}

	search := v.state.Search
	if err := v.state.addTerm(groups.shown.rows[i].Term); err != nil {
		v.banner.showError(err)
		return
	}
	v.pane.close()
	v.state.leaveGroups(search)
	v.state.changed()
}

// openPeriod lists the matches of the hour, day or month that begins at start.
func (v *View) openPeriod(start time.Time) {
	p := v.state.bounds
	if last := series.NewCalendar(v.state.Per, time.Local).Last(start); p.until.IsZero() || last.Before(p.until) {
		p.until = last
	}
	if start.After(p.since) {
		p.since = start
	}

	v.pane.close()
	v.state.leaveGroups(v.state.Search)
	v.state.choosePeriod(p.saved())
}

// Reveal lifts the search and the grouping, and opens the entry at a position.
func (v *View) Reveal(position uint64) {
	v.state.lift()
	v.goTo.findPosition(position)
}

// goBack undoes openGroup or Reveal.
func (v *View) goBack() {
	v.userPaused = false
	v.goTo.clear()
	v.pane.close()
	v.state.goBack()
	v.focus(v.list)
}
