package maintenance

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/input"
	"hearth/internal/bucket"
	"hearth/relay/access"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/store/blobstore"
)

// LiveBlobs is the blob store of a data folder: its folder blobs, or the bucket that the
// setting blob_store names.
type LiveBlobs struct {
	Store blobstore.Store

	dir       string
	inventory blobstore.Inventory // nil if the store must already be in use
	config    bucket.Config       // zero for a directory
	client    *bucket.Client      // nil if the settings are unusable
}

// OpenBlobs returns the blob store of the data in dir. It does not use the network, and a
// store with unusable settings is offline. A before-restore folder with a read-only inventory
// shares the store of the data folder around it. The caller must close the result.
func OpenBlobs(dir string, inventory blobstore.Inventory) *LiveBlobs {
	abs, _ := filepath.Abs(dir) // empty without a working directory
	_, writable := inventory.(blobstore.Database)
	if _, err := os.Lstat(filepath.Join(dir, datafolder.BlobsDir)); err != nil && !writable && strings.HasPrefix(filepath.Base(abs), asidePrefix) {
		dir = filepath.Dir(abs)
		inventory = nil
	}

	settings, err := ReadSettings(dir)
	config, parseErr := parseBlobStore(settings)
	err = cmp.Or(err, parseErr)
	l := &LiveBlobs{dir: dir, inventory: inventory, config: config}
	if config.URL == "" && (err == nil || l.recorded() == "") {
		l.Store = l.directory()
		return l
	}

	if err == nil {
		err = l.connect()
	}
	l.Store = blobstore.NewLiveBucket(l.client, func(ctx context.Context, b *blobstore.Bucket) error {
		if err != nil {
			return err
		}
		return l.admit(ctx, b)
	})
	return l
}

// parseBlobStore returns the bucket that a settings file names for the blobs, if any. The relay
// reads this setting itself, because a restore and every use of a stopped relay need it.
func parseBlobStore(settings []byte) (bucket.Config, error) {
	if settings == nil {
		return bucket.Config{}, nil
	}

	var s struct {
		URL         string `json:"blob_store"`
		Endpoint    string `json:"blob_store_endpoint"`
		Region      string `json:"blob_store_region"`
		Automations struct {
			Secrets map[string]string `json:"secrets"`
		} `json:"automations"`
	}
	text, err := input.Text(settings)
	if err != nil {
		return bucket.Config{}, fmt.Errorf("%s is invalid: %w", datafolder.SettingsFile, err)
	}
	if json.Unmarshal(text, &s) != nil {
		return bucket.Config{}, fmt.Errorf("%s is invalid", datafolder.SettingsFile) // the error may quote a secret
	}
	if s.URL == "" {
		return bucket.Config{}, nil
	}

	c, err := bucket.Config{URL: s.URL, Endpoint: s.Endpoint, Region: s.Region}.OrKey(bucket.ContentKey.From(s.Automations.Secrets)).Clean()
	if err == nil && path.Base(c.URL) == backup.BlobsFolder {
		err = errors.New("backups delete from " + backup.BlobsFolder + ": choose another prefix for blob_store")
	}
	return c, err
}

func (l *LiveBlobs) connect() error {
	folder, err := datafolder.FolderID(l.dir)
	if err != nil {
		return err
	}
	relay, err := access.RelayID(l.dir)
	if err != nil {
		return err
	}

	l.client, err = bucket.Open(l.config, bucket.Owner{Purpose: bucket.Content, Relay: relay, Folder: folder})
	return err
}

// Close closes the connections to a bucket.
func (l *LiveBlobs) Close() { blobstore.Close(l.Store) }

// URL returns the address of the bucket, or "" for a directory.
func (l *LiveBlobs) URL() string { return l.config.URL }

// Path returns the path or URL of a directory of the store.
func (l *LiveBlobs) Path(dir string) string {
	if l.config.URL != "" {
		return l.config.URL + "/" + dir
	}
	return filepath.Join(l.dir, datafolder.BlobsDir, dir)
}

func (l *LiveBlobs) directory() *blobstore.Directory { return blobDirectory(l.dir) }

// location includes an endpoint from the environment, because another server may have an old copy.
func (l *LiveBlobs) location() string { return l.config.OrEnvironment().Location() }

// recorded returns the location of the bucket that has had all blobs since it was checked.
func (l *LiveBlobs) recorded() string {
	location, _ := os.ReadFile(filepath.Join(l.dir, datafolder.BlobStoreFile)) // without it, the bucket is checked again
	return string(location)
}

// ForgetBucket notes that the bucket, if there was one, may lack blobs from now on.
func ForgetBucket(dir string) error {
	if err := os.Remove(filepath.Join(dir, datafolder.BlobStoreFile)); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return durable.SyncFolder(dir)
}

// admit returns nil if the relay may use the bucket. It claims one that has no owner and has
// all blobs.
func (l *LiveBlobs) admit(ctx context.Context, b *blobstore.Bucket) error {
	err := l.client.CheckOwner(ctx)
	switch {
	case err == nil && l.recorded() == l.location():
		return nil
	case errors.Is(err, bucket.ErrOtherRelay):
		return cause.WithHint(err, `if this relay was restored from an unencrypted backup, run "hearth takeover" instead`)
	case err != nil && !errors.Is(err, bucket.ErrUnclaimed):
		return err
	case l.inventory == nil:
		return fmt.Errorf("%s is not in use yet: start the relay first", l.config)
	}

	missing, total, err := l.missing(ctx, b)
	if err != nil {
		return err
	}
	if len(missing) > 0 {
		if err := ForgetBucket(l.dir); err != nil { // the marker may come back before the blobs
			return err
		}
		return cause.WithHint(fmt.Errorf("%w: %s lacks %d of %d blobs", blobstore.ErrIncomplete, l.config, len(missing), total),
			`check blob_store, or run "hearth takeover" to upload them from `+filepath.Join(l.dir, datafolder.BlobsDir)+"; if they are not there, restore a backup first")
	}

	if err := l.client.Claim(ctx); err != nil {
		return err
	}
	return l.record(ctx, b)
}

// record starts the use of a claimed bucket.
func (l *LiveBlobs) record(ctx context.Context, b *blobstore.Bucket) error {
	if err := b.Create(ctx); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(l.dir, datafolder.BlobStoreFile), []byte(l.location()))
}

// missingBlob is an intact blob of the inventory that a store lacks.
type missingBlob struct {
	stream blobstore.Stream
	blobstore.Blob
}

// missing compares the names and sizes in s with the inventory's total of intact blobs.
func (l *LiveBlobs) missing(ctx context.Context, s blobstore.Store) (missing []missingBlob, total int, err error) {
	streams, err := l.inventory.BlobStreams(ctx)
	if err != nil {
		return nil, 0, err
	}

	for _, u := range streams {
		blobs, err := blobstore.All(ctx, l.inventory, u.Stream)
		if err != nil {
			return nil, 0, err
		}
		sizes, err := s.Sizes(ctx, u.Dir())
		if err != nil {
			return nil, 0, err
		}

		total += int(u.Count)
		for _, b := range blobs {
			if size, found := sizes[b.ID]; b.State == blobstore.Intact && (!found || size != b.Size) {
				missing = append(missing, missingBlob{stream: u.Stream, Blob: b})
			}
		}
	}
	return missing, total, nil
}
