package client

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/protocol"
)

// The backoff doubles from minBackoff to maxBackoff.
const (
	minBackoff = 200 * time.Millisecond
	maxBackoff = 30 * time.Second
)

// Sync passes new entries to apply, in groups, and sends the queue, until ctx is done. It
// acknowledges a group when apply returns nil. A crash in between delivers the group again.
//
// Sync pulls before each send. It therefore reports a restored relay while the new items are still
// queued, instead of appending them ahead of the lost items. See [Stream.Reset].
//
// Sync retries [ErrUnavailable] with exponential backoff, and returns any other error,
// including that of apply. Run at most one Sync per Stream.
//
// Before Sync returns [ErrNewerEpoch], it tries once to send the queue. The relay refuses that and
// shows its owner that the app is out of date. Items that the relay lacks stay queued.
func (s *Stream) Sync(ctx context.Context, apply func([]Entry) error) error {
	onRetry := s.options.OnRetry
	if onRetry == nil {
		onRetry = func(error) {}
	}

	// The first flush may be hours away, and newer items must not overtake those that Reset has set aside.
	if err := s.state.Requeue(); err != nil {
		return err
	}

	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	retrying := false
	for {
		err := s.checkAndFlush(ctx, apply)
		if err == nil {
			if retrying {
				retrying = false
				onRetry(nil)
			}
			err = s.idle(ctx, apply)
		}
		if err == nil {
			backoff.Reset()
			continue
		}

		if !errors.Is(err, ErrUnavailable) {
			return err
		}

		onRetry(err)
		if err := s.remote.sleep(ctx, retryDelay(backoff.Next(), err)); err != nil {
			return err
		}
		retrying = true
	}
}

// checkAndFlush sends the queue. It first catches up, which verifies the cursor and the receipts.
// It does so every time, because a device that slept through an outage has seen no error.
func (s *Stream) checkAndFlush(ctx context.Context, apply func([]Entry) error) error {
	select {
	case <-s.pushed: // this flush sends those items, so idle need not
	default:
	}

	if err := s.catchUp(ctx, apply); err != nil {
		return err
	}
	return s.Flush(ctx)
}

// retryDelay returns the backoff with jitter, or the relay's requested delay if that is longer.
func retryDelay(backoff time.Duration, err error) time.Duration {
	delay := backoff - rand.N(backoff/2) //nolint:gosec // jitter need not be secret
	if refusal, ok := errors.AsType[*refusalError](err); ok {
		return max(delay, refusal.retry)
	}
	return delay
}

// catchUp applies and acknowledges entries up to the head or the first error, in groups of
// about one page.
func (s *Stream) catchUp(ctx context.Context, apply func([]Entry) error) error {
	var group []Entry
	var size int
	commit := func() error {
		if len(group) == 0 {
			return nil
		}
		last := group[len(group)-1].Cursor
		if err := apply(group); err != nil {
			return err
		}
		group, size = nil, 0
		return s.Ack(last)
	}

	for e, err := range s.Pull(ctx) {
		if err != nil {
			commitErr := commit()
			s.reportOutdated(ctx, err)
			return cmp.Or(commitErr, err)
		}
		group = append(group, e)
		size += len(e.Data)
		if len(group) == protocol.MaxPageEntries || size >= protocol.MaxPageData {
			if err := commit(); err != nil {
				return err
			}
		}
	}

	return commit()
}

// idle sends one long poll, and flushes the items that are pushed meanwhile. Their arrival
// ends the poll; canceling it would cost a new connection.
func (s *Stream) idle(ctx context.Context, apply func([]Entry) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	_, record := s.snapshot()
	done := make(chan error, 1)
	go func() {
		_, err := s.remote.poll(ctx, record.Cursor)
		done <- err
	}()
	for {
		select {
		case err := <-done:
			return err
		case <-s.pushed:
			if err := s.checkAndFlush(ctx, apply); err != nil {
				return err
			}
		}
	}
}
