package backup

import (
	"errors"
	"path/filepath"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/bucket"
	"hearth/internal/data/appstate"
)

// maxFailureLen limits the text of a saved failure, in bytes.
const maxFailureLen = 4 << 10

// savedFailure keeps the error of the last attempt across a restart.
type savedFailure struct {
	Destination string     `json:"destination"`
	Endpoint    string     `json:"endpoint,omitempty"`
	Error       string     `json:"error"` // with its hints
	Cause       cause.Code `json:"cause,omitempty"`
	UntilListed bool       `json:"until_listed,omitzero"`
}

func (p Plan) failureFile() string {
	if p.remote() {
		return "offsite-failure.json"
	}
	return "backup-failure.json"
}

// loadFailure reads the saved failure of the plan's destination. mgr.mu must be held.
func (mgr *Manager) loadFailure() {
	p := mgr.plan
	if mgr.maker.Dir == "" || p.Folder == "" {
		return
	}

	saved := appstate.ReadOptional[savedFailure](mgr.maker.Dir, p.failureFile(), mgr.log)
	mgr.failed = nil
	if saved.Destination == p.Folder && saved.Endpoint == p.Bucket.Endpoint {
		mgr.failed = cause.With(saved.Cause, errors.New(escape.Abbreviate(saved.Error, maxFailureLen)))
		mgr.failedUntilListed = saved.UntilListed
	}
}

// setFailure records that the run r to the plan's destination has failed. mgr.mu must be held.
func (mgr *Manager) setFailure(r *run, err error) {
	p := mgr.plan
	otherCopy := errors.Is(err, bucket.ErrOtherCopy)

	// Without a list, the schedule has only assumed that a backup was due.
	assumed := r.scheduled && !mgr.listing.Listed && len(mgr.kept) == 0 && unavailable(err)
	mgr.failedUntilListed = otherCopy || assumed && (mgr.failed == nil || mgr.failedUntilListed)
	mgr.failed = err

	// Each listing finds another owner again. The default folder without a schedule is no plan.
	unplanned := p.Own && p.Every == 0
	if mgr.maker.Dir == "" || otherCopy || unplanned {
		return
	}

	mgr.unsavedFailure = &savedFailure{
		Destination: p.Folder, Endpoint: p.Bucket.Endpoint,
		Error: escape.Abbreviate(cause.Text(err), maxFailureLen), Cause: cause.Of(err), UntilListed: mgr.failedUntilListed,
	}
	if err := mgr.saveFailure(); err != nil {
		mgr.log.Warn("cannot save the failure of the backup yet", "error", err)
	}
}

// saveFailure writes the failure, unless it is saved already. mgr.mu must be held.
func (mgr *Manager) saveFailure() error {
	if mgr.unsavedFailure == nil {
		return nil
	}

	err := appstate.WriteJSON(mgr.maker.Dir, mgr.plan.failureFile(), mgr.unsavedFailure)
	if err == nil {
		mgr.unsavedFailure = nil
	}
	return err
}

// retrySaveFailure saves a failure that occurred while the data folder's disk was full.
func (mgr *Manager) retrySaveFailure() {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	_ = mgr.saveFailure() // setFailure has logged the cause
}

// clearFailure ends the failure of the plan's destination, if any. mgr.mu must be held.
func (mgr *Manager) clearFailure() {
	mgr.failed = nil
	mgr.failedUntilListed = false
	mgr.unsavedFailure = nil
	if mgr.maker.Dir == "" || mgr.plan.Folder == "" {
		return
	}

	if err := appstate.Remove(filepath.Join(mgr.maker.Dir, mgr.plan.failureFile())); err != nil {
		mgr.log.Warn("the next start may report an earlier failure of a backup", "error", err)
	}
}
