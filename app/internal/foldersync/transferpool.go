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

// transferPool moves the content of large files in the background, across rounds and passes. Only
// the goroutine that syncs may call its methods.
type transferPool struct {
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

func newTransferPool(indexPath string) *transferPool {
	return &transferPool{
		indexPath: indexPath, ended: make(chan struct{}, 1), smallFile: smallFile,
		hold: func(context.Context) {}, jobs: make(map[string]*job),
	}
}

// add queues a job. It replaces one that has ended.
func (tp *transferPool) add(j *job) {
	tp.jobs[j.file.Path] = j
	tp.queued = append(tp.queued, j)
}

// hasRoom reports whether a file of a size in bytes can leave the backlog.
func (tp *transferPool) hasRoom(size int64) bool {
	return size <= tp.smallFile || len(tp.jobs) < maxJobs
}

// result returns the job that has ended for l, unless l has changed since.
func (tp *transferPool) result(l local) *job {
	j := tp.jobs[l.Path]
	if j == nil || !j.hasEnded() || !j.file.sameFile(l) {
		return nil
	}
	return j
}

// writerOf returns the started job with a temporary file, or nil.
func (tp *transferPool) writerOf(temp string) *job {
	for _, t := range tp.active {
		for _, j := range t.jobs {
			if !j.isUpload() && j.staged.temp == temp {
				return j
			}
		}
	}
	return nil
}

// start runs the queued jobs that need not wait.
func (tp *transferPool) start(ctx context.Context, log *replica, t *tree) error {
	for _, next := range []func(*flow.Line) *transfer{tp.nextUpload, tp.nextDownload, tp.nextFollower} {
		tr := next(log.line)
		if tr == nil {
			continue
		}

		if err := tp.open(tr, log, t); err != nil {
			return err
		}
		tp.launch(ctx, tr)
	}
	return nil
}

// nextUpload returns an upload that may start, or nil. The first uploads are short, because the
// other computers see no file of a transfer before its end.
func (tp *transferPool) nextUpload(l *flow.Line) *transfer {
	return tp.next(true, capacity(l.Up), transferWindows*l.Up.RampSize())
}

// nextDownload returns a download that may start, or nil.
func (tp *transferPool) nextDownload(l *flow.Line) *transfer {
	limit := capacity(l.Down)
	return tp.next(false, limit, limit)
}

// next returns a transfer of one file, or of several with up to batch bytes. It returns nil if
// all jobs must wait. limit is the [capacity].
func (tp *transferPool) next(upload bool, limit, batch int64) *transfer {
	if len(tp.blockers(upload, limit)) > 0 {
		return nil
	}

	jobs := tp.sorted(upload, limit)
	if len(jobs) == 0 || len(tp.blockers(upload, max(jobs[0].size, limit))) > 0 {
		return nil
	}
	return newTransfer(jobs, limit, batch)
}

// nextFollower returns a download that keeps a fast line busy while the files of the current
// download are synced and installed, or nil. On a slow line, that pause hardly counts, and new
// files would wait for both transfers.
func (tp *transferPool) nextFollower(l *flow.Line) *transfer {
	limit := capacity(l.Down)
	blockers := tp.blockers(false, limit)
	if len(blockers) != 1 || !l.Down.IsFast() {
		return nil
	}

	jobs := tp.sorted(false, limit)
	if len(jobs) == 0 || jobs[0].size > limit {
		return nil
	}

	tr := newTransfer(jobs, limit, limit)
	if tr.sharesChunks(blockers[0]) { // it can copy them after the installation
		return nil
	}
	tr.after = blockers[0].ending
	return tr
}

// sorted returns the queued jobs of a direction: the smallest first, and among equals the newest.
// All sizes up to limit count as equal.
func (tp *transferPool) sorted(upload bool, limit int64) []*job {
	jobs := slices.DeleteFunc(slices.Clone(tp.queued), func(j *job) bool { return j.isUpload() != upload })
	slices.SortStableFunc(jobs, func(a, b *job) int {
		return cmp.Or(cmp.Compare(max(a.size, limit), max(b.size, limit)), cmp.Compare(b.found, a.found))
	})
	return jobs
}

// capacity returns the bytes of the files that share a transfer.
func capacity(w *flow.Window) int64 { return transferWindows * w.Size() }

// blockers returns the transfers for which a new transfer must wait. Files of equal size wait for
// each other, so a copy finds the content of its original.
func (tp *transferPool) blockers(upload bool, weight int64) []*transfer {
	return slices.DeleteFunc(slices.Clone(tp.active), func(t *transfer) bool {
		return t.isUpload() != upload || t.weight >= overtakeFactor*weight
	})
}

// open gives tr its own view of the log and of the folder.
func (tp *transferPool) open(tr *transfer, log *replica, t *tree) error {
	x, err := openIndex(tp.indexPath)
	if err != nil {
		return err
	}
	if tr.tree, err = openTree(t.root.Name(), t.maxFileSize, x.chunking); err != nil {
		return errors.Join(err, x.Close())
	}

	tr.log = newReplica(x, log.stream)
	tr.log.line = log.line
	tr.log.queued = true
	tr.log.patience = tp.patience
	tr.log.addDamage(log)
	return nil
}

func (tp *transferPool) launch(ctx context.Context, t *transfer) {
	ctx, t.cancel = context.WithCancel(ctx)
	for _, j := range t.jobs {
		j.transfer = t
	}
	tp.active = append(tp.active, t)
	tp.queued = slices.DeleteFunc(tp.queued, func(j *job) bool { return j.transfer != nil })

	hold := tp.hold
	go func() {
		t.awaitTurn(ctx)
		hold(ctx)
		t.err = t.run(ctx)
		hold(ctx)

		close(t.done)
		wake.Signal(tp.ended)
	}()
}

// collect returns the transfers that have ended since the last call.
func (tp *transferPool) collect() (ended []*transfer) {
	select {
	case <-tp.ended:
	default:
	}

	for _, t := range tp.active {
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
func (tp *transferPool) remove(match func(*job) bool) (removed []*job) {
	canceled := make(map[*transfer]bool)
	for name, j := range tp.jobs {
		if !match(j) {
			continue
		}
		removed = append(removed, j)
		delete(tp.jobs, name)
		if j.transfer != nil && !j.hasEnded() {
			canceled[j.transfer] = true
			j.transfer.cancel()
		}
	}

	for t := range canceled {
		<-t.done
		for _, j := range t.jobs {
			if tp.jobs[j.file.Path] == j {
				removed = append(removed, j)
				delete(tp.jobs, j.file.Path)
			}
		}
	}

	isRemoved := func(j *job) bool { return tp.jobs[j.file.Path] != j }
	isKept := func(j *job) bool { return !isRemoved(j) }
	tp.queued = slices.DeleteFunc(tp.queued, isRemoved)
	tp.active = slices.DeleteFunc(tp.active, func(t *transfer) bool { return !slices.ContainsFunc(t.jobs, isKept) })
	return removed
}

// moved returns the bytes that the active transfers have completed.
func (tp *transferPool) moved() (bytes int64) {
	for _, t := range tp.active {
		bytes += t.moved.Load()
	}
	return bytes
}

// outage returns the error with which an active transfer keeps failing, or nil.
func (tp *transferPool) outage() error {
	for _, t := range tp.active {
		if err := t.log.outage.Load(); err != nil {
			return *err
		}
	}
	return nil
}

// roomAt returns the bytes that further downloads may add to dir's disk, after the jobs have added theirs.
func (tp *transferPool) roomAt(dir string) int64 {
	room := roomAt(dir)
	for _, j := range tp.jobs {
		if !j.isUpload() && !j.hasEnded() {
			room -= j.size - j.present
		}
	}
	for _, t := range tp.active {
		if !t.isUpload() && !t.collected {
			room += max(t.moved.Load()-t.present(), 0)
		}
	}
	return room
}

// runsAbove reports whether a running transfer holds a file above a size in bytes.
func (tp *transferPool) runsAbove(size int64) bool {
	isAbove := func(j *job) bool { return j.size > size && !j.hasEnded() }
	return slices.ContainsFunc(tp.active, func(t *transfer) bool { return slices.ContainsFunc(t.jobs, isAbove) })
}
