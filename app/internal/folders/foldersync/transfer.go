package foldersync

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"hearth/app/internal/folders/flowcontrol"
)

// transfer runs jobs of one direction in a goroutine. It has its own connection to the index,
// which it only reads.
type transfer struct {
	jobs   []*job
	size   int64 // of the jobs, in bytes
	weight int64 // its size, or the capacity if that is higher
	log    *replica
	tree   *tree
	moved  atomic.Int64 // bytes that have arrived, or were there already

	leaders    []*transfer   // of a follower, until its work has ended
	ending     chan struct{} // closed when its rest fits in the window, unless it has failed
	markEnding func()        // closes ending once

	cancel    context.CancelFunc
	done      chan struct{} // closed when err is set
	err       error
	collected bool // the syncing goroutine has seen done
}

// newTransfer takes the first job, and the next jobs up to the [capacity]. No file of a transfer
// arrives before its end. So the first uploads are shorter, and a new file takes no older file along.
func newTransfer(jobs []*job, w *flowcontrol.Window) *transfer {
	limit := capacity(w)
	batch := limit
	if jobs[0].isUpload() {
		batch = transferWindows * w.RampSize()
	}

	n := 1
	size := jobs[0].contentSize
	for n < len(jobs) && size+jobs[n].contentSize <= batch && jobs[n].foundAt == jobs[0].foundAt {
		size += jobs[n].contentSize
		n++
	}

	return &transfer{
		jobs: slices.Clone(jobs[:n]), size: size, weight: max(size, limit),
		ending: make(chan struct{}), done: make(chan struct{}),
	}
}

func (t *transfer) isUpload() bool { return t.jobs[0].isUpload() }

func (t *transfer) advance(bytes int64) {
	moved := t.moved.Add(bytes)
	if !t.isUpload() && t.size-moved <= t.log.connection.Down.Size() {
		t.markEnding()
	}
}

func (t *transfer) isEnding() bool { return isClosed(t.ending) }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// sharesChunks reports whether two downloads have a chunk in common.
func (t *transfer) sharesChunks(other *transfer) bool {
	chunks := make(map[chunk]bool)
	for _, j := range t.jobs {
		for _, c := range j.staged.version.Chunks {
			chunks[c] = true
		}
	}

	isShared := func(c chunk) bool { return chunks[c] }
	return slices.ContainsFunc(other.jobs, func(j *job) bool { return slices.ContainsFunc(j.staged.version.Chunks, isShared) })
}

// awaitTurn delays a follower until its leaders are ending or have failed, or ctx is canceled.
func (t *transfer) awaitTurn(ctx context.Context) {
	for _, leader := range t.leaders {
		select {
		case <-leader.ending:
		case <-leader.done:
		case <-ctx.Done():
		}
	}
}

// present returns the bytes that earlier downloads have left.
func (t *transfer) present() (bytes int64) {
	for _, j := range t.jobs {
		bytes += j.present
	}
	return bytes
}

func (t *transfer) run(ctx context.Context) error {
	defer func() { t.leaders = nil }() // or the last transfer would keep all others in memory
	defer t.tree.root.Close()
	defer t.log.index.Close()

	if t.isUpload() {
		return t.upload(ctx)
	}
	return t.download(ctx)
}

// upload reads the files, and stores and announces the chunks that the stream lacks.
func (t *transfer) upload(ctx context.Context) (err error) {
	if ctx.Err() != nil { // the leaders may still be reading
		return ctx.Err()
	}

	p := newPacker(t.log, blobSize)
	p.onStored = t.advance
	leading := t.leadingChunks()
	pack := func(c chunk, data []byte) error {
		_, found, err := t.log.locate(c.Hash)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}

		if leader := leading[c.Hash]; leader != nil && !found {
			found = leader.succeeds(ctx)
		}
		if found || p.chunks[c.Hash] {
			t.advance(int64(c.Size))
			return nil
		}
		return p.add(ctx, c.Hash, data)
	}

	for _, j := range t.jobs {
		if err = j.read(t.tree, pack); err != nil {
			break
		}
	}

	t.tree.splitter = splitter{} // frees its buffer

	// After a refusal, a follower would only be refused too.
	putErr := p.putRest(ctx)
	if err == nil && putErr == nil {
		t.markEnding()
	}

	// Even after a failure, the stored blobs must be announced, or they would be sent again.
	finishErr := p.finish(ctx)
	return cmp.Or(ctx.Err(), err, finishErr)
}

// leadingChunks returns the leader of each chunk that a leader has read. The index may not list these yet.
func (t *transfer) leadingChunks() map[hash]*transfer {
	chunks := make(map[hash]*transfer)
	for _, leader := range t.leaders {
		for _, j := range leader.jobs {
			for _, c := range j.chunks {
				chunks[c.Hash] = leader
			}
		}
	}
	return chunks
}

// succeeds waits for the end of t, and reports whether it had no error.
func (t *transfer) succeeds(ctx context.Context) bool {
	select {
	case <-t.done:
		return t.err == nil
	case <-ctx.Done():
		return false
	}
}

// download writes the temporary files, and makes them durable.
func (t *transfer) download(ctx context.Context) error {
	var staged []*stagedFile
	for _, j := range t.jobs {
		staged = append(staged, j.staged)
		t.tree.former[j.file.Path] = j.former
	}

	if err := newFiller(t.log, t.tree, t.advance).fill(ctx, staged); err != nil {
		return err
	}
	t.tree.syncStaged(staged...)
	return nil
}
