package streamlog

import (
	"reflect"

	"hearth/internal/browse"
	"hearth/ui/internal/shell"
)

// parkedGroups spares the way back from a group a second scan of the whole stream.
type parkedGroups struct {
	summary *browse.Summary
	query   browse.Query
	chart   string
}

// park keeps the summary of the groups, unless a step uses it.
func (v *View) park() {
	s := v.listing.search
	idle := !s.job.Running() && s.err == nil
	if idle && v.listing.groups.latest.values <= manyGroups {
		v.parked = parkedGroups{summary: s.summary, query: s.query, chart: v.chart.menu.field}
	}
}

// unpark gives the parked summary to a new scan of the same groups and chart, and otherwise drops it.
func (v *View) unpark(s *scan) {
	p := v.parked
	v.parked = parkedGroups{}
	if p.chart == v.chart.menu.field && reflect.DeepEqual(p.query, s.query) {
		s.summary = p.summary
	}
}

// leaveGroups ends the grouping, and notes the way back to the groups of a search.
func (v *View) leaveGroups(search string) {
	v.park()
	v.back = shell.Grouping{Group: v.groupBy.field, Search: search}
	v.groupBy.set("")
	v.restart()
}

// liftFilter lists all entries. The kept view stays as it is until the user's next choice.
func (v *View) liftFilter() {
	v.lifted = v.lifted || v.listing.search != nil
	v.filter.clear()
	v.groupBy.set("")
	v.rescan()
	v.render()
}

func (v *View) canGoBack() bool { return v.lifted || v.back.Group != "" }

// goBack undoes liftFilter, or else leaveGroups.
func (v *View) goBack() {
	v.held = false
	v.goToField.SetText("")
	v.closeEntry()

	if v.lifted {
		v.setView(v.keptView())
	} else {
		v.filter.setText(v.back.Search)
		v.groupBy.choose(v.back.Group)
	}
	v.focus(v.list) // the list is still empty, so this selects no row
}

func (v *View) renderBackButton() {
	text := "‹ Groups"
	if v.lifted {
		text = "‹ Back"
	}

	v.backButton.Hidden = !v.canGoBack()
	if v.backButton.Text != text {
		v.backButton.SetText(text)
	}
}
