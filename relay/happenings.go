package relay

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"hearth/relay/access"
	"hearth/relay/reflex"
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

// Publisher publishes system events to the _relay stream of each space in use. Reporting
// never waits for the store: events are buffered up to a limit and written by
// [Publisher.Run].
type happenings struct {
	store interface {
		Publish(ctx context.Context, batch store.Publish) (store.Publication, error)
		Streams(ctx context.Context, after store.Ref, limit int) ([]store.Stream, error)
	}
	free func() uint64 // free disk space in bytes; 0 if unknown
	log  *slog.Logger

	causes causeCache

	wakeup   chan struct{}
	stopping chan struct{}

	diskLow bool      // result of the last disk check
	retryAt time.Time // end of the error backoff

	mu         sync.Mutex
	enabled    map[reflex.HappeningKind]bool
	spaces     map[string]*spaceQueue
	swept      time.Time
	broadcasts []reflex.Happening // events for every space in use
}

// spaceQueue holds the pending events of one space.
type spaceQueue struct {
	pendingEvents
	used bool // the space is known to have a stream
}

func newHappenings(kinds []reflex.HappeningKind, free func() uint64, log *slog.Logger) *happenings {
	h := &happenings{
		free: free, log: log, wakeup: make(chan struct{}, 1), stopping: make(chan struct{}), spaces: make(map[string]*spaceQueue),
	}
	h.SetKinds(kinds)
	return h
}

// SetKinds selects the kinds of events to publish.
func (h *happenings) SetKinds(kinds []reflex.HappeningKind) {
	enabled := make(map[reflex.HappeningKind]bool, len(kinds))
	for _, k := range kinds {
		enabled[k] = true
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.enabled = enabled
}

// ReportHeads reports new stream heads. It runs on the path of every write.
func (h *happenings) ReportHeads(moves []store.Moved) {
	h.mu.Lock()
	defer h.mu.Unlock()
	created, moved := h.enabled[reflex.StreamsCreated], h.enabled[reflex.StreamsMoved]
	if !created && !moved {
		return
	}
	now := time.Now()
	for _, m := range moves {
		if m.Name == reflex.RelayStream {
			continue
		}
		if q := h.queue(now, m.Space); q != nil {
			q.used = true
			q.addHead(now, m, created, moved)
		}
	}
	h.wake()
}

// ReportRefusal reports a refused request. It ignores anonymous network clients, which
// could cause refusals at no cost, and requests for _relay itself.
func (h *happenings) ReportRefusal(v access.Visitor, code, action, stream string) {
	known := v.Space != "" && (v.Key != "" || v.Loopback)
	if !known || stream == reflex.RelayStream {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.enabled[reflex.Refusals] {
		return
	}
	now := time.Now()
	if q := h.queue(now, v.Space); q != nil {
		q.addRefusal(now, refusalKey{code, v.Key}, action, stream)
		h.wake()
	}
}

// add queues an event for one space.
func (h *happenings) add(space string, event reflex.Happening) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.enabled[reflex.KindOf(event)] {
		return
	}
	if q := h.queue(time.Now(), space); q != nil {
		q.add(event)
		h.wake()
	}
}

// broadcast queues an event for every space in use.
func (h *happenings) broadcast(event reflex.Happening) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.enabled[reflex.KindOf(event)] && len(h.broadcasts) < maxPending {
		h.broadcasts = append(h.broadcasts, event)
		h.wake()
	}
}

// queue returns a space's queue, or nil if maxSpaces is reached. The caller holds p.mu.
func (h *happenings) queue(now time.Time, name string) *spaceQueue {
	q := h.spaces[name]
	if q == nil {
		if len(h.spaces) >= maxSpaces && now.Sub(h.swept) >= sweepInterval {
			h.swept = now
			maps.DeleteFunc(h.spaces, func(_ string, q *spaceQueue) bool { return q.idle(now) })
		}
		if len(h.spaces) >= maxSpaces {
			return nil
		}
		q = new(spaceQueue)
		h.spaces[name] = q
	}
	return q
}

// wake requests a flush without blocking.
func (h *happenings) wake() {
	select {
	case h.wakeup <- struct{}{}:
	default:
	}
}

// Run publishes events to s until Stop is called.
func (h *happenings) Run() {
	disk := time.NewTicker(diskCheckInterval)
	defer disk.Stop()
	h.checkDisk()
	for {
		select {
		case <-h.wakeup:
		case <-disk.C:
			h.checkDisk()
			continue
		case <-h.stopping:
			h.flush()
			return
		}
		if h.flush() {
			h.wake()
		}
		select {
		case <-time.After(flushInterval):
		case <-h.stopping:
		}
	}
}

// Stop makes Run flush one last time and return.
func (h *happenings) Stop() { close(h.stopping) }

