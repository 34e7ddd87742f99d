package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"

	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

// Cursor is a position in one history of a stream. Store it as its String, and restore it
// with [protocol.ParseCursor].
type Cursor = protocol.Cursor

// Entry is a decrypted item. Positions can have gaps, because key entries are not delivered.
type Entry struct {
	Data     []byte // the caller may keep and modify it
	Epoch    uint32
	Own      bool   // pushed with this state file
	Foreign  bool   // not an item, and without Data; see [Options.SkipForeign]
	Cursor   Cursor // for [Stream.Ack]; Cursor.Seq is the entry's position
	Previous Cursor // for [Stream.Read], to read this entry again
}

// Pull iterates from the acknowledged cursor to the head of the stream. It verifies the hash
// chain and authenticates each entry. An error ends the iteration. Entries are delivered
// again until they are acknowledged.
func (s *Stream) Pull(ctx context.Context) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		if err := s.checkAccess(ctx); err != nil {
			yield(Entry{}, err)
			return
		}

		_, record := s.snapshot()
		receipts, err := s.state.Receipts()
		if err == nil {
			err = s.deliver(ctx, s.remote.entries(ctx, record.Cursor, noLimit, receipts), s.skipKeyEntry, yield)
		}
		if err != nil {
			yield(Entry{}, withResend(err))
		}
	}
}

// Read is like [Stream.Pull], but reads up to limit positions after any cursor. The zero
// cursor is the start, and a limit of 0 reads to the head.
func (s *Stream) Read(ctx context.Context, after Cursor, limit int) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		if limit < 0 {
			yield(Entry{}, fmt.Errorf("negative limit %d", limit))
			return
		}
		_, record := s.snapshot()
		entries := s.remote.entries(ctx, cmp.Or(after, start(record.Cursor.Stream)), cmp.Or(limit, noLimit), nil)
		if err := s.deliver(ctx, entries, s.adopt, yield); err != nil {
			yield(Entry{}, err)
		}
	}
}

// deliver passes key entries to onKey and decrypted items to yield. It expands one item at a
// time, because a page of compressed items could fill the memory.
func (s *Stream) deliver(ctx context.Context, entries iter.Seq2[Entry, error], onKey func(Entry) error, yield func(Entry, error) bool) error {
	k, record := s.snapshot()
	var from Cursor
	var last Entry
	for e, err := range entries {
		if err != nil {
			return err
		}
		if e.Epoch > s.options.Epoch && !s.options.SkipForeign {
			s.reportStuck(ctx, e)
			return fmt.Errorf("%w: entry %d has epoch %d, and this app supports %d", ErrNewerEpoch, e.Cursor.Seq, e.Epoch, s.options.Epoch)
		}

		from = cmp.Or(from, e.Previous)
		last = e

		foreignKey := s.options.SkipForeign && e.Cursor.Seq > 1 // a later key entry is foreign too
		if seal.IsKeyEntry(e.Data) && !foreignKey {
			if err := onKey(e); err != nil {
				return err
			}
			continue
		}
		item, device, err := k.key.OpenItem(e.Data, e.Epoch)
		e.Foreign = s.options.SkipForeign && errors.Is(err, seal.ErrForeign)
		if err != nil && !e.Foreign {
			return corruptEntry(e.Cursor.Seq, err)
		}
		e.Data = item
		e.Own = device == record.Device
		if !yield(e, nil) {
			break
		}
	}

	s.reportProgress(ctx, from, last)
	return nil
}

// skipKeyEntry adopts e, and acknowledges it if it is next. The app cannot, and Wait would
// never block with a key entry at the head.
func (s *Stream) skipKeyEntry(e Entry) error {
	if err := s.adopt(e); err != nil {
		return err
	}
	if _, record := s.snapshot(); record.Cursor != e.Previous {
		return nil
	}
	return s.Ack(e.Cursor)
}

// Ack records durably that the app has applied all entries up to c. It ignores the zero
// cursor and cursors that are already acknowledged.
func (s *Stream) Ack(c Cursor) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.storedRecord
	if c != (Cursor{}) && c.Stream != r.Cursor.Stream {
		return ErrReplaced
	}
	if c.Seq <= r.Cursor.Seq {
		return nil
	}
	r.Cursor = c
	return s.save(r)
}

// Resume sets the acknowledged cursor to c, also backwards, and keeps the queue. An app that
// stores the cursor with its own data calls Resume after [Open], before Sync or Pull. The zero
// cursor is the start. Resume returns [ErrReplaced] if c belongs to another stream.
func (s *Stream) Resume(c Cursor) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	r := s.storedRecord
	c = cmp.Or(c, start(r.Cursor.Stream))
	if c.Stream != r.Cursor.Stream {
		return ErrReplaced
	}
	if c == r.Cursor {
		return nil
	}

	r.Cursor = c
	return s.save(r)
}

// Wait blocks until the head of the stream differs from the acknowledged cursor. The next
// Pull delivers entries, an error or, after a passphrase change, nothing.
func (s *Stream) Wait(ctx context.Context) error {
	for {
		_, record := s.snapshot()
		if changed, err := s.remote.poll(ctx, record.Cursor); changed || err != nil {
			return err
		}
	}
}
