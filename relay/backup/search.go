package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// Search reads backups to find copies of lost blobs. Hashes prove the content, so it ignores
// markers and reads the backups of any owner or database. It changes nothing in them.
type Search struct {
	Repair     *blobstore.Repair
	Identities []byte   // content of an age identity file; may be empty
	Paths      []string // of backup folders and files
	Bucket     bucket.Config

	WithRights func(path string, read func() error) error // as in [Places]
}

// Searched is a folder of blobs, a backup file or a bucket that a [Search] has read.
type Searched struct {
	Location string
	Repaired int   // blobs
	Err      error // why it was not read in full
}

// searchJob is a search in progress.
type searchJob struct {
	Search
	searched []Searched
	failure  error // of storing a copy, which ends the search
}

// Run searches until no blob is lost: the folders of blobs first, then the files, which it must
// read whole, and last the bucket, which costs money. An unreadable backup is no error.
func (s Search) Run(ctx context.Context) ([]Searched, error) {
	if _, err := optionalIdentities(s.Identities); err != nil {
		return nil, err
	}

	j := &searchJob{Search: s}
	files := make(map[string][]string)
	for _, path := range s.Paths {
		var root string
		err := readPath(s.WithRights, path, func() (err error) {
			files[path], err = backupFiles(path)
			root = blobsBeside(path)
			return err
		})
		if err != nil {
			j.searched = append(j.searched, Searched{Location: path, Err: err})
		} else if root != "" {
			j.visit(ctx, root, func() error { return j.readStore(ctx, path, blobstore.NewDirectory(root)) })
		}
	}

	for _, path := range s.Paths {
		for _, file := range files[path] {
			j.visit(ctx, file, func() error { return j.readFile(ctx, path, file) })
		}
	}

	if s.Bucket.URL != "" {
		j.visit(ctx, s.Bucket.URL, func() error { return j.readBucket(ctx) })
	}
	return j.searched, cmp.Or(j.failure, ctx.Err())
}

// blobsBeside returns the folder of blobs that belongs to a backup folder or file, or "".
func blobsBeside(path string) string {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		path = filepath.Dir(path)
	}

	root := filepath.Join(path, BlobsFolder)
	if _, err := os.Stat(root); err != nil {
		return ""
	}
	return root
}

// backupFiles returns the backups in a folder, newest first, or the path itself if it is a file.
func backupFiles(path string) (files []string, err error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errors.New("it does not exist: connect or mount its disk")
	}
	if err != nil {
		return nil, err
	}
	if info.Mode().IsRegular() {
		return []string{path}, nil
	}

	entries, err := os.ReadDir(path)
	for _, e := range slices.Backward(entries) {
		if HasBackupSuffix(e.Name()) && !strings.HasPrefix(e.Name(), "._") { // macOS adds those
			files = append(files, filepath.Join(path, e.Name()))
		}
	}
	slices.SortStableFunc(files, func(a, b string) int { return compareNames(filepath.Base(b), filepath.Base(a)) })

	if _, blobsErr := os.Stat(filepath.Join(path, BlobsFolder)); err == nil && len(files) == 0 && blobsErr != nil {
		err = errors.New("it has no backups: check that its disk is mounted")
	}
	return files, err
}

// visit calls read unless the search is over, and notes the result.
func (j *searchJob) visit(ctx context.Context, location string, read func() error) {
	if j.Repair.Done() || j.failure != nil || ctx.Err() != nil {
		return
	}

	j.searched = append(j.searched, Searched{Location: location})
	err := read()
	j.searched[len(j.searched)-1].Err = err
}

// offer passes a copy from the current location to the repair.
func (j *searchJob) offer(ctx context.Context, id protocol.BlobID, data []byte) error {
	repaired, err := j.Repair.Offer(ctx, id, data)
	if err != nil {
		j.failure = fmt.Errorf("storing blob %s: %w", id, err)
	}
	j.searched[len(j.searched)-1].Repaired += repaired
	return j.failure
}

func (j *searchJob) readBucket(ctx context.Context) error {
	client, err := bucket.Open(j.Bucket, bucket.Owner{})
	if err != nil {
		return err
	}
	defer client.Close()

	return j.readStore(ctx, "", blobstore.NewBucket(client, BlobsFolder))
}

// readStore looks into every directory, because a stream with another identity may have the same
// blobs. It continues after an unreadable one, and returns the first error. The copies belong to path,
// which is empty for the bucket.
func (j *searchJob) readStore(ctx context.Context, path string, copies blobstore.Store) error {
	var dirs []string
	first := readPath(j.WithRights, path, func() (err error) {
		dirs, err = copies.Dirs(ctx)
		return err
	})
	for _, dir := range dirs {
		if j.Repair.Done() {
			break
		}

		var ids []protocol.BlobID
		err := readPath(j.WithRights, path, func() (err error) {
			ids, err = copies.List(ctx, dir)
			return err
		})
		first = cmp.Or(first, err)

		for _, id := range ids {
			if !j.Repair.Wants(id) {
				continue
			}

			var data []byte
			err := readPath(j.WithRights, path, func() (err error) {
				data, err = blobstore.ReadDamaged(ctx, copies, blobstore.Key{Dir: dir, ID: id})
				return err
			})
			if err == nil {
				err = j.offer(ctx, id, data)
			}
			if j.failure != nil || ctx.Err() != nil || errors.Is(err, bucket.ErrUnreachable) {
				return err
			}
			first = cmp.Or(first, err)
		}
	}
	return first
}

// readFile offers the blobs in a backup's file, up to any damage to its other records.
func (j *searchJob) readFile(ctx context.Context, path, file string) error {
	r, err := openWithRights(j.WithRights, path, file, j.Identities)
	if locked, ok := errors.AsType[*DecryptError](err); ok && locked.Err == nil {
		if _, err := os.Stat(file + listSuffix); err == nil {
			return nil // it is incremental, so its blobs are beside it
		}
		return cause.New(`it is encrypted`, `stop the relay, and run "hearth verify --repair --recovery-file RECOVERY_FILE" on its computer`)
	}
	if err != nil {
		return err
	}
	defer r.Close()

	r.Salvage()
	r.SkipPacks()
	for r.Manifest().Blobs > 0 && !j.Repair.Done() && ctx.Err() == nil {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}

		b := record.Blob
		switch {
		case b == nil || !j.Repair.Wants(b.ID):
		case b.Data != nil:
			err = j.offer(ctx, b.ID, b.Data)
		case b.Damaged != nil:
			err = j.offer(ctx, b.ID, b.Damaged)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
