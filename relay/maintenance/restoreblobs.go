package maintenance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/durable"
	"hearth/internal/data/diskspace"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// blobAction is what a restore does with a blob of the backup.
type blobAction uint8

const (
	addBlob     blobAction = iota // the relay lacks it
	replaceBlob                   // the relay's copy is corrupt
	fetchBlob                     // the relay has no sound copy, and the backup's is in a bucket
	keepBlob                      // the relay has it
	skipBlob                      // neither the relay nor the backup has a sound copy
)

// blobRestore is the part of a restore that handles blobs. They go straight into the
// relay's store, where the old database ignores them.
type blobRestore struct {
	local   blobstore.Store
	actions map[blobstore.Key]blobAction
	need    uint64 // bytes to write
	added   []blobstore.Key
	buffer  bytes.Buffer

	firstPass *backup.Reader

	inBucket *blobstore.Listing // of the bucket for the live blobs, if any
	inBackup *blobstore.Listing // of a backup in a bucket

	names   map[string]store.Ref // of the streams, by directory
	earlier []AdoptedBlobs       // by the previous restore, if they are still protected
	adopted []AdoptedBlobs
	seen    map[string]bool // directories that adopt has visited
}

// content returns a blob from the backup's file or the folder beside it, or ErrLost.
func (r *RestoreJob) content(ctx context.Context, dir string, b archive.Blob) (data []byte, err error) {
	if b.Data != nil {
		return b.Data, nil
	}

	err = r.withCopies(func(copies blobstore.Store) (err error) {
		data, err = blobstore.Read(ctx, copies, dir, b.ID, &r.blobs.buffer)
		return err
	})
	return data, err
}

// withCopies calls read with the blobs beside the backup's file. It returns ErrLost if there
// are none.
func (r *RestoreJob) withCopies(read func(copies blobstore.Store) error) error {
	if r.backup.Blobs != nil {
		return read(r.backup.Blobs)
	}

	err := r.backup.AsCaller(func() error {
		path, err := durable.Resolve(r.backup.File.Name())
		if err != nil {
			return err
		}
		return read(blobstore.NewDirectory(filepath.Join(filepath.Dir(path), backup.BlobsFolder)))
	})
	if errors.Is(err, blobstore.ErrOffline) {
		return fmt.Errorf("%w: %w", blobstore.ErrLost, err)
	}
	return err
}

// newReader reads the backup from its start. It salvages damaged blobs, unless an earlier pass
// has found none.
func (r *RestoreJob) newReader() (*backup.Reader, error) {
	in, err := backup.NewReader(r.backup.File, r.backup.Identities)
	if err != nil {
		return nil, err
	}

	in.UsePacks(r.backup.Packs)
	if r.blobs.firstPass == nil {
		r.blobs.firstPass = in
		in.Salvage()
	} else if r.DamagedFile() {
		in.Salvage()
	}
	return in, nil
}

// DamagedFile reports whether blobs in the backup's file have changed since it was written. Its
// checksum then cannot confirm the settings, keys and rules.
func (r *RestoreJob) DamagedFile() bool {
	return r.blobs.firstPass != nil && r.blobs.firstPass.Salvaged()
}

// DamagedPacks returns the copies of packs that were found missing or corrupt.
func (r *RestoreJob) DamagedPacks() []protocol.BlobID { return r.backup.Packs.Damaged() }

// checkStore refuses a store that may be the empty mount point of the disk with the current
// blobs. A missing folder is no mount point.
func (r *RestoreJob) checkStore(ctx context.Context, current *currentData) error {
	root := filepath.Join(r.dir, datafolder.BlobsDir)
	if _, err := os.Stat(root); err != nil || current.reader == nil {
		return nil //nolint:nilerr // prepareBlobs reports a store that cannot be created
	}

	// An unreadable inventory must not prevent a restore.
	if err := blobstore.Check(ctx, r.blobs.local, current.reader); errors.Is(err, blobstore.ErrOffline) {
		return fmt.Errorf("%w: mount its disk or, if that is lost for good, create the empty file %s",
			blobstore.ErrOffline, filepath.Join(root, blobstore.MarkerFile))
	}
	return nil
}

// planBlob verifies a blob of the backup and decides what to do with it.
func (r *RestoreJob) planBlob(ctx context.Context, current *currentData, s store.Stream, b archive.Blob) error {
	key := blobstore.Key{Dir: blobstore.StreamOf(s).Dir(), ID: b.ID}
	r.blobs.names[key.Dir] = s.Ref
	action, err := r.compareBlob(ctx, current, blobstore.StreamOf(s), b)
	r.blobs.actions[key] = action
	if b.Data == nil && (action == keepBlob || r.backup.Blobs != nil) {
		r.UnreadBlobs = true
	}
	if err != nil || action == keepBlob {
		return err
	}

	var found bool
	if r.backup.Blobs != nil && b.Data == nil {
		r.blobs.actions[key] = fetchBlob
		found, err = r.blobs.inBackup.Has(ctx, key.Dir, b.ID, b.Size)
	} else {
		_, err = r.content(ctx, key.Dir, b)
		found = err == nil
	}

	switch {
	case found:
		r.blobs.need += uint64(b.Size)
	case err == nil || errors.Is(err, blobstore.ErrLost):
		r.skipBlob(key)
		r.blobs.need += uint64(len(b.Damaged))
	default:
		return err
	}
	return nil
}

