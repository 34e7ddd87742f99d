package backup

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/bucket"
)

// A disk may be connected only for its backups, and its owner is not punctual. So within the plan's
// tolerance before the due time, the disk's return starts the backup. Within the tolerance after
// the due time, the schedule waits for the disk. Only then does it make an attempt, which fails.

// diskPollInterval is how often Run looks for an absent disk whose backup is due or nearly due.
const diskPollInterval = time.Minute

// tolerance is a day for weekly backups, and about three hours for daily backups. It ends before
// a backup is overdue.
func (p Plan) tolerance() time.Duration { return min(p.Every/7, day) }

// removable reports whether the destination may be on a disk or share that is not always connected.
func (p Plan) removable() bool { return !p.remote() && !p.Own }

// isAbsent reports whether the error of a listing shows that the folder's disk or share is not
// connected. A folder that is missing from a connected disk is lost, not absent.
func (p Plan) isAbsent(err error) bool {
	if err == nil || !p.removable() {
		return false
	}

	if cause.Has[unmountedError](err) || cause.Has[noVolumeError](err) || cause.Has[*HangError](err) {
		return true
	}

	// A share whose server is off stays mounted, and so does an automount point.
	errno, _ := errors.AsType[syscall.Errno](err)
	switch errno {
	case syscall.EHOSTDOWN, syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.ENOTCONN, syscall.ETIMEDOUT, syscall.ENODEV:
		return true
	default:
		return false
	}
}

// noVolumeError is the error of an access to a Windows drive or share that is not connected.
type noVolumeError struct{ error }

func (e noVolumeError) Unwrap() error { return e.error }

// wrapNoVolume wraps the error of an access to path if its volume is not connected.
func wrapNoVolume(path string, err error) error {
	volume := filepath.VolumeName(path)
	if err == nil || volume == "" {
		return err
	}

	_, statErr := os.Stat(volume + string(filepath.Separator))
	if statErr == nil || errors.Is(statErr, os.ErrPermission) {
		return err
	}
	return noVolumeError{err}
}

// nearlyDue reports whether a scheduled backup is due within the tolerance. mgr.mu must be held.
func (mgr *Manager) nearlyDue() bool {
	return mgr.plan.Every > 0 && mgr.untilDue(clock.Now()) <= mgr.plan.tolerance()
}

// unreachable reports whether the last listing could not reach the bucket. mgr.mu must be held.
func (mgr *Manager) unreachable() bool { return errors.Is(mgr.listing.Unlisted, bucket.ErrUnreachable) }

// needsLook reports whether Run should list the destination although no backup starts. It polls a
// destination that is not available, more often until startupEnd, while shares are being mounted. It lists
// an available folder only once, when the tolerance begins, so that its disks can sleep.
func (mgr *Manager) needsLook(startupEnd time.Time) bool {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	elapsed := time.Since(mgr.lookedAt)
	_, hangs := errors.AsType[*HangError](mgr.listing.Unlisted)
	switch {
	case mgr.plan.Own:
		return false
	case mgr.plan.remote(): // after a failure, the retries list it
		return mgr.unreachable() && mgr.failed == nil && elapsed >= retryDelay
	case mgr.listing.Unlisted == nil:
		return mgr.plan.At == "" && !mgr.lookedNearlyDue && mgr.nearlyDue()
	case !unavailable(mgr.listing.Unlisted) && !mgr.plan.isAbsent(mgr.listing.Unlisted):
		return false
	case !hangs && (mgr.nearlyDue() || time.Now().Before(startupEnd)):
		return elapsed >= diskPollInterval
	}
	return elapsed >= retryDelay
}

// postpone delays a due backup whose disk may still arrive, and reports whether it did. After a
// start or a sleep, the network may not be up yet, so a share or a bucket always gets some minutes.
func (mgr *Manager) postpone() bool {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	unseen := !mgr.listing.Listed && len(mgr.kept) == 0 && mgr.plan.isAbsent(mgr.listing.Unlisted)
	mayArrive := mgr.listing.Absent || unseen || mgr.unreachable()
	if !mayArrive || mgr.failed != nil {
		return false
	}

	if mgr.waitingSince.IsZero() {
		mgr.waitingSince = time.Now()
	}

	tolerance := mgr.plan.tolerance()
	maxWait := min(tolerance, retryDelay)
	if unseen { // as after an upgrade; only a whole interval shows that a backup is due
		maxWait = mgr.plan.Every
	}

	late := -mgr.untilDue(clock.Now()) // 0 if something other than the schedule made it due
	tolerated := mgr.listing.Absent && late > 0 && late < tolerance
	if !tolerated && time.Since(mgr.waitingSince) >= maxWait {
		return false
	}

	mgr.notBefore = time.Now().Add(diskPollInterval)
	return true
}
