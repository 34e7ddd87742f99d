package maintenance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"hearth/internal/base/clock"
	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// AdoptedBlobs are the blobs of one stream that the latest restore found in the store, but
// not in the backup. The data that it moved aside needs them. If that data is unreadable, they
// are all blobs of the stream.
type AdoptedBlobs struct {
	store.Ref                   // zero if the old data was unreadable and the backup lacks the stream
	Dir       string            `json:"Dir"`   // in the blob store
	Bytes     uint64            `json:"Bytes"` // total size
	IDs       []protocol.BlobID `json:"IDs"`   // in ascending order
}

// ReadAdopted returns the blobs that the latest restore into dir adopted. They include the
// streams that it or an earlier restore removed. It changes only while the relay is stopped.
func ReadAdopted(dir string) (list []AdoptedBlobs, err error) {
	_, err = appstate.ReadRequired(dir, datafolder.AdoptedFile, &list)
	if errors.Is(err, appstate.ErrCorrupt) {
		return nil, fmt.Errorf("%w; delete it if you no longer need the %s folders", err, asidePrefix+"*")
	}
	return list, err
}

// HasAside reports whether dir may have a folder with the data from before a restore.
func HasAside(dir string) bool {
	list, err := Asides(dir)
	return err != nil || len(list) > 0
}

func adoptedIDs(list []AdoptedBlobs, dir string) map[protocol.BlobID]bool {
	ids := make(map[protocol.BlobID]bool)
	if i := slices.IndexFunc(list, func(a AdoptedBlobs) bool { return a.Dir == dir }); i >= 0 {
		for _, id := range list[i].IDs {
			ids[id] = true
		}
	}
	return ids
}

// AdoptedBytes returns the size of the adopted blobs that a clean-up cannot delete: the
// protected ones, and those of removed streams. It also returns the latter. dirs lists the store.
func AdoptedBytes(dir string, dirs []string, list []AdoptedBlobs, current []blobstore.Usage) (size uint64, removed []AdoptedBlobs) {
	if blobstore.CheckOwner(blobDirectory(dir)) != nil {
		return 0, nil // the store's owner may be using them
	}

	protected := HasAside(dir)
	for _, a := range list {
		exists := slices.ContainsFunc(current, func(u blobstore.Usage) bool { return u.Dir() == a.Dir })
		if !slices.Contains(dirs, a.Dir) || exists && !protected {
			continue
		}

		size += a.Bytes
		if !exists {
			removed = append(removed, a)
		}
	}
	return size, removed
}

// adopt notes the blobs in a directory that the restored records lack, and returns records
// for them.
func (r *RestoreJob) adopt(ctx context.Context, dir string, restored []blobstore.Blob) (records []blobstore.Blob, err error) {
	r.blobs.seen[dir] = true
	local, err := r.blobs.local.Sizes(ctx, dir)
	if err != nil && !r.neverHadBlobs(err) {
		return nil, err
	}

	// Verification records the blobs of a bucket that the relay does not use yet.
	sizes := local
	if unused := r.unusedBucket(); unused != nil {
		if sizes, err = unused.Sizes(ctx, dir); err != nil {
			return nil, err
		}
		maps.Copy(sizes, local)
	}

	inBackup := make(map[protocol.BlobID]bool, len(restored))
	for _, b := range restored {
		inBackup[b.ID] = true
	}

	earlier := adoptedIDs(r.blobs.earlier, dir)
	a := AdoptedBlobs{Ref: r.blobs.names[dir], Dir: dir}
	for _, id := range slices.SortedFunc(maps.Keys(sizes), blobstore.CompareIDs) {
		if inBackup[id] && !earlier[id] && r.Unreadable == nil {
			continue
		}

		a.IDs = append(a.IDs, id)
		a.Bytes += uint64(sizes[id])
		if size, ok := local[id]; ok && !inBackup[id] {
			records = append(records, blobstore.Blob{ID: id, Size: min(size, protocol.MaxBlob), Stored: clock.Now()})
		}
	}

	if len(a.IDs) > 0 {
		r.blobs.adopted = append(r.blobs.adopted, a)
	}
	return records, nil
}

// neverHadBlobs reports whether err only means that the folder blobs does not exist yet.
func (r *RestoreJob) neverHadBlobs(err error) bool {
	return errors.Is(err, blobstore.ErrOffline) && blobstore.PropertiesOf(r.blobs.local).Lazy
}

// unusedBucket returns the bucket for the live blobs if the restore only reads it, or nil.
func (r *RestoreJob) unusedBucket() blobstore.Store {
	if r.blobs.inBucket == nil || !blobstore.PropertiesOf(r.blobs.local).OnDisk {
		return nil
	}
	return r.blobs.inBucket.Store
}

// stageAdopted adopts the blobs of removed streams and stages the list of adopted blobs.
func (r *RestoreJob) stageAdopted(ctx context.Context) error {
	dirs, err := r.blobs.local.Dirs(ctx)
	if unused := r.unusedBucket(); unused != nil && (err == nil || r.neverHadBlobs(err)) {
		var more []string
		more, err = unused.Dirs(ctx)
		dirs = append(dirs, more...)
	}
	if r.neverHadBlobs(err) {
		return nil
	}
	if err != nil {
		return err
	}

	for _, dir := range dirs {
		if r.blobs.seen[dir] {
			continue
		}
		if _, err := r.adopt(ctx, dir, nil); err != nil {
			return err
		}
	}

	return r.writeAdopted(r.blobs.adopted)
}

func (r *RestoreJob) writeAdopted(list []AdoptedBlobs) error {
	data, err := json.Marshal(list)
	if err != nil {
		return err
	}

	path, err := r.stagingPath(datafolder.AdoptedFile)
	if err != nil {
		return err
	}
	return durable.WriteFile(path, data)
}
