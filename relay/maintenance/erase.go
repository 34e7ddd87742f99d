package maintenance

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

	"github.com/dustin/go-humanize"
	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// An erasure is a restore whose name ends with eraseSuffix. Its folder also holds the file
// erasedBlobs, which lists the directories to delete from the blob store.
const (
	eraseSuffix = "-erase"
	erasedBlobs = "erased-blobs"
)

// BlobDirs returns the existing directories of the store that belong to a name, with their
// sizes: that of its current stream, if any, and those of streams that a restore removed.
func (l *LiveBlobs) BlobDirs(ctx context.Context, ref store.Ref, current store.Stream) (list []AdoptedBlobs, err error) {
	adopted, err := ReadAdopted(l.dir)
	if err != nil {
		return nil, err
	}

	dirs, err := l.Store.Dirs(ctx)
	if err != nil && (!blobstore.PropertiesOf(l.Store).Lazy || !errors.Is(err, blobstore.ErrOffline)) {
		return nil, err
	}

	for _, dir := range dirs {
		removed := slices.ContainsFunc(adopted, func(a AdoptedBlobs) bool { return a.Ref == ref && a.Dir == dir })
		if !removed && dir != blobstore.StreamOf(current).Dir() {
			continue
		}

		sizes, err := l.Store.Sizes(ctx, dir)
		if err != nil {
			return nil, err
		}
		a := AdoptedBlobs{Ref: ref, Dir: dir}
		for _, size := range sizes {
			a.Bytes += uint64(size)
		}
		list = append(list, a)
	}
	return list, nil
}

