package foldersync

import (
	"cmp"
	"context"
	"errors"
	"os"

	"hearth/relay/client"
)

const (
	// batchEntries is the number of full entries that are sent together.
	batchEntries = 4

	// smallUpload is the size in bytes of the files and blobs that are still tried after the
	// relay has refused a blob. The relay keeps a reserve for them.
	smallUpload = 256 << 10
)

// uploader sends the content and the entries of a pass.
type uploader struct {
	queue      *queue
	progress   *progress
	device     uint64
	crashPoint func()

	paused  error // an entry was refused: uploads are paused, but downloads continue
	refusal error // a blob was refused: uploads are limited
	limit   int64 // the size in bytes of the largest file whose content is uploaded

	// The current round.
	log      *replica
	entries  *entryWriter // holds no version until push
	packer   *packer      // its chunks are those that the index does not list yet, in either format
	versions []fileState  // bases that wait for their blobs
	complete []fileState  // bases whose blobs are stored
	bytes    int64        // of content since the last flush
	total    int64        // the same for the whole round
	pushed   bool
}

// begin starts a round.
func (u *uploader) begin(log *replica) {
	u.log = log
	u.entries = newEntryWriter(log.index.format())
	u.packer = newPacker(log, min(blobSize, max(u.limit, smallUpload)))
	u.total = 0
	u.pushed = false
}

// abort queues the announcements of the stored blobs, so that the next pass need not repeat them.
func (u *uploader) abort() {
	u.versions = nil
	u.complete = nil

	w := newEntryWriter(format2)
	w.addBlobs(append(u.entries.entry.Blobs, u.packer.wait()...))
	_ = u.log.stream.Push(w.take()...) // otherwise the blobs are uploaded again
}

// addChunks adds the chunks of l that the stream lacks to the batch.
func (u *uploader) addChunks(ctx context.Context, t *tree, l local) error {
	var file *os.File
	defer func() { _ = file.Close() }() // it was only read, and may be nil

	var data []byte
	for offset, c := range l.extents() {
		lacks, err := u.lacks(c)
		if err != nil {
			return err
		}
		if !lacks {
			continue
		}

		if file == nil {
			if file, err = t.root.Open(l.disk); err != nil {
				return failFile(l.Path, err)
			}
		}

		if data, err = readChunk(data, file, offset, c); err != nil {
			return failFile(l.Path, err)
		}
		if err := u.store(ctx, l, c, data); err != nil {
			return err
		}
	}
	return nil
}

// lacks reports whether a chunk has to be uploaded now.
func (u *uploader) lacks(c chunk) (bool, error) {
	if u.packer.chunks[c.Hash] || u.paused != nil {
		return false, nil //nolint:nilerr // the pass returns it after the downloads
	}
	_, found, err := u.log.locate(c.Hash)
	return !found && err == nil, err
}

// lacksAny reports whether any chunk of r has to be uploaded now.
func (u *uploader) lacksAny(r record) (bool, error) {
	for _, c := range r.Chunks {
		lacks, err := u.lacks(c)
		if err != nil || lacks {
			return lacks, err
		}
	}
	return false, nil
}

// store adds a chunk of l to the batch.
func (u *uploader) store(ctx context.Context, l local, c chunk, data []byte) error {
	if u.log.index.format() == format1 {
		u.entries.addChunk(data)
		u.packer.chunks[c.Hash] = true
		u.progress.advance(int64(len(data)))
		if len(u.entries.full) < batchEntries {
			return nil
		}
		return u.push(ctx)
	}

	if l.info.Size() > u.limit {
		return u.refuse(l)
	}

	u.bytes += int64(len(data))
	u.total += int64(len(data))
	if u.packer.add(ctx, c.Hash, data) == nil {
		return nil
	}

	if err := u.flush(ctx); err != nil { // handles the failure
		return err
	}
	return u.refuse(l)
}

// refused returns the refusal that the pass ends with, or nil.
func (u *uploader) refused() error { return cmp.Or(u.paused, u.refusal) }

// addVersion adds a base whose chunks have been added, unless uploads are paused.
func (u *uploader) addVersion(f fileState) {
	if u.paused == nil {
		u.versions = append(u.versions, f)
	}
}

// refuse postpones a file that is above the limit.
func (u *uploader) refuse(l local) error { return u.queue.postpone(u.log.index, l, u.refusal) }

// flush stores the batch's blobs, and finds the versions that they complete.
func (u *uploader) flush(ctx context.Context) error {
	u.bytes = 0
	u.entries.addBlobs(u.packer.flush(ctx))
	failure := u.packer.err
	u.packer.err = nil
	if ctx.Err() != nil || endsPass(failure) {
		return cmp.Or(ctx.Err(), failure)
	}

	versions := u.versions
	u.versions = nil
	if failure == nil {
		u.complete = append(u.complete, versions...)
		return nil
	}

	u.restrict(failure)
	u.packer.size = smallUpload
	for _, f := range versions {
		lacks, err := u.lacksAny(f.base)
		switch {
		case err != nil:
			return err
		case lacks:
			u.queue.report(f.base.Path, failure)
		default:
			u.complete = append(u.complete, f)
		}
	}
	return nil
}

// endsPass reports whether the failure of a write is no refusal, so that downloads would fail too.
func endsPass(err error) bool { return errors.Is(err, client.ErrUnavailable) || isDataLoss(err) }

// restrict reacts to a refused blob. For the rest of the pass, only small files are
// uploaded, and after another refusal only changes without new content.
func (u *uploader) restrict(refusal error) {
	first := u.limit > smallUpload
	u.limit = 0
	if first {
		u.limit = smallUpload
		u.queue.rescanAll() // to retry the small files that were in the refused blob
	}
	u.refusal = refusal
}

// push sends the entries, followed by versions. The next round learns whether these won.
func (u *uploader) push(ctx context.Context, versions ...fileState) error {
	blobs := u.entries.entry.Blobs
	for _, f := range versions {
		if f.isSent && f.change.isMark() {
			u.entries.addMarked(f.base, f.base.mark(f.change, u.device))
		} else {
			u.entries.addRecord(f.base)
		}
	}

	entries := u.entries.take()
	if len(entries) == 0 {
		return nil
	}

	u.crashPoint()
	if err := u.log.stream.Push(entries...); err != nil {
		return err
	}

	u.pushed = true
	u.crashPoint()
	if err := u.sendQueue(ctx, u.log.stream); err != nil {
		return err
	}

	if u.paused == nil {
		u.log.noteAnnounced(blobs, u.packer.firstPut)
	}
	return nil
}

// sendQueue sends the client's queue. A refusal, such as of a full relay or for a read-only
// access key, pauses uploads for the rest of the pass.
func (u *uploader) sendQueue(ctx context.Context, stream *client.Stream) error {
	if u.paused != nil {
		return nil //nolint:nilerr // the pass returns it after the downloads
	}

	err := stream.Flush(ctx)
	if endsPass(err) {
		return err
	}
	u.paused = err
	return nil
}
