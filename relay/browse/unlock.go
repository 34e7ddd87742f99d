package browse

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/data/seal"
)

// Errors of encrypted streams.
var (
	ErrLocked          = errors.New("the stream is encrypted; unlock it to search")
	ErrNotEncrypted    = errors.New("the stream is not encrypted")
	ErrWrongPassphrase = errors.New("wrong passphrase")
)

// KeyHinter is a [Source] that remembers where key entries are, because its search for them
// fetches every later entry. The hints may be wrong.
type KeyHinter interface {
	// HintedKeyEntries iterates over the data at up to [seal.MaxLaterKeys] saved positions.
	HintedKeyEntries(ctx context.Context) iter.Seq[[]byte]

	// SaveKeyHint saves the position of a key entry that a passphrase has opened.
	SaveKeyHint(position uint64)
}

// Encrypted reports whether the stream starts with a key entry.
func (r *Reader) Encrypted(ctx context.Context) (bool, error) {
	if r.events {
		return false, nil
	}
	first, err := r.First(ctx)
	return first.State == StreamKey, err
}

// First returns a preview of the first entry, which shows whether the stream is encrypted.
func (r *Reader) First(ctx context.Context) (Record, error) { return r.recordAt(ctx, 1, true) }

// IsPlaintext reports whether the record is stored as text or CBOR. Other bytes may come from an
// app's own encryption.
func (r Record) IsPlaintext() bool { return r.State == Plain && r.document().syntax != syntaxBinary }

// Unlocked reports whether r decrypts.
func (r *Reader) Unlocked() bool { return r.key != nil }

// Key returns the stream's key, or nil unless r is unlocked.
func (r *Reader) Key() *seal.Key { return r.key }

// Unlock returns a new reader that decrypts the stream. It accepts the first passphrase and
// the latest changed ones, and writes nothing to the stream.
func (r *Reader) Unlock(ctx context.Context, passphrase string) (*Reader, error) {
	record, err := r.First(ctx)
	if err != nil {
		return nil, err
	}
	first, err := seal.ParseKeyEntry(record.Data)
	if err != nil {
		return nil, ErrNotEncrypted
	}

	key := unlockEntry(first, passphrase)
	if key == nil {
		key = r.unlockHinted(ctx, first, passphrase)
	}
	if key == nil {
		key, err = r.unlockLater(ctx, first, passphrase)
		if err != nil {
			return nil, err
		}
	}
	if _, err := first.Generation(key); err != nil {
		return nil, fmt.Errorf("the stream's key entry is invalid: %w", err)
	}

	unlocked := *r
	unlocked.key = key
	return &unlocked, nil
}

// unlockEntry returns the key in entry, or nil. The format takes a passphrase byte for byte, but
// an accent may be one character or two. So it tries the passphrase as given, and then in both forms.
func unlockEntry(entry seal.KeyEntry, passphrase string) *seal.Key {
	forms := []string{passphrase, norm.NFC.String(passphrase), norm.NFD.String(passphrase)}
	for i, form := range forms {
		if slices.Contains(forms[:i], form) {
			continue
		}
		if key := entry.Unlock(form); key != nil {
			return key
		}
	}
	return nil
}

// unlockHinted tries the passphrase on the key entries that the source remembers, and returns nil
// if it opens none.
func (r *Reader) unlockHinted(ctx context.Context, first seal.KeyEntry, passphrase string) *seal.Key {
	hinter, ok := r.source.(KeyHinter)
	if !ok {
		return nil
	}

	for data := range hinter.HintedKeyEntries(ctx) {
		entry, err := seal.ParseKeyEntry(data)
		if err != nil || !entry.SameKey(first) {
			continue
		}
		if key := unlockEntry(entry, passphrase); key != nil {
			return key
		}
	}
	return nil
}

// unlockLater tries the passphrase on the newest key entries that hold the same key as first.
func (r *Reader) unlockLater(ctx context.Context, first seal.KeyEntry, passphrase string) (*seal.Key, error) {
	tried := []seal.KeyEntry{first}
	for record, err := range r.Records(ctx, Query{After: 1, Backward: true, keyEntries: true}, nil) {
		if err != nil {
			return nil, err
		}
		entry, err := seal.ParseKeyEntry(record.Data)
		if err != nil || !entry.SameKey(first) || slices.Contains(tried, entry) {
			continue
		}

		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if key := unlockEntry(entry, passphrase); key != nil {
			if hinter, ok := r.source.(KeyHinter); ok {
				hinter.SaveKeyHint(record.Position)
			}
			return key, nil
		}

		tried = append(tried, entry)
		if len(tried) > seal.MaxLaterKeys {
			break
		}
	}
	return nil, ErrWrongPassphrase
}
