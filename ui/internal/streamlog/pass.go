package streamlog

import (
	"context"
	"errors"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/browse"
	"hearth/ui/internal/shell"
)

// A pass runs for stepTime between two updates of the window. A chart gets fewer updates, because
// drawing it would take a third of the time.
const (
	stepTime      = 200 * time.Millisecond
	chartStepTime = time.Second
)

// pass extends a summary in background steps: from the head back to the start of the stream, and
// over the new entries as they arrive. One pass can feed both the rows and the chart. Use it on
// the UI thread.
type pass struct {
	env       *shell.Env
	summary   *browse.Summary // only the steps use it, which never overlap
	query     browse.Query    // of the summary
	offScreen *bool
	paused    func() bool
	onChange  func()

	listing *listing   // nil if the pass feeds only a chart
	chart   *chartData // may be nil

	head           uint64
	oldest, newest uint64    // the covered positions
	progress       string    // as in "40 %"
	now            time.Time // until which the values of the last step have lasted
	job            *shell.Job
	stopped        bool
	wentBack       bool  // the last step was backward
	stale          bool  // a step must run even without new entries
	err            error // pauses the pass until the next advance
}

// A consumer takes its part of a step. Both functions run in the background.
type consumer struct {
	// visit, if set, receives the matches of each round. It may change what the next round collects.
	visit func(browse.Found)

	// finish runs after the last round, and its result runs on the UI thread.
	finish func(context.Context, *browse.Summary) (apply func(), err error)
}

// step is the rounds of a pass between two updates of the window.
type step struct {
	summary   *browse.Summary
	round     browse.Round
	backward  bool
	head      uint64
	duration  time.Duration // 0 for a single round that waits for nothing
	consumers []consumer
}

// newPass returns a pass over the matches and the charted field, which starts with its first advance.
func (v *View) newPass(q browse.Query) *pass {
	head := v.stream.Head
	p := &pass{
		env: v.env, summary: v.reader.Summarize(q, head), query: q,
		offScreen: &v.offScreen, paused: v.paused, onChange: v.onStep,
		head: head, oldest: head + 1, newest: head, progress: percent(0, head),
	}
	if v.state.Chart != "" {
		p.chart = &chartData{state: v.state, field: v.state.Chart, groupField: q.LatestBy}
	}
	return p
}

// chartField returns the field that the pass draws, or "". The pass may be nil.
func (p *pass) chartField() string {
	if p == nil || p.chart == nil {
		return ""
	}
	return p.chart.field
}

// dropChart ends the chart, also for a running step. A pass that feeds a listing continues.
func (p *pass) dropChart() {
	p.chart.show = nil
	p.chart = nil
	p.stale = true // the groups drop their last values
	if p.listing == nil {
		p.stop()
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

// advance extends the pass to head, and retries a failed step.
func (p *pass) advance(head uint64) {
	p.head = head
	if p.failedForGood() {
		return
	}

	p.err = nil
	p.step()
}

// refresh lets the consumers finish again.
func (p *pass) refresh() {
	p.stale = true
	p.advance(p.head)
}

func (p *pass) hasTooManyValues() bool { return errors.Is(p.err, browse.ErrTooManyValues) }

// failedForGood reports whether only another reader or query can mend the pass's error.
func (p *pass) failedForGood() bool {
	return errors.Is(p.err, browse.ErrLocked) || p.hasTooManyValues()
}

// stop ends the pass for good.
func (p *pass) stop() {
	p.stopped = true
	p.job.Cancel()
}

// complete reports whether the pass has reached the start of the stream.
func (p *pass) complete() bool { return p.oldest <= 1 }

// covered returns the number of covered positions.
func (p *pass) covered() uint64 { return p.newest + 1 - p.oldest }

func (p *pass) needsOlder() bool { return !p.complete() && (p.chart != nil || !p.listing.truncated()) }

// prefersNewer gives every other step to new entries, so that they appear during a long pass.
// Paused groups must wait, because the next backward step would show the new entries too.
func (p *pass) prefersNewer() bool {
	pausedGroups := p.listing != nil && p.listing.groups != nil && p.paused()
	return p.wentBack && p.newest < p.head && !pausedGroups
}

// lastsLonger reports whether the charted values may have lasted longer since the last step.
func (p *pass) lastsLonger(now time.Time) bool {
	hadEnded := !p.query.Until.IsZero() && p.query.Until.Before(p.now)
	hasStepped := !now.Truncate(spanStep).Equal(p.now.Truncate(spanStep))
	return p.chart != nil && hasStepped && !hadEnded
}

// step starts the next step, unless a step is running or nothing is left to do.
func (p *pass) step() {
	if p.stopped || *p.offScreen || p.job.Running() {
		return
	}
	backward := p.needsOlder() && !p.prefersNewer()
	now := p.env.Now()
	if !backward && !p.stale && p.newest >= p.head && !p.lastsLonger(now) {
		return
	}

	p.now = now
	p.summary.SetNow(now)
	st := &step{summary: p.summary, backward: backward, head: p.head, duration: stepTime}
	if p.listing != nil {
		st.consumers = append(st.consumers, p.listing.newConsumer(&st.round, backward))
	}
	if p.chart != nil { // follows the groups, which name its lines
		st.consumers = append(st.consumers, p.chart.newConsumer(&st.round))
		st.duration = chartStepTime
	}
	if p.stale || p.covered() == 0 { // the user waits for this step
		st.duration = 0
	}

	p.stale = false
	p.wentBack = backward
	p.job = p.env.StartJob(func(ctx context.Context) (func(), error) {
		rounds, readErr := st.read(ctx)
		if rounds == 0 || errors.Is(readErr, browse.ErrTooManyValues) {
			return nil, readErr
		}

		updates, err := st.finish(ctx) // the summary keeps the rounds before an error
		return func() { p.apply(updates, readErr) }, err
	}, func(err error) {
		p.err = err
		p.stale = true
		p.onChange()
	})
}

// apply shows the result of a step, and continues unless err has ended that step.
func (p *pass) apply(updates []func(), err error) {
	p.oldest, p.newest = p.summary.Covered()
	p.progress = percent(p.summary.Progress())
	p.err = err
	for _, update := range updates {
		update()
	}

	if err == nil {
		p.step()
	}
	p.onChange()
}

// read runs rounds for the step's duration, and returns how many have succeeded.
func (st *step) read(ctx context.Context) (rounds int, err error) {
	start := time.Now()
	for {
		if st.duration > 0 {
			wake.YieldToForeground(ctx)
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
