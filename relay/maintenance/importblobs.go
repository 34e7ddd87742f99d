package maintenance

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"hearth/relay/admin"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

const incrementalAdvice = "nothing was changed; restore the backup into an empty data folder (--data), and export the stream from there"

// wantsBlob reports whether the import must store a blob of s. A stream that is ahead of the
// archive only gets its lost blobs back, because it may have purged the others.
func (j *importJob) wantsBlob(ctx context.Context, s importedStream, b archive.Blob) (bool, error) {
	if s.before == 0 {
		return true, nil
	}

	known, err := j.store.Blob(ctx, blobstore.StreamOf(s.Stream), b.ID)
	if errors.Is(err, blobstore.ErrNotFound) {
		return s.before <= s.Head, nil
	}
	return known.State != blobstore.Intact, err
}

// checkBlob notes a conflict if s needs a blob that the archive only lists.
func (j *importJob) checkBlob(ctx context.Context, s *importedStream, b archive.Blob) error {
	if b.Data != nil || b.Damaged != nil || s.conflict != nil {
		return nil //nolint:nilerr // the first conflict is reported later
	}

	wanted, err := j.wantsBlob(ctx, *s, b)
	if wanted {
		s.conflict = &admin.ImportError{
			Reason: fmt.Sprintf("cannot import stream %q: the file is an incremental or incomplete backup, and lacks its blobs", s.Name),
			Advice: incrementalAdvice,
		}
	}
	return err
}

// storeBlobs stores the blobs that follow the current record, and returns their records.
func (j *importJob) storeBlobs(ctx context.Context, it *recordIterator, s importedStream) (records []blobstore.Blob, err error) {
	for it.next(); it.err == nil && it.record.Blob != nil; it.next() {
		b := *it.record.Blob
		wanted, err := j.wantsBlob(ctx, s, b)
		if err != nil {
			return nil, err
		}
		if !wanted || b.Data == nil && b.Damaged == nil {
			continue
		}

		state, err := j.storeBlob(ctx, blobstore.StreamOf(s.Stream).Dir(), b)
		if err != nil {
			return nil, err
		}
		records = append(records, blobstore.Blob{ID: b.ID, Size: b.Size, Stored: b.Stored, State: state})
	}
	return records, nil
}

// storeBlob stores the sound or damaged content of b, and returns the blob's state.
func (j *importJob) storeBlob(ctx context.Context, dir string, b archive.Blob) (blobstore.State, error) {
	if b.Data != nil {
		_, err := j.blobs.Put(ctx, dir, b.ID, bytes.NewReader(b.Data))
		return blobstore.Intact, err
	}

	state, _, err := blobstore.KeepDamaged(ctx, j.blobs, blobstore.Key{Dir: dir, ID: b.ID}, b.Damaged)
	return state, err
}

// discardBlobs deletes the blobs of s unless the import has created it. Nothing else would.
func (j *importJob) discardBlobs(ctx context.Context, s store.Stream) {
	_, err := j.store.Stream(ctx, s.Ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); missing {
		_ = j.blobs.DeleteDir(ctx, blobstore.StreamOf(s).Dir()) // the import's own error matters more
	}
}
