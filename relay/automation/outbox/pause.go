package outbox

import (
	"math"
	"sync"
	"time"
)

// pause limits the requests to a server that has answered 429. A server counts the refusals of
// all rules and channels together, and can ban an address for too many.
type pause struct {
	request sync.Mutex // held during a request, so that only one request probes the server

	// Outbox.mu guards these fields.
	since     time.Time // the first 429 after the last delivery; zero after a delivery
	until     time.Time // the end of the wait after the last 429
	delivered time.Time // the last delivery
	cause     string    // the last 429
}

// pauseKey names the requests that a pause limits: all requests to a server, or those of one account.
type pauseKey struct {
	server    string
	ofAccount bool
	token     string // of the account; empty for requests without a token
}

// Send calls send, which makes one request with a token to the server of a channel, and returns its
// result. During a pause, it returns the status [Limited] without calling send.
//
// A 429 starts a pause, which grows like the delay of a queue up to maxProbeDelay. If the server asks
// for a longer wait, only the requests with the same token wait that long, up to [MaxWait], because a
// daily quota belongs to one account. Until maxDelay has passed without a pause, the server gets one
// request at a time, and none for minDelay after a delivery. Otherwise a refusal would follow each
// delivery, which is more than ntfy forgives.
func (o *Outbox) Send(channel, server, token string, send func() Status) Status {
	o.setServer(channel, server)
	keys := []pauseKey{{server: server, ofAccount: true, token: token}, {server: server}}
	for _, key := range keys {
		if p := o.recentPause(key); p != nil {
			p.request.Lock()
			defer p.request.Unlock() //nolint:gocritic // both locks are held during the request
		}
		if s, paused := o.pauseStatus(key); paused {
			return s
		}
	}

	s := send()
	for _, key := range keys {
		o.updatePause(key, s)
	}
	return s
}

func (o *Outbox) setServer(channel, server string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.servers[channel] = server
}

// recentPause returns a pause, or nil if it ended more than maxDelay ago.
func (o *Outbox) recentPause(key pauseKey) *pause {
	o.mu.Lock()
	defer o.mu.Unlock()
	if p := o.pauses[key]; p != nil && time.Since(p.until) > maxDelay {
		delete(o.pauses, key)
	}
	return o.pauses[key]
}

// pauseStatus reports whether a pause lasts, and returns the status of an alert that must wait.
func (o *Outbox) pauseStatus(key pauseKey) (s Status, paused bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.pauses[key]
	if p == nil {
		return Status{}, false
	}

	wait := max(time.Until(p.until), time.Until(p.delivered.Add(minDelay)))
	if wait <= 0 {
		return Status{}, false
	}
	return Status{State: Limited, Error: p.cause, RetryAfter: int(math.Ceil(wait.Seconds()))}, true
}

// updatePause records the result of a request.
func (o *Outbox) updatePause(key pauseKey, s Status) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p := o.pauses[key]
	if p != nil && s.State == Delivered {
		p.since = time.Time{}
		p.delivered = time.Now()
	}
	if s.State != Limited {
		return
	}

	if p == nil {
		p = new(pause)
		o.pauses[key] = p
	}
	now := time.Now()
	if p.since.IsZero() {
		p.since = now
	}

	backoff := min(minDelay+now.Sub(p.since)/delayDivisor, maxProbeDelay)
	requested := min(time.Duration(s.RetryAfter)*time.Second, MaxWait)
	if !key.ofAccount {
		requested = min(requested, maxProbeDelay)
	}
	if until := now.Add(max(backoff, requested)); until.After(p.until) {
		p.until = until
	}
	p.cause = s.Error
}
