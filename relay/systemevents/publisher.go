// Package systemevents publishes events about the relay itself to the _relay
// stream of each space.
//
// A [Publisher] coalesces and rate-limits its events and may drop them; a
// left_out event counts the drops. [Notifications] from rules are written durably,
// and the [Inbox] lists them until they are dismissed. A [ProblemReporter] sends
// problems to push channels, bypassing the stream.
package systemevents

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/automation"
	"hearth/relay/store"
)

const (
	// flushInterval is the minimum time between flushes, each of which competes with
	// clients for the writer.
	flushInterval = time.Second

	// maxSpaces limits the spaces with pending events. A home has a few, but local
	// clients can name any number.
	maxSpaces = 64

	// errorBackoff is the pause after a store error. The disk is probably full, and
	// clients need the remaining space more.
	errorBackoff = time.Minute

	// diskCheckInterval is the time between checks of the free disk space.
	diskCheckInterval = 30 * time.Second
)

// Store is the part of a store that this package needs.
type Store interface {
	Publish(ctx context.Context, p store.Publish) (store.Publication, error)
	Streams(ctx context.Context, after store.Ref, limit int) ([]store.Stream, error)
}

// Publisher publishes system events to the _relay stream of each space in use. Reporting
// never waits for the store: events are buffered up to a limit and written by
// [Publisher.Run].
type Publisher struct {
	// HasRule reports whether a rule of a space can match stream_moved. Set it before Run. If it
	// is nil, no report is delayed.
	HasRule func(space string) bool

	store Store
	disk  func() (free, total uint64)
	log   *slog.Logger

	causes causeCache

	wakeup   chan struct{}
	demanded chan struct{} // demand may have begun
	releases chan func()   // asks for a flush now, and to call the function after it
	stopping chan struct{}

	diskLow bool      // result of the last disk check
	retryAt time.Time // end of the error backoff

	mu         sync.Mutex
	enabled    map[automation.SystemEventKind]bool
	spaces     map[string]*spaceQueue
	swept      time.Time
	demand     demand
	broadcasts []automation.SystemEvent // events for every space in use
}

// spaceQueue holds the pending events of one space.
type spaceQueue struct {
	pendingEvents
	used bool // the space is known to have a stream
}

// New returns a Publisher for the given kinds of events. disk measures the
// disk in bytes. Its total is 0 if the size is unknown.
func New(kinds []automation.SystemEventKind, disk func() (free, total uint64), log *slog.Logger) *Publisher {
	p := &Publisher{
		disk: disk, log: log, wakeup: make(chan struct{}, 1), stopping: make(chan struct{}), spaces: make(map[string]*spaceQueue),
		releases: make(chan func()), demanded: make(chan struct{}, 1),
	}
	p.SetKinds(kinds)
	return p
}

// SetKinds selects the kinds of events to publish.
func (p *Publisher) SetKinds(kinds []automation.SystemEventKind) {
	enabled := make(map[automation.SystemEventKind]bool, len(kinds))
	for _, k := range kinds {
		enabled[k] = true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.enabled = enabled
}

// add queues an event for one space.
func (p *Publisher) add(space string, event automation.SystemEvent) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.enabled[automation.KindOf(event)] {
		return
	}
	if q := p.queue(time.Now(), space); q != nil {
		q.add(event)
		p.wake()
	}
}

// broadcast queues an event for every space in use.
func (p *Publisher) broadcast(event automation.SystemEvent) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.enabled[automation.KindOf(event)] && len(p.broadcasts) < maxPending {
		p.broadcasts = append(p.broadcasts, event)
		p.wake()
	}
}

// queue returns a space's queue, or nil if maxSpaces is reached. The caller holds p.mu.
func (p *Publisher) queue(now time.Time, name string) *spaceQueue {
	q := p.spaces[name]
	if q == nil {
		if len(p.spaces) >= maxSpaces && now.Sub(p.swept) >= sweepInterval {
			p.swept = now
			maps.DeleteFunc(p.spaces, func(_ string, q *spaceQueue) bool { return q.idle(now) })
		}
		if len(p.spaces) >= maxSpaces {
			return nil
		}
		q = &spaceQueue{pendingEvents: newPendingEvents()}
		p.spaces[name] = q
	}
	return q
}

// wake requests a flush without blocking.
func (p *Publisher) wake() { wake.Signal(p.wakeup) }

// Run publishes events to s until Stop is called.
func (p *Publisher) Run(s Store) {
	p.store = s
	disk := time.NewTicker(diskCheckInterval)
	defer disk.Stop()
	p.checkDisk()
	var due <-chan time.Time // nil unless events are pending
	for {
		select {
		case <-p.wakeup:
		case <-due:
		case <-p.demanded:
			if due == nil {
				continue
			}
		case done := <-p.releases:
			p.flush()
			done()
		case <-disk.C:
			p.checkDisk()
			continue
		case <-p.stopping:
			p.unthrottle()
			p.flush()
			return
		}
		due = nil
		if p.flush() {
			due = time.After(p.untilDue())
		}
		select {
		case <-time.After(flushInterval):
		case done := <-p.releases:
			p.flush()
			done()
		case <-p.stopping:
		}
	}
}

// Stop makes Run flush one last time and return.
func (p *Publisher) Stop() { close(p.stopping) }

