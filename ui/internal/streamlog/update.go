package streamlog

import (
	"slices"
	"time"
)

// manyGroups is the number of groups above which a summary may lack their entries. A new pass is then
// faster than a request for each entry.
const manyGroups = 1000

// update applies the state. It alone decides what a choice reads, saves and draws.
func (v *View) update() {
	s := v.state
	s.normalize()
	v.dropNext()
	v.banner.note = ""
	if v.endsEntry() {
		v.pane.close()
	}

	replaced := v.needsNewListing()
	if replaced {
		v.replaceListing()
	} else {
		v.listing.setFields(s.fields(), s.Chart)
	}
	if s.Chart != v.chart.field() || replaced {
		v.chart.attach(v.chartPass())
	}
	v.listing.advance(v.stream.Head)
	v.chart.advance(v.stream.Head)
	v.chart.redraw()

	v.applyOrder()
	v.keepView()
	v.renderControls()
	v.render()
	if i := v.listing.index(v.pane.position); replaced && i >= 0 {
		v.list.Center(i)
	}
}

// endsEntry reports whether the state starts a search that the open entry may not match. The entry
// stays when the filter is cleared, so that the user can see what happened around it.
func (v *View) endsEntry() bool {
	q := v.state.query(v.state.bounds)
	if v.listing == nil || v.listing.selects(q) {
		return false
	}
	return isFiltered(q) || isReduced(q) || q.UserData && q.SkipsEvent(v.pane.entry.Record)
}

// needsNewListing reports whether the listing cannot serve the state. Groups share the chart's pass,
// and start again with a new chart. A log keeps its rows.
func (v *View) needsNewListing() bool {
	s := v.state
	l := v.listing
	switch {
	case l == nil || l.reader != v.reader || !l.selects(s.query(s.bounds)):
		return true
	case l.groups == nil:
		return false
	case s.Chart != v.chart.field() && (s.Chart != "" || s.Per != ""): // periods without values have no row
		return true
	default:
		return l.groups.latest.values > manyGroups && !slices.Equal(s.fields(), l.fields)
	}
}

// replaceListing creates a listing for the state.
func (v *View) replaceListing() {
	if old := v.listing; old != nil {
		if old.groups != nil && v.state.backLabel() != "" {
			v.parked = park(old.search)
		}
		old.stop()
	}

	v.listing = v.newListing(v.state.bounds)
	if v.listing.groups != nil {
		v.parked.resume(v.listing.search)
	}

	v.goTo.cancel()
	v.banner.hide()
	v.list.ScrollToTop()
}

// newListing returns the state's matches within a period. Its search also feeds the chart, and
// starts with the first advance.
func (v *View) newListing(p period) *listing {
	selection := v.state.query(p)
	query := selection
	query.LatestBy = ""
	query.Changes = ""
	query.Per = ""
	query.Preview = true
	l := &listing{
		env: v.env, reader: v.reader, selection: selection, query: query, fields: v.state.fields(), charted: v.state.Chart,
		onRows: v.onRows, onChange: v.render,
		head: v.stream.Head, top: v.stream.Head, rows: map[uint64]row{}, ends: map[uint64]time.Time{},
	}

	if v.state.showsGroups() {
		l.groups = newGroupTable(v.state.Group, l.fields, query, v.onRows)
		l.groups.per = v.state.Per
	}
	if needsSearch(selection) {
		l.search = v.newPass(selection)
		l.search.listing = l
	}
	return l
}

// chartPass returns a pass that draws the charted field, or nil if the chart is off.
func (v *View) chartPass() *pass {
	switch {
	case v.state.Chart == "":
		return nil
	case v.state.Chart == v.listing.search.chartField():
		return v.listing.search
	default:
		return v.newPass(v.listing.selection)
	}
}
