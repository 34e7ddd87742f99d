// Package outbox orders the alerts that wait for a channel.
//
// A waiting alert is an unfinished run. It leaves the order of its scope, so that later
// alerts still reach the desktop and other channels, and joins the queue of its rule and
// channel. Only the first alert of a queue is retried, so an outage costs the same for
// one alert as for thousands, and a storm competes with another rule as one sender.
// After a 429, the server pauses briefly for all rules and channels; see [Outbox.Send].
//
// The runs are the durable state. An [Outbox] is an index of them in memory.
package outbox

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"time"

	"hearth/relay/store"
)

const (
	// MaxWait is how long an alert waits unless its rule sets a retry policy.
	MaxWait = 24 * time.Hour

	// minWait applies to an alert that is already older at startup or when it is retried
	// by hand. After a power cut, the router may need this long.
	minWait = 10 * time.Minute

	// MaxQueued limits a queue. It holds a day of alerts at one per ten seconds.
	MaxQueued = 10_000

	// The delay before a retry is minDelay plus the length of the outage divided by
	// delayDivisor: 35 seconds after ten minutes, and about 230 attempts in a day. ntfy's
	// default rate limit admits one message per minDelay.
	minDelay     = 5 * time.Second
	maxDelay     = 10 * time.Minute
	delayDivisor = 20

	// maxProbeDelay replaces maxDelay after a new alert. It bounds the attempts of a run,
	// which a backup stores in one record.
	maxProbeDelay = time.Minute

	// yieldDelay is the least delay of a rate-limited queue while a shorter one waits for
	// the same server, which then gets most of the allowed messages.
	yieldDelay = 30 * time.Second
)

// Outbox holds the queues. It is safe for concurrent use. The times passed to it are
// wall times. It measures waits on the monotonic clock, so a clock change does not end them.
type Outbox struct {
	logger  *slog.Logger
	changed func()

	mu      sync.Mutex
	rules   map[ruleStream]map[string]*queue // by channel
	pauses  map[pauseKey]*pause
	servers map[string]string // by channel, as of its last attempt
}

// ruleStream identifies a rule in a stream.
type ruleStream struct {
	store.Ref
	rule string
}

func ruleStreamOf(run *store.RuleRun) ruleStream { return ruleStream{run.Ref, run.Rule} }

// queue holds the alerts of one rule that wait for one channel.
type queue struct {
	alerts       []alert   // oldest first; never empty
	cause        Status    // the last failure
	failingSince time.Time // zero if the last attempt succeeded
	nextAlert    time.Time // earliest attempt of a queued alert if the first one ends undelivered
	nextProbe    time.Time // earliest time for a probe
	probe        bool      // retry early
}

type alert struct {
	number  uint64
	id      string
	state   State
	next    time.Time // zero unless the run is retrying
	expires time.Time
}

// New returns an empty outbox. It calls changed when the result of Backlogs may differ.
func New(logger *slog.Logger, changed func()) *Outbox {
	return &Outbox{
		logger:  logger,
		changed: changed,
		rules:   make(map[ruleStream]map[string]*queue),
		pauses:  make(map[pauseKey]*pause),
		servers: make(map[string]string),
	}
}

// Track records the committed state of a run.
func (o *Outbox) Track(run *store.RuleRun, now time.Time) {
	d := DeliveryOf(run)
	if lost := d.Undelivered(); run.Status == store.DeadLettered && len(lost) > 0 {
		o.logger.Error("alert was not delivered", "rule", run.Rule, "run", run.ID, "channels", lost, "error", run.Error)
	}
	active := run.Status.Unfinished() && !run.Held
	key := ruleStreamOf(run)

	o.mu.Lock()
	defer o.mu.Unlock()
	queues := o.rules[key]
	if queues == nil {
		if !active || !d.Waiting() {
			return
		}
		queues = make(map[string]*queue)
		o.rules[key] = queues
	}

	for name, s := range d.Channels {
		if active && s.State.waiting() {
			queues[name] = cmp.Or(queues[name], new(queue))
			o.put(queues[name], name, run, s, now)
		}
	}
	for name, q := range queues {
		i, found := q.find(run)
		state := d.Channels[name].State
		if !found || active && state.waiting() {
			continue
		}
		q.alerts = slices.Delete(q.alerts, i, i+1)
		if run.Status == store.Succeeded || state == Delivered {
			q.failingSince = time.Time{}
		}
		if len(q.alerts) == 0 {
			delete(queues, name)
			o.logger.Info("alerts are no longer waiting", "rule", run.Rule, "channel", name)
		}
	}
	if len(queues) == 0 {
		delete(o.rules, key)
	}
	o.changed()
}

