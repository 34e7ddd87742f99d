package foldersync

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"hearth/app/internal/flow"
	"hearth/internal/wake"
)

const (
	// A transfer takes files until they fill transferWindows windows.
	transferWindows = 4

	// overtakeFactor is how many times smaller a transfer must be to run beside another one.
	overtakeFactor = 4

	// maxJobs is the number of jobs above which large files stay in the backlog.
	maxJobs = 2000

	// outagePatience is how long the transfer of a running sync repeats a request. Until then,
	// it need not read its file again.
	outagePatience = 2 * time.Minute
)

// transfers moves the content of large files in the background, across rounds and passes. Only
// the goroutine that syncs may call its methods.
type transfers struct {
	indexPath string
	patience  time.Duration // see [replica.patience]
	ended     chan struct{} // signals that a transfer has ended

	// Tests lower smallFile, and delay transfers in hold, which is called before and after their work.
	smallFile int64
	hold      func(context.Context)

	jobs   map[string]*job // by path
	queued []*job
	active []*transfer // running, or ended with results that no round has used yet
}

func newTransfers(indexPath string) *transfers {
	return &transfers{
		indexPath: indexPath, ended: make(chan struct{}, 1), smallFile: smallFile,
		hold: func(context.Context) {}, jobs: make(map[string]*job),
	}
}

// add queues a job. It replaces one that has ended.
func (ts *transfers) add(j *job) {
	ts.jobs[j.file.Path] = j
	ts.queued = append(ts.queued, j)
}

// hasRoom reports whether a file of a size in bytes can leave the backlog.
func (ts *transfers) hasRoom(size int64) bool { return size <= ts.smallFile || len(ts.jobs) < maxJobs }

// result returns the job that has ended for l, unless l has changed since.
func (ts *transfers) result(l local) *job {
	j := ts.jobs[l.Path]
	if j == nil || !j.hasEnded() || !j.file.sameFile(l) {
		return nil
	}
	return j
}

// writerOf returns the started job with a temporary file, or nil.
func (ts *transfers) writerOf(temp string) *job {
	for _, t := range ts.active {
		for _, j := range t.jobs {
			if !j.isUpload() && j.staged.temp == temp {
				return j
			}
		}
	}
	return nil
}

// start runs the queued jobs that need not wait: the smallest first, and among equals the newest.
func (ts *transfers) start(ctx context.Context, log *replica, t *tree) error {
	for _, upload := range []bool{true, false} {
		limit := capacity(log.line, upload)
		if !ts.admits(upload, limit) {
			continue
		}

		jobs := slices.DeleteFunc(slices.Clone(ts.queued), func(j *job) bool { return j.isUpload() != upload })
		slices.SortStableFunc(jobs, func(a, b *job) int {
			return cmp.Or(cmp.Compare(max(a.size, limit), max(b.size, limit)), cmp.Compare(b.found, a.found))
		})
		if len(jobs) == 0 || !ts.admits(upload, max(jobs[0].size, limit)) {
			continue
		}

		n, bytes := 1, jobs[0].size
		for n < len(jobs) && bytes+jobs[n].size <= limit {
			bytes += jobs[n].size
			n++
		}

		tr := &transfer{jobs: slices.Clone(jobs[:n]), weight: max(bytes, limit)}
		if err := ts.open(tr, log, t); err != nil {
			return err
		}
		ts.launch(ctx, tr)
	}

	ts.queued = slices.DeleteFunc(ts.queued, func(j *job) bool { return j.transfer != nil })
	return nil
}

// capacity returns the bytes of the files that share a transfer.
func capacity(l *flow.Line, upload bool) int64 {
	w := l.Down
	if upload {
		w = l.Up
	}
	return transferWindows * w.Size()
}

// admits reports whether a transfer may start. Files of equal size never move side by side, so
// a copy finds the content of its original.
func (ts *transfers) admits(upload bool, weight int64) bool {
	return !slices.ContainsFunc(ts.active, func(t *transfer) bool {
		return t.isUpload() == upload && t.weight < overtakeFactor*weight
	})
}

