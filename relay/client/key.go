package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

// streamKey is a key and its current key entry. Options may supply neither, or only the key.
type streamKey struct {
	key        *seal.Key
	entry      seal.KeyEntry
	generation uint32
}

func (k streamKey) hasEntry() bool { return k.entry != seal.KeyEntry{} }

// repair returns the entry of k if e is a damaged copy of it, and otherwise e. Both halves of an
// entry have random bytes, so no other entry shares a half.
func (k streamKey) repair(e seal.KeyEntry) seal.KeyEntry {
	const half = len(e) / 2
	sharesHalf := bytes.Equal(e[:half], k.entry[:half]) || bytes.Equal(e[half:], k.entry[half:])
	if k.hasEntry() && sharesHalf {
		return k.entry
	}
	return e
}

// update returns k with e as its key entry if e has a higher generation. It ignores the
// entries of other keys, which devices leave when they lose the race to create a stream.
func (k streamKey) update(e seal.KeyEntry) (streamKey, error) {
	if !e.Locks(k.key) {
		return k, nil
	}
	generation, err := e.Generation(k.key)
	if err == nil && (!k.hasEntry() || generation > k.generation) {
		k.entry = e
		k.generation = generation
	}
	return k, err
}

// Key returns a value for Options.Key, to be stored as a secret, such as in a keyring. The
// first 32 bytes are the stream key. The rest is the current key entry, which lets a device
// recreate the stream without knowing the passphrase.
func (s *Stream) Key() []byte {
	k, _ := s.snapshot()
	return append(k.key.Secret(), k.entry[:]...)
}

func parseKey(data []byte) (k streamKey, err error) {
	if len(data) >= seal.KeySize {
		k.key, data = seal.NewKey([seal.KeySize]byte(data)), data[seal.KeySize:]
	}
	if len(data) == 0 {
		return k, nil
	}

	if k.entry, err = seal.ParseKeyEntry(data); err == nil {
		k.generation, err = k.entry.Generation(k.key)
	}
	if err != nil {
		return streamKey{}, fmt.Errorf("%w: the key is truncated or corrupt", ErrWrongPassphrase)
	}
	return k, nil
}

// ChangePassphrase writes a key entry for a new passphrase. Other devices keep working, and
// need the new passphrase to open their state file once they have pulled. If two devices
// change it at the same time, one gets an error.
//
// The stream key does not change, and the old key entry remains in the stream, so a new
// device can still join with the old passphrase. If that has leaked, move to a new stream.
func (s *Stream) ChangePassphrase(ctx context.Context, passphrase string) error {
	if passphrase == "" {
		return errors.New("the passphrase is empty")
	}

	if err := s.writing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer s.writing.Release(1)

	_, record := s.snapshot()
	head, err := s.adoptAfter(ctx, record.Cursor)
	if err != nil {
		return err
	}

	k, _ := s.snapshot()
	entry := seal.NewKeyEntry(k.key, passphrase, seal.KDF(s.options.KDF), k.generation+1)
	if err := s.writeKeyEntry(ctx, entry, head.Stream); err != nil {
		return err
	}

	if _, err := s.adoptAfter(ctx, head); err != nil {
		return err
	}

	if k, _ = s.snapshot(); k.entry != entry {
		return errors.New("another device changed the passphrase at the same time: use its passphrase or try again")
	}

	s.options.Passphrase = passphrase
	return nil
}

// writeKeyEntry appends e, bypassing the queue.
func (s *Stream) writeKeyEntry(ctx context.Context, e seal.KeyEntry, id protocol.Identity) error {
	_, err := s.remote.append(ctx, protocol.Batch{Epoch: s.options.Epoch, Entries: protocol.NewEntries(e[:]), Stream: &id})
	return err
}

// adoptAfter adopts the key entries after a cursor and returns the cursor of the head.
func (s *Stream) adoptAfter(ctx context.Context, cursor Cursor) (Cursor, error) {
	for e, err := range s.remote.forKeyLookup().entries(ctx, cursor, noLimit, nil) {
		if err == nil && seal.IsKeyEntry(e.Data) {
			err = s.adopt(e)
		}
		if err != nil {
			return Cursor{}, err
		}
		cursor = e.Cursor
	}
	return cursor, nil
}

// adopt stores a key entry if it supersedes the current one.
func (s *Stream) adopt(e Entry) error {
	entry, err := seal.ParseKeyEntry(e.Data)
	if err != nil {
		return corruptEntry(e.Cursor.Seq, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	k, err := s.key.update(entry)
	if err != nil {
		return corruptEntry(e.Cursor.Seq, err)
	}
	return s.setKey(k)
}

// setKey makes k current. Once Open has returned, the caller must hold s.mu.
func (s *Stream) setKey(k streamKey) error {
	if r := s.storedRecord; r.KeyEntry != k.entry {
		r.KeyEntry = k.entry
		if err := s.save(r); err != nil {
			return err
		}
	}
	s.key = k
	return nil
}
