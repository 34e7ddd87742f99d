package flowcontrol

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"hearth/internal/base/wake"
	"hearth/relay/client"
)

const (
	// MinWindow is the size in bytes at which a window should start on a connection of unknown speed.
	MinWindow = 512 << 10

	// RequestsPerWindow is the number of requests that fill a window on a short connection.
	RequestsPerWindow = 3

	// MaxRequests is that number on a long connection, if each request gets MinWindow bytes. There, TCP
	// can keep one socket slow for many seconds, and the others must make up for it.
	MaxRequests = 8

	// A connection is long from longRoundTrip on. Longer round trips than maxRoundTrip count as that.
	longRoundTrip = 40 * time.Millisecond
	maxRoundTrip  = 400 * time.Millisecond

	// A window lasts at least tripsPerWindow round trips, which TCP's slow start can take. A
	// shorter window would never grow.
	tripsPerWindow = 10

	// A round of small files lasts at least tripsPerRound round trips, because the connection is idle
	// for several of them at its end. It moves at most windowsPerRound windows.
	tripsPerRound   = 20
	windowsPerRound = 4

	// minSample is the size in bytes of the smallest request whose duration shows the connection's speed.
	minSample = 64 << 10

	// [Window.RampSize] grows by 1/rampShare of the delivered bytes. Each transfer of four such
	// sizes is then about half as large again as the last.
	rampShare = 8

	// maxLatency limits what a window adds for a distant or slow relay.
	maxLatency = 3 * time.Second

	// windowLife is the pause after which a computer may be on another network.
	windowLife = 10 * time.Second
)

// Window limits the bytes in flight in one direction to about a second of the connection, or to
// tripsPerWindow round trips. An interruption repeats these bytes, and a small change waits for them.
type Window struct {
	least, most int64
	memory      *semaphore.Weighted
	buffers     sync.Pool

	turn  chan struct{} // held by the first request that waits
	freed chan struct{} // signals that a request has ended

	mu         sync.Mutex
	bytes      int64 // the bytes that should be in flight
	minLatency time.Duration
	roundTrip  time.Duration // see [Connection.Measure]; 0 if unknown
	speed      float64       // in bytes per second; 0 if unknown
	requests   int           // in flight
	inFlight   int64
	delivered  int64 // in all
	atReset    int64 // the value of delivered
	lastEnd    time.Time
}

func newWindow(memory *semaphore.Weighted, least, most int64) *Window {
	return &Window{
		least: min(least, most), most: most, memory: memory,
		turn: make(chan struct{}, 1), freed: make(chan struct{}, 1),
	}
}

// Size returns the bytes that should be in flight.
func (w *Window) Size() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sizeLocked()
}

func (w *Window) sizeLocked() int64 {
	if w.hasPaused() {
		w.reset()
	}
	return w.bytes
}

func (w *Window) hasPaused() bool { return w.inFlight == 0 && time.Since(w.lastEnd) > windowLife }

func (w *Window) reset() {
	w.bytes = w.least
	w.minLatency = maxLatency
	w.speed = 0
	w.atReset = w.delivered
}

// IsFast reports whether the window has its maximum size, and not because of its round trips.
func (w *Window) IsFast() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sizeLocked() == w.most && tripsPerWindow*w.roundTrip <= time.Second
}

// RampSize is like Size, but grows more slowly after a reset.
func (w *Window) RampSize() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()

	size := w.sizeLocked()
	ramp := w.least + (w.delivered-w.atReset)/rampShare
	return min(size, ramp)
}

// IsLong reports whether the relay is far away.
func (w *Window) IsLong() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.isLong()
}

func (w *Window) isLong() bool { return w.roundTrip >= longRoundTrip }

// RoundSize returns the bytes that a round of small files should move. On a short connection, that is one window.
func (w *Window) RoundSize() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()

	size := w.sizeLocked()
	if !w.isLong() {
		return size
	}

	wanted := w.bytesIn(tripsPerRound * w.roundTrip)
	return max(size, min(wanted, windowsPerRound*size))
}

func (w *Window) bytesIn(d time.Duration) int64 { return int64(w.speed * d.Seconds()) }

// Requests returns the number of requests that fill the window.
func (w *Window) Requests() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.requestsLocked()
}

func (w *Window) requestsLocked() int {
	if !w.isLong() {
		return RequestsPerWindow
	}

	fitting := int(w.sizeLocked() / MinWindow)
	return max(RequestsPerWindow, min(fitting, MaxRequests))
}

