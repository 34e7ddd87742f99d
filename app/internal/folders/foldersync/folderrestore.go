package foldersync

import (
	"context"
	"fmt"
	"hash/fnv"
	"io/fs"
	"time"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/wake"
)

// A backup that is put back into the folder's own directory looks like edits and deletions, which
// would revert all computers. Only the marker's date tells: each change advances it, and a restore
// sets it back. The marker's content cannot hold a counter instead, because a repository in the
// folder would see each sync as an edit.

const (
	// quietTime is how long no file may change before a restore, or a series of [removals], counts as finished.
	quietTime = 10 * time.Second

	// maxRestoreWait limits the wait for that, because a program may never stop writing to the folder.
	maxRestoreWait = time.Hour

	// restoreStep is the growth in bytes per quietTime from which an ignored file may be part of a restore.
	restoreStep = 1 << 20
)

const waitNotice = "an older backup was put back into the folder. Let the restore finish: " +
	"the sync continues once no file has changed for ten seconds, or else in an hour"

// noteBatch dates the marker before the index records a change, so that each earlier backup has an older marker.
func (f *Folder) noteBatch() error {
	if err := f.checkDirectory(); err != nil { // or the new date would hide a restore
		return err
	}
	return f.dateMarker()
}

// dateMarker sets the marker's date to now, and records the fingerprint.
func (f *Folder) dateMarker() error {
	if !f.fingerprint.hasStableDates() {
		return nil
	}

	t, err := openTree(f.options.Dir, 0, nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	if chtimes(t.root, markerName, time.Time{}, time.Now()) != nil {
		return nil // a read-only folder can still send its files
	}

	current, err := fingerprintOf(t.root) // as the disk has rounded the date
	if err != nil {
		return err
	}
	_ = t.syncFile(markerName) // if a crash undoes the date, the folder only joins again

	if f.isStateReplaced() {
		return ErrStateReplaced
	}
	if err := readRemembered(f.stateDir).record(f.options.Dir, current); err != nil {
		return fmt.Errorf("%w: %w", ErrState, err)
	}
	f.fingerprint = current
	f.isDateShared = time.Unix(0, current.dated).Unix() == time.Unix(0, f.restingDate).Unix()
	return nil
}

// nextDate returns a channel that receives when the marker is due for a date in a second of its
// own, or nil if it has one. rsync and [fingerprint.isRestored] compare whole seconds, so they would miss the marker of
// a backup that was made between two passes within one second. A date in the future would hide edits from isEditOfBackup.
func (f *Folder) nextDate() <-chan time.Time {
	if !f.isDateShared {
		return nil
	}

	end := time.Unix(0, f.fingerprint.dated).Truncate(time.Second).Add(time.Second)
	return time.After(min(time.Until(end), time.Second))
}

// settleDate waits for the date that nextDate announces, and sets it.
func (f *Folder) settleDate() {
	if due := f.nextDate(); due != nil && !f.options.closeAtOnce {
		<-due
		_ = f.noteBatch() // the next pass reports a folder that is missing or replaced
	}
}

// adoptRestore makes the folder join again after a restore in place. backup is the date of the restored marker.
func (f *Folder) adoptRestore(ctx context.Context, backup time.Time) error {
	if err := f.awaitRestore(ctx); err != nil {
		return err
	}
	return f.adoptCopy(ctx, backup)
}

// awaitRestore returns when a restore in place seems to have finished. The files that it writes
// after the folder has joined again would count as edits.
func (f *Folder) awaitRestore(ctx context.Context) error {
	f.stopTransfers()
	f.options.OnCopy(waitNotice)
	if f.queue.running {
		f.progress.restart()
		f.progress.report(Syncing)
	}

	var last uint64
	for start := time.Now(); time.Since(start) < maxRestoreWait; {
		current, err := digestStamps(ctx, f.options.Dir, f.stateDir, start)
		if err != nil || current == last {
			return err
		}
		last = current
		wake.Sleep(ctx, f.options.quietTime)
	}
	return nil
}

// digestStamps summarizes the names and stamps within dir. Unlike a scan or the watcher, it also
// covers ignored files, since a restore can spend minutes there.
//
// A restore leaves old dates, but a log or a cache has a date after start. Such an ignored file counts
// only by its size in restoreSteps, because the restore may still be copying it.
func digestStamps(ctx context.Context, dir, state string, start time.Time) (uint64, error) {
	t, err := openTree(dir, MaxFileSizeLimit, nil)
	if err != nil {
		return 0, err
	}
	defer t.root.Close()

	var rules ignoreRules
	_, unusable := rules.load(t, state) // the restore may be writing an ignore file
	isIgnored := func(name string, isDir bool) bool {
		return unusable == nil && rules.match(norm.NFC.String(name), isDir)
	}

	digest := fnv.New64a()
	err = fs.WalkDir(t.root.FS(), ".", func(name string, entry fs.DirEntry, unreadable error) error {
		if unreadable != nil {
			return ctx.Err()
		}
		info, gone := entry.Info()
		if gone != nil {
			return ctx.Err()
		}
		if info.IsDir() && fileSystemID(info) != t.rootFileSystem {
			return fs.SkipDir
		}

		isRestored := !info.IsDir() && info.ModTime().Before(start)
		switch {
		case isRestored || !isIgnored(name, info.IsDir()):
			fmt.Fprintln(digest, name, stampOf(info))
		case !info.IsDir() && info.Size() >= restoreStep:
			fmt.Fprintln(digest, name, info.Size()/restoreStep)
		}
		return ctx.Err()
	})
	return digest.Sum64(), err
}
