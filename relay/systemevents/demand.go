package systemevents

import (
	"context"
	"sync"
	"time"

	"hearth/internal/base/wake"
)

// A stream_moved event is as large as a sensor's reading, and most relays have no use for it. So
// it is delayed unless there is demand: a rule that can match it, or a client that reads it.
// It is not slowed for everyone, because released programs rely on its timing.
const (
	// idleDelay is the additional delay between reports about one stream without demand.
	idleDelay = time.Hour

	// maxDelayed limits the delayed reports of a space, so that one burst can publish them all.
	maxDelayed = burst - 10

	// demandTTL is how long a read counts as demand. It covers a client that polls daily.
	demandTTL = 25 * time.Hour

	// maxReleaseWait limits how long a reader waits for the delayed reports, as on a failing disk.
	maxReleaseWait = time.Second
)

// demand tracks the clients that read stream_moved, in any space.
type demand struct {
	readers int
	until   time.Time
}

func (d demand) active(now time.Time) bool { return d.readers > 0 || now.Before(d.until) }

// Watch publishes the delayed reports, and delays no more until demandTTL after the call to stop.
func (p *Publisher) Watch(ctx context.Context) (stop func()) {
	p.addReader(ctx)
	return sync.OnceFunc(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.demand.readers--
		p.demand.until = time.Now().Add(demandTTL)
	})
}

// Release publishes the delayed reports.
func (p *Publisher) Release(ctx context.Context) {
	p.addReader(ctx)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.demand.readers--
}

// addReader counts a reader, and waits until Run has published the delayed reports.
func (p *Publisher) addReader(ctx context.Context) {
	p.mu.Lock()
	p.demand.readers++
	delaying := false
	for _, q := range p.spaces {
		delaying = delaying || q.streams.delay > 0 && q.streams.pending()
	}
	p.mu.Unlock()
	if !delaying {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, maxReleaseWait)
	defer cancel()

	select {
	case p.releases <- cancel:
		<-ctx.Done()
	case <-p.stopping:
	case <-ctx.Done():
		wake.Signal(p.demanded)
	}
}

// RulesChanged makes Run ask HasRule again. It does not block.
func (p *Publisher) RulesChanged() { wake.Signal(p.demanded) }

// untilDue returns how long Run may sleep after a flush. It is 0 unless only delayed reports are pending.
func (p *Publisher) untilDue() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Now().Before(p.retryAt.Add(flushInterval)) { // the flush may have skipped spaces
		return 0
	}

	wait := idleDelay
	for _, q := range p.spaces {
		if !q.pending() {
			continue
		}
		others := q.dropped > 0 || len(q.others) > 0 || q.refusals.pending()
		if others || q.streams.delay == 0 {
			return 0
		}
		wait = min(wait, time.Until(q.streams.earliest))
	}
	return wait
}

// idleDelayFor returns the additional delay of a space's reports. ruled is the result of HasRule. The
// caller holds p.mu.
func (p *Publisher) idleDelayFor(now time.Time, ruled bool) time.Duration {
	crowded := len(p.spaces) > maxSpaces/2 // a space with delayed reports keeps its place
	if ruled || crowded || p.demand.active(now) {
		return 0
	}
	return idleDelay
}
