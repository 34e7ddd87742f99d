package foldersync

import (
	"context"
	"errors"
	"maps"
	"path"
	"time"

	"hearth/app/internal/folders/folderwatch"
	"hearth/internal/base/wake"
)

const (
	minBackoff = 250 * time.Millisecond
	maxBackoff = 10 * time.Second

	// retryInterval is the time between two passes that retry problems, and check the marker.
	retryInterval = time.Minute

	// During a backlog, scans and the search for mass changes each take at most 1/scanShare of the time.
	scanShare = 5
)

// Sync scans the folder and exchanges all changes with the relay. Files that cannot be
// synced are listed in [Status.Problems] and cause no error.
func (f *Folder) Sync(ctx context.Context) (Status, error) {
	f.queue.clearPostponed()
	f.replayed.time = time.Time{}
	err := f.sync(ctx, everything(), func(string) {})
	if err != nil {
		f.stopTransfers()
	}
	return f.status, err
}

// sync runs a pass that looks for local changes within the dirty paths.
func (f *Folder) sync(ctx context.Context, dirty map[string]bool, watch func(dir string)) error {
	defer func() { f.restingDate = f.fingerprint.dated }()

	if !f.isBusy() && !f.removals.isWaiting() {
		f.status.Sent = 0
		f.status.Received = 0
	}
	f.status.Err = nil
	for name := range dirty {
		f.queue.rescan(name)
	}

	if err := f.checkMarker(); err != nil {
		return err
	}

	if err := f.relocate(ctx); err != nil {
		return err
	}

	if err := f.connect(ctx); err != nil {
		f.keepNewRules()
		return err
	}

	f.wrapIfDue(ctx) // before a first upload, which can take days

	p := newPass(f, watch)
	if err := p.run(ctx); err != nil {
		f.forgetWork()
		if errors.Is(err, errReplaced) {
			return f.sync(ctx, nil, watch)
		}
		f.keepNewRules()
		return err
	}

	if f.status.Sent > 0 || f.status.Received > 0 {
		f.queue.noteChange()
	}

	f.wrapIfDue(ctx) // after a reset
	f.announceIfDue(ctx)
	f.reportRepeatedMove(ctx)
	return p.finish()
}

// Run syncs the folder whenever it or the stream changes. It retries failures and reports
// them in [Status.Err]. It returns when ctx is canceled or an error needs the user, such as
// [ErrMissing] or a wrong passphrase.
func (f *Folder) Run(ctx context.Context) error {
	w := folderwatch.New(f.options.Dir, pathToScan)
	defer w.Close()

	f.queue.setRunning(true)
	f.transfers.outagePatience = outagePatience
	f.removals = removals{pause: f.options.quietTime}
	defer func() {
		f.poll.stop()
		f.stopTransfers()
		f.queue.setRunning(false)
		f.transfers.outagePatience = 0
		f.removals = removals{}
		f.progress.noteWaitingDeletions(0)
		f.skipped = nil
	}()

	retry := time.NewTicker(retryInterval)
	defer retry.Stop()

	dirty := everything()
	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	for {
		f.queue.setUnwatched(w.Partial())
		err := f.sync(ctx, dirty, w.Add)
		if err == nil {
			f.cacheLibraries(ctx, w.Trusted())
			dirty, err = f.wait(ctx, w, retry.C)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil && f.isBusy(): // the transfer that has failed may fail again
			continue
		case err == nil:
			backoff.Reset()
			continue
		case isPermanent(err):
			return err
		}

		f.poll.stop()
		f.status.Err = err
		f.progress.report(Retrying)
		transferEnded := wake.Wait(ctx, f.transfers.ended, backoff.Next())
		if ctx.Err() != nil {
			return ctx.Err()
		}

		dirty = everything()
		if transferEnded { // downloads continue while uploads are refused
			dirty = nil
		}
	}
}

// pathToScan returns the path to scan after name has changed, if any.
func pathToScan(name string) (string, bool) {
	return name, name == markerName || !isReserved(path.Base(name))
}