// compareBlob returns keepBlob, replaceBlob or addBlob.
func (r *RestoreJob) compareBlob(ctx context.Context, current *currentData, s blobstore.Stream, b archive.Blob) (blobAction, error) {
	dir := s.Dir()
	if r.blobs.inBucket != nil {
		found, err := r.blobs.inBucket.Has(ctx, dir, b.ID, b.Size)
		if found && b.Damaged != nil { // the backup may have its damaged bytes from there
			return compareContent(ctx, r.blobs.inBucket.Store, dir, b), nil
		}
		if found && current.reader != nil {
			// A listing does not show corruption. An unreadable record must not prevent a restore.
			if known, _ := current.reader.Blob(ctx, s, b.ID); known.State == blobstore.Corrupt {
				return replaceBlob, nil
			}
		}
		if found || err != nil {
			return keepBlob, err
		}
	}
	if blobstore.PropertiesOf(r.blobs.local).MeteredReads {
		return addBlob, nil
	}

	return compareContent(ctx, r.blobs.local, dir, b), nil
}

// compareContent is like compareBlob, and reads the copy in s.
func compareContent(ctx context.Context, s blobstore.Store, dir string, b archive.Blob) blobAction {
	switch _, err := blobstore.Verify(ctx, s, dir, b.ID); {
	case err == nil:
		return keepBlob
	case errors.Is(err, blobstore.ErrNotFound), errors.Is(err, blobstore.ErrOffline):
		return addBlob
	}
	return replaceBlob
}

// skipBlob notes that neither the relay nor the backup has a sound copy of a blob.
func (r *RestoreJob) skipBlob(key blobstore.Key) {
	r.blobs.actions[key] = skipBlob
	if ref := r.blobs.names[key.Dir]; !slices.Contains(r.LackingBlobs, ref) {
		r.LackingBlobs = append(r.LackingBlobs, ref)
	}
}

// SkippedBlobs returns the blobs of which neither the relay nor the backup has a sound copy.
func (r *RestoreJob) SkippedBlobs() (ids []protocol.BlobID) {
	for key, action := range r.blobs.actions {
		if action == skipBlob {
			ids = append(ids, key.ID)
		}
	}
	return ids
}

// prepareBlobs checks that the relay's store can take the backup's blobs.
func (r *RestoreJob) prepareBlobs(ctx context.Context) error {
	root := filepath.Join(r.dir, datafolder.BlobsDir)
	if _, err := durable.Resolve(root); err != nil {
		return err
	}

	// An unreadable record must not prevent a restore.
	earlier, _ := ReadAdopted(r.dir)
	for _, a := range earlier {
		if a.Name != "" {
			r.blobs.names[a.Dir] = a.Ref
		}
	}
	if HasAside(r.dir) {
		r.blobs.earlier = earlier
	}

	if !blobstore.PropertiesOf(r.blobs.local).OnDisk {
		return nil
	}
	if err := ForgetBucket(r.dir); err != nil {
		return err
	}

	if r.Contents.Blobs == 0 || r.blobs.inBucket != nil && r.blobs.need == 0 {
		return nil
	}
	if err := r.blobs.local.Create(ctx); err != nil {
		return err
	}
	if free, total := diskspace.Of(root); total > 0 && free < r.blobs.need {
		return fmt.Errorf("the backup's blobs need %s, but %s has only %s free: free some space, or make it a symbolic link to a larger disk",
			humanize.Bytes(r.blobs.need), root, humanize.Bytes(free))
	}
	return nil
}

// loadBlob stores a blob unless the relay has it, and returns its record.
func (r *RestoreJob) loadBlob(ctx context.Context, s store.Stream, b archive.Blob) (blobstore.Blob, error) {
	key := blobstore.Key{Dir: blobstore.StreamOf(s).Dir(), ID: b.ID}
	record := blobstore.Blob{ID: b.ID, Size: b.Size, Stored: b.Stored}
	switch r.blobs.actions[key] {
	case keepBlob:
		return record, nil
	case skipBlob:
		return r.loadDamaged(ctx, key, record, b.Damaged)
	case addBlob:
		r.blobs.added = append(r.blobs.added, key)
	}

	data, err := r.content(ctx, key.Dir, b)
	if err == nil {
		err = blobstore.Write(ctx, r.blobs.local, key, data)
	}
	if err == nil && !blobstore.PropertiesOf(r.blobs.local).VerifiesWrites {
		_, err = blobstore.Verify(ctx, r.blobs.local, key.Dir, b.ID)
	}
	if err != nil {
		return record, fmt.Errorf("restoring blob %s of %q: %w", b.ID, s.Name, err)
	}
	return record, nil
}

// loadDamaged stores what the backup has left of a blob, unless the relay has its own remains.
// It returns a record even without any, so that later blob lists keep the copies.
func (r *RestoreJob) loadDamaged(ctx context.Context, key blobstore.Key, record blobstore.Blob, damaged []byte) (_ blobstore.Blob, err error) {
	record.State = blobstore.Missing
	if r.neverHadBlobs(r.blobs.local.Check(ctx)) { // the bucket that awaits a takeover has all others
		return record, nil
	}

	if damaged == nil {
		err = r.withCopies(func(copies blobstore.Store) (err error) {
			damaged, err = blobstore.ReadDamaged(ctx, copies, key)
			return err
		})
	}
	if err != nil && !errors.Is(err, blobstore.ErrLost) {
		return record, err
	}

	var added bool
	record.State, added, err = blobstore.KeepDamaged(ctx, r.blobs.local, key, damaged)
	if added {
		r.blobs.added = append(r.blobs.added, key)
	}
	return record, err
}

// removeAddedBlobs undoes loadBlob after a failed restore.
func (r *RestoreJob) removeAddedBlobs(ctx context.Context) error {
	for _, key := range r.blobs.added {
		if err := r.blobs.local.Delete(context.WithoutCancel(ctx), key.Dir, key.ID); err != nil {
			return err
		}
	}
	return nil
}
