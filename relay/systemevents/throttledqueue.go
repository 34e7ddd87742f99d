package systemevents

import (
	"time"
)

// sweepInterval is the minimum time between eviction passes over a full map.
const sweepInterval = time.Second

// throttledQueue holds at most maxPending updates, one per key. Keys are emitted in FIFO
// order, each at most once per interval. The zero value is empty.
type throttledQueue[K comparable, V any] struct {
	items map[K]*queueItem[V]
	queue []K // keys with a pending update
	swept time.Time

	delay time.Duration // added to the interval of up to maxDelayed keys

	earliest time.Time // when the first update that popReady has left is due
}

type queueItem[V any] struct {
	update V
	queued bool
	next   time.Time // earliest time of the next emission
}

// enqueue queues key and returns its update for the caller to modify. It returns nil if
// the queue is full.
func (q *throttledQueue[K, V]) enqueue(now time.Time, key K) *V {
	item := q.items[key]
	if item == nil {
		if !q.hasCapacity(now) {
			return nil
		}
		if q.items == nil {
			q.items = make(map[K]*queueItem[V])
		}
		item = new(queueItem[V])
		q.items[key] = item
	}
	if !item.queued {
		item.queued = true
		q.queue = append(q.queue, key)
	}
	return &item.update
}

// hasCapacity reports whether another key fits, evicting expired keys if needed.
func (q *throttledQueue[K, V]) hasCapacity(now time.Time) bool {
	if len(q.items) >= maxPending && now.Sub(q.swept) >= sweepInterval {
		q.swept = now
		q.evict(now)
	}
	return len(q.items) < maxPending
}

// popReady emits up to limit updates that are due and throttles each key for the
// interval that emit returns.
func (q *throttledQueue[K, V]) popReady(now time.Time, limit int, emit func(K, V) time.Duration) {
	left := q.queue[:0]
	delayed := 0
	for _, key := range q.queue {
		item := q.items[key]
		next := item.next
		if delayed < maxDelayed && next.Add(q.delay).After(now) {
			next = next.Add(q.delay)
			delayed++
		}
		if limit <= 0 || next.After(now) {
			if len(left) == 0 || next.Before(q.earliest) {
				q.earliest = next
			}
			left = append(left, key)
			continue
		}
		limit--
		interval := emit(key, item.update)
		*item = queueItem[V]{next: now.Add(interval)}
	}
	clear(q.queue[len(left):])
	q.queue = left
}

// unthrottle makes all pending updates due.
func (q *throttledQueue[K, V]) unthrottle() {
	for _, key := range q.queue {
		q.items[key].next = time.Time{}
	}
}

func (q *throttledQueue[K, V]) pending() bool { return len(q.queue) > 0 }

// evict removes keys that are neither queued nor throttled and returns the number left.
func (q *throttledQueue[K, V]) evict(now time.Time) int {
	for key, item := range q.items {
		if !item.queued && !item.next.After(now) {
			delete(q.items, key)
		}
	}
	return len(q.items)
}
