package systemevents

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/automation/actions"
)

const (
	// problemCheckInterval is the time between checks for problems.
	problemCheckInterval = 30 * time.Second

	// problemDelay is how long a [problem.ChannelsLater] must last. It covers a restart or a short outage,
	// and begins again after a sleep.
	problemDelay = 15 * time.Minute
)

// Message tells a channel of a problem.
type Message struct {
	Kind      string     `json:"kind"` // the problem's code, and its subject if each has its own message
	Title     string     `json:"title"`
	Text      string     `json:"text"`
	Incidents []Incident `json:"incidents,omitempty"` // empty if the kind has only one

	// Sent, if set, is called after a check in which a channel has accepted the problem.
	Sent func(context.Context) error `json:"-"`
}

// Incident is one rule, stream or mass change that a message covers. A new incident is sent at once.
type Incident struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"` // reaches the channel
}

// ProblemOptions configures a [ProblemReporter].
type ProblemOptions struct {
	Dir      string               // data folder
	Awake    func() time.Duration // returns the time since the start or the last sleep
	Problems func() problem.List  // returns the current problems
	Messages func(context.Context, problem.List) []Message
	Changed  func() // called when a kind of problem begins or ends
	Settings func() actions.Settings
	Push     func(ctx context.Context, c actions.Channel, title, text string) error
	Logger   *slog.Logger
}

// ProblemReporter logs the relay's problems, and sends them to the channels that ask for them. It works
// from memory, so it also sends while the disk is full or the database fails.
type ProblemReporter struct {
	options ProblemOptions
	wakeup  chan struct{}
	retry   atomic.Bool // ends the pauses after failed deliveries
	limits  map[problemKey]*messageLimit
	unsent  *unsentQueue
	began   map[admin.ProblemCode]time.Time // by code of the current problems
}

type problemKey struct {
	channel actions.Channel // by value, so that a corrected channel is tried immediately
	kind    string
}

// NewProblemReporter returns a reporter that is idle until Run is called.
func NewProblemReporter(o ProblemOptions) *ProblemReporter {
	return &ProblemReporter{
		options: o,
		wakeup:  make(chan struct{}, 1),
		limits:  make(map[problemKey]*messageLimit),
		unsent:  loadUnsent(o.Dir, o.Logger),
	}
}

// Wake requests a check without blocking.
func (r *ProblemReporter) Wake() { wake.Signal(r.wakeup) }

// Retry is like Wake, and also repeats the failed deliveries at once.
func (r *ProblemReporter) Retry() {
	r.retry.Store(true)
	r.Wake()
}

// Unsent returns the messages that wait for a channel. A channel without its secret is reported elsewhere.
func (r *ProblemReporter) Unsent() []Unsent {
	channels := r.options.Settings().Channels
	return slices.DeleteFunc(r.unsent.list(), func(u Unsent) bool {
		c := channels[u.Channel]
		return !c.Problems || c.Ready() != nil
	})
}

// Run reports problems until ctx is done.
func (r *ProblemReporter) Run(ctx context.Context) {
	for {
		interval := problemCheckInterval
		if testhook.RareChecks && len(r.options.Settings().Channels) == 0 {
			interval = time.Hour
		}

		wake.Wait(ctx, r.wakeup, interval)
		if ctx.Err() != nil {
			return
		}
		r.expire()
		r.check(ctx)
	}
}

// expire forgets the messages and failures that no longer limit anything.
func (r *ProblemReporter) expire() {
	retry := r.retry.Swap(false)
	maps.DeleteFunc(r.limits, func(_ problemKey, l *messageLimit) bool { return l.expire(retry) })
}

