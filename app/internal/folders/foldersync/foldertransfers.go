package foldersync

import (
	"context"
	"slices"
	"time"
)

// isBusy reports whether paths wait in the backlog or for transfers.
func (f *Folder) isBusy() bool { return len(f.transfers.jobs) > 0 || len(f.queue.backlog) > 0 }

// hasBacklog reports whether a round could merge a waiting path now.
func (f *Folder) hasBacklog() bool {
	return slices.ContainsFunc(f.queue.backlog, func(name string) bool { return f.transfers.hasRoom(f.queue.waiting[name].size) })
}

func (f *Folder) isMetered() bool { return f.options.Metered != nil && f.options.Metered() }

// transferMustWait reports whether the connection has become metered during the transfer of a large file.
func (f *Folder) transferMustWait() bool { return f.transfers.runsAbove(waitSize) && f.isMetered() }

// nextProgress returns a channel that receives when a report is due, or nil if no transfer runs.
func (f *Folder) nextProgress() <-chan time.Time {
	if len(f.transfers.active) == 0 {
		return nil
	}
	return time.After(progressInterval)
}

// awaitTransfer reports the progress until a transfer ends, or has to.
func (f *Folder) awaitTransfer(ctx context.Context) error {
	for !f.transferMustWait() {
		select {
		case <-f.transfers.ended:
			return ctx.Err()
		case <-f.transfers.vacancy():
			return ctx.Err()
		case <-f.nextProgress():
			f.progress.report(Syncing)
		}
	}
	return nil
}

// stopTransfers ends all transfers, and forgets what waits. Partial downloads stay.
func (f *Folder) stopTransfers() {
	for _, j := range f.transfers.remove(func(*job) bool { return true }) {
		f.temps.release(j.staged)
	}

	if len(f.queue.waiting) > 0 {
		f.queue.clearWaiting()
		f.forgetWork()
	}
}

// forgetWork makes the next pass find again what this one has not merged.
func (f *Folder) forgetWork() {
	f.queue.rescanAll()
	f.removals.parked = parkedDeletions{}
	if len(f.damagedBlobs) > 0 {
		f.repaired = time.Time{}
	}
}
