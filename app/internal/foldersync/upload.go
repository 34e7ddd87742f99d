package foldersync

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"hearth/relay/client"
)

const (
	// batchEntries is the number of full entries that are sent together.
	batchEntries = 4

	// smallUpload is the size in bytes of the files and blobs that are still tried after the
	// relay has refused a blob. The relay keeps a reserve for them.
	smallUpload = 256 << 10
)

// upload adds a version with the content of l to the batch, and makes it the base.
func (r *round) upload(ctx context.Context, l local, version record) error {
	purged, err := r.isPurged(l)
	if err != nil {
		return err
	}
	if purged {
		return r.queue.postpone(r.index, l, errPurged)
	}

	if err := r.uploadChunks(ctx, l); err != nil || r.uploadErr != nil {
		return err
	}

	r.versions = append(r.versions, l.syncedAs(version))
	return nil
}

// isPurged reports whether l holds purged content that must not be uploaded. The user can ask
// for it, and content that was given up as lost is welcome.
func (r *round) isPurged(l local) (bool, error) {
	purged, err := r.index.isPurged(l.record)
	if !purged || r.uploadsAgain(l.Path) {
		return false, err
	}

	f, err := r.index.file(l.Path)
	return !f.head.replacesLost(l.record), err
}

// uploadsAgain reports whether the user has asked to upload a purged or deleted path.
func (r *round) uploadsAgain(name string) bool {
	return slices.ContainsFunc(r.options.UploadPurged, func(dir string) bool { return within(name, dir) })
}

// uploadChunks adds the chunks of l that the stream lacks to the batch.
func (r *round) uploadChunks(ctx context.Context, l local) error {
	var file *os.File
	defer func() { _ = file.Close() }() // it was only read, and may be nil

	var data []byte
	for offset, c := range l.extents() {
		lacks, err := r.lacks(c)
		if err != nil {
			return err
		}
		if !lacks {
			continue
		}

		if file == nil {
			if file, err = r.tree.root.Open(l.disk); err != nil {
				return failFile(l.Path, err)
			}
		}

		if data, err = readChunk(data, file, offset, c); err != nil {
			return failFile(l.Path, err)
		}
		if err := r.store(ctx, l, c, data); err != nil {
			return err
		}
	}
	return nil
}

// lacks reports whether a chunk has to be uploaded now.
func (r *round) lacks(c chunk) (bool, error) {
	if r.packer.chunks[c.Hash] || r.uploadErr != nil {
		return false, nil //nolint:nilerr // the pass returns it after the downloads
	}
	_, found, err := r.locate(c.Hash)
	return !found && err == nil, err
}

// store adds a chunk of l to the batch.
func (r *round) store(ctx context.Context, l local, c chunk, data []byte) error {
	if r.index.format() == format1 {
		r.entries.addChunk(data)
		r.packer.chunks[c.Hash] = true
		if len(r.entries.full) < batchEntries {
			return nil
		}
		return r.commit(ctx)
	}

	if l.info.Size() > r.uploadLimit {
		return r.queue.postpone(r.index, l, r.refusal)
	}

	r.batchBytes += int64(len(data))
	if r.packer.add(ctx, c.Hash, data) == nil {
		return nil
	}

	if err := r.commit(ctx); err != nil { // handles the failure
		return err
	}
	return r.queue.postpone(r.index, l, r.refusal)
}

// closeUploads stores the batch's blobs, and adds them and the complete versions to its entries.
func (r *round) closeUploads(ctx context.Context) error {
	r.entries.addBlobs(r.packer.flush(ctx))
	err := r.packer.err
	r.packer.err = nil
	if ctx.Err() != nil || errors.Is(err, client.ErrUnavailable) || isDataLoss(err) {
		return cmp.Or(ctx.Err(), err)
	}

	if err != nil {
		r.limitUploads(err)
	}

	for _, f := range r.versions {
		if err != nil && slices.ContainsFunc(f.base.Chunks, func(c chunk) bool { lacks, _ := r.lacks(c); return lacks }) {
			r.queue.problems[f.base.Path] = err
			continue
		}
		r.entries.addRecord(f.base)
		r.bases = append(r.bases, f)
		if !r.dates.sent[f.base.Path] {
			r.status.Sent++
		}
	}
	r.versions = nil
	return nil
}

// limitUploads reacts to a refused blob. For the rest of the pass, only small files are
// uploaded, and after another refusal only changes without new content.
func (r *round) limitUploads(refusal error) {
	first := r.uploadLimit > smallUpload
	r.uploadLimit = 0
	if first {
		r.uploadLimit = smallUpload
		r.queue.dirty["."] = true // to retry the small files that were in the refused blob
	}
	r.refusal = refusal
	r.packer.size = smallUpload
}

// push sends the batch's entries. The next round learns whether they won.
func (r *round) push(ctx context.Context) error {
	entries := r.entries.take()
	if len(entries) == 0 {
		return nil
	}
	r.crashPoint()
	if err := r.stream.Push(entries...); err != nil {
		return err
	}
	r.again = true
	r.crashPoint()
	return r.flushQueue(ctx)
}
