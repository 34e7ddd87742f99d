package backup

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"hearth/internal/bucket"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// Each incremental backup rereads a share of the older copies, so that a number of runs
// covers all. Reading from a bucket costs money, and its server has verified each upload.
const (
	recheckRuns       = 32
	remoteRecheckRuns = 100      // at least
	remoteRecheck     = 64 << 20 // bytes per run, on average and at most
)

// missingCopies returns the blobs that have no copy, and their size.
func missingCopies(ctx context.Context, copies *blobstore.Listing, inventory blobstore.Inventory) (keys []blobstore.Key, size uint64, err error) {
	err = visitBlobs(ctx, inventory, func(dir string, b blobstore.Blob) error {
		found, err := copies.Has(ctx, dir, b.ID, b.Size)
		if !found {
			keys = append(keys, blobstore.Key{Dir: dir, ID: b.ID})
			size += uint64(b.Size)
		}
		return err
	})
	return keys, size, err
}

// visitBlobs calls visit with each blob of an inventory, which may be nil.
func visitBlobs(ctx context.Context, inventory blobstore.Inventory, visit func(dir string, b blobstore.Blob) error) error {
	if inventory == nil {
		return nil
	}
	streams, err := inventory.BlobStreams(ctx)
	if err != nil {
		return err
	}

	for _, u := range streams {
		blobs, err := blobstore.All(ctx, inventory, u.Stream)
		if _, corrupt := errors.AsType[*store.CorruptError](err); err != nil && !corrupt {
			return err
		}

		dir := u.Dir()
		for _, b := range blobs {
			if err := visit(dir, b); err != nil {
				return err
			}
		}
	}
	return nil
}

// blobJob is the part of a backup that handles blobs.
type blobJob struct {
	copies *blobstore.Listing // nil unless the backup is incremental
	runs   uint64             // number of earlier incremental backups
	reread bool               // all older copies are due
	buffer bytes.Buffer
	list   []byte // lines of the blob list

	inPlace bool // the copies are the source's own blobs, so the backup must not write any

	count, size  uint64 // of all blobs when the backup starts
	packSize     uint64 // of the known copies of packs, in bytes
	held, copied uint64 // bytes
	lost         int
	lossDigest   uint64 // covers the blobs that the backup lacks
	unrepaired   bool   // a lock protects a damaged copy, so the next backup rechecks the same share

	salvaged         int64             // bytes of damaged blobs in the file
	recheck, damaged []protocol.BlobID // copies that the last backup and this one found damaged
}

// planBlobs counts the source's blobs and returns the bytes that the backup will write to
// its work folder. copies is nil unless the backup is incremental.
func (j *job) planBlobs(ctx context.Context, copies *blobstore.Listing) (need uint64, err error) {
	b := &j.blobs
	streams, err := j.Source.BlobStreams(ctx)
	for _, u := range streams {
		b.count += u.Count + u.Lost
		b.size += u.Bytes
	}
	if err != nil || b.count == 0 {
		return 0, err
	}
	if j.Blobs == nil {
		return 0, errors.New("the source has blobs, but Maker.Blobs is not set")
	}
	if err := blobstore.Check(ctx, j.Blobs, j.Source); err != nil || copies == nil {
		return b.size, err
	}

	b.copies = copies
	if err := copies.Store.Create(ctx); err != nil || !blobstore.PropertiesOf(copies.Store).OnDisk {
		return 0, err
	}

	_, need, err = missingCopies(ctx, copies, j.Source)
	return need, err
}

// isDue reports whether this run rereads the older copy of a blob.
func (b *blobJob) isDue(copies blobstore.Store, id protocol.BlobID) bool {
	period := uint64(recheckRuns)
	if blobstore.PropertiesOf(copies).MeteredReads {
		period = max(remoteRecheckRuns, (b.size+b.packSize)/remoteRecheck)
	}
	return b.reread || binary.BigEndian.Uint64(id[:])%period == b.runs%period || slices.Contains(b.recheck, id)
}

