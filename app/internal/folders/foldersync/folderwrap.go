package foldersync

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"hearth/relay/client"
)

// wrapSchedule says when a sync next looks for its entry. The zero value means now.
type wrapSchedule struct {
	chosen string // the public key of the last attempt
	next   time.Time

	announce time.Time // when a folder of format 1 next looks for any entry
}

// Wrap wraps the folder's key to the recovery file now, as the next sync would, so that a backup
// can include it. [Coverage] reports a failure.
func (f *Folder) Wrap(ctx context.Context) {
	if err := f.connect(ctx); err == nil {
		f.wrapIfDue(ctx)
	}
}

// wrapIfDue wraps the folder's key to the chosen public key while that is the relay's recipient.
// A failure only leaves the folder uncovered, which [Coverage] reports.
func (f *Folder) wrapIfDue(ctx context.Context) {
	chosen, _ := ChosenKey(f.options.Data)
	if chosen == "" || chosen == f.wrapping.chosen && time.Now().Before(f.wrapping.next) {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, wrapTimeout)
	defer cancel()

	recipient, err := relayRecipient(ctx, f.relay)
	if err == nil && recipient != chosen {
		err = errVeto
	}
	if err == nil {
		err = f.keyWrapper().wrap(ctx, f.Key(), chosen)
	}

	f.wrapping.chosen = chosen
	f.wrapping.next = nextSearch(err)
}

// announceIfDue tells the relay that a stream of format 1 is a folder, so that it can name the
// folder as not covered. The relay knows the others by their blobs. The log must have been read.
func (f *Folder) announceIfDue(ctx context.Context) {
	if f.db.format() != format1 || time.Now().Before(f.wrapping.announce) {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, wrapTimeout)
	defer cancel()

	err := f.keyWrapper().announce(ctx)
	f.wrapping.announce = nextSearch(err)
}

func (f *Folder) keyWrapper() keyWrapper {
	return keyWrapper{data: f.options.Data, state: f.stateDir, dir: f.options.Dir, stream: f.options.Stream, relay: f.relay}
}

// nextSearch returns when to look for the entry again after an attempt with this result.
func nextSearch(err error) time.Time {
	if isAny(err, errVeto, client.ErrUnavailable, client.ErrQuota, context.DeadlineExceeded) {
		return time.Now().Add(wrapRetry)
	}
	return time.Now().Add(wrapInterval)
}

var errUnconfirmed = errors.New("the directory is not empty, and anyone with write access can have created the folder; confirm its creator first")

// adoptWrapped completes a join with [Options.Wrapped], before anything is written to the folder.
func (f *Folder) adoptWrapped(ctx context.Context) error {
	s := f.options.Wrapped
	if s == nil {
		return nil
	}

	if _, err := s.key.try(ctx, f.relay); err != nil {
		return err
	}

	if f.options.Confirm == nil {
		entries, err := os.ReadDir(f.options.Dir)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() != markerName }) {
			return errUnconfirmed
		}
	}

	return saveKeys(f.stateDir, s.Stream, f.client, s.key.earlier)
}