// RequestSize returns the bytes that a request should move. A chunk can be larger.
func (w *Window) RequestSize() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()

	size := w.sizeLocked()
	requests := int64(w.requestsLocked())
	if requests > RequestsPerWindow { // the end of a sync waits for the request on the slowest connection
		size = min(size, max(w.bytesIn(time.Second+w.minLatency), requests*MinWindow))
	}
	return size / requests
}

// noteRoundTrip keeps the shortest sample while requests flow, because they fill the router's queue.
func (w *Window) noteRoundTrip(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.least == w.most { // it adapts to nothing
		return
	}

	if w.hasPaused() {
		w.roundTrip = maxRoundTrip
	}
	w.roundTrip = min(w.roundTrip, took)
}

// Run calls request, which moves n bytes, and adapts the size to its duration. If queued is
// set, it first waits for room.
func (w *Window) Run(ctx context.Context, n int64, queued bool, request func() error) error {
	if !queued {
		w.enter(n, true)
	} else if err := w.wait(ctx, n); err != nil {
		return err
	}

	w.mu.Lock()
	before := w.delivered
	w.mu.Unlock()

	start := time.Now()
	err := request()
	w.leave(n, before, time.Since(start), err)
	return err
}

// wait enters the window in the order of arrival.
func (w *Window) wait(ctx context.Context, n int64) error {
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}

	for !w.enter(n, false) {
		select {
		case <-w.freed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// enter counts n bytes as in flight if there is room or force is set, and reports whether it did.
func (w *Window) enter(n int64, force bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	// The last request may exceed the size, or a window below two chunks could never grow.
	full := w.inFlight >= w.sizeLocked()

	// On a long connection, a constant number of requests keeps the same sockets busy. An idle
	// connection would fall back to slow start. Large chunks can make that up to two windows.
	if limit := w.requestsLocked(); limit > RequestsPerWindow {
		full = w.requests >= limit || w.inFlight >= 2*w.bytes
	}
	if full && !force {
		return false
	}

	w.requests++
	w.inFlight += n
	return true
}

// leave ends a request of n bytes, at whose start the window had delivered the given bytes.
func (w *Window) leave(n, deliveredBefore int64, took time.Duration, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer wake.Signal(w.freed)

	w.requests--
	w.inFlight -= n
	w.lastEnd = time.Now()
	if errors.Is(err, client.ErrUnavailable) {
		w.reset()
	}
	if err != nil {
		return
	}

	w.delivered += n
	if n < minSample {
		return
	}

	// Adding the latency keeps a connection full whose requests are slow for another reason than their size.
	took = max(took, time.Millisecond)
	w.minLatency = min(w.minLatency, took)
	horizon := max(time.Second+w.minLatency, tripsPerWindow*w.roundTrip)

	// A quick request misses what the slow sockets of a long connection have moved meanwhile.
	speed := float64(w.delivered-deliveredBefore) / took.Seconds()
	if w.isLong() && took < horizon {
		speed = max(speed, w.speed)
	}
	w.speed = speed

	next := w.bytesIn(horizon)
	w.bytes = max(w.least, min(next, 2*w.bytes, w.most)) // a router's burst must not fill it at once
}

// Buffer is memory that counts against the budget of a window.
type Buffer struct {
	Data []byte
	size int64
}

// Take returns an empty buffer for n bytes. It waits while the memory is in use.
func (w *Window) Take(ctx context.Context, n int64) (*Buffer, error) {
	if err := w.memory.Acquire(ctx, n); err != nil {
		return nil, err
	}
	return w.newBuffer(n), nil
}

// TryTake is like Take, but returns nil instead of waiting.
func (w *Window) TryTake(n int64) *Buffer {
	if !w.memory.TryAcquire(n) {
		return nil
	}
	return w.newBuffer(n)
}

func (w *Window) newBuffer(n int64) *Buffer {
	b, ok := w.buffers.Get().(*Buffer)
	if !ok || int64(cap(b.Data)) < n {
		b = &Buffer{Data: make([]byte, n)}
	}
	b.Data = b.Data[:0]
	b.size = n
	return b
}

// Release returns a buffer, which may be nil.
func (w *Window) Release(b *Buffer) {
	if b != nil {
		w.memory.Release(b.size)
		w.buffers.Put(b)
	}
}
