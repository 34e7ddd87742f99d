package foldersync

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"hearth/app/internal/folders/flowcontrol"
	"hearth/internal/base/wake"
)

const (
	// A transfer takes files until they fill transferWindows windows.
	transferWindows = 4

	// overtakeFactor is how many times smaller a transfer must be to run beside another one.
	overtakeFactor = 4

	// maxLeaders limits the transfers that a follower joins. One slow connection can keep a
	// transfer from ending for many seconds.
	maxLeaders = 4

	// maxJobs is the number of jobs above which large files stay in the backlog.
	maxJobs = 2000

	// outagePatience is how long the transfer of a running sync repeats a request. Until then,
	// it need not read its file again.
	outagePatience = 2 * time.Minute
)

// transferPool moves the content of large files in the background, across rounds and passes. Only
// the goroutine that syncs may call its methods.
type transferPool struct {
	indexPath      string
	outagePatience time.Duration // how long a request waits for the end of an outage
	ended          chan struct{} // signals that a transfer has ended
	ending         chan struct{} // signals that a transfer can get a follower

	// Tests lower smallFile, and delay transfers in delay, which is called before and after their work.
	smallFile int64
	delay     func(context.Context)

	jobs   map[string]*job // by path
	queued []*job
	active []*transfer // running, or ended with results that no round has used yet
}

func newTransferPool(indexPath string) *transferPool {
	return &transferPool{
		indexPath: indexPath, ended: make(chan struct{}, 1), ending: make(chan struct{}, 1),
		smallFile: smallFile, delay: func(context.Context) {}, jobs: make(map[string]*job),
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
	select {
	case <-tp.ending:
	default:
	}

	for _, w := range []*flowcontrol.Window{log.connection.Up, log.connection.Down} {
		upload := w == log.connection.Up
		for tr := tp.next(upload, w); tr != nil; tr = tp.next(upload, w) {
			if err := tp.open(tr, log, t); err != nil {
				return err
			}
			tp.launch(ctx, tr)
		}
	}
	return nil
}

// next returns a transfer that may start, or nil.
//
// A follower keeps the connection busy while its leaders end and a round merges their files. It is chosen
// once they are ending, so that a new file still goes next. A fast connection leaves no time for that
// round, so there a short follower waits in advance.
func (tp *transferPool) next(upload bool, w *flowcontrol.Window) *transfer {
	limit := capacity(w)
	jobs := tp.sorted(upload, limit)
	if len(jobs) == 0 {
		return nil
	}

	leaders := tp.blockers(upload, max(jobs[0].contentSize, limit))
	busy := slices.ContainsFunc(leaders, func(t *transfer) bool { return !t.isEnding() })
	inAdvance := len(leaders) == 1 && w.IsFast() && jobs[0].contentSize <= limit
	mustWait := busy && !inAdvance
	if mustWait || len(leaders) > maxLeaders {
		return nil
	}

	tr := newTransfer(jobs, w)
	if !upload && slices.ContainsFunc(leaders, tr.sharesChunks) { // it can copy them after the installation
		return nil
	}
	tr.leaders = leaders
	return tr
}

// sorted returns the queued jobs of a direction: the smallest first, and among equals the newest.
// All sizes up to limit count as equal.
func (tp *transferPool) sorted(upload bool, limit int64) []*job {
	jobs := slices.DeleteFunc(slices.Clone(tp.queued), func(j *job) bool { return j.isUpload() != upload })
	slices.SortStableFunc(jobs, func(a, b *job) int {
		return cmp.Or(cmp.Compare(max(a.contentSize, limit), max(b.contentSize, limit)), cmp.Compare(b.foundAt, a.foundAt))
	})
	return jobs
}

// capacity returns the bytes of the files that share a transfer.
func capacity(w *flowcontrol.Window) int64 { return transferWindows * w.Size() }

// blockers returns the transfers that a new transfer must follow. Files of equal size follow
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
	tr.log.connection = log.connection
	tr.log.queued = true
	tr.log.patience = tp.outagePatience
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

	t.markEnding = sync.OnceFunc(func() {
		close(t.ending)
		wake.Signal(tp.ending)
	})

	delay := tp.delay
	go func() {
		t.awaitTurn(ctx)
		delay(ctx)
		t.err = t.run(ctx)
		delay(ctx)

		close(t.done)
		wake.Signal(tp.ended)
	}()
}

// vacancy returns a channel that receives when a queued job may start as a follower, or nil.
func (tp *transferPool) vacancy() <-chan struct{} {
	if len(tp.queued) == 0 {
		return nil
	}
	return tp.ending
}

// collect returns the transfers that have ended since the last call.
func (tp *transferPool) collect() (ended []*transfer) {
	select {
	case <-tp.ended:
	default:
	}

	for _, t := range tp.active {
		if isClosed(t.done) && !t.collected {
			t.cancel()
			t.collected = true
			ended = append(ended, t)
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
			room -= j.contentSize - j.present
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
	isAbove := func(j *job) bool { return j.contentSize > size && !j.hasEnded() }
	return slices.ContainsFunc(tp.active, func(t *transfer) bool { return slices.ContainsFunc(t.jobs, isAbove) })
}
