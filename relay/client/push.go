package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"net/http"
	"slices"

	"hearth/internal/base/wake"
	"hearth/internal/data/seal"
	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

// MaxItem is the size in bytes of the largest item that [Stream.Push] accepts.
const MaxItem = 4 << 20

// batchBytes limits the data in a batch of several entries. With its framing, such a batch
// fits the 1 MiB that proxies commonly allow.
const batchBytes = 1_000_000

// Push encrypts items and adds them to the queue in one durable transaction. It does not use
// the network: [Stream.Flush] or [Stream.Sync] sends the queue.
//
// Items keep their order. A large Push is sent in several batches, and other devices' entries
// may fall between them. After a change of the access key, Push fails until the relay has accepted
// the new key; see [Options.State].
func (s *Stream) Push(items ...[]byte) error {
	for i, item := range items {
		if len(item) > MaxItem {
			return fmt.Errorf("item %d has %d bytes; the limit is %d", i, len(item), MaxItem)
		}
	}

	s.mu.Lock() // Reset must not change the key or identity before the commit
	defer s.mu.Unlock()

	if s.unconfirmed != nil && len(items) > 0 {
		return fmt.Errorf("no item was queued: %w", s.unconfirmed)
	}

	if err := s.state.Enqueue(s.batches(items)); err != nil {
		return err
	}

	wake.Signal(s.pushed)
	return nil
}

// batches encrypts items, one batch at a time. The caller must hold s.mu.
func (s *Stream) batches(items [][]byte) iter.Seq[protocol.Batch] {
	return func(yield func(protocol.Batch) bool) {
		sealer := s.sealer(s.key, s.storedRecord)
		b := protocol.Batch{Epoch: sealer.Epoch, Stream: &s.storedRecord.Cursor.Stream}
		for _, item := range items {
			entry := sealer.Seal(item)
			if b.Entries.Len() > 0 && b.Entries.Bytes()+len(entry) > batchBytes {
				if !yield(b) {
					return
				}
				b.Entries = protocol.Entries{}
			}
			b.Entries = b.Entries.Add(entry)
		}

		if b.Entries.Len() > 0 {
			yield(b)
		}
	}
}

func (s *Stream) sealer(k streamKey, r state.Record) *seal.Sealer {
	return &seal.Sealer{Key: k.key, Device: r.Device, Epoch: s.writeEpoch.Load(), Compress: !s.options.DisableCompression}
}

// AppendAfter writes an item directly after a cursor, bypassing the queue. It returns
// [ErrOutOfPlace] if the stream has moved on. After any other error the item may or may not
// have been written: pull to find out.
func (s *Stream) AppendAfter(ctx context.Context, after Cursor, item []byte) error {
	if len(item) > MaxItem {
		return fmt.Errorf("the item has %d bytes; the limit is %d", len(item), MaxItem)
	}

	for {
		sealer := s.sealer(s.snapshot())
		b := protocol.Batch{Epoch: sealer.Epoch, Entries: protocol.NewEntries(sealer.Seal(item)), Stream: &after.Stream, First: new(after.Seq + 1)}
		_, err := s.remote.append(ctx, b)
		if !s.followEpoch(b, err) {
			return err
		}
	}
}

// Flush sends the queue. After an error or a crash, the unconfirmed items remain queued, and
// the relay stores each exactly once. Do not push them again.
//
// Flush does not notice a restored relay, so pull first, as [Stream.Sync] does.
func (s *Stream) Flush(ctx context.Context) error { return s.flush(ctx, math.MaxUint32) }

// flush sends the queue, and stops before the first batch whose epoch is above maxEpoch.
func (s *Stream) flush(ctx context.Context, maxEpoch uint32) error {
	if err := s.writing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer s.writing.Release(1)

	if err := s.checkAccess(ctx); err != nil {
		return err
	}

	if err := s.state.Requeue(); err != nil {
		return err
	}

	for {
		b, found, err := s.state.Next(state.Batch{})
		if err != nil || !found || b.Epoch > maxEpoch {
			return err
		}
		if err := s.send(ctx, b); err != nil {
			return err
		}
	}
}

// send removes b from the queue by appending it, or replaces it with what the relay accepts.
func (s *Stream) send(ctx context.Context, b state.Batch) error {
	last, err := s.remote.append(ctx, b.Batch)
	refusal, refused := errors.AsType[*refusalError](err)
	switch {
	case err == nil:
		return s.state.Confirm(b, last)
	case refused && errors.Is(err, ErrNewerEpoch):
		return s.raiseEpoch(b, refusal)
	case !refused || refusal.status != http.StatusRequestEntityTooLarge:
		return withResend(err)
	case b.Entries.Len() > 1:
		return s.state.Split(b)
	default:
		return fmt.Errorf("an entry of %d bytes needs a higher size limit on the relay or its proxy: %w", b.Entries.Bytes(), err)
	}
}

// Queued returns the number and the encrypted size of the items that [Stream.Unsent] yields.
func (s *Stream) Queued() (items int, bytes int64, err error) { return s.state.Queued() }

// Unsent iterates over the queue in the order of sending, so the items that [Stream.Reset] has set
// aside come last. Each entry has Data, Epoch and Own, but no cursors. The relay may already have an
// item whose confirmation was lost. Stop Sync first, and do not call Flush or Reset while iterating,
// or items can be skipped. An error ends the iteration.
//
// Unsent omits the items of another access key until the relay confirms the new key; see [Options.State].
func (s *Stream) Unsent() iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		k, _ := s.snapshot()
		b, found, err := s.state.Next(state.Batch{})
		for ; found && err == nil; b, found, err = s.state.Next(b) {
			for e, err := range openBatch(k.key, b.Batch) {
				if !yield(e, err) || err != nil {
					return
				}
			}
		}

		if err != nil {
			yield(Entry{}, err)
		}
	}
}

// openBatch decrypts a queued batch, one item at a time.
func openBatch(key *seal.Key, b protocol.Batch) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for entry := range b.Entries.All() {
			item, _, err := key.OpenItem(slices.Clone(entry), b.Epoch)
			if err != nil {
				yield(Entry{}, fmt.Errorf("a queued item is corrupt: %w", err))
				return
			}
			if !yield(Entry{Data: item, Epoch: b.Epoch, Own: true}, nil) {
				return
			}
		}
	}
}