// startStream writes the record of a stream and its blobs. Read s first: a client stores a
// blob before it announces it, so the inventory then has every blob that the entries need.
func (j *job) startStream(ctx context.Context, w *archive.Writer, s store.Stream) error {
	blobs, enabled, err := blobstore.Snapshot(ctx, j.Source, s)
	if err != nil {
		return err
	}
	if len(blobs) > 0 && j.blobs.count == 0 {
		return archive.ErrNoBlobs
	}

	j.recordHead(s, enabled)
	return blobstore.Archive(ctx, w, s, blobs, enabled, func(dir string, b blobstore.Blob) (data []byte, err error) {
		if j.blobs.copies == nil {
			data, err = blobstore.Read(ctx, j.Blobs, dir, b.ID, &j.blobs.buffer)
			j.advanceBlob(len(data))
		} else if !j.blobs.inPlace {
			j.blobs.list = append(j.blobs.list, listLine(dir, b.ID)...)
			err = j.copyBlob(ctx, dir, b)
		}

		if errors.Is(err, blobstore.ErrLost) {
			data, err = j.salvage(ctx, dir, b)
			j.blobs.lost++
			j.blobs.lossDigest += binary.BigEndian.Uint64(b.ID[:]) + uint64(len(data))
			return data, err
		}
		j.blobs.held += uint64(b.Size)
		return data, err
	})
}

// copyBlob copies a blob unless it has a sound copy.
func (j *job) copyBlob(ctx context.Context, dir string, b blobstore.Blob) error {
	found, err := j.blobs.copies.Has(ctx, dir, b.ID, b.Size)
	if err != nil {
		return err
	}

	copies := j.blobs.copies.Store
	lastCopy := b.State != blobstore.Intact && !blobstore.PropertiesOf(copies).MeteredReads // check it before older backups go
	if found && (!lastCopy && !j.blobs.isDue(copies, b.ID) || checkCopy(ctx, copies, dir, b.ID) == nil) {
		j.advanceBlob(0) // or the next pause would be a multiple of the reread
		return nil
	}

	data, err := blobstore.Read(ctx, j.Blobs, dir, b.ID, &j.blobs.buffer)
	if found && errors.Is(err, blobstore.ErrLost) {
		j.blobs.keepDamagedCopy(b.ID)
	}
	if err != nil {
		return err
	}

	if !found && blobstore.PropertiesOf(copies).OnDisk {
		if err := j.budget.take(len(data)); err != nil {
			return err
		}
	}

	err = j.writeCopy(ctx, j.blobs.copies, blobstore.Key{Dir: dir, ID: b.ID}, data)
	if found && bucket.Retained(err) {
		j.blobs.unrepaired = true
		return blobstore.ErrLost
	}
	if err != nil {
		return err
	}

	j.blobs.copied += uint64(len(data))
	j.advanceBlob(2 * len(data))
	return nil
}

// writeCopy writes the copy of a blob or a pack. It reads back a copy in a folder.
func (j *job) writeCopy(ctx context.Context, listing *blobstore.Listing, key blobstore.Key, data []byte) error {
	copies := listing.Store
	if err := blobstore.Write(ctx, copies, key, data); err != nil {
		if full, ok := errors.AsType[*store.FullError](err); ok {
			err = full.Err // its own text is about the relay's disk
		}
		return err
	}

	if !blobstore.PropertiesOf(copies).VerifiesWrites {
		if err := checkCopy(ctx, copies, key.Dir, key.ID); err != nil {
			deleteErr := copies.Delete(ctx, key.Dir, key.ID)
			return &UnreadableError{Folder: j.folder, Err: errors.Join(fmt.Errorf("blob %s: %w", key.ID, err), deleteErr)}
		}
	}

	listing.Add(key.Dir, key.ID, int64(len(data)))
	return nil
}

// checkCopy checks the content of a copy, bypassing the page cache.
func checkCopy(ctx context.Context, copies blobstore.Store, dir string, id protocol.BlobID) error {
	return copyTo(ctx, io.Discard, copies, dir, id)
}

// copyTo is like checkCopy, and writes the content to w.
func copyTo(ctx context.Context, w io.Writer, copies blobstore.Store, dir string, id protocol.BlobID) error {
	content, err := copies.Open(ctx, dir, id, 0, -1)
	if err != nil {
		return err
	}
	defer content.Close()

	if file, ok := content.(*os.File); ok {
		dropPageCache(file)
		defer dropPageCache(file)
	}
	_, err = blobstore.Copy(w, content, id)
	return err
}

// advanceBlob reports progress without throttling. Work on blobs mostly waits for the disks
// and leaves the database alone, and a library of videos would take days.
func (j *job) advanceBlob(size int) {
	j.advance(size)
	j.throttle = j.newThrottle()
}
