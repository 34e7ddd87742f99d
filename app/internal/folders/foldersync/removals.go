package foldersync

import "time"

const (
	// massRemovals is the number of removed files from which the whole folder may be being deleted.
	massRemovals = 5

	// maxRemovalWait limits the delay of a deletion, because a program may never stop removing files.
	maxRemovalWait = time.Minute
)

// removals delays the deletions of a running sync while many files are being removed.
//
// A program that deletes the whole folder removes one file after the other, and can stall for seconds.
// The sync stops once the marker is gone, so the other computers keep the files whose deletions
// still wait. The wait ends only once the latest removals are known, from the watcher or a full scan.
type removals struct {
	pause time.Duration // without a removal, which ends a series; 0 if no deletion waits

	count     int       // of the files in the current series
	last      time.Time // when a round found the last of them
	waitStart time.Time
	waiting   map[string]bool // the paths whose deletions wait
	parked    parkedDeletions // describes those paths

	// released holds the sync times of the deletions whose wait this round ends, by path. They date from
	// the start of the wait, so that the history shows one change, and one undo brings all files back.
	released map[string]int64
}

// review decides whether the deletions of a round wait. bases are the bases of the removed paths,
// including the paths that already wait. All removals before the time seen have been found.
func (r *removals) review(bases []record, seen time.Time) {
	now := time.Now()
	if !r.isWaiting() {
		r.waitStart = now
	}
	if !r.isWaiting() && now.Sub(r.last) > r.pause {
		r.count = 0
	}

	removed := make(map[string]bool)
	for _, base := range bases {
		removed[base.Path] = true
		if base.Kind == kindFile && !r.waiting[base.Path] {
			r.count++
			r.last = now
		}
	}

	r.waiting = nil
	r.released = nil
	switch {
	case r.count < massRemovals:
	case seen.Before(r.deadline()):
		r.waiting = removed
	default:
		r.released = make(map[string]int64)
		for _, base := range bases {
			r.released[base.Path] = max(r.waitStart.Unix(), min(base.Synced, now.Unix()))
		}
	}
}

func (r *removals) isWaiting() bool { return len(r.waiting) > 0 }

// deadline returns the time from which the wait can end.
func (r *removals) deadline() time.Time {
	return r.waitStart.Add(min(r.last.Sub(r.waitStart)+r.pause, maxRemovalWait))
}

// check fails if the deletion of a path waits. If the round leaves deletions parked, their directories wait too.
func (r *removals) check(name string, leavesParked bool) error {
	if r.waiting[name] || leavesParked && r.parked.isBelow(name) {
		return failFile(name, errRemoving)
	}
	return nil
}
