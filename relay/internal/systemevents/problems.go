package systemevents

import (
	"context"
	"log/slog"
	"maps"
	"time"

	"hearth/internal/wake"
	"hearth/relay/reflex/actions"
)

const (
	// problemCheckInterval is the time between checks for problems.
	problemCheckInterval = 30 * time.Second

	// problemRepeat is the minimum time between messages about one kind of problem, even
	// if it ends and returns.
	problemRepeat = 24 * time.Hour

	// problemRetry is the pause after a failed delivery.
	problemRetry = 5 * time.Minute
)

// Problem is a condition of the relay that needs the owner's attention.
type Problem struct {
	Title string // constant for each kind of problem
	Text  string

	// Sent, if set, is called after a check in which a channel has accepted the problem.
	Sent func(context.Context) error
}

// ProblemOptions configures a [ProblemReporter].
type ProblemOptions struct {
	Problems func() []Problem // returns the current problems
	Settings func() actions.Settings
	Push     func(ctx context.Context, c actions.Channel, title, text string) error
	Logger   *slog.Logger
}

// ProblemReporter sends the relay's problems to the channels that ask for them. It keeps
// its state in memory, so it works while the disk is full or the database fails.
type ProblemReporter struct {
	options ProblemOptions
	wakeup  chan struct{}
	muted   map[problemKey]time.Time // earliest time of the next message
}

type problemKey struct {
	channel actions.Channel // by value, so that a corrected channel is tried immediately
	title   string
}

// NewProblemReporter returns a reporter that is idle until Run is called.
func NewProblemReporter(o ProblemOptions) *ProblemReporter {
	return &ProblemReporter{options: o, wakeup: make(chan struct{}, 1), muted: make(map[problemKey]time.Time)}
}

// Wake requests a check without blocking.
func (r *ProblemReporter) Wake() { wake.Signal(r.wakeup) }

// Run reports problems until ctx is done.
func (r *ProblemReporter) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.wakeup:
		case <-time.After(problemCheckInterval):
		}
		maps.DeleteFunc(r.muted, func(_ problemKey, until time.Time) bool { return !time.Now().Before(until) })
		r.check(ctx)
	}
}

// check sends the current problems to the channels that ask for them.
func (r *ProblemReporter) check(ctx context.Context) {
	channels := maps.Clone(r.options.Settings().Channels)
	maps.DeleteFunc(channels, func(_ string, c actions.Channel) bool { return !c.Problems })
	if len(channels) == 0 {
		return
	}

	for _, p := range r.options.Problems() {
		sent := false
		for name, channel := range channels {
			if r.report(ctx, name, channel, p) {
				sent = true
			}
		}
		if !sent || p.Sent == nil {
			continue
		}
		if err := p.Sent(context.WithoutCancel(ctx)); err != nil {
			r.options.Logger.Warn("cannot record a reported problem", "problem", p.Title, "error", err)
		}
	}
}

// report sends a problem unless it is muted, and reports whether the channel accepted it.
func (r *ProblemReporter) report(ctx context.Context, name string, channel actions.Channel, p Problem) bool {
	key := problemKey{channel, p.Title}
	if _, muted := r.muted[key]; muted {
		return false
	}

	pause := problemRepeat
	err := r.options.Push(ctx, channel, p.Title, p.Text)
	if err != nil && ctx.Err() == nil {
		r.options.Logger.Warn("cannot report a problem", "channel", name, "problem", p.Title, "error", err)
		pause = problemRetry
	}
	r.muted[key] = time.Now().Add(pause)
	return err == nil
}