// open gives tr its own view of the log and of the folder.
func (ts *transfers) open(tr *transfer, log *replica, t *tree) error {
	x, err := openIndex(ts.indexPath)
	if err != nil {
		return err
	}
	if tr.tree, err = openTree(t.root.Name(), t.maxFileSize, x.chunking); err != nil {
		return errors.Join(err, x.Close())
	}

	tr.log = newReplica(x, log.stream)
	tr.log.line = log.line
	tr.log.queued = true
	tr.log.patience = ts.patience
	tr.log.addDamage(log)
	return nil
}

func (ts *transfers) launch(ctx context.Context, t *transfer) {
	ctx, t.cancel = context.WithCancel(ctx)
	t.done = make(chan struct{})
	for _, j := range t.jobs {
		j.transfer = t
	}
	ts.active = append(ts.active, t)

	hold := ts.hold
	go func() {
		hold(ctx)
		t.err = t.run(ctx)
		hold(ctx)

		close(t.done)
		wake.Signal(ts.ended)
	}()
}

// collect returns the transfers that have ended since the last call.
func (ts *transfers) collect() (ended []*transfer) {
	select {
	case <-ts.ended:
	default:
	}

	for _, t := range ts.active {
		select {
		case <-t.done:
			if !t.collected {
				t.cancel()
				t.collected = true
				ended = append(ended, t)
			}
		default:
		}
	}
	return ended
}

// remove ends and returns the jobs that match, and those that share a running transfer with one.
func (ts *transfers) remove(match func(*job) bool) (removed []*job) {
	canceled := make(map[*transfer]bool)
	for name, j := range ts.jobs {
		if !match(j) {
			continue
		}
		removed = append(removed, j)
		delete(ts.jobs, name)
		if j.transfer != nil && !j.hasEnded() {
			canceled[j.transfer] = true
			j.transfer.cancel()
		}
	}

	for t := range canceled {
		<-t.done
		for _, j := range t.jobs {
			if ts.jobs[j.file.Path] == j {
				removed = append(removed, j)
				delete(ts.jobs, j.file.Path)
			}
		}
	}

	isRemoved := func(j *job) bool { return ts.jobs[j.file.Path] != j }
	isKept := func(j *job) bool { return !isRemoved(j) }
	ts.queued = slices.DeleteFunc(ts.queued, isRemoved)
	ts.active = slices.DeleteFunc(ts.active, func(t *transfer) bool { return !slices.ContainsFunc(t.jobs, isKept) })
	return removed
}

// moved returns the bytes that the active transfers have completed.
func (ts *transfers) moved() (bytes int64) {
	for _, t := range ts.active {
		bytes += t.moved.Load()
	}
	return bytes
}

// outage returns the error with which an active transfer keeps failing, or nil.
func (ts *transfers) outage() error {
	for _, t := range ts.active {
		if err := t.log.outage.Load(); err != nil {
			return *err
		}
	}
	return nil
}

// roomAt returns the bytes that further downloads may add to dir's disk, after the jobs have added theirs.
func (ts *transfers) roomAt(dir string) int64 {
	room := roomAt(dir)
	for _, j := range ts.jobs {
		if !j.isUpload() && !j.hasEnded() {
			room -= j.size - j.present
		}
	}
	for _, t := range ts.active {
		if !t.isUpload() && !t.collected {
			room += max(t.moved.Load()-t.present(), 0)
		}
	}
	return room
}

// runsAbove reports whether a running transfer holds a file above a size in bytes.
func (ts *transfers) runsAbove(size int64) bool {
	isAbove := func(j *job) bool { return j.size > size && !j.hasEnded() }
	return slices.ContainsFunc(ts.active, func(t *transfer) bool { return slices.ContainsFunc(t.jobs, isAbove) })
}
