package maintenance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"hearth/internal/bucket"
	"hearth/relay/datafolder"
	"hearth/relay/store/blobstore"
)

// ErrIncomplete reports that blobs of a backup in a bucket turned out to be corrupt.
var ErrIncomplete = errors.New("the backup lacks blobs")

// chooseStore selects where the blobs go. A restore writes to a bucket only if the data folder
// is already using it. Otherwise it leaves the blobs that the bucket has, and puts the others
// into the folder blobs, from where a takeover uploads them.
func (r *RestoreJob) chooseStore(ctx context.Context, current *currentData) error {
	live := &LiveBlobs{dir: r.dir}
	if live.recorded() != "" {
		live = OpenBlobs(r.dir, nil)
	}

	if live.URL() != "" && live.Store.Check(ctx) == nil {
		r.blobs.local = live.Store
		r.blobs.inBucket = blobstore.NewListing(live.Store)
		return nil
	}
	live.Close()

	r.blobs.local = live.directory()
	settings, _ := ReadSettings(r.dir) // unreadable settings must not prevent a restore
	if config, _ := parseBlobStore(settings); config.URL != "" {
		return r.useSettings(ctx, settings)
	}
	return r.checkStore(ctx, current)
}

// useSettings looks into the bucket that the settings name for the blobs, if any. If that fails,
// the restore does without it, unless it has blobs of the current data, which must be adopted.
func (r *RestoreJob) useSettings(ctx context.Context, settings []byte) error {
	config, _ := parseBlobStore(settings) // opening it fails too
	if config.URL == "" {
		return nil
	}

	client, err := bucket.Open(config, bucket.Owner{})
	if err == nil {
		store := blobstore.NewBucket(client, "")
		if _, err = store.Dirs(ctx); err == nil {
			r.blobs.inBucket = blobstore.NewListing(store)
			return nil
		}
		client.Close()
	}

	record := filepath.Join(r.dir, datafolder.BlobStoreFile)
	if _, statErr := os.Stat(record); statErr == nil {
		return fmt.Errorf("%w: %w; if the bucket is lost for good, delete the file %s", blobstore.ErrOffline, err, record)
	}
	return nil
}

// Close closes the connections to a bucket.
func (r *RestoreJob) Close() {
	if r.blobs.inBucket != nil {
		blobstore.Close(r.blobs.inBucket.Store)
	}
}

// fetchBlobs downloads the blobs of a backup in a bucket, several at a time. They stay after a
// failure, so that the next restore resumes.
func (r *RestoreJob) fetchBlobs(ctx context.Context) error {
	var keys []blobstore.Key
	for key, action := range r.blobs.actions {
		if action == fetchBlob {
			keys = append(keys, key)
		}
	}

	var bytes uint64
	var corrupt bool
	err := blobstore.CopyAll(ctx, r.blobs.local, r.backup.Blobs, keys, func(key blobstore.Key, size int, lost bool) {
		r.blobs.actions[key] = keepBlob
		if lost {
			corrupt = true
			r.skipBlob(key)
		}
		bytes += uint64(size)
		r.reportProgress(bytes)
	})
	if err != nil {
		return fmt.Errorf("downloading the backup's blobs: %w", err)
	}
	if corrupt && !r.backup.Force {
		return ErrIncomplete
	}
	return nil
}
