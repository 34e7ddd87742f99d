package foldersync

import (
	"context"
	"errors"
	"maps"
	"time"

	"hearth/relay/client"
)

// maxRounds ends a pass while files keep changing. A conflict takes about four rounds.
const maxRounds = 12

// pass is one sync of a folder. It repeats rounds until one finds nothing to do.
type pass struct {
	*Folder
	watch     func(dir string) // receives each scanned directory
	fetcher   *fetcher
	dirty     map[string]bool  // paths that the next round scans
	invalid   map[string]error // problems with entries
	uploadErr error            // uploads are paused, but downloads continue
}

// Sync scans the folder and exchanges all changes with the relay. Files that cannot be
// synced are listed in [Status.Problems] and cause no error.
func (f *Folder) Sync(ctx context.Context) (Status, error) {
	err := f.sync(ctx, everything(), func(string) {})
	return f.status, err
}

// everything returns the dirty set for a full scan.
func everything() map[string]bool { return map[string]bool{".": true} }

// sync runs a pass that looks for local changes within the dirty paths.
func (f *Folder) sync(ctx context.Context, dirty map[string]bool, watch func(dir string)) error {
	f.status.Sent = 0
	f.status.Received = 0
	f.status.Err = nil
	if err := f.marker.check(f.options.Dir); err != nil {
		return err
	}

	if err := f.connect(ctx); err != nil {
		return err
	}

	p := &pass{Folder: f, watch: watch, fetcher: newFetcher(f.index, f.stream), dirty: dirty, invalid: make(map[string]error)}
	for i := range maxRounds {
		again, err := p.runRound(ctx)
		if isDataLoss(err) && i < maxRounds-1 { // a pass that ends with a reset has not synced
			err = p.resetStream(ctx)
			again = true
		}
		if err != nil {
			return err
		}
		if !again {
			break
		}
	}

	if p.uploadErr != nil {
		return p.uploadErr
	}

	maps.Copy(f.problems, p.invalid)
	return f.reportIdle()
}

// flushQueue sends the client's queue. A refusal, such as of a full relay or for a read-only
// access key, pauses uploads for the rest of the pass.
func (p *pass) flushQueue(ctx context.Context) error {
	if p.uploadErr != nil {
		return nil //nolint:nilerr // the pass returns it after the downloads
	}
	err := p.stream.Flush(ctx)
	if !errors.Is(err, client.ErrUnavailable) && !isDataLoss(err) {
		p.uploadErr = err
		return nil
	}
	return err
}

// resetStream starts over after the relay was restored or wiped. The index is reset last,
// so that its cursor detects the loss again after a crash.
func (p *pass) resetStream(ctx context.Context) error {
	err := p.stream.Reset(ctx)
	p.status.Recovered = time.Now()
	p.report(Syncing)
	if err != nil {
		return err
	}
	p.crashPoint()
	p.dirty = everything()
	return p.index.forgetStream()
}
