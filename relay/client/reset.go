package client

import (
	"cmp"
	"context"
	"errors"

	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

// queuePolicy says what a reset does with the unsent items.
type queuePolicy int

const (
	setQueueAside queuePolicy = iota
	discardQueue
)

// Reset starts over after [ErrNotFound], [ErrReplaced], [ErrAhead] or [ErrDiverged]. It moves the
// cursor to the start, and sets the unsent items aside in the state file. Stop Sync and Pull before
// calling Reset, and clear the app's copy of the cursor.
//
// The device may have the only copy of the items that the stream has lost, and Reset does not send them.
// So the app must keep its data, pull, and push those items. The next [Stream.Flush] or
// [Stream.Sync] sends the unsent items behind those items. It omits no item, because equal bytes can be
// another change. An app that pushes its unsent items again calls [Stream.ResetAndDiscard] instead.
//
// Reset recreates a missing stream with the same key and passphrase. A stream with another
// key must match Options.Passphrase, and changes [Stream.Key]. If Reset fails, the queue
// and the cursor are unchanged.
//
// Reset also takes over a state file that was last used with another access key, with its unsent
// items. Call it only after the user has confirmed that the file is theirs.
func (s *Stream) Reset(ctx context.Context) error { return s.reset(ctx, setQueueAside) }

// ResetAndDiscard is like [Stream.Reset], but deletes the unsent items, also those that an earlier
// Reset has set aside. It is for an app that has its own copy of them. It also clears a corrupt queue.
// [Stream.Unsent] cannot supply that copy after a change of the access key; see [Options.State].
func (s *Stream) ResetAndDiscard(ctx context.Context) error { return s.reset(ctx, discardQueue) }

func (s *Stream) reset(ctx context.Context, policy queuePolicy) error {
	if err := s.writing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer s.writing.Release(1)

	known, _ := s.snapshot()
	k, cursor, err := s.join(ctx, known, true, false)
	if err != nil {
		return err
	}

	if k.generation > 0 {
		// A restore may have undone a passphrase change. Repeating it is harmless, and
		// a device that may not write can continue without it.
		if err := s.writeKeyEntry(ctx, k.entry, cursor.Stream); errors.Is(err, ErrUnavailable) || ctx.Err() != nil {
			return cmp.Or(err, ctx.Err())
		}
	}

	return s.startOver(k, cursor, policy)
}

// startOver stores and adopts the key and the cursor of a stream that the device has joined.
func (s *Stream) startOver(k streamKey, cursor Cursor, policy queuePolicy) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	r := s.storedRecord
	r.KeyEntry = k.entry
	r.Cursor = cursor
	r.Access = s.accessHash(cursor.Stream)

	var err error
	if policy == discardQueue {
		err = s.state.ResetAndDiscard(r)
	} else {
		err = s.state.Reset(r, func(b protocol.Batch) (protocol.Batch, error) { return s.readdress(b, k, r) })
	}
	if err != nil {
		return err
	}

	s.key = k
	s.storedRecord = r
	s.unconfirmed = nil
	s.writeEpoch.Store(s.options.Epoch) // a restore may have lowered the stream's
	return nil
}

// readdress returns a queued batch for the stream of r, whose key is k. The caller must hold s.mu.
//
// The entries stay the same if possible, so that the relay recognizes a batch whose confirmation was
// lost. They are encrypted again for another key, because the old key is gone after the reset. With
// SkipForeign they also leave an epoch that they took from the old history, and would force on the new.
func (s *Stream) readdress(b protocol.Batch, k streamKey, r state.Record) (protocol.Batch, error) {
	epoch := b.Epoch
	if s.options.SkipForeign {
		epoch = min(epoch, s.options.Epoch)
	}

	b.Stream = &r.Cursor.Stream
	if epoch == b.Epoch && k.entry.Locks(s.key.key) {
		return b, nil
	}

	sealer := s.sealer(k, r)
	sealer.Epoch = epoch
	resealed := protocol.Batch{Epoch: epoch, Stream: b.Stream}
	for e, err := range openBatch(s.key.key, b) {
		if err != nil {
			return protocol.Batch{}, err
		}
		resealed.Entries = resealed.Entries.Add(sealer.Seal(e.Data))
	}
	return resealed, nil
}
