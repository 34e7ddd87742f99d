package foldersync

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"zombiezen.com/go/sqlite"

	"hearth/internal/base/cause"
)

var errSplit = cause.New("this computer's index of the folder was emptied, so its files can differ from those of the other computers",
	`with its passphrase or the recovery file at hand, remove the folder in the window or with "hearth sync --forget DIR", then join it again`)

// ErrIndexDamaged is a cause of [ErrState].
var ErrIndexDamaged = errors.New("this computer's index of the folder is damaged")

// indexError wraps an error of the index's database in [ErrState].
func indexError(err error) error {
	if sqlite.ErrCode(err) == sqlite.ResultIOErrSHMMap {
		return fmt.Errorf("%w in the data folder: %w", ErrState, cause.ErrNoMmap)
	}

	code := sqlite.ErrCode(err).ToPrimary()
	if code == sqlite.ResultCorrupt || code == sqlite.ResultNotADB {
		return fmt.Errorf("%w: %w: %w", ErrState, ErrIndexDamaged, err)
	}
	return fmt.Errorf("%w: %w", ErrState, err)
}

// checkHead returns [ErrIndexDamaged] unless the head of a path, if any, is one of its versions. It
// hashes the stored bytes, because another release may encode the same record differently.
func (x *index) checkHead(name string) error {
	var head []byte
	err := x.query("SELECT head FROM files WHERE path = ?", func(s *sqlite.Stmt) error { head = columnBytes(s, 0); return nil }, name)
	if err != nil || len(head) == 0 {
		return err
	}

	found, err := x.hasVersionID(name, sha256.Sum256(head))
	if err != nil || found {
		return err
	}
	return fmt.Errorf("%w: %w: the record of %q does not match its hash", ErrState, ErrIndexDamaged, name)
}

// checkPlaces returns [ErrIndexDamaged] if one of the chunks has no place although a live blob
// holds it. Neither a restore nor a clean-up leads to that state. Unless chunks is empty, it reads
// all announcements.
func (x *index) checkPlaces(chunks map[hash]bool) error {
	if len(chunks) == 0 {
		return nil
	}

	return x.query("SELECT announcement FROM blobs WHERE NOT retired", func(s *sqlite.Stmt) error {
		var a announcement
		if err := readColumn(s, 0, &a); err != nil {
			return err
		}

		for _, p := range a.Pieces {
			if !chunks[p.Hash] {
				continue
			}

			places, err := x.places(p.Hash)
			if err != nil {
				return err
			}
			if len(places) == 0 {
				return fmt.Errorf("%w: it lacks a chunk of blob %s", ErrIndexDamaged, a.ID)
			}
		}
		return nil
	})
}

// isLost reports whether a database in a state directory is missing or has been emptied. SQLite
// would take a file of up to one byte for a new database.
func isLost(state, name string) bool {
	info, err := os.Stat(filepath.Join(state, name))
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return info.Size() <= 1
}

// skippedEntries counts the entries between the key entry and the start of an index in format 1.
// An intact index skips only foreign entries and further key entries.
func (x *index) skippedEntries() (uint64, error) {
	if x.format() != format1 {
		return 0, nil
	}

	const firstItem = 2 // the position after the key entry
	first, err := x.queryCursor("SELECT cursor FROM entries ORDER BY seq LIMIT 1")
	return max(first.Seq, firstItem) - firstItem, err
}
