package foldersync

import (
	"errors"
	"maps"
	"path"
	"slices"
	"time"

	"hearth/app/internal/folders/folderwatch"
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

	// skipRetry is the time until a file that stays on this computer is read again.
	skipRetry = 24 * time.Hour
)

// queue knows the paths that need attention: those to scan, to merge and to retry later. Other
// files read its fields, but change them only through its methods.
type queue struct {
	dirty  map[string]bool // paths that the next round scans
	work   map[string]task // paths that this round merges
	failed []string        // paths whose merge failed in this round, perhaps because of a parent

	// A path waits in the backlog, for a transfer, or while it is blocked.
	waiting  map[string]task
	backlog  []string        // the next is last; it can hold paths that no longer wait
	excluded map[string]bool // paths whose heads are known to be ignored
	outdated map[string]bool // waiting paths with a new version, or "." after a purge

	unsent   map[string]bool // directories that are left off; no watcher sees new files in their subdirectories
	scanned  time.Time       // the end of the last full scan
	scanTime time.Duration   // its duration
	seen     time.Time       // earlier removals are in dirty, or a round has found them
	changed  time.Time       // the end of the last pass that sent or received a change, or the start
	merged   int             // paths in the last round

	problems  map[string]error
	postponed map[string]postponement
	growing   map[string]time.Time // files that are still being written, and since when
	running   bool                 // in Run, where a large file can wait until it is complete
	unwatched bool                 // in Run, where no event reports the changes in some or all directories
}

func newQueue() *queue {
	return &queue{
		changed:   time.Now(),
		dirty:     make(map[string]bool),
		waiting:   make(map[string]task),
		excluded:  make(map[string]bool),
		outdated:  make(map[string]bool),
		unsent:    make(map[string]bool),
		problems:  make(map[string]error),
		postponed: make(map[string]postponement),
		growing:   make(map[string]time.Time),
	}
}

// setRunning records whether [Folder.Run] is active.
func (q *queue) setRunning(running bool) { q.running = running }

// setUnwatched records whether only a full scan finds all changes.
func (q *queue) setUnwatched(unwatched bool) { q.unwatched = unwatched }

// rescan makes the next round scan a path and everything below it.
func (q *queue) rescan(name string) { q.dirty[name] = true }

// rescanAll makes the next round scan the whole folder.
func (q *queue) rescanAll() { q.rescan(".") }

// noteFullScan records that a full scan has just ended.
func (q *queue) noteFullScan(start time.Time) {
	q.scanned = time.Now()
	q.scanTime = q.scanned.Sub(start)
	q.seen = start
}

// noteFlush records that the watcher has reported all removals before start.
func (q *queue) noteFlush(start time.Time) { q.seen = start }

// noteChange records that a pass has just sent or received a change.
func (q *queue) noteChange() { q.changed = time.Now() }

// idleTime returns how long nothing had changed when the last full scan ended.
func (q *queue) idleTime() time.Duration { return max(q.scanned.Sub(q.changed), 0) }

// noteLeftOff records a directory that is left off, so that each retry scans it.
func (q *queue) noteLeftOff(dir string) { q.unsent[dir] = true }

// takeDirty returns the paths to scan, and forgets their problems.
func (q *queue) takeDirty() map[string]bool {
	dirty := make(map[string]bool)
	for name := range q.dirty {
		if dir := path.Dir(name); q.unsent[dir] { // its notice covers the whole directory
			name = dir
		}
		if isIgnoreLike(name) {
			name = path.Dir(name) // its rules may have changed
		}
		dirty[name] = true
		if database, ok := databaseOf(name); ok { // it may have been closed
			dirty[database] = true
		}
	}
	if dirty["."] {
		dirty = everything()
	}

	q.dirty = make(map[string]bool)
	maps.DeleteFunc(q.problems, func(name string, _ error) bool { return covers(dirty, name) })
	maps.DeleteFunc(q.unsent, func(name string, _ bool) bool { return covers(dirty, name) })
	return dirty
}

