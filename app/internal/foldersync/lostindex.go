package foldersync

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"hearth/relay/client"
)

// errSplit contains its cure, because a saved problem has no hint.
var errSplit = errors.New("this computer's index of the folder was emptied, so its files can differ from those of the other computers. " +
	`Remove the folder in the window or with "hearth sync --forget DIR", then join it again; this deletes no files`)

// isLost reports whether a database in a state directory is missing or has been emptied. SQLite
// would take a file of up to one byte for a new database.
func isLost(state, name string) bool {
	info, err := os.Stat(filepath.Join(state, name))
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return info.Size() <= 1
}

// checkIndex makes sure, once after Open, that the index skips no entry of the log.
func (f *Folder) checkIndex(ctx context.Context) error {
	if f.indexChecked {
		return nil
	}

	// An index that has lost its WAL is behind the client.
	cursor, err := f.db.cursor()
	if err == nil {
		err = f.client.Resume(cursor)
	}
	if err == nil {
		err = f.checkSplit(ctx)
	}
	if err != nil && !isDataLoss(err) { // after a data loss, the next pass reads the whole log again
		return err
	}

	f.indexChecked = true
	return nil
}

// checkSplit returns [errSplit] if the index lacks the start of the log. Releases up to 0.6
// continued an emptied index at the client's cursor, and in format 1.
func (f *Folder) checkSplit(ctx context.Context) error {
	skipped, err := f.db.skippedEntries()
	if err != nil || skipped == 0 {
		return err
	}

	for e, err := range f.client.Read(ctx, client.Cursor{}, int(skipped)+1) {
		if err != nil {
			return err
		}
		if !e.Foreign {
			return errSplit
		}
	}
	return nil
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
