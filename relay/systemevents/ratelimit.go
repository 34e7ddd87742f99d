package systemevents

import (
	"slices"
	"time"

	"golang.org/x/time/rate"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// Limits on the system events of one space.
const (
	// burst and refillInterval define the token bucket. At about 250 bytes per event, a
	// constant flood writes 20 MB a day, while occasional events are not delayed.
	burst          = 60
	refillInterval = time.Second

	// streamInterval is the minimum time between events about one stream.
	streamInterval = time.Second

	// eventStreamInterval replaces it after a stream_moved event about an event stream,
	// whose clients can follow the stream itself.
	eventStreamInterval = time.Minute

	// refusalInterval is the minimum time between events with the same refusalKey.
	refusalInterval = time.Minute

	// maxPending limits the pending streams, refusal keys and other events, each.
	// Together they take about 300 kB.
	maxPending = 1024
)

// pendingEvents coalesces and rate-limits the events of one space. Callers pass the time,
// which must not decrease.
type pendingEvents struct {
	streams  throttledQueue[string, streamUpdate]
	refusals throttledQueue[refusalKey, refusalCount]
	others   []automation.SystemEvent // oldest first
	dropped  uint64

	limiter *rate.Limiter
}

func newPendingEvents() pendingEvents {
	return pendingEvents{limiter: rate.NewLimiter(rate.Every(refillInterval), burst)}
}

// streamUpdate aggregates the unpublished changes of a stream.
type streamUpdate struct {
	created *automation.StreamCreated
	kind    store.Kind
	head    uint64
	moves   uint64
}

// refusalKey groups refusals that are reported in one event.
type refusalKey struct {
	code, key string
}

// refusalCount aggregates the unpublished refusals with one key.
type refusalCount struct {
	action, stream string // of the latest refusal
	count          uint64
}

// addHead records a new head. created and moves enable stream_created and stream_moved
// events.
func (q *pendingEvents) addHead(now time.Time, m store.Moved, created, moves bool) {
	isNew := m.Before == 0 && created
	if !isNew && !moves {
		return
	}
	s := q.streams.enqueue(now, m.Name)
	if s == nil {
		q.dropped++
		return
	}
	switch {
	case isNew:
		s.created = &automation.StreamCreated{Stream: m.Name, Holds: "entries", Identity: m.Stream.String(), Head: m.Head}
		if m.Kind == store.Events {
			s.created.Holds = "events"
		}
	case s.created != nil:
		s.created.Head = m.Head
	default:
		s.kind = m.Kind
		s.head = m.Head
		s.moves++
	}
}

func (q *pendingEvents) addRefusal(now time.Time, key refusalKey, action, stream string) {
	r := q.refusals.enqueue(now, key)
	if r == nil {
		q.dropped++
		return
	}
	r.action, r.stream, r.count = action, stream, r.count+1
}

// add queues an event that is not coalesced.
func (q *pendingEvents) add(event automation.SystemEvent) {
	if len(q.others) == maxPending {
		q.dropped++
		return
	}
	q.others = append(q.others, event)
}

// take removes and returns the events that the limits allow now, rarest kinds first, and
// reports whether any remain.
func (q *pendingEvents) take(now time.Time) (events []automation.SystemEvent, more bool) {
	tokens := int(q.limiter.TokensAt(now))
	if q.dropped > 0 && tokens > 0 {
		events = append(events, automation.LeftOut{Count: q.dropped})
		q.dropped = 0
	}
	others := min(len(q.others), max(0, tokens-len(events)))
	events = append(events, q.others[:others]...)
	q.others = slices.Delete(q.others, 0, others)
	q.refusals.popReady(now, tokens-len(events), func(key refusalKey, r refusalCount) time.Duration {
		events = append(events, automation.DeviceRefused{Code: key.code, Action: r.action, Stream: r.stream, Key: key.key, Count: r.count})
		return refusalInterval
	})
	q.streams.popReady(now, tokens-len(events), func(name string, s streamUpdate) time.Duration {
		if s.created != nil {
			events = append(events, *s.created)
			return streamInterval
		}

		events = append(events, automation.StreamMoved{Stream: name, Head: s.head, Moves: s.moves})
		if s.kind == store.Events {
			return eventStreamInterval
		}
		return streamInterval
	})
	q.limiter.ReserveN(now, len(events))
	return events, q.pending()
}

// pending reports whether any event is unpublished.
func (q *pendingEvents) pending() bool {
	return q.dropped > 0 || len(q.others) > 0 || q.refusals.pending() || q.streams.pending()
}

// idle reports whether q can be discarded without losing events or resetting a limit.
func (q *pendingEvents) idle(now time.Time) bool {
	return !q.pending() && q.limiter.TokensAt(now) >= burst && q.refusals.evict(now) == 0 && q.streams.evict(now) == 0
}
