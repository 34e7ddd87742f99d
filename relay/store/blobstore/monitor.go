package blobstore

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"hearth/internal/base/wake"
	"hearth/internal/bucket"
)

// Providers charge for each request, so a healthy bucket is rarely probed. A failed request
// triggers a probe at once.
const (
	healthyInterval = 10 * time.Minute
	refusedInterval = time.Minute // after a wrong key, for example
	outageInterval  = 15 * time.Second
	minInterval     = 500 * time.Millisecond
)

// ErrIncomplete reports that a bucket lacks blobs of the inventory.
var ErrIncomplete = errors.New("the bucket is incomplete")

// monitor tracks whether a relay can and may use the bucket with its live blobs.
type monitor struct {
	probe          func(ctx context.Context) (dirs []string, err error)
	status         atomic.Pointer[status] // nil before the first probe
	lastPutRefusal atomic.Pointer[error]
	probing        chan struct{} // holds a value during a probe
	wake           chan struct{}
}

// status is the result of a probe.
type status struct {
	err      error    // wraps ErrOffline
	admitted bool     // as of the last probe that reached the server
	dirs     []string // as of the last successful probe
}

// current returns the status. It waits for the first probe.
func (m *monitor) current(ctx context.Context) status {
	if s := m.status.Load(); s != nil {
		return *s
	}
	return m.refresh(ctx, false)
}

// refresh probes the bucket, unless it has a status and again is false.
func (m *monitor) refresh(ctx context.Context, again bool) status {
	select {
	case m.probing <- struct{}{}:
		defer func() { <-m.probing }()
	case <-ctx.Done():
		return status{err: ctx.Err()}
	}

	last := m.status.Load()
	if last != nil && !again {
		return *last
	}

	dirs, err := m.probe(ctx)
	s := status{admitted: err == nil, dirs: dirs}
	switch {
	case ctx.Err() != nil:
		return status{err: ctx.Err()}
	case errors.Is(err, bucket.ErrUnreachable) && last != nil:
		s = *last
	}
	if err != nil {
		s.err = fmt.Errorf("%w: %w", ErrOffline, err)
	}

	m.status.Store(&s)
	return s
}

// suspect asks for a probe.
func (m *monitor) suspect() { wake.Signal(m.wake) }

// Probe checks a live bucket now.
func (b *Bucket) Probe(ctx context.Context) error {
	defer b.live.suspect() // so that Watch reports it
	return b.live.refresh(ctx, true).err
}

// Watch probes a live bucket until ctx is done, and reports each change of its availability.
func (b *Bucket) Watch(ctx context.Context, changed func(err error)) {
	var last error
	backoff := wake.Backoff{Min: minInterval, Max: outageInterval}
	for again := false; ; again = true {
		err := b.live.refresh(ctx, again).err
		if ctx.Err() != nil {
			return
		}

		unreachable := errors.Is(err, bucket.ErrUnreachable)
		if (err == nil) != (last == nil) || unreachable != errors.Is(last, bucket.ErrUnreachable) {
			changed(err)
			backoff.Reset()
		}
		last = err

		wait := refusedInterval
		switch {
		case unreachable:
			wait = backoff.Next()
		case err == nil, errors.Is(err, ErrIncomplete): // finding that out lists the whole bucket
			wait = healthyInterval
		}

		wake.Wait(ctx, b.live.wake, wait)
	}
}