// AsidesWith returns the before-restore folders in dir that hold a stream or are unreadable.
func AsidesWith(ctx context.Context, dir string, ref store.Ref) ([]string, error) {
	asides, err := Asides(dir)
	return slices.DeleteFunc(asides, func(aside string) bool {
		old := openCurrent(ctx, filepath.Join(aside, datafolder.DatabaseFile))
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
	blobs := OpenBlobs(dir, db)
	defer blobs.Close()

	inBucket, err := r.stageErasure(ctx, db, blobs, ref)
	if err != nil {
		return errors.Join(fmt.Errorf("nothing was erased: %w", err), removeStaged(dir))
	}
	if _, err := r.commit(); err != nil {
		return err
	}

	for _, a := range inBucket {
		if err := blobs.Store.DeleteDir(ctx, a.Dir); err != nil {
			return fmt.Errorf("the stream is erased, but not all of its blobs; erase it again later: %w", err)
		}
	}
	return nil
}

// stageErasure builds and verifies the new database in the staging folder. It returns the
// directories to delete from a bucket. They stay listed as adopted, because a bucket that
// refuses their deletion must not keep the relay from starting.
func (r *RestoreJob) stageErasure(ctx context.Context, db *sqlite.Store, blobs *LiveBlobs, ref store.Ref) (inBucket []AdoptedBlobs, err error) {
	if err := blobstore.Check(ctx, blobs.Store, db); err != nil {
		if blobstore.PropertiesOf(blobs.Store).OnDisk {
			err = fmt.Errorf("%w; connect or mount its disk", err)
		}
		return nil, err
	}
	_ = blobs.directory().RemoveTemp(ctx) // it may not exist
	if err := RemoveSpool(r.dir); err != nil {
		return nil, err
	}
	if err := backup.ForgetPacks(r.dir); err != nil {
		return nil, err
	}

	s, err := db.Stream(ctx, ref)
	if err != nil && !cause.Has[*store.NotFoundError](err) {
		return nil, err
	}
	blobDirs, err := blobs.BlobDirs(ctx, ref, s)
	if err != nil {
		return nil, err
	}
	if len(blobDirs) > 0 && blobs.directory().Check(ctx) == nil {
		if err := blobstore.CheckOwner(blobs.directory()); err != nil {
			return nil, err
		}
	}

	before, err := db.Totals(ctx)
	closeErr := db.Close()
	if err := errors.Join(err, closeErr); err != nil {
		return nil, err
	}

	if err := durable.MakeFolder(r.stagingDir()); err != nil {
		return nil, err
	}
	path, err := r.stagingPath(datafolder.DatabaseFile)
	if err != nil {
		return nil, err
	}
	free, _ := datafolder.DatabaseDisk(r.dir)
	err = sqlite.CopyWithout(ctx, filepath.Join(r.dir, datafolder.DatabaseFile), path, ref)
	if err == nil {
		err = verifyCopy(ctx, path, before.Entries-s.Head)
	}
	if cause.Has[*store.FullError](err) || durable.DiskFull(err) {
		missing := humanize.Bytes(missingForCopy(before, s, free))
		return nil, fmt.Errorf("the disk needs room for a copy of the database without the stream: free about %s more, or move the data folder to a larger disk", missing)
	}
	if err != nil {
		return nil, err
	}

	if !blobstore.PropertiesOf(blobs.Store).OnDisk {
		inBucket = blobDirs
		if blobs.directory().Check(ctx) != nil { // otherwise it has copies from before the move
			blobDirs = nil
		}
	}
	var local []string
	for _, a := range blobDirs {
		local = append(local, a.Dir)
	}
	if err := r.replaceAdopted(ref, inBucket); err != nil {
		return nil, err
	}
	return inBucket, durable.WriteFile(filepath.Join(r.stagingDir(), erasedBlobs), []byte(strings.Join(local, "\n")))
}

// missingForCopy estimates the bytes that a disk lacks for a copy of a database without one stream,
// after that copy did not fit into free bytes.
func missingForCopy(all store.Totals, erased store.Stream, free uint64) uint64 {
	const (
		framing = 45 // the least that an entry takes besides its data
		margin  = 1 << 20
	)
	whole := all.Bytes + framing*all.Entries
	part := erased.Bytes + framing*erased.Head
	atMost := all.Disk - min(all.Disk, part)

	// The stream also has its share of the indexes and of the unused parts of pages.
	keptShare := 1 - float64(part)/float64(max(whole, 1))
	need := min(uint64(1.25*keptShare*float64(all.Disk)), atMost)
	if need <= free {
		need = max(atMost, free)
	}

	missing := need - free + margin
	return missing + missing/20 // the message rounds it
}

// replaceAdopted stages the list of adopted blobs with other ones for a name.
func (r *RestoreJob) replaceAdopted(ref store.Ref, with []AdoptedBlobs) error {
	adopted, err := ReadAdopted(r.dir)
	if err != nil || len(adopted)+len(with) == 0 {
		return err
	}

	adopted = slices.DeleteFunc(adopted, func(a AdoptedBlobs) bool { return a.Ref == ref })
	return r.writeAdopted(append(adopted, with...))
}

// verifyCopy checks that the database at path is sound and has a number of entries.
func verifyCopy(ctx context.Context, path string, entries uint64) error {
	v, err := verifyDatabase(ctx, path, nil)
	switch {
	case err != nil:
		return err
	case len(v.Damaged) > 0:
		return v.Damaged[0]
	case !v.Sound() || v.Entries != entries:
		return cause.WithHint(fmt.Errorf("the copy at %s is corrupt", path), `run "hearth verify" and check the disk`)
	}
	return nil
}

// finishErasure deletes what an erasure has replaced, once its database is in place. It makes
// a backup due, because a restore of the newest backup would bring the stream back. It does
// nothing for a restore, and can be repeated.
func finishErasure(dir, ready, aside string) error {
	if !strings.HasSuffix(ready, eraseSuffix) {
		return nil
	}

	list, err := os.ReadFile(filepath.Join(ready, erasedBlobs))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	blobs := blobDirectory(dir)
	for name := range strings.FieldsSeq(string(list)) {
		// A copy of the data folder that was made during an erasure must still start.
		if err := blobs.DeleteDir(context.Background(), name); err != nil && !errors.Is(err, blobstore.ErrOtherOwner) {
			return fmt.Errorf("deleting the blobs of an erased stream: %w", err)
		}
	}

	for _, name := range datafolder.Files {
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

	// This comes last, because a full disk has room only now.
	if err := backup.RequestStopped(dir); err != nil {
		return fmt.Errorf("making a backup due after an erasure: %w", err)
	}
	return durable.SyncFolder(dir)
}