// put adds a run to a queue or updates it there.
func (o *Outbox) put(q *queue, channel string, run *store.RuleRun, s Status, now time.Time) {
	i, found := q.find(run)
	if !found {
		wait := min(max(MaxWait-now.Sub(run.CreatedAt), minWait), MaxWait)
		q.alerts = slices.Insert(q.alerts, i, alert{number: run.Number, id: run.ID, expires: time.Now().Add(wait)})
	}
	q.alerts[i].state = s.State
	q.alerts[i].next = run.NextAttemptAt
	if !s.State.failed() || run.Status != store.Retrying {
		return
	}

	if q.cause.Error == "" {
		o.logger.Warn("alerts are waiting", "rule", run.Rule, "channel", channel, "error", s.Error)
	}
	q.cause = s
	if q.failingSince.IsZero() {
		q.failingSince = time.Now()
	}
}

func (q *queue) find(run *store.RuleRun) (index int, found bool) {
	return slices.BinarySearchFunc(q.alerts, run.Number, func(a alert, number uint64) int { return cmp.Compare(a.number, number) })
}

// Forget drops the queues of a rule whose runs cannot be read.
func (o *Outbox) Forget(ref store.Ref, rule string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.rules, ruleStream{ref, rule})
	o.changed()
}

// Ahead returns the number of earlier alerts of a run's rule that wait for a channel.
func (o *Outbox) Ahead(run *store.RuleRun, channel string) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	q := o.rules[ruleStreamOf(run)][channel]
	if q == nil {
		return 0
	}
	i, _ := q.find(run)
	return i
}

// Backoff returns the delay before the next attempt of a run whose delivery failed
// temporarily, and whether the run has waited too long.
func (o *Outbox) Backoff(run *store.RuleRun) (delay time.Duration, expired bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	delay = MaxWait
	for name, s := range DeliveryOf(run).Channels {
		if !s.State.failed() {
			continue
		}
		pause := max(minDelay, time.Duration(s.RetryAfter)*time.Second)
		q := o.rules[ruleStreamOf(run)][name]
		if q == nil {
			delay = min(delay, pause)
			continue
		}

		if s.State == Limited && o.hasShorter(ruleStreamOf(run), name) {
			pause = max(pause, yieldDelay)
		}
		backoff := minDelay
		if !q.failingSince.IsZero() {
			backoff += now.Sub(q.failingSince) / delayDivisor
		}
		q.nextAlert = now.Add(pause)
		q.nextProbe = now.Add(max(pause, min(backoff, maxProbeDelay)))
		delay = min(delay, max(pause, min(backoff, maxDelay)))

		if i, found := q.find(run); found && !now.Before(q.alerts[i].expires) {
			expired = true
		}
	}
	return delay, expired
}

// hasShorter reports whether another rule has a shorter queue for the server of a rule's channel.
func (o *Outbox) hasShorter(rule ruleStream, channel string) bool {
	length := len(o.rules[rule][channel].alerts)
	for key, queues := range o.rules {
		for name, q := range queues {
			competes := key != rule && o.servers[name] == o.servers[channel]
			if competes && len(q.alerts) < length {
				return true
			}
		}
	}
	return false
}

// Probe asks for an early retry in the queues of a rule, because a channel may work again.
func (o *Outbox) Probe(ref store.Ref, rule string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, q := range o.rules[ruleStream{ref, rule}] {
		q.probe = true
	}
}

// ProbeAll asks for an immediate retry in all queues, after a start or a change of settings.
// It ends all pauses.
func (o *Outbox) ProbeAll() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range o.pauses {
		p.until = time.Now()
	}
	for _, queues := range o.rules {
		for _, q := range queues {
			q.probe = true
			q.nextProbe = time.Time{}
		}
	}
}

// Wakeup names a run that should start earlier than planned.
type Wakeup struct {
	store.Ref
	Rule  string
	ID    string
	At    time.Time
	Probe bool // the run waits for a retry, not for its turn
}

// Wakeups returns the runs that have reached the front of a queue or should probe it.
func (o *Outbox) Wakeups(now time.Time) (list []Wakeup) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for key, queues := range o.rules {
		for _, q := range queues {
			first := q.alerts[0]
			w := Wakeup{Ref: key.Ref, Rule: key.rule, ID: first.id, At: now, Probe: first.state != Queued}
			switch {
			case w.Probe && !q.probe:
				continue
			case w.Probe:
				w.At = now.Add(max(0, time.Until(q.nextProbe)))
			case !q.failingSince.IsZero():
				w.At = now.Add(max(0, time.Until(q.nextAlert)))
			}
			q.probe = false
			if first.next.After(w.At) {
				list = append(list, w)
			}
		}
	}
	return list
}

// Backlog describes the alerts of one rule that wait for one channel.
type Backlog struct {
	store.Ref
	Rule    string
	Channel string
	Alerts  int
	Cause   Status // the last failure; zero while the channel is only slow
}

// Backlogs returns the queues in no particular order.
func (o *Outbox) Backlogs() (list []Backlog) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for key, queues := range o.rules {
		for name, q := range queues {
			list = append(list, Backlog{Ref: key.Ref, Rule: key.rule, Channel: name, Alerts: len(q.alerts), Cause: q.cause})
		}
	}
	return list
}
