package streamlog

import (
	"context"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
)

// maxPeriodLag is how long the menu keeps the period's name while the rows have its old bounds.
const maxPeriodLag = 2 * time.Second

// nextListing is the listing of a moved period or of another line, before it is shown.
type nextListing struct {
	*listing
	bounds  period
	started time.Time
	goal    uint64 // the head that its search must reach; 0 until read
	goalJob *shell.Job
}

// readGoal reads the stream's head, unless it is known. After a sleep, the window's own head is
// old, and the new period would look empty.
func (n *nextListing) readGoal(ref admin.StreamRef) {
	if n.goal != 0 || n.goalJob.Running() {
		return
	}

	n.goalJob = n.env.StartJob(func(ctx context.Context) (func(), error) {
		s, err := n.env.Owner.Stream(ctx, ref)
		return func() {
			n.goal = s.Head
			n.search.onChange()
		}, err
	}, func(error) {}) // the search reports the error, and the next render tries again
}

func (n *nextListing) ready() bool {
	s := n.search
	complete := n.goal != 0 && s.newest >= n.goal && !s.needsOlder()
	return complete || s.failedForGood()
}

// movePeriod keeps a named period current, unless the view is paused. When a bound changes, a second
// listing reads the new period, and replaces the first once it is complete. The rows and the chart
// thus never flash empty, and the groups keep their scroll position.
//
// A ticked group whose values the search has skipped gets its line in the same way.
func (v *View) movePeriod() {
	moves := v.state.Period.Name != "" && !v.paused()
	if !moves && v.nextMoves() {
		v.dropNext()
	}
	if v.next != nil && v.next.ready() {
		v.showNext()
	}

	p := v.state.bounds
	if moves {
		p = presetPeriod(v.state.Period.Name, v.env.Now())
	}
	if v.next == nil && (p != v.state.bounds || v.chart.shown.lacksLine) {
		v.next = &nextListing{listing: v.newListing(p), bounds: p, started: v.env.Now()}
		v.next.advance(v.stream.Head)
	}
	if v.next != nil {
		v.next.readGoal(v.stream.StreamRef)
	}
}

// nextMoves reports whether a listing of other bounds is being read.
func (v *View) nextMoves() bool { return v.next != nil && v.next.bounds != v.state.bounds }

func (v *View) showNext() {
	if v.paused() && v.listing.groups != nil {
		v.next.groups.shown = v.listing.groups.shown
	}

	v.listing.stop()
	v.listing = v.next.listing
	v.state.bounds = v.next.bounds
	v.next.goalJob.Cancel()
	v.next = nil
	v.chart.attach(v.chartPass())
	v.applyOrder()
}

func (v *View) dropNext() {
	if v.next != nil {
		v.next.stop()
		v.next.goalJob.Cancel()
		v.next = nil
	}
}

// periodLags reports whether the rows stay with the old period for a noticeable time.
func (v *View) periodLags() bool {
	return v.nextMoves() && (v.next.search.err != nil || v.env.Now().Sub(v.next.started) > maxPeriodLag)
}
