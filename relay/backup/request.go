package backup

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"hearth/internal/base/durable"
)

// These files in the data folder exist while a request is open.
const (
	folderRequestName = "backup-due"
	bucketRequestName = "offsite-due"
)

// RequestStopped is like [Manager.Request] for both destinations of the stopped relay in dir. It
// does not know the plans. A request for a destination without a schedule has no effect.
func RequestStopped(dir string) error {
	folderErr := durable.WriteFile(filepath.Join(dir, folderRequestName), nil)
	bucketErr := durable.WriteFile(filepath.Join(dir, bucketRequestName), nil)
	return cmp.Or(folderErr, bucketErr)
}

// Request makes the next scheduled backup due at once, also after a restart. A backup that is
// already running does not count. Without a schedule, it does nothing.
func (mgr *Manager) Request() {
	defer mgr.reschedule()
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if mgr.plan.Every == 0 || mgr.plan.Folder == "" {
		return
	}

	mgr.requests++
	if mgr.maker.Dir == "" {
		return
	}
	if err := durable.WriteFile(mgr.requestPath(), nil); err != nil {
		mgr.log.Warn("the requested backup is due only until a restart", "error", err)
	}
}

// requestPath returns the file that exists while a request is open. mgr.mu must be held.
func (mgr *Manager) requestPath() string {
	if mgr.plan.remote() {
		return filepath.Join(mgr.maker.Dir, bucketRequestName)
	}
	return filepath.Join(mgr.maker.Dir, folderRequestName)
}

// loadRequest looks for a saved request once the plan has a destination. mgr.mu must be held.
func (mgr *Manager) loadRequest() {
	if mgr.requestLoaded || mgr.maker.Dir == "" || mgr.plan.Folder == "" {
		return
	}
	mgr.requestLoaded = true

	if _, err := os.Stat(mgr.requestPath()); err == nil {
		mgr.requests++
	}
}

// settleRequests closes the requests, unless one is newer than the successful run r. mgr.mu must be held.
func (mgr *Manager) settleRequests(r *run) {
	if r.requests == 0 || r.requests != mgr.requests {
		return
	}

	mgr.requests = 0
	if mgr.maker.Dir == "" {
		return
	}
	if err := os.Remove(mgr.requestPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		mgr.log.Warn("the next start repeats a backup", "error", err)
	}
}
