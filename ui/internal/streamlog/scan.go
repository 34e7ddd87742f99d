package streamlog

import (
	"context"
	"errors"
	"time"

	"hearth/internal/browse"
	"hearth/ui/internal/shell"
)

// A scan runs for stepTime between two updates of the window. A chart gets fewer updates, because
// drawing it would take a third of the time.
const (
	stepTime      = 200 * time.Millisecond
	chartStepTime = time.Second
)

// scan extends a summary in background steps: from the head back to the start of the stream, and
// over the new entries as they arrive. One scan can feed both the rows and the chart. Use it on
// the UI thread.
type scan struct {
	env       *shell.Env
	summary   *browse.Summary // only the steps use it, which never overlap
	query     browse.Query    // of the summary
	motion    *motion
	offScreen *bool
	paused    func() bool
	onChange  func()

	listing *listing   // nil if the scan feeds only a chart
	chart   *chartData // may be nil

	head           uint64
	oldest, newest uint64 // the scanned positions
	progress       string // as in "40 %"
	job            *shell.Job
	stopped        bool
	wentBack       bool  // the last step was backward
	stale          bool  // a step must run even without new entries
	err            error // pauses the scan until the next advance
}

// A consumer takes its part of a step. Both functions run in the background.
type consumer struct {
	// visit, if set, receives the matches of each round. It may change what the next round collects.
	visit func(browse.Found)

	// finish runs after the last round, and its result runs on the UI thread.
	finish func(context.Context, *browse.Summary) (apply func(), err error)
}

// step is the rounds of a scan between two updates of the window.
type step struct {
	summary   *browse.Summary
	round     browse.Round
	backward  bool
	head      uint64
	duration  time.Duration // 0 for a single round that waits for nothing
	consumers []consumer
}

// newScan returns a scan of the matches and the charted field, which starts with its first advance.
func (v *View) newScan(q browse.Query) *scan {
	head := v.stream.Head
	s := &scan{
		env: v.env, summary: v.reader.Summarize(q, head), query: q,
		motion: &v.motion, offScreen: &v.offScreen, paused: v.paused, onChange: v.onStep,
		head: head, oldest: head + 1, newest: head, progress: percent(0, head),
	}
	if v.state.Chart != "" {
		s.chart = &chartData{state: v.state, field: v.state.Chart, groupField: q.LatestBy}
	}
	return s
}

// chartField returns the field that the scan draws, or "". The scan may be nil.
func (s *scan) chartField() string {
	if s == nil || s.chart == nil {
		return ""
	}
	return s.chart.field
}

// dropChart ends the chart, also for a running step. A scan that feeds a listing continues.
func (s *scan) dropChart() {
	s.chart.show = nil
	s.chart = nil
	s.stale = true // the groups drop their last values
	if s.listing == nil {
		s.stop()
	}
}

// onStep shows the outcome of a step. It drops the groups and their lines at their limit, because
// they stay incomplete.
func (v *View) onStep() {
	v.movePeriod()
	v.banner.hide() // ends the error of an earlier step
	if groups := v.listing.groups; groups != nil && v.listing.search.hasTooManyValues() {
		groups.clear()
		v.chart.show(chartSnapshot{})
	}
	v.listing.explainEmpty()
	v.render()
}

// advance extends the scan to head, and retries a failed step.
func (s *scan) advance(head uint64) {
	s.head = head
	if s.failedForGood() {
		return
	}

	s.err = nil
	s.step()
}

// refresh lets the consumers finish again.
func (s *scan) refresh() {
	s.stale = true
	s.advance(s.head)
}

func (s *scan) hasTooManyValues() bool { return errors.Is(s.err, browse.ErrTooManyValues) }

// failedForGood reports whether only another reader or query can mend the scan's error.
func (s *scan) failedForGood() bool {
	return errors.Is(s.err, browse.ErrLocked) || s.hasTooManyValues()
}

// stop ends the scan for good.
func (s *scan) stop() {
	s.stopped = true
	s.job.Cancel()
}

// complete reports whether the scan has reached the start of the stream.
func (s *scan) complete() bool { return s.oldest <= 1 }

// scanned returns the number of scanned positions.
func (s *scan) scanned() uint64 { return s.newest + 1 - s.oldest }

func (s *scan) needsOlder() bool { return !s.complete() && (s.chart != nil || !s.listing.truncated()) }

// prefersNewer gives every other step to new entries, so that they appear during a long scan.
// Paused groups must wait, because the next backward step would show the new entries too.
func (s *scan) prefersNewer() bool {
	pausedGroups := s.query.LatestBy != "" && s.paused()
	return s.wentBack && s.newest < s.head && !pausedGroups
}

// step starts the next step, unless a step is running or nothing is left to do.
func (s *scan) step() {
	if s.stopped || *s.offScreen || s.job.Running() {
		return
	}
	backward := s.needsOlder() && !s.prefersNewer()
	if !backward && !s.stale && s.newest >= s.head {
		return
	}

	st := &step{summary: s.summary, backward: backward, head: s.head, duration: stepTime}
	if s.listing != nil {
		st.consumers = append(st.consumers, s.listing.newConsumer(&st.round, backward))
	}
	if s.chart != nil { // follows the groups, which name its lines
		st.consumers = append(st.consumers, s.chart.newConsumer(&st.round))
		st.duration = chartStepTime
	}
	if s.stale || s.scanned() == 0 { // the user waits for this step
		st.duration = 0
	}

	s.stale = false
	s.wentBack = backward
	s.job = s.env.StartJob(func(ctx context.Context) (func(), error) {
		rounds, readErr := st.read(ctx, s.motion)
		if rounds == 0 || errors.Is(readErr, browse.ErrTooManyValues) {
			return nil, readErr
		}

		updates, err := st.finish(ctx) // the summary keeps the rounds before an error
		return func() { s.apply(updates, readErr) }, err
	}, func(err error) {
		s.err = err
		s.stale = true
		s.onChange()
	})
}

// apply shows the result of a step, and continues unless err has ended that step.
func (s *scan) apply(updates []func(), err error) {
	s.oldest, s.newest = s.summary.Covered()
	s.progress = percent(s.summary.Progress())
	s.err = err
	for _, update := range updates {
		update()
	}

	if err == nil {
		s.step()
	}
	s.onChange()
}

// read runs rounds for the step's duration, and returns how many have succeeded.
func (st *step) read(ctx context.Context, m *motion) (rounds int, err error) {
	start := time.Now()
	for {
		if st.duration > 0 {
			m.wait(ctx)
		}
		found, done, err := st.readRound(ctx)
		if err != nil {
			return rounds, err
		}

		rounds++
		for _, c := range st.consumers {
			if c.visit != nil {
				c.visit(found)
			}
		}
		if done || time.Since(start) >= st.duration {
			return rounds, nil
		}
	}
}

func (st *step) readRound(ctx context.Context) (found browse.Found, done bool, err error) {
	if st.backward {
		found, err = st.summary.Older(ctx, st.round)
		oldest, _ := st.summary.Covered()
		return found, oldest <= 1, err
	}

	found, err = st.summary.Newer(ctx, st.round, st.head)
	_, newest := st.summary.Covered()
	return found, newest >= st.head, err
}

func (st *step) finish(ctx context.Context) (updates []func(), err error) {
	for _, c := range st.consumers {
		update, err := c.finish(ctx, st.summary)
		if err != nil {
			return nil, err
		}
		updates = append(updates, update)
	}
	return updates, nil
}
