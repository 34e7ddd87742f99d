package foldersync

import (
	"context"
	"errors"
	"time"

	"hearth/relay/client"
)

// repairInterval is the time between two comparisons of the log with the relay's blobs.
const repairInterval = 24 * time.Hour

// repair finds what the relay has lost. It sends lost purges again, and adds the files with
// lost content to the round's work.
func (r *round) repair(ctx context.Context) error {
	if r.index.format() == format1 || r.checked || time.Since(r.repaired) < repairInterval {
		return nil
	}
	r.checked = true

	// Any other refusal, such as for a read-only access key, is reported by the first upload.
	if err := r.stream.EnableBlobs(ctx); errors.Is(err, client.ErrUnavailable) {
		return err
	}

	purges, err := r.index.purges("NOT logged")
	if err != nil {
		return err
	}
	if r.uploads.paused == nil {
		r.uploads.entries.addPurges(purges)
	}

	if _, err := r.listBlobs(ctx); err != nil || len(r.damaged) == 0 {
		return err
	}

	if err := r.pull(ctx); err != nil { // a clean-up may have retired them
		return err
	}

	missing := make(map[hash]bool)
	for id := range r.damaged {
		a, _, err := r.index.blob(id)
		if err != nil {
			return err
		}
		for _, p := range a.Pieces {
			if missing[p.Hash], err = r.uploads.lacks(chunk{Hash: p.Hash}); err != nil {
				return err
			}
		}
	}

	paths, err := r.index.filesNeeding(missing)
	for _, name := range paths {
		r.queue.work[name] = task{}
	}
	return err
}
