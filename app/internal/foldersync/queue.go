package foldersync

import (
	"errors"
	"maps"
	"time"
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

// task describes a path that a round merges.
type task struct {
	deletion bool   // probably
	late     bool   // it waits for the new paths, which may be its new name
	size     int64  // bytes to send or receive, at most
	from     string // the computer whose version is received, or ""
}

// queue knows the paths that need attention: those to scan, to merge and to retry later.
type queue struct {
	dirty  map[string]bool // paths that the next round scans
	work   map[string]task // paths that this round merges
	failed []string        // paths whose merge failed in this round, perhaps because of a parent

	problems  map[string]error
	postponed map[string]postponement
	growing   map[string]time.Time // files that are still being written, and since when
	running   bool                 // in Run, where a large file can wait until it is complete
}

func newQueue() *queue {
	return &queue{problems: make(map[string]error), postponed: make(map[string]postponement), growing: make(map[string]time.Time)}
}

// postponement is a failure that is not retried for a while, unless the file or its head changes.
type postponement struct {
	err   error
	until time.Time
	stamp stamp
	head  vector
}

// postpone returns err as the failure of l, and delays the retry.
func (q *queue) postpone(x *index, l local, cause error) error {
	f, err := x.file(l.Path)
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
		q.postponed[l.Path] = postponement{err: err, until: time.Now().Add(delay), stamp: l.stamp, head: f.head.Vector}
	}
	return err
}

// checkDue fails if it is too early to read l.
func (q *queue) checkDue(log *replica, l local, f fileState) error {
	p := q.postponed[l.Path]
	waits := time.Now().Before(p.until) && p.stamp == l.stamp && maps.Equal(p.head, f.head.Vector)
	if waits && errors.Is(p.err, errLost) {
		uploaded, err := log.canFetch(f.head)
		if err != nil {
			return err
		}
		waits = !uploaded
	}

	if waits {
		return p.err
	}
	delete(q.postponed, l.Path)

	mayGrow := l.Kind == kindFile && l.stamp == stampUnknown && l.info.Size() > growingSize
	if !q.running || !mayGrow {
		delete(q.growing, l.Path)
		return nil
	}

	if _, ok := q.growing[l.Path]; !ok {
		q.growing[l.Path] = time.Now()
	}
	return failFile(l.Path, errGrowing)
}

// takeGrowing returns the files that were still being written, as a dirty set.
func (q *queue) takeGrowing() map[string]bool {
	dirty := make(map[string]bool)
	for name := range q.growing {
		if errors.Is(q.problems[name], errGrowing) {
			dirty[name] = true
		} else {
			delete(q.growing, name)
		}
	}
	return dirty
}

// everything returns the dirty set for a full scan.
func everything() map[string]bool { return map[string]bool{".": true} }

// tolerate records a [*fileError] as a problem and returns any other error.
func (q *queue) tolerate(err error) error {
	e, ok := errors.AsType[*fileError](err)
	if !ok {
		return err
	}
	q.problems[e.path] = e.err
	if errors.Is(err, errChanged) {
		q.dirty[e.path] = true
	}
	return nil
}
