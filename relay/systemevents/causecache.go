package systemevents

import (
	"maps"
	"sync"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

const (
	// causeTTL is how long a stream's new heads are attributed to a run that published to
	// it. It covers a minute of follow-up writes by other rules, and the delay of their
	// report.
	causeTTL = time.Minute + eventStreamInterval

	// maxCauses limits the streams in a causeCache.
	maxCauses = 1024
)

// causeCache remembers which run last published to each stream, so that stream_moved
// events carry its causation depth and loops through _relay end at the depth limit.
type causeCache struct {
	mu       sync.Mutex
	byStream map[store.Ref]cachedCause
}

type cachedCause struct {
	automation.Causation
	at time.Time
}

// record notes that a run publishes to a stream. The deepest unexpired causation wins.
func (c *causeCache) record(ref store.Ref, by automation.Causation) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	last, known := c.byStream[ref]
	if known && last.Depth > by.Depth && now.Sub(last.at) < causeTTL {
		return
	}
	if !known && len(c.byStream) >= maxCauses {
		maps.DeleteFunc(c.byStream, func(_ store.Ref, old cachedCause) bool { return now.Sub(old.at) >= causeTTL })
	}
	if c.byStream == nil {
		c.byStream = make(map[store.Ref]cachedCause)
	}
	if known || len(c.byStream) < maxCauses {
		c.byStream[ref] = cachedCause{by, now}
	}
}

// lookup returns the causation of an event, or zero if no known run caused it.
func (c *causeCache) lookup(space string, event automation.SystemEvent) automation.Causation {
	moved, ok := event.(automation.StreamMoved)
	if !ok {
		return automation.Causation{}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	found := c.byStream[store.Ref{Space: space, Name: moved.Stream}]
	if time.Since(found.at) >= causeTTL {
		return automation.Causation{}
	}
	return found.Causation
}
