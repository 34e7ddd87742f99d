package blobstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/durable"
	"hearth/relay/protocol"
)

const (
	// MarkerFile distinguishes a store from the empty mount point of its disk. It is empty,
	// or holds the stamp that [CheckOwner] reads.
	MarkerFile = "hearth-blobs"

	// tempDir holds the puts in progress.
	tempDir = "tmp"
)

// Directory is a [Store] in the file system. A blob is the file DIR/XX/ID, where XX is the
// start of the ID, because some file systems limit the size of a directory.
type Directory struct {
	root     string
	folderID func() (string, error) // nil unless the store holds a relay's live blobs
	started  sync.Once
}

// NewDirectory returns the store at root, which may be a symbolic link. It does no I/O.
func NewDirectory(root string) *Directory { return &Directory{root: root} }

// Create implements [Store]. Until then, the store is offline.
func (d *Directory) Create(context.Context) error {
	if _, err := os.Stat(filepath.Join(d.root, MarkerFile)); err == nil {
		return nil
	}
	if err := durable.MakeFolder(d.root); err != nil {
		return fmt.Errorf("%w: %w", ErrOffline, err)
	}
	return mapFull(durable.WriteFile(filepath.Join(d.root, MarkerFile), nil))
}

// Check implements [Store].
func (d *Directory) Check(ctx context.Context) error {
	if _, err := os.Stat(filepath.Join(d.root, MarkerFile)); err != nil {
		return fmt.Errorf("%w: %w", ErrOffline, err)
	}
	return ctx.Err()
}

// RemoveTemp stamps a live store and removes the temporary files of an earlier process, unless
// another data folder owns the store. The first Put calls it.
func (d *Directory) RemoveTemp(ctx context.Context) error {
	if err := d.Check(ctx); err != nil {
		return err
	}

	d.started.Do(func() {
		if CheckOwner(d) != nil {
			return
		}

		removeTempFiles(filepath.Join(d.root, tempDir))
		if d.folderID != nil {
			_ = d.Claim(context.WithoutCancel(ctx)) // the next process tries again
		}
	})
	return nil
}

// removeTempFiles removes the files that [os.CreateTemp] has named. If the store is the top of
// a disk, dir may also hold the user's files.
func removeTempFiles(dir string) {
	entries, _ := os.ReadDir(dir) // it may not exist
	for _, e := range entries {
		if _, err := strconv.ParseUint(e.Name(), 10, 32); err == nil && e.Type().IsRegular() {
			_ = os.Remove(filepath.Join(dir, e.Name())) // the next process tries again
		}
	}
}

func (d *Directory) path(dir string, id protocol.BlobID) string {
	name := id.String()
	return filepath.Join(d.root, dir, name[:2], name)
}

// Put implements [Store].
func (d *Directory) Put(ctx context.Context, dir string, id protocol.BlobID, content io.Reader) (size int64, err error) {
	defer func() { err = mapFull(err) }()
	if err := d.RemoveTemp(ctx); err != nil {
		return 0, err
	}

	temp := filepath.Join(d.root, tempDir)
	_ = os.Mkdir(temp, 0o700) // CreateTemp reports a failure
	f, err := os.CreateTemp(temp, "")
	if err != nil {
		return 0, err
	}

	size, err = Copy(f, content, id)
	if err == nil {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())

	path := d.path(dir, id)
	if err == nil {
		err = durable.MakeFolder(filepath.Dir(path))
	}
	if err == nil {
		err = robustio.Rename(f.Name(), path)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // RemoveTemp tries again
		return 0, err
	}
	return size, durable.SyncFolder(filepath.Dir(path))
}

// Open implements [Store].
func (d *Directory) Open(ctx context.Context, dir string, id protocol.BlobID, offset, _ int64) (io.ReadCloser, error) {
	f, err := os.Open(d.path(dir, id))
	if err != nil {
		return nil, d.mapMissing(ctx, err)
	}

	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Size implements [Store].
func (d *Directory) Size(ctx context.Context, dir string, id protocol.BlobID) (int64, error) {
	info, err := os.Stat(d.path(dir, id))
	if err != nil {
		return 0, d.mapMissing(ctx, err)
	}
	return info.Size(), nil
}

// mapMissing tells a missing blob from a missing store.
func (d *Directory) mapMissing(ctx context.Context, err error) error {
	if err := d.Check(ctx); err != nil {
		return err
	}
	if errors.Is(err, fs.ErrNotExist) {
		return ErrNotFound
	}
	return err
}

// Dirs implements [Store].
func (d *Directory) Dirs(ctx context.Context) ([]string, error) {
	return d.names(ctx, ".", dirLength)
}

// List implements [Store].
func (d *Directory) List(ctx context.Context, dir string) (ids []protocol.BlobID, err error) {
	prefixes, err := d.names(ctx, dir, 2)
	if err != nil {
		return nil, err
	}

	for _, prefix := range prefixes {
		var id protocol.BlobID
		names, err := d.names(ctx, filepath.Join(dir, prefix), 2*len(id))
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if name[:2] == prefix && id.UnmarshalText([]byte(name)) == nil {
				ids = append(ids, id)
			}
		}
	}
	return ids, nil
}

// Sizes implements [Store]. It omits a blob whose size is unreadable.
func (d *Directory) Sizes(ctx context.Context, dir string) (map[protocol.BlobID]int64, error) {
	ids, err := d.List(ctx, dir)
	sizes := make(map[protocol.BlobID]int64, len(ids))
	for _, id := range ids {
		if size, err := d.Size(ctx, dir, id); err == nil {
			sizes[id] = size
		}
	}
	return sizes, err
}

// names lists the hexadecimal names of a given length in a directory, in order. Other files,
// such as lost+found, are not the store's.
func (d *Directory) names(ctx context.Context, dir string, length int) (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(d.root, dir))
	if err := d.Check(ctx); err != nil {
		return nil, err
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, e := range entries {
		if isHex(e.Name(), length) {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

// checkDeletion returns nil if the store is available and belongs to no other data folder.
func (d *Directory) checkDeletion(ctx context.Context) error {
	if err := d.Check(ctx); err != nil {
		return err
	}
	return CheckOwner(d)
}

// Delete implements [Store]. A power loss can undo it.
func (d *Directory) Delete(ctx context.Context, dir string, ids ...protocol.BlobID) (err error) {
	if err := d.checkDeletion(ctx); err != nil {
		return err
	}
	for _, id := range ids {
		removeErr := robustio.RemoveAll(d.path(dir, id)) // on Windows, a reader prevents it
		err = cmp.Or(err, removeErr)
	}
	return err
}

// DeleteDir implements [Store].
func (d *Directory) DeleteDir(ctx context.Context, dir string) error {
	if len(dir) != dirLength {
		return fmt.Errorf("%q is not a directory of the blob store", dir)
	}
	if err := d.checkDeletion(ctx); err != nil {
		return err
	}
	if err := robustio.RemoveAll(filepath.Join(d.root, dir)); err != nil {
		return err
	}
	return durable.SyncFolder(d.root)
}
