package foldersync

import (
	"context"

	"hearth/relay/client"
)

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