// retries returns the paths to scan although no event has named them.
func (q *queue) retries() map[string]bool {
	if len(q.problems) > folderwatch.MaxPaths {
		return everything()
	}

	dirty := maps.Clone(q.unsent)
	for name := range q.problems {
		if name == "." || checkPath(name) == nil {
			dirty[name] = true
		}
	}
	return dirty
}

// exclude records that the head of a path is ignored, so that later rounds do not read it.
func (q *queue) exclude(name string) { q.excluded[name] = true }

// include undoes exclude.
func (q *queue) include(name string) { delete(q.excluded, name) }

// noteVersion records that the log has a new version of a path.
func (q *queue) noteVersion(name string) {
	q.include(name)
	if _, waits := q.waiting[name]; waits || name == "." {
		q.outdated[name] = true
	}
}

// beginRound forgets the work and the failures of the last round.
func (q *queue) beginRound() {
	q.work = make(map[string]task)
	q.failed = nil
}

// addWork makes the round merge a path.
func (q *queue) addWork(name string, t task) { q.work[name] = t }

// dropWork undoes addWork.
func (q *queue) dropWork(name string) { delete(q.work, name) }

// clearWork forgets the work once the round has committed it.
func (q *queue) clearWork() { clear(q.work) }

// dateWork marks the paths of the work as found now, and returns them sorted.
func (q *queue) dateWork() []string {
	now := time.Now().Unix()
	for name, t := range q.work {
		t.foundAt = now
		q.work[name] = t
	}
	return slices.Sorted(maps.Keys(q.work))
}

// countMerged counts a path that the round merges.
func (q *queue) countMerged() { q.merged++ }

// resetMerged restarts the count, after the scheduler has used the count of the last round.
func (q *queue) resetMerged() { q.merged = 0 }

// wait takes a path out of the round's work.
func (q *queue) wait(name string, t task) {
	q.waiting[name] = t
	delete(q.work, name)
}

// resume returns a waiting path to the work.
func (q *queue) resume(name string) {
	if t, ok := q.waiting[name]; ok {
		q.work[name] = t
		delete(q.waiting, name)
	}
}

// requeue returns a waiting path to the work, as if it had just been found.
func (q *queue) requeue(name string) {
	t := q.waiting[name]
	delete(q.waiting, name)
	q.work[name] = task{}
	if !t.incoming {
		q.work[name] = task{size: t.size}
	}
}

// requeueOutdated requeues the waiting paths that have a new version.
func (q *queue) requeueOutdated() {
	for name := range q.outdated {
		if _, waits := q.waiting[name]; waits {
			q.requeue(name)
		}
	}
	clear(q.outdated)
}

// unblock lets a blocked path wait for its turn again.
func (q *queue) unblock(name string) { q.waiting[name] = q.waiting[name].unblocked() }

// dropWaiting forgets a waiting path.
func (q *queue) dropWaiting(name string) { delete(q.waiting, name) }

// pushBacklog puts waiting paths at the front of the backlog.
func (q *queue) pushBacklog(names ...string) {
	for _, name := range slices.Backward(names) {
		q.backlog = append(q.backlog, name)
	}
}

// takeBacklog returns up to limit paths of the backlog to the work, and lists them. A path
// stays in the backlog if hasRoom refuses its size. A path that is blocked or has a job is removed
// from the backlog, but still waits.
func (q *queue) takeBacklog(limit int, hasRoom func(size int64) bool, hasJob func(name string) bool) (names []string) {
	for i, name := range slices.Backward(q.backlog) {
		if len(names) == limit {
			break
		}
		t, waits := q.waiting[name]
		if !hasRoom(t.size) {
			continue
		}

		q.backlog[i] = ""
		if waits && t.blocked == nil && !hasJob(name) {
			q.resume(name)
			names = append(names, name)
		}
	}

	q.backlog = slices.DeleteFunc(q.backlog, func(name string) bool { return name == "" })
	return names
}