// unthrottle makes delayed heads ready, so that the last flush reports them.
func (p *Publisher) unthrottle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, q := range p.spaces {
		q.streams.unthrottle()
	}
}

// flush publishes the events that are ready and reports whether any remain.
func (p *Publisher) flush() (more bool) {
	if time.Now().Before(p.retryAt) {
		return true
	}
	if err := p.fanOut(); err != nil {
		p.backOff(err)
		return true
	}
	p.mu.Lock()
	names := slices.Sorted(maps.Keys(p.spaces))
	p.mu.Unlock()
	for _, name := range names {
		remaining, err := p.flushSpace(name)
		if err != nil {
			p.backOff(err)
			return true
		}
		more = more || remaining
	}
	return more
}

// backOff pauses publishing for errorBackoff.
func (p *Publisher) backOff(err error) {
	if errors.Is(err, store.ErrClosed) {
		return
	}
	p.retryAt = time.Now().Add(errorBackoff)
	p.log.Debug("publishing system events failed", "error", err)
}

// fanOut copies the broadcast events to the queue of each space in use.
func (p *Publisher) fanOut() error {
	p.mu.Lock()
	events := p.broadcasts
	p.broadcasts = nil
	p.mu.Unlock()
	if len(events) == 0 {
		return nil
	}
	names, err := usedSpaces(context.Background(), p.store)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	for _, name := range names {
		if q := p.queue(now, name); q != nil {
			q.used = true
			for _, event := range events {
				q.add(event)
			}
		}
	}
	return nil
}

// hasStreams reports whether any space is in use.
func (p *Publisher) hasStreams() bool {
	first, err := p.store.Streams(context.Background(), store.Ref{}, 1)
	return err == nil && len(first) > 0
}

// afterNames sorts after every stream name.
const afterNames = "\U0010FFFF"

// usedSpaces returns up to maxSpaces spaces that have a stream.
func usedSpaces(ctx context.Context, s Store) (names []string, err error) {
	var after store.Ref
	for len(names) < maxSpaces {
		first, err := s.Streams(ctx, after, 1)
		if err != nil || len(first) == 0 {
			return names, err
		}
		names = append(names, first[0].Space)
		after = store.Ref{Space: first[0].Space, Name: afterNames}
	}
	return names, nil
}

// flushSpace publishes a space's ready events and reports whether any remain. Events are
// discarded if the space is unused or its _relay stream is corrupt.
func (p *Publisher) flushSpace(space string) (more bool, err error) {
	p.mu.Lock()
	q := p.spaces[space]
	if q == nil || !q.pending() {
		p.mu.Unlock()
		return false, nil
	}
	used := q.used
	p.mu.Unlock()
	if !used {
		first, err := p.store.Streams(context.Background(), store.Ref{Space: space}, 1)
		if err != nil {
			return true, err
		}
		used = len(first) > 0 && first[0].Space == space
	}
	events, more := p.take(space, q, used)
	if len(events) == 0 {
		return more, nil
	}
	err = p.publish(space, events)
	if _, isCorrupt := errors.AsType[*store.CorruptError](err); isCorrupt {
		return more, nil
	}
	if err != nil {
		p.mu.Lock()
		q.dropped += countDropped(events)
		p.mu.Unlock()
	}
	return more || err != nil, err
}

// take removes and returns a space's ready events.
func (p *Publisher) take(space string, q *spaceQueue, used bool) (events []automation.SystemEvent, more bool) {
	ruled := p.HasRule == nil || p.HasRule(space)

	p.mu.Lock()
	defer p.mu.Unlock()
	q.used = q.used || used
	if !q.used {
		delete(p.spaces, space)
		return nil, false
	}

	now := time.Now()
	q.streams.delay = p.idleDelayFor(now, ruled)
	return q.take(now)
}

// countDropped returns the number of events lost when list is dropped, including earlier
// losses that it reports.
func countDropped(list []automation.SystemEvent) (count uint64) {
	for _, event := range list {
		if before, ok := event.(automation.LeftOut); ok {
			count += before.Count
		} else {
			count++
		}
	}
	return count
}

var systemActor = automation.Actor{Kind: automation.System, Name: "relay"}

// publish appends events to a space's _relay stream. Consecutive events with the same
// cause share a batch.
func (p *Publisher) publish(space string, list []automation.SystemEvent) error {
	for len(list) > 0 {
		cause, count := p.causes.lookup(space, list[0]), 1
		for count < len(list) && p.causes.lookup(space, list[count]) == cause {
			count++
		}
		if err := p.publishBatch(space, list[:count], cause); err != nil {
			return err
		}
		list = list[count:]
	}
	return nil
}

// publishBatch appends events with one causation, which may be zero.
func (p *Publisher) publishBatch(space string, list []automation.SystemEvent, by automation.Causation) (err error) {
	var cause *automation.Causation
	if by != (automation.Causation{}) {
		cause = &by
	}
	batch := store.Publish{Space: space, Name: automation.RelayStream, Events: make([]store.Event, len(list))}
	if batch.Origin, err = automation.Origin(automation.RelayStream, systemActor, cause); err != nil {
		return err
	}
	for i, event := range list {
		if batch.Events[i].JSON, err = automation.MarshalSystemEvent(event); err != nil {
			return err
		}
	}
	_, err = p.store.Publish(context.Background(), batch)
	return err
}