// track logs the kinds of problems that have begun or ended since the last check.
func (r *ProblemReporter) track(ctx context.Context, list problem.List) {
	began := make(map[admin.ProblemCode]time.Time)
	for _, p := range list {
		since, known := r.began[p.Code]
		if !known {
			since = time.Now()
			level := slog.LevelWarn
			if p.Code == problem.BackupDiskAway {
				level = slog.LevelInfo
			}
			r.options.Logger.Log(ctx, level, "problem", "code", string(p.Code), "severity", p.Severity, "text", p.String())
			r.options.Changed()
		}
		began[p.Code] = since
	}
	for code := range r.began {
		if !list.Has(code) {
			r.options.Logger.Info("problem ended", "code", string(code))
			r.options.Changed()
		}
	}
	r.began = began
}

// check sends the current problems to the channels that ask for them.
func (r *ProblemReporter) check(ctx context.Context) {
	list := r.options.Problems()
	if ctx.Err() != nil {
		return
	}
	r.track(ctx, list)
	awake := r.options.Awake()
	list = slices.DeleteFunc(list, func(p admin.Problem) bool {
		return problem.KindOf(p.Code).On(problem.ChannelsLater) && min(time.Since(r.began[p.Code]), awake) < problemDelay
	})

	channels := maps.Clone(r.options.Settings().Channels)
	maps.DeleteFunc(channels, func(_ string, c actions.Channel) bool { return !c.Problems })
	if len(channels) > 0 {
		for _, m := range r.options.Messages(ctx, list) {
			r.broadcast(ctx, channels, m)
		}
	}
	r.sendLate(ctx, channels)

	changed, err := r.unsent.save()
	if err != nil && changed {
		r.options.Logger.Warn("cannot save the unsent messages", "error", err)
	}
	if changed {
		r.options.Changed()
	}
}

// broadcast sends m to each channel for which it is due.
func (r *ProblemReporter) broadcast(ctx context.Context, channels map[string]actions.Channel, m Message) {
	sent := false
	for name, channel := range channels {
		if !r.limit(channel, m).allows(m) {
			continue
		}
		accepted := r.send(ctx, channel, m, Unsent{Message: m, Channel: name, Seen: clock.Now()})
		sent = sent || accepted
	}
	if !sent || m.Sent == nil {
		return
	}

	if err := m.Sent(context.WithoutCancel(ctx)); err != nil {
		r.options.Logger.Warn("cannot record a reported problem", "problem", m.Title, "error", err)
	}
}

// sendLate sends the unsent messages whose problems have left the list. The owner would otherwise
// never learn of them, and nothing would show that the channel works again.
func (r *ProblemReporter) sendLate(ctx context.Context, channels map[string]actions.Channel) {
	for _, u := range r.unsent.list() {
		channel, wanted := channels[u.Channel]
		if wanted && r.limit(channel, u.Message).allows(u.Message) {
			r.send(ctx, channel, u.late(), u)
		} else {
			r.unsent.remove(u)
		}
	}
}

// send makes one attempt to deliver m, unless an attempt has just failed, and reports whether the
// channel accepted it. Otherwise it queues u.
func (r *ProblemReporter) send(ctx context.Context, channel actions.Channel, m Message, u Unsent) bool {
	limit := r.limit(channel, m)
	if limit.paused() {
		if !r.unsent.has(u) {
			u.Error = limit.failure
			r.unsent.put(u)
		}
		return false
	}

	err := r.options.Push(ctx, channel, m.Title, limit.text(m))
	if err == nil {
		limit.record(m)
		r.unsent.remove(u)
		return true
	}

	limit.pause(err)
	if ctx.Err() == nil {
		r.options.Logger.Warn("cannot report a problem", "channel", u.Channel, "problem", m.Title, "error", err)
		u.Error = cause.Text(err)
		r.unsent.put(u)
	}
	return false
}

func (r *ProblemReporter) limit(channel actions.Channel, m Message) *messageLimit {
	key := problemKey{channel, m.Kind}
	if r.limits[key] == nil {
		r.limits[key] = &messageLimit{incidents: make(map[string]time.Time)}
	}
	return r.limits[key]
}
