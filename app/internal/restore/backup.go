package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/base/durable"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/client"
)

// Backup is an open backup whose folders can be read without restoring it. It changes neither the
// backup nor a data folder. It is not safe for concurrent use.
type Backup struct {
	source  Source
	file    *os.File // nil for a bucket
	temp    *tempDir
	view    *relay.BackupView
	folders []*folder // oldest first, with the streams from before a move
}

// OpenBackup verifies the file of the backup that [Open] has returned for a source, and takes over
// job.Source. The caller must close the result.
func OpenBackup(ctx context.Context, source Source, job relay.Restore) (_ *Backup, err error) {
	b := &Backup{source: source, file: job.Source}
	defer func() {
		if err != nil {
			err = errors.Join(err, b.Close())
		}
	}()

	if b.temp, err = newTempDir(); err != nil {
		return nil, err
	}
	if b.view, err = job.View(ctx, b.temp.path); err != nil {
		return nil, source.nameDamage(b.temp.explain(err))
	}
	if err := b.findFolders(ctx, job.Identities); err != nil {
		return nil, err
	}
	return b, nil
}

// Close removes the temporary data.
func (b *Backup) Close() (err error) {
	for _, f := range b.folders {
		if f.reader != nil {
			err = errors.Join(err, f.reader.Close())
		}
	}

	if b.view != nil {
		err = errors.Join(err, b.view.Close())
	}
	if b.file != nil {
		_ = b.file.Close() // it was only read
	}
	if b.temp != nil {
		err = errors.Join(err, b.temp.remove())
	}
	return err
}

// Describe is like [Backup.List] without the folders.
func (b *Backup) Describe() computer.BackupContents {
	return computer.BackupContents{
		Source: b.view.Source, NewerDamaged: b.source.Damaged, Moved: b.source.Moved, Guests: b.source.Guests,
		Made: b.view.Made, Encrypted: b.view.Encrypted, Streams: b.view.Streams, Entries: b.view.Entries,
		Omitted: b.view.Lacking, LostStreams: b.view.LostStreams, DamagedFile: b.view.DamagedFile, DamagedPacks: len(b.view.DamagedPacks()),
	}
}

// LacksBlobFolder reports whether an incremental backup's file has no folder of blobs beside it.
func (b *Backup) LacksBlobFolder() bool {
	if b.file == nil || !b.view.Incremental {
		return false
	}

	path, err := durable.Resolve(b.file.Name())
	if err != nil {
		return false
	}
	_, err = os.Stat(filepath.Join(filepath.Dir(path), backup.BlobsFolder))
	return errors.Is(err, fs.ErrNotExist)
}

// List describes the backup. It tries the passphrase, if any, on the folders that are not covered.
func (b *Backup) List(ctx context.Context, passphrase string) (computer.BackupContents, error) {
	c := b.Describe()
	folders, err := b.openAll(ctx, passphrase)
	for _, f := range folders {
		c.Folders = append(c.Folders, f.BackupFolder)
	}
	for _, f := range b.folders {
		c.LostBlobs += f.LostBlobs
	}

	slices.SortStableFunc(c.Folders, func(a, b computer.BackupFolder) int {
		return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	return c, err
}

// Check is like List, but verifies all blobs first. Folders that List has opened stay open.
func (b *Backup) Check(ctx context.Context, progress func(done, total uint64)) (computer.BackupContents, error) {
	if _, err := b.openAll(ctx, ""); err != nil {
		return computer.BackupContents{}, err
	}

	if err := b.view.VerifyBlobs(ctx, progress); err != nil {
		return computer.BackupContents{}, fmt.Errorf("reading the backup's blobs: %w", err)
	}

	streams, err := b.view.List(ctx)
	if err != nil {
		return computer.BackupContents{}, err
	}

	for _, s := range streams {
		f := b.find(s.StreamRef)
		if f == nil {
			continue
		}

		f.LostBlobs = int(s.LostBlobs)
		if f.reader == nil {
			continue
		}
		if f.LostFiles, err = f.reader.Lost(ctx); err != nil {
			return computer.BackupContents{}, b.explain(err)
		}
	}

	c, err := b.List(ctx, "")
	if err != nil {
		return c, err
	}

	c.LostIDs, err = b.view.LostBlobs(ctx)
	c.LostIDs = append(c.LostIDs, b.view.DamagedPacks()...)
	return c, err
}

// explain replaces an error about the temporary relay by its cause.
func (b *Backup) explain(err error) error {
	cause := b.view.TakeFailure()
	switch {
	case !errors.Is(err, client.ErrUnavailable):
		return err
	case errors.Is(cause, bucket.ErrUnreachable): // it names the bucket
		return cause
	case cause == nil:
		return fmt.Errorf("cannot read from %s: it does not answer", b.view.Source)
	}
	return fmt.Errorf("cannot read from %s: %w", b.view.Source, cause)
}