// remaining counts the files that are in the work, or wait and are not blocked.
func (q *queue) remaining() (w workload) {
	for _, tasks := range []map[string]task{q.work, q.waiting} {
		for _, t := range tasks {
			if t.blocked != nil || t.dir {
				continue
			}

			w.files++
			w.bytes += t.size
			if t.incoming {
				w.incoming += t.size
				w.from = max(w.from, t.from)
			}
		}
	}
	return w
}

// clearWaiting forgets the waiting paths, which the next full scan finds again.
func (q *queue) clearWaiting() {
	clear(q.waiting)
	q.backlog = nil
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
		delay = skipRetry
	}
	if errors.Is(cause, errLost) {
		delay = max(delay, lostRetry)
	}
	if errors.Is(cause, errWriting) { // checkDue reads nothing until the file is closed
		delay = minRetry
	}

	err = failFile(l.Path, cause)
	if l.Kind != kindFile || l.stamp != stampUnknown {
		q.postponed[l.Path] = postponement{err: err, until: time.Now().Add(delay), stamp: l.stamp, head: f.head.Vector}
	}
	return err
}

// clearPostponed makes all postponed paths due.
func (q *queue) clearPostponed() { clear(q.postponed) }

// checkDue fails if it is too early to read l.
func (q *queue) checkDue(log *replica, t *tree, l local, f fileState) error {
	p := q.postponed[l.Path]
	unchanged := p.stamp == l.stamp && maps.Equal(p.head, f.head.Vector)
	waits := unchanged && time.Now().Before(p.until)
	if unchanged && !waits && errors.Is(p.err, errWriting) {
		waits = t.checkClosed(l) != nil
	}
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

// report records the problem of a path until the path is scanned again.
func (q *queue) report(name string, err error) { q.problems[name] = err }

// park takes the waiting deletions of some paths out of the work and the problems, so that no round retries them.
func (q *queue) park(names map[string]bool) {
	maps.DeleteFunc(q.work, func(name string, _ task) bool { return names[name] })
	maps.DeleteFunc(q.problems, func(name string, err error) bool { return names[name] && isAny(err, errRemoving, errOccupied) })
}

// unpark adds the deletions of some paths to the work, unless the round's scan has examined the paths.
func (q *queue) unpark(names, dirty map[string]bool) {
	for name := range names {
		_, isWork := q.work[name]
		if !isWork && !covers(dirty, name) {
			q.addWork(name, task{deletion: true, late: true})
		}
	}
}

// retryProblems forgets the problems that each round examines again.
func (q *queue) retryProblems() {
	for name, err := range q.problems {
		if isAny(err, errRenaming, errRemoving, errOccupied, errPurged, errDeleted, errLastCopy, errWriting, errCaches) { // cheap to retry, and their parents depend on them
			delete(q.problems, name)
			q.addWork(name, task{deletion: true, late: true})
		}
		if isAny(err, errInTheWay, errReplacing) { // each round tries again, and not as a deletion
			delete(q.problems, name)
			q.addWork(name, task{})
		}
		if isAny(err, errJournal, errRemoteLibrary) { // they last only while their heads do
			delete(q.problems, name)
		}
		if errors.Is(err, errLost) { // it is postponed until the log has another head or copy
			delete(q.problems, name)
		}
	}
}

// fail records that the merge of a path has failed, and tolerates err.
func (q *queue) fail(name string, err error) error {
	q.failed = append(q.failed, name)
	return q.tolerate(err)
}

// tolerate records a [*fileError] as a problem and returns any other error.
func (q *queue) tolerate(err error) error {
	e, ok := errors.AsType[*fileError](err)
	if !ok {
		return err
	}
	q.report(e.path, e.err)
	if errors.Is(err, errChanged) {
		q.rescan(e.path)
	}
	return nil
}

// everything returns the dirty set for a full scan.
func everything() map[string]bool { return map[string]bool{".": true} }
