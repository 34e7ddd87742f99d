package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

// join returns the key of the stream on the relay and the cursor of its first key entry.
func (s *Stream) join(ctx context.Context, known streamKey, create, exclusive bool) (streamKey, Cursor, error) {
	var first seal.KeyEntry
	var cursor Cursor
	err := ErrNotFound
	if !create || !exclusive {
		first, cursor, err = s.firstKeyEntry(ctx)
	}
	if errors.Is(err, ErrNotFound) && create {
		if !known.hasEntry() {
			if s.options.Passphrase == "" {
				return streamKey{}, Cursor{}, fmt.Errorf("%w: creating it requires a passphrase", ErrNotFound)
			}
			known.key = seal.GenerateKey()
			known.entry = seal.NewKeyEntry(known.key, s.options.Passphrase, seal.KDF(s.options.KDF), 0)
		}
		// Another device may create the stream at the same time. The first entry decides.
		if err = s.create(ctx, known); err == nil || errors.Is(err, ErrOutOfPlace) && !exclusive {
			first, cursor, err = s.firstKeyEntry(ctx)
		}
	}
	if err != nil {
		return streamKey{}, Cursor{}, err
	}
	k, err := s.unlock(ctx, known, first, cursor)
	return k, cursor, err
}

// create writes the key entry and the initial items. The items land only in a new stream,
// because no reader of another one could open them.
func (s *Stream) create(ctx context.Context, k streamKey) error {
	_, record := s.snapshot()
	sealer := s.sealer(k, record)
	sealer.Epoch = s.options.Epoch
	b := protocol.Batch{Epoch: sealer.Epoch, Entries: protocol.NewEntries(k.entry[:])}
	for _, item := range s.options.Initial {
		b.Entries = b.Entries.Add(sealer.Seal(item))
	}
	if len(s.options.Initial) > 0 || s.options.Exclusive {
		b.First = new(uint64(1))
	}

	_, err := s.remote.append(ctx, b)
	if e, ok := errors.AsType[*refusalError](err); ok && s.options.Exclusive && e.status == http.StatusConflict {
		e.kind = ErrOutOfPlace // also for a stream of another kind or epoch
	}
	return err
}

func (s *Stream) firstKeyEntry(ctx context.Context) (first seal.KeyEntry, cursor Cursor, err error) {
	var e Entry
	for e, err = range s.remote.entries(ctx, Cursor{}, 1, nil) {
		if err != nil {
			return first, cursor, err
		}
	}
	if first, err = seal.ParseKeyEntry(e.Data); err != nil {
		return first, cursor, fmt.Errorf("%w; another kind of app may use the stream %q", corruptEntry(1, err), s.options.Stream)
	}
	return first, e.Cursor, nil
}

// unlock returns the key in entry. It tries the known key, then the passphrase, and then the
// passphrase on the newer key entries after the cursor.
func (s *Stream) unlock(ctx context.Context, known streamKey, entry seal.KeyEntry, after Cursor) (streamKey, error) {
	if known.key != nil && entry.Locks(known.key) {
		return newest(known.key, entry, known.entry)
	}
	if s.options.Passphrase == "" {
		return streamKey{}, ErrWrongPassphrase
	}
	if key := entry.Unlock(s.options.Passphrase); key != nil {
		return newest(key, entry)
	}
	if s.options.FixedPassphrase {
		return streamKey{}, ErrWrongPassphrase
	}
	var later []seal.KeyEntry
	for e, err := range s.remote.forKeyLookup().entries(ctx, after, noLimit, nil) {
		if err != nil {
			return streamKey{}, err
		}
		switch next, err := seal.ParseKeyEntry(e.Data); {
		case err != nil, !next.SameKey(entry): // Pull reports invalid entries
		case next == entry:
			later = nil // entry supersedes them
		default:
			later = append(later[max(0, len(later)+1-seal.MaxLaterKeys):], next)
		}
	}
	for _, e := range slices.Backward(later) {
		if ctx.Err() != nil {
			return streamKey{}, ctx.Err()
		}
		if key := e.Unlock(s.options.Passphrase); key != nil {
			return newest(key, slices.Insert(later, 0, entry)...)
		}
	}
	return streamKey{}, ErrWrongPassphrase
}

// newest authenticates the entries of key and selects the first of the highest generation.
func newest(key *seal.Key, entries ...seal.KeyEntry) (k streamKey, err error) {
	k.key = key
	for _, e := range entries {
		if k, err = k.update(e); err != nil {
			return streamKey{}, fmt.Errorf("%w: key entry: %w", ErrCorrupt, err)
		}
	}
	return k, nil
}