// flush publishes the events that are ready and reports whether any remain.
func (h *happenings) flush() (more bool) {
	if time.Now().Before(h.retryAt) {
		return true
	}
	if err := h.fanOut(); err != nil {
		h.backOff(err)
		return true
	}
	h.mu.Lock()
	names := slices.Sorted(maps.Keys(h.spaces))
	h.mu.Unlock()
	for _, name := range names {
		remaining, err := h.flushSpace(name)
		if err != nil {
			h.backOff(err)
			return true
		}
		more = more || remaining
	}
	return more
}

// backOff pauses publishing for errorBackoff.
func (h *happenings) backOff(err error) {
	if errors.Is(err, store.ErrClosed) {
		return
	}
	h.retryAt = time.Now().Add(errorBackoff)
	h.log.Debug("publishing system events failed", "error", err)
}

// fanOut copies the broadcast events to the queue of each space in use.
func (h *happenings) fanOut() error {
	h.mu.Lock()
	events := h.broadcasts
	h.broadcasts = nil
	h.mu.Unlock()
	if len(events) == 0 {
		return nil
	}
	names, err := h.usedSpaces()
	if err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	for _, name := range names {
		if q := h.queue(now, name); q != nil {
			q.used = true
			for _, event := range events {
				q.add(event)
			}
		}
	}
	return nil
}

// hasStreams reports whether any space is in use.
func (h *happenings) hasStreams() bool {
	first, err := h.store.Streams(context.Background(), store.Ref{}, 1)
	return err == nil && len(first) > 0
}

// afterNames sorts after every stream name.
const afterNames = "\U0010FFFF"

// usedSpaces returns up to maxSpaces spaces that have a stream.
func (h *happenings) usedSpaces() (names []string, err error) {
	var after store.Ref
	for len(names) < maxSpaces {
		first, err := h.store.Streams(context.Background(), after, 1)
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
func (h *happenings) flushSpace(space string) (more bool, err error) {
	h.mu.Lock()
	q := h.spaces[space]
	if q == nil || !q.pending() {
		h.mu.Unlock()
		return false, nil
	}
	used := q.used
	h.mu.Unlock()
	if !used {
		first, err := h.store.Streams(context.Background(), store.Ref{Space: space}, 1)
		if err != nil {
			return true, err
		}
		used = len(first) > 0 && first[0].Space == space
	}
	events, more := h.take(space, q, used)
	if len(events) == 0 {
		return more, nil
	}
	err = h.publish(space, events)
	if _, damaged := errors.AsType[*store.DamagedError](err); damaged {
		return more, nil
	}
	if err != nil {
		h.mu.Lock()
		q.dropped += countDropped(events)
		h.mu.Unlock()
	}
	return more || err != nil, err
}

// take removes and returns a space's ready events.
func (h *happenings) take(space string, q *spaceQueue, used bool) (events []reflex.Happening, more bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	q.used = q.used || used
	if !q.used {
		delete(h.spaces, space)
		return nil, false
	}
	return q.take(time.Now())
}

// countDropped returns the number of events lost when list is dropped, including earlier
// losses that it reports.
func countDropped(list []reflex.Happening) (count uint64) {
	for _, event := range list {
		if before, ok := event.(reflex.LeftOut); ok {
			count += before.Count
		} else {
			count++
		}
	}
	return count
}

var systemActor = reflex.Actor{Kind: reflex.System, Name: "relay"}

// publish appends events to a space's _relay stream. Consecutive events with the same
// cause share a batch.
func (h *happenings) publish(space string, list []reflex.Happening) error {
	for len(list) > 0 {
		cause, count := h.causes.lookup(space, list[0]), 1
		for count < len(list) && h.causes.lookup(space, list[count]) == cause {
			count++
		}
		if err := h.publishBatch(space, list[:count], cause); err != nil {
			return err
		}
		list = list[count:]
	}
	return nil
}

// publishBatch appends events with one causation, which may be zero.
func (h *happenings) publishBatch(space string, list []reflex.Happening, by reflex.Causation) (err error) {
	var cause *reflex.Causation
	if by != (reflex.Causation{}) {
		cause = &by
	}
	batch := store.Publish{Ref: store.Ref{Space: space, Name: reflex.RelayStream}, Events: make([]store.Event, len(list))}
	if batch.Origin, err = reflex.Origin(reflex.RelayStream, systemActor, cause); err != nil {
		return err
	}
	for i, event := range list {
		if batch.Events[i].JSON, err = reflex.HappeningJSON(event); err != nil {
			return err
		}
	}
	_, err = h.store.Publish(context.Background(), batch)
	return err
}

// checkDisk reports when disk space becomes low and when it recovers. Recovery needs a
// margin of 25%, which prevents flapping.
func (h *happenings) checkDisk() {
	free := h.free()
	switch {
	case free == 0:
	case !h.diskLow && free < scarce && h.hasStreams():
		h.diskLow = true
		h.broadcast(reflex.DiskLow{Free: free})
	case h.diskLow && free >= scarce+scarce/4:
		h.diskLow = false
		h.broadcast(reflex.DiskOK{Free: free})
	}
}
