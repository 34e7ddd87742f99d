package backup

import (
	"context"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/relay/backup/recovery"
)

const (
	// startupDelay postpones backups after startup, while clients reconnect and shares
	// are mounted. A requested backup does not wait for it.
	startupDelay = 2 * time.Minute

	// retryDelay is the wait after a failed backup or a missing share.
	retryDelay = 10 * time.Minute

	// planChangeDelay postpones scheduled backups after a plan change or the return of a disk,
	// because the user may start one manually.
	planChangeDelay = 10 * time.Second

	// prepareTimeout limits access to a newly selected folder. A sleeping disk needs most
	// of it to spin up.
	prepareTimeout = 10 * time.Second

	// clockCheckInterval is how often Run rereads the wall clock. Timers do not account
	// for clock changes or suspend.
	clockCheckInterval = time.Minute

	// stopTimeout is how long shutdown waits for a canceled backup. Only a hung share
	// takes longer.
	stopTimeout = time.Second
)

// Run performs scheduled backups until ctx is done. Any number of missed backups results
// in a single one.
func (mgr *Manager) Run(ctx context.Context) {
	earliest := time.Now().Add(startupDelay)
	if testhook.LateBackups != "" {
		earliest = earliest.Add(time.Hour)
	}

	if !runDetached(ctx, func() { mgr.refresh(ctx) }) {
		return
	}
	mgr.changed()

	defer mgr.retrySaveFailure()
	for {
		mgr.retrySaveFailure()
		wait := min(mgr.schedule(earliest), clockCheckInterval)
		switch {
		case wait == 0:
			if !runDetached(ctx, func() { mgr.backUpIfDue(ctx, earliest) }) {
				return
			}
		case wait > 0 && mgr.needsLook(earliest.Add(clockCheckInterval)):
			if !runDetached(ctx, func() { mgr.refresh(ctx) }) {
				return
			}
			mgr.changed()
		case !mgr.sleep(ctx, wait):
			return
		}
	}
}

// backUpIfDue runs the scheduled backup, unless a new listing gives a reason to wait.
func (mgr *Manager) backUpIfDue(ctx context.Context, earliest time.Time) {
	mgr.refresh(ctx) // a remounted share may have newer backups
	if mgr.schedule(earliest) != 0 || mgr.postpone() {
		mgr.changed()
		return
	}

	_, _ = mgr.backUp(ctx, &run{scheduled: true}, nil, chooseFolder("")) // it logs and records its error
}

// schedule updates the time of the next backup and returns the wait until then, which ends
// no sooner than earliest. It is negative if scheduling is disabled or a backup is running.
// Times of different clocks cannot be compared, so each is converted to a duration first.
func (mgr *Manager) schedule(earliest time.Time) time.Duration {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	mgr.next = time.Time{}
	if mgr.plan.Every == 0 || mgr.plan.Folder == "" {
		return -1
	}

	if mgr.requests > 0 {
		earliest = earliest.Add(-startupDelay)
	}

	now := clock.Now()
	wait := max(0, mgr.untilDue(now), time.Until(earliest), time.Until(mgr.notBefore))
	mgr.next = now.Add(wait)
	if mgr.running != nil {
		return -1
	}
	return wait
}

// untilDue returns the time until the last backup is one interval old. Only the wall clock
// counts sleep and downtime, but it may have been set back. mgr.mu must be held.
func (mgr *Manager) untilDue(now time.Time) time.Duration {
	// Only a backup shows that a destination works again: it may answer reads and still refuse writes.
	retry := mgr.failed != nil && (mgr.plan.remote() || !mgr.failedUntilListed)
	if len(mgr.kept) == 0 || retry || mgr.returned {
		return 0
	}

	last := mgr.kept[len(mgr.kept)-1]
	damaged := mgr.damage != nil || mgr.listing.loss != "" || mgr.newestComparison.damagedFile
	if mgr.plan.hasNewKey(last) || damaged || mgr.requests > 0 {
		return 0
	}
	if mgr.plan.At != "" {
		return mgr.untilAt(now, last)
	}

	wait := last.Made.Add(mgr.plan.Every).Sub(now)
	switch {
	case last.Name == mgr.made:
		return min(wait, mgr.plan.Every-time.Since(mgr.madeAt))
	case last.Made.Sub(now) > clock.Tolerance: // its age is unknown
		return 0
	}
	return wait
}

// hasNewKey reports whether the plan has a recipient that k is known not to be encrypted to.
func (p Plan) hasNewKey(k Kept) bool {
	recipient, _ := recovery.CleanPublicKey(p.Recipient) // it is valid or empty
	unknown := k.Encrypted && k.Recipient == ""
	return recipient != "" && recipient != k.Recipient && !unknown
}

// sleep blocks until wait elapses or reschedule is called. A negative wait has no
// timeout. It returns false if ctx is done.
func (mgr *Manager) sleep(ctx context.Context, wait time.Duration) bool {
	var timeout <-chan time.Time
	if wait >= 0 {
		timeout = time.After(wait)
	}
	select {
	case <-ctx.Done():
		return false
	case <-mgr.replan:
	case <-timeout:
	}
	return true
}

// runDetached runs a function that may hang on a share. Once ctx is done, it waits at
// most stopTimeout and returns false.
func runDetached(ctx context.Context, do func()) bool {
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	select {
	case <-done:
		return ctx.Err() == nil
	case <-ctx.Done():
	}
	select {
	case <-done:
	case <-time.After(stopTimeout):
	}
	return false
}
