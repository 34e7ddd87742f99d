package streamlog

import "time"

// maxPeriodLag is how long the menu keeps the period's name while the rows have its old bounds.
const maxPeriodLag = 2 * time.Second

// movePeriod keeps a named period current, unless the view is paused. When a bound changes, a second
// listing scans the new period, and replaces the first once it is complete. The rows and the chart
// thus never flash empty, and the groups keep their scroll position.
func (v *View) movePeriod() {
	name := v.state.Period.Name
	if name == "" || v.paused() {
		v.dropNext()
		return
	}

	if v.next != nil && v.next.search.ended() {
		v.showNext()
	}
	if p := presetPeriod(name, v.env.Now()); v.next == nil && p != v.state.bounds {
		v.next = v.newListing(p)
		v.nextSince = v.env.Now()
		v.next.advance(v.stream.Head)
	}
}

func (v *View) showNext() {
	v.listing.stop()
	v.listing = v.next
	v.next = nil
	v.state.bounds = v.listing.period
	v.chart.attach(v.chartScan())
	v.applyOrder()
}

func (v *View) dropNext() {
	if v.next != nil {
		v.next.stop()
		v.next = nil
	}
}

// periodLags reports whether the rows stay with the old period for a noticeable time.
func (v *View) periodLags() bool {
	return v.next != nil && (v.next.search.err != nil || v.env.Now().Sub(v.nextSince) > maxPeriodLag)
}
