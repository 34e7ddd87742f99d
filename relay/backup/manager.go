package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Manager schedules, runs and prunes backups, one at a time.
type Manager struct {
	// Ended, if not nil, is called with the result of each backup that was not canceled.
	// Set it before the first backup.
	Ended func(created Kept, err error)

	maker   Maker
	log     *slog.Logger
	changed func()        // called when State changes
	replan  chan struct{} // wakes Run after a plan change or a backup

	mu         sync.Mutex
	plan       Plan
	running    bool
	done       uint64
	total      uint64
	notifiedAt time.Time // time of the last progress notification
	failed     error     // error of the last attempt
	notBefore  time.Time // earliest time for the next scheduled backup, on the monotonic clock
	made       string    // name of the last backup that this manager made in the plan's folder
	madeAt     time.Time // when it finished, on the monotonic clock
	next       time.Time
	kept       []Kept // last known backups in the plan's folder, oldest first
}

// State is a snapshot of the backup status.
type State struct {
	Plan
	Next        time.Time // next scheduled backup; zero if none
	Failed      error     // error of the last attempt
	Running     bool
	Done, Total uint64 // progress of the running backup, in bytes
	Kept        []Kept // newest first
}

// NewManager returns a manager for a valid plan. It does not read the folder until Look
// or Run is called. If changed is not nil, it is called when the state changes.
func NewManager(m Maker, p Plan, log *slog.Logger, changed func()) *Manager {
	if changed == nil {
		changed = func() {}
	}
	return &Manager{maker: m, plan: p, log: log, changed: changed, replan: make(chan struct{}, 1)}
}

// State returns the current status. It does no I/O, so a hung share cannot block it.
func (mgr *Manager) State() State {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	s := State{
		Plan: mgr.plan, Next: mgr.next, Failed: mgr.failed, Running: mgr.running, Done: mgr.done, Total: mgr.total,
		Kept: slices.Clone(mgr.kept),
	}
	slices.Reverse(s.Kept)
	return s
}

// Change validates and applies a plan. If the folder differs or the user selected it
// explicitly (chosen), it is marked as a backup folder. Errors are suitable for display
// and leave the plan unchanged.
func (mgr *Manager) Change(p Plan, chosen bool) error {
	if err := p.Check(); err != nil {
		return err
	}

	mgr.mu.Lock()
	folderChanged := p.Folder != mgr.plan.Folder
	mgr.mu.Unlock()

	if (folderChanged || chosen) && !p.Own {
		if err := mgr.prepareFolder(p); err != nil {
			return err
		}
	}

	mgr.mu.Lock()
	mgr.plan = p
	if folderChanged {
		mgr.kept = nil
		mgr.failed = nil
	}

	mgr.notBefore = time.Now().Add(planChangeDelay)
	mgr.mu.Unlock()

	mgr.reschedule()
	return nil
}

// prepareFolder marks the plan's folder, giving up after prepareTimeout.
func (mgr *Manager) prepareFolder(p Plan) error {
	errc := make(chan error, 1)
	go func() { errc <- mgr.folder(p.Folder).prepare(p.Own) }()
	select {
	case err := <-errc:
		return err
	case <-time.After(prepareTimeout):
		return fmt.Errorf("folder %s is not responding: check that its share is available", p.Folder)
	}
}

// Assume validates and applies a saved plan without accessing its folder.
func (mgr *Manager) Assume(p Plan) error {
	if err := p.Check(); err != nil {
		return err
	}
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	mgr.plan = p
	return nil
}

func (mgr *Manager) folder(path string) folder { return folder{path: path, relay: mgr.maker.Relay} }

// reschedule wakes Run and reports a state change.
func (mgr *Manager) reschedule() {
	select {
	case mgr.replan <- struct{}{}:
	default:
	}
	mgr.changed()
}

// Look reloads the list of backups from the plan's folder.
func (mgr *Manager) Look() { mgr.refresh(false) }

// refresh reloads the list of backups and reports whether the folder is missing. If
// report is set, it records and logs a failure.
func (mgr *Manager) refresh(report bool) (missing bool) {
	mgr.mu.Lock()
	p := mgr.plan
	mgr.mu.Unlock()

	m, err := mgr.folder(p.Folder).readMarker()
	_, missing = errors.AsType[*MissingError](err)
	if missing && p.Own { // the first backup creates it
		missing = false
		err = nil
	}

	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	if mgr.plan.Folder != p.Folder {
		return missing
	}
	if err == nil {
		mgr.kept = m.Backups // on error, keep the last known list
	}

	_, wasMissing := errors.AsType[*MissingError](mgr.failed)
	switch {
	case err != nil && mgr.failed == nil && report:
		mgr.failed = err
		mgr.log.Warn("backup folder unavailable", "folder", p.Folder, "error", err)
	case err == nil && wasMissing: // the share is mounted again
		mgr.failed = nil
		mgr.notBefore = time.Time{}
	}
	return missing
}

