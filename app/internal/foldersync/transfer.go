package foldersync

import (
	"cmp"
	"context"
	"sync/atomic"
)

// transfer runs jobs of one direction in a goroutine. It has its own connection to the index,
// which it only reads.
type transfer struct {
	jobs   []*job
	weight int64 // its bytes, or the capacity if that is higher
	log    *replica
	tree   *tree
	moved  atomic.Int64 // bytes that have arrived, or were there already

	cancel    context.CancelFunc
	done      chan struct{} // closed when err is set
	err       error
	collected bool // the syncing goroutine has seen done
}

func (t *transfer) isUpload() bool { return t.jobs[0].isUpload() }

func (t *transfer) advance(bytes int64) { t.moved.Add(bytes) }

// present returns the bytes that earlier downloads have left.
func (t *transfer) present() (bytes int64) {
	for _, j := range t.jobs {
		bytes += j.present
	}
	return bytes
}

func (t *transfer) run(ctx context.Context) error {
	defer t.tree.root.Close()
	defer t.log.index.Close()

	if t.isUpload() {
		return t.upload(ctx)
	}
	return t.download(ctx)
}

// upload reads the files, and stores and announces the chunks that the stream lacks.
func (t *transfer) upload(ctx context.Context) (err error) {
	p := newPacker(t.log, blobSize)
	p.onStored = t.advance
	pack := func(c chunk, data []byte) error {
		_, found, err := t.log.locate(c.Hash)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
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

	// Even after a failure, the stored blobs must be announced, or they would be sent again.
	finishErr := p.finish(ctx)
	return cmp.Or(ctx.Err(), err, finishErr)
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