// expandMarker replaces the marker among the watcher's paths by the whole folder. It drops the
// marker if only the sync itself has dated it.
func (f *Folder) expandMarker(dirty map[string]bool) map[string]bool {
	if !dirty[markerName] {
		return dirty
	}

	if current, err := readFingerprint(f.options.Dir); err != nil || current != f.fingerprint {
		return everything()
	}
	delete(dirty, markerName)
	return dirty
}

// wait blocks until a pass is due, and returns the paths to scan.
func (f *Folder) wait(ctx context.Context, w *folderwatch.Watcher, retry <-chan time.Time) (map[string]bool, error) {
	q := f.queue
	nextScan := q.scanned.Add(w.ScanDelay(q.scanTime, q.idleTime()))
	if time.Now().After(nextScan) {
		return everything(), nil
	}

	var released <-chan time.Time
	if f.removals.isWaiting() {
		remaining := time.Until(f.removals.deadline())
		if remaining <= 0 {
			return f.flushChanges(w), nil
		}
		released = time.After(remaining)
	}

	if f.hasBacklog() {
		return f.changesSoFar(w), nil
	}

	cursor, err := acknowledge(f.db, f.client)
	if err != nil {
		return nil, err
	}
	f.poll = f.poll.renew(ctx, f.client, cursor)

	var settled <-chan time.Time
	if len(q.growing) > 0 {
		settled = time.After(timestampTick / 6)
	}

	// Closing a file raises no event, and virus scanners open new files for a moment.
	var closed <-chan time.Time
	open := make(map[string]bool)
	for name, err := range q.problems {
		if isAny(err, errOpen, errWriting) {
			open[name] = true
			closed = time.After(minRetry)
		}
	}

	var requests <-chan time.Time
	if w.Partial() {
		requests = time.Tick(scanRequestPoll)
	}

	progress := f.nextProgress()
	redate := f.nextDate()
	for {
		select {
		case <-redate:
			if f.noteBatch() != nil {
				return everything(), nil //nolint:nilerr // the pass handles a folder that is missing or replaced
			}
		case <-requests:
			if takeScanRequest(f.stateDir) {
				return everything(), nil
			}
		case <-closed:
			return open, nil
		case <-retry:
			return q.retries(), nil
		case <-time.After(time.Until(nextScan)):
			return everything(), nil
		case <-released:
			return f.flushChanges(w), nil
		case changed := <-w.Changes():
			dirty := f.expandMarker(changed)
			if len(dirty) == 0 {
				continue
			}
			maps.Copy(dirty, q.takeGrowing())
			return dirty, nil
		case <-settled:
			return q.takeGrowing(), nil
		case <-f.transfers.ended:
			return q.takeGrowing(), nil
		case <-f.transfers.vacancy():
			return q.takeGrowing(), nil
		case <-f.poll.done:
			return q.takeGrowing(), f.poll.err
		case <-progress:
			progress = f.nextProgress()
			f.progress.report(Syncing)
			if f.transferMustWait() {
				return nil, nil //nolint:nilnil // no path is dirty
			}
		}
	}
}

// flushChanges returns the paths to scan, so that the next round finds all removals until now.
func (f *Folder) flushChanges(w *folderwatch.Watcher) map[string]bool {
	f.queue.noteFlush(time.Now())
	dirty := f.expandMarker(w.Flush())
	maps.Copy(dirty, f.queue.takeGrowing())
	return dirty
}

// changesSoFar returns the paths to scan between the rounds of a backlog.
func (f *Folder) changesSoFar(w *folderwatch.Watcher) map[string]bool {
	dirty := f.queue.takeGrowing()
	if time.Since(f.queue.scanned) < scanShare*f.queue.scanTime {
		return dirty
	}

	select {
	case changed := <-w.Changes():
		maps.Copy(dirty, f.expandMarker(changed))
	default:
	}
	return dirty
}
