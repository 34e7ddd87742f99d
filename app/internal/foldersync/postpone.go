package foldersync

import (
	"errors"
	"maps"
	"time"

	"hearth/relay/client"
)

const (
	// growingSize is the size in bytes above which a running sync waits until a file has
	// stopped changing. Smaller files are sent at once.
	growingSize = 1 << 20

	// growingPatience is the time after which a file that is still waiting is reported.
	growingPatience = time.Minute

	// A retry reads the file again, so it waits minRetry, and a second per retryRate bytes.
	minRetry  = 10 * time.Second
	retryRate = 5 << 20

	// lostRetry is the time until lost content is requested again, unless the log has a new copy.
	lostRetry = 5 * time.Minute
)

// postponement is a failure that is not retried for a while, unless the file or its head changes.
type postponement struct {
	err   error
	until time.Time
	stamp stamp
	head  vector
}

// postpone returns err as the failure of l, and delays the retry.
func (r *round) postpone(l local, cause error) error {
	f, err := r.index.file(l.Path)
	if err != nil {
		return err
	}

	size := f.head.size()
	if l.isFile() {
		size = max(size, l.info.Size())
	}

	delay := minRetry + time.Duration(size/retryRate)*time.Second
	if isAny(cause, errPurged, errDeleted, errJournal) {
		delay = repairInterval
	}
	if errors.Is(cause, errLost) {
		delay = max(delay, lostRetry)
	}

	err = failFile(l.Path, cause)
	if l.Kind != kindFile || l.stamp != stampUnknown {
		r.postponed[l.Path] = postponement{err: err, until: time.Now().Add(delay), stamp: l.stamp, head: f.head.Vector}
	}
	return err
}

// checkDue fails if it is too early to read l.
func (r *round) checkDue(l local, f fileState) error {
	p := r.postponed[l.Path]
	waits := time.Now().Before(p.until) && p.stamp == l.stamp && maps.Equal(p.head, f.head.Vector)
	if waits && errors.Is(p.err, errLost) {
		uploaded, err := r.canFetch(f.head)
		if err != nil {
			return err
		}
		waits = !uploaded
	}

	if waits {
		if errors.Is(p.err, client.ErrQuota) && r.refusal == nil {
			r.refusal = errors.Unwrap(p.err) // the folder keeps showing it
		}
		return p.err
	}
	delete(r.postponed, l.Path)

	if !r.running || l.Kind != kindFile || l.stamp != stampUnknown || l.info.Size() <= growingSize {
		delete(r.growing, l.Path)
		return nil
	}

	if _, ok := r.growing[l.Path]; !ok {
		r.growing[l.Path] = time.Now()
	}
	return failFile(l.Path, errGrowing)
}

// takeGrowing returns the files that were still being written, as a dirty set.
func (f *Folder) takeGrowing() map[string]bool {
	dirty := make(map[string]bool)
	for name := range f.growing {
		if errors.Is(f.problems[name], errGrowing) {
			dirty[name] = true
		} else {
			delete(f.growing, name)
		}
	}
	return dirty
}
