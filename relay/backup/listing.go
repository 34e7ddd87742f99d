package backup

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"hearth/internal/base/durable"
	"hearth/internal/bucket"
	"hearth/internal/data/diskspace"
	"hearth/relay/datafolder"
)

const (
	// databaseName is the database in the data folder. It may be a link to another disk.
	databaseName = datafolder.DatabaseFile

	// comparisonWait is the time after which a recheck no longer waits for its comparison.
	comparisonWait = 5 * time.Second
)

// Listing is the result of the last attempt to list the backups of the plan's destination.
type Listing struct {
	Listed   bool  // an attempt has succeeded
	Unlisted error // why the last attempt failed

	// Absent means that the folder's disk or share is not connected, and had its backups when it was last seen.
	Absent bool

	// These describe a folder, after resolving links.
	InsideData bool // it is a part of the data folder
	SameDisk   bool // it shares a disk with the database or the blobs
	InMemory   bool // a restart empties it, and it is not beside the data

	periods periods // of the marker
	newest  entry   // zero if there is no intact backup
	loss    Loss    // that the listing itself shows
	marker  *marker // nil once the folder has been found unusable
	shown   *marker // like marker, but it stays as long as Manager.kept
}

func listingOf(m marker) Listing {
	l := Listing{periods: m.periods, newest: m.lastOwn(), marker: &m, shown: &m}
	last := m.own().last()
	switch {
	case last.Damaged:
		l.loss = lostFile(last.Name)
	case m.damaged:
		l.loss = lostRecord
	}
	return l
}

// snapshot is what a destination holds.
type snapshot struct {
	Listing
	kept, others []Kept // oldest first
}

// list reads the destination of p. As with a marker, an error may come with a result.
func (mgr *Manager) list(ctx context.Context, p Plan) (snapshot, error) {
	return watch(ctx, &watchdog{mgr: mgr, plan: p}, func(ctx context.Context) (snapshot, error) {
		d, err := mgr.open(p)
		if err != nil {
			return snapshot{}, err
		}
		defer d.close()

		found, err := readSnapshot(ctx, d)
		return found, wrapNoVolume(p.Folder, err)
	})
}

// setSnapshot records what the plan's destination holds. mgr.mu must be held.
func (mgr *Manager) setSnapshot(found snapshot) {
	if mgr.newestComparison.backup != found.newest.Name {
		mgr.newestComparison = comparison{}
	}

	mgr.kept = found.kept
	mgr.others = found.others
	mgr.listing = found.Listing
	mgr.waitingSince = time.Time{}
	mgr.loadDamage()
	mgr.loadRequest()
	mgr.saveListing()
}

// setAvailable records a successful listing. mgr.mu must be held.
func (mgr *Manager) setAvailable(found snapshot) {
	before := mgr.listing
	mgr.setSnapshot(found)

	if mgr.failed != nil && mgr.failedUntilListed {
		mgr.clearFailure()
		mgr.notBefore = time.Time{}
	}
	if before.Absent || unavailable(before.Unlisted) {
		mgr.notBefore = time.Now().Add(planChangeDelay)
	}
	if before.Absent && mgr.plan.At == "" {
		mgr.returned = mgr.nearlyDue()
	}
}

// setForeign records the listing of a destination that another data folder owns. mgr.mu must be held.
func (mgr *Manager) setForeign(found snapshot, err error) {
	found.marker = nil
	mgr.setSnapshot(found)

	if !errors.Is(mgr.failed, bucket.ErrOtherCopy) {
		mgr.log.Warn("backup folder unavailable", "folder", mgr.plan.Folder, "error", err)
	}
	mgr.failed = err
	mgr.failedUntilListed = true
}

// setUnlisted records why the destination cannot be listed. The last list stays, but a cached list
// stands in only for an absent disk. mgr.mu must be held.
func (mgr *Manager) setUnlisted(err error) {
	if !mgr.plan.isAbsent(err) {
		mgr.listing.marker = nil
	}
	if mgr.listing.marker == nil && !mgr.listing.Listed {
		mgr.kept = nil
		mgr.others = nil
		mgr.listing.shown = nil
	}

	mgr.listing.Unlisted = err
	mgr.listing.Absent = mgr.listing.marker != nil && len(mgr.kept) > 0
	mgr.returned = false
	mgr.saveListing()
}

func readSnapshot(ctx context.Context, d destination) (found snapshot, err error) {
	m, err := d.readMarker(ctx)
	found.kept, found.others = m.split()
	found.Listing = listingOf(m)
	found.Listed = true

	f, isFolder := d.(folder)
	if !isFolder || f.maker.Dir == "" {
		return found, err
	}

	path, resolveErr := durable.EvalSymlinks(f.path)
	if resolveErr != nil { // the default folder does not exist before its first backup
		found.InsideData = f.inDataFolder
		return found, err
	}

	found.InsideData = contains(f.maker.Dir, path)
	found.SameDisk = diskspace.SameDisk(filepath.Join(f.maker.Dir, databaseName), path) ||
		diskspace.SameDisk(filepath.Join(f.maker.Dir, datafolder.BlobsDir), path)
	found.InMemory = !found.SameDisk && diskspace.InMemory(path)
	return found, err
}

// contains reports whether a path without links is the folder dir or below it.
func contains(dir, path string) bool {
	outer, err := os.Stat(dir)
	if err != nil {
		return false
	}

	for path, _ = filepath.Abs(path); ; path = filepath.Dir(path) {
		if info, err := os.Stat(path); err == nil && os.SameFile(info, outer) {
			return true
		}
		if path == filepath.Dir(path) {
			return false
		}
	}
}

// Recheck lists the backups again, unless that is in progress, and checks the file and the blobs of the newest.
// The channel is closed at the end, or earlier if the blobs take long; see [State.Comparing].
// A failure shows only in [Listing], because no backup has failed.
func (mgr *Manager) Recheck(ctx context.Context) <-chan struct{} {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if mgr.rechecked != nil {
		return mgr.rechecked
	}

	done := make(chan struct{})
	mgr.rechecked = done
	go func() {
		defer close(done)
		timeout := time.After(comparisonWait)
		mgr.refresh(ctx)

		select {
		case <-mgr.startComparison(ctx):
		case <-timeout:
		}

		mgr.mu.Lock()
		mgr.rechecked = nil
		mgr.mu.Unlock()
		mgr.reschedule()
	}()
	return done
}

// startComparison runs compareNewest, unless that is in progress. The channel is closed at the end.
func (mgr *Manager) startComparison(ctx context.Context) <-chan struct{} {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if mgr.comparing != nil {
		return mgr.comparing
	}

	done := make(chan struct{})
	mgr.comparing = done
	go func() {
		defer close(done)
		mgr.compareNewest(ctx)

		mgr.mu.Lock()
		mgr.comparing = nil
		mgr.mu.Unlock()
		mgr.changed()
	}()
	return done
}