// BackUp runs a backup now. If path is empty or the plan's folder, it writes there and
// prunes old backups. Any other path is marked as a backup folder and not pruned.
//
// The error is [ErrRunning], a [*MissingError], [*NoFolderError], [*AccessError],
// [*ForeignFolderError], [*NoSpaceError] or [*UnreadableError], an I/O error, or the
// context's error.
func (mgr *Manager) BackUp(ctx context.Context, path string, progress Progress) (Kept, error) {
	mgr.mu.Lock()
	if mgr.running {
		mgr.mu.Unlock()
		return Kept{}, ErrRunning
	}

	mgr.running = true
	mgr.done = 0
	mgr.total = 0
	p := mgr.plan
	mgr.mu.Unlock()

	mgr.changed()
	chosen := path != "" && path != p.Folder
	if chosen {
		p.Folder = path
		p.Own = false
	}

	created, err := mgr.create(ctx, p, chosen, func(done, total uint64) {
		mgr.setProgress(done, total)
		if progress != nil {
			progress(done, total)
		}
	})
	mgr.finish(ctx, p, chosen, created, err)
	return created, err
}

// create prepares the folder if needed and writes one backup.
func (mgr *Manager) create(ctx context.Context, p Plan, prepare bool, progress Progress) (Kept, error) {
	f := mgr.folder(p.Folder)
	if prepare || p.Own {
		if err := f.prepare(p.Own); err != nil {
			return Kept{}, err
		}
	}

	startedAt := time.Now()
	created, err := mgr.maker.backUp(ctx, f, p, progress)
	if err != nil {
		return Kept{}, f.wrapAccess(err)
	}

	mgr.log.Info("backed up", "folder", p.Folder, "file", created.Name, "streams", created.Streams, "entries", created.Entries,
		"bytes", created.Bytes, "encrypted", created.Encrypted, "took", time.Since(startedAt))
	return created, nil
}

// progressInterval is the minimum time between progress notifications.
const progressInterval = time.Second

func (mgr *Manager) setProgress(done, total uint64) {
	mgr.mu.Lock()
	mgr.done, mgr.total = done, total
	notify := time.Since(mgr.notifiedAt) >= progressInterval
	if notify {
		mgr.notifiedAt = time.Now()
	}
	mgr.mu.Unlock()
	if notify {
		mgr.changed()
	}
}

// finish prunes old backups, reloads the list and records the result.
func (mgr *Manager) finish(ctx context.Context, p Plan, chosen bool, created Kept, err error) {
	f := mgr.folder(p.Folder)

	mgr.mu.Lock()
	list := append(slices.Clone(mgr.kept), created) // fallback if the marker is unreadable
	mgr.mu.Unlock()
	if !chosen && err == nil {
		// Older backups may contain streams that this one lacks.
		if len(created.Lacking) == 0 {
			if err := f.prune(p.Keep); err != nil {
				mgr.log.Warn("pruning backups failed", "folder", p.Folder, "error", err)
			}
			if _, err := f.pruneBlobs(ctx); err != nil {
				mgr.log.Warn("unused blobs stay in the backup folder", "folder", p.Folder, "error", err)
			}
		}
		if m, err := f.readMarker(); err == nil {
			list = m.Backups
		}
	}
	if err != nil && ctx.Err() == nil {
		mgr.log.Error("backup failed", "folder", p.Folder, "error", err)
	}

	mgr.mu.Lock()
	mgr.running = false
	if !chosen && mgr.plan.Folder == p.Folder {
		switch {
		case err == nil:
			mgr.kept = list
			mgr.made = created.Name
			mgr.madeAt = time.Now()
			mgr.failed = nil
			mgr.notBefore = time.Time{}
		case ctx.Err() == nil:
			mgr.failed = err
			mgr.notBefore = time.Now().Add(retryDelay)
		}
	}
	mgr.mu.Unlock()
	if mgr.Ended != nil && (err == nil || ctx.Err() == nil) {
		mgr.Ended(created, err)
	}

	mgr.reschedule()
}
