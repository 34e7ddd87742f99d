package outbox

import (
	"math"
	"sync"
	"time"
)

// pause limits the requests to a channel whose server has answered 429. A server counts the
// refusals of all rules together, and can ban an address for too many.
type pause struct {
	request sync.Mutex // held during a request, so that only one request probes the server

	// Outbox.mu guards these fields.
	since time.Time // the first 429 after the last delivery; zero after a delivery
	until time.Time
	cause string // the last 429
}

// Send calls send, which makes one request to a channel, and returns its result. During a
// channel's pause, it returns the status [Limited] without calling send.
//
// A 429 starts a pause, which grows like the delay of a queue up to maxProbeDelay, or lasts as
// long as the server asks, up to [MaxWait]. The channel then gets one request at a time, until
// maxDelay has passed without a pause.
func (o *Outbox) Send(channel string, send func() Status) Status {
	if p := o.recentPause(channel); p != nil {
		p.request.Lock()
		defer p.request.Unlock()
	}
	if s, paused := o.pauseStatus(channel); paused {
		return s
	}

	s := send()
	o.updatePause(channel, s)
	return s
}

// recentPause returns the pause of a channel, or nil if it ended more than maxDelay ago.
func (o *Outbox) recentPause(channel string) *pause {
	o.mu.Lock()
	defer o.mu.Unlock()
	if p := o.pauses[channel]; p != nil && time.Since(p.until) > maxDelay {
		delete(o.pauses, channel)
	}
	return o.pauses[channel]
}

// pauseStatus reports whether a channel is paused, and returns the status of an alert that must wait.
func (o *Outbox) pauseStatus(channel string) (s Status, paused bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.pauses[channel]
	if p == nil || !time.Now().Before(p.until) {
		return Status{}, false
	}

	seconds := math.Ceil(time.Until(p.until).Seconds())
	return Status{State: Limited, Error: p.cause, RetryAfter: int(seconds)}, true
}

// updatePause records the result of a request to a channel.
func (o *Outbox) updatePause(channel string, s Status) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.pauses[channel]
	if p != nil && s.State == Delivered {
		p.since = time.Time{}
	}
	if s.State != Limited {
		return
	}

	if p == nil {
		p = new(pause)
		o.pauses[channel] = p
	}
	now := time.Now()
	if p.since.IsZero() {
		p.since = now
	}

	backoff := min(minDelay+now.Sub(p.since)/delayDivisor, maxProbeDelay)
	requested := min(time.Duration(s.RetryAfter)*time.Second, MaxWait)
	if until := now.Add(max(backoff, requested)); until.After(p.until) {
		p.until = until
	}
	p.cause = s.Error
}
