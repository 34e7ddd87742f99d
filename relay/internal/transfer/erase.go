package transfer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/relay/durable"
	"hearth/relay/internal/blobstore"
	"hearth/relay/internal/datadir"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// An erasure is a restore whose name ends with eraseSuffix. Its folder also holds the file
// erasedBlobs, which lists the directories to delete from the blob store.
const (
	eraseSuffix = "-erase"
	erasedBlobs = "erased-blobs"
)

// BlobDirs returns the existing directories of the blob store in dir that belong to a name:
// that of its current stream, if any, and those of streams that a restore removed.
func BlobDirs(dir string, ref store.Ref, current store.Stream) ([]string, error) {
	adopted, err := ReadAdopted(dir)
	names := []string{blobstore.StreamOf(current).Dir()}
	for _, a := range adopted {
		if a.Ref == ref && !slices.Contains(names, a.Dir) {
			names = append(names, a.Dir)
		}
	}

	return slices.DeleteFunc(names, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, datadir.BlobsDir, name))
		return errors.Is(err, fs.ErrNotExist)
	}), err
}

// AsidesWith returns the before-restore folders in dir that hold a stream or are unreadable.
func AsidesWith(ctx context.Context, dir string, ref store.Ref) ([]string, error) {
	asides, err := dirsWithPrefix(dir, asidePrefix)
	return slices.DeleteFunc(asides, func(aside string) bool {
		old := openCurrent(ctx, filepath.Join(aside, datadir.DatabaseFile))
		_ = old.close() // nothing was written
		_, found := old.streams[ref]
		return !found && old.unreadable == nil
	}), err
}

// Erase replaces the database in dir with a copy that lacks one stream and blocks its name.
// It then deletes the old database and the stream's blobs. The caller holds the lock on
// dir, and db is its database, which Erase closes. After a crash, [FinishRestore] completes
// or discards the erasure.
func Erase(ctx context.Context, dir string, db *sqlite.Store, ref store.Ref) error {
	r := &RestoreJob{dir: dir, name: uniqueName(dir, time.Now()) + eraseSuffix}
	if err := r.stageErasure(ctx, db, ref); err != nil {
		return errors.Join(fmt.Errorf("nothing was erased: %w", err), removeStaged(dir))
	}

	_, err := r.commit()
	return err
}

// stageErasure builds and verifies the new database in the staging folder.
func (r *RestoreJob) stageErasure(ctx context.Context, db *sqlite.Store, ref store.Ref) error {
	blobs := blobstore.NewDirectory(filepath.Join(r.dir, datadir.BlobsDir))
	if err := blobstore.Check(ctx, blobs, db); err != nil {
		return fmt.Errorf("%w; connect or mount its disk", err)
	}
	_ = blobs.RemoveTemp(ctx) // the store may not exist yet
	if err := RemoveSpool(r.dir); err != nil {
		return err
	}

	s, err := db.Stream(ctx, ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); err != nil && !missing {
		return err
	}
	blobDirs, err := BlobDirs(r.dir, ref, s)
	if err != nil {
		return err
	}
	before, err := db.Totals(ctx)
	closeErr := db.Close()
	if err := errors.Join(err, closeErr); err != nil {
		return err
	}

	if err := durable.MakeFolder(r.stagingDir()); err != nil {
		return err
	}
	path, err := r.stagingPath(datadir.DatabaseFile)
	if err != nil {
		return err
	}
	err = sqlite.CopyWithout(ctx, filepath.Join(r.dir, datadir.DatabaseFile), path, ref)
	if _, full := errors.AsType[*store.FullError](err); full {
		return fmt.Errorf("the disk needs room for a copy of the database without the stream: %w", err)
	}
	if err != nil {
		return err
	}

	if err := verifyCopy(ctx, path, before.Entries-s.Head); err != nil {
		return err
	}
	if err := r.forgetAdopted(ref); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(r.stagingDir(), erasedBlobs), []byte(strings.Join(blobDirs, "\n")))
}

// forgetAdopted stages the list of adopted blobs without those of a name.
func (r *RestoreJob) forgetAdopted(ref store.Ref) error {
	adopted, err := ReadAdopted(r.dir)
	if err != nil || len(adopted) == 0 {
		return err
	}
	return r.writeAdopted(slices.DeleteFunc(adopted, func(a AdoptedBlobs) bool { return a.Ref == ref }))
}

// verifyCopy checks that the database at path is sound and has a number of entries.
func verifyCopy(ctx context.Context, path string, entries uint64) error {
	v, err := verifyDatabase(ctx, path, nil)
	switch {
	case err != nil:
		return err
	case len(v.Damaged) > 0:
		return fmt.Errorf("%w; restore a backup first", v.Damaged[0])
	case !v.Sound() || v.Entries != entries:
		return fmt.Errorf(`the copy at %s is corrupt: run "hearth verify" and check the disk`, path)
	}
	return nil
}

// finishErasure deletes what an erasure has replaced, once its database is in place. It does
// nothing for a restore, and can be repeated.
func finishErasure(dir, ready, aside string) error {
	if !strings.HasSuffix(ready, eraseSuffix) {
		return nil
	}

	list, err := os.ReadFile(filepath.Join(ready, erasedBlobs))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	blobs := blobstore.NewDirectory(filepath.Join(dir, datadir.BlobsDir))
	for name := range strings.FieldsSeq(string(list)) {
		if err := blobs.DeleteDir(context.Background(), name); err != nil {
			return fmt.Errorf("deleting the blobs of an erased stream: %w", err)
		}
	}

	for _, name := range datadir.Files {
		old, err := os.Readlink(filepath.Join(aside, name)) // see swapLinked
		if err != nil {
			continue
		}
		for _, suffix := range fileSuffixes {
			if err := robustio.RemoveAll(old + suffix); err != nil {
				return err
			}
		}
		if err := durable.SyncFolder(filepath.Dir(old)); err != nil {
			return err
		}
	}

	if err := robustio.RemoveAll(aside); err != nil {
		return err
	}
	return durable.SyncFolder(dir)
}
