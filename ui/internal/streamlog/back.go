package streamlog

import (
	"reflect"

	"hearth/internal/browse"
)

// parkedGroups spares the way back from a group a second scan of the whole stream.
type parkedGroups struct {
	summary *browse.Summary
	last    lastValues
	query   browse.Query
	chart   string
}

// park keeps the summary of a scan of groups, unless a step uses it.
func park(s *scan) parkedGroups {
	if s.job.Running() || s.err != nil || s.listing.groups.latest.values > manyGroups {
		return parkedGroups{}
	}
	return parkedGroups{summary: s.summary, last: s.listing.groups.last, query: s.query, chart: s.chartField()}
}

// resume gives the summary to a new scan of the same groups and chart, and otherwise drops it.
func (p *parkedGroups) resume(s *scan) {
	if p.chart == s.chartField() && reflect.DeepEqual(p.query, s.query) {
		s.summary = p.summary
		s.listing.groups.last = p.last
	}
	*p = parkedGroups{}
}

// openGroup lists the matches of the group in row i. A group without a term stays selected, so the
// pane shows its newest match.
func (v *View) openGroup(i int) {
	groups := v.listing.groups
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
}

// Reveal lifts the search and the grouping, and opens the entry at a position.
func (v *View) Reveal(position uint64) {
	v.state.lift()
	v.goTo.findPosition(position)
}

// goBack undoes openGroup or Reveal.
func (v *View) goBack() {
	v.held = false
	v.goTo.clear()
	v.pane.close()
	v.state.goBack()
	v.focus(v.list)
}
