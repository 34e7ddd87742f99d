package restore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"golang.org/x/sync/semaphore"

	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
)

// Reader implements [computer.BackupReader].
type Reader struct {
	folder string
	turn   *semaphore.Weighted // guards the rest

	request computer.RestoreRequest
	backup  *Backup // of request, or nil
}

// NewReader returns a reader that may take a bucket's key from a data folder. The caller must
// call Close.
func NewReader(folder string) *Reader {
	return &Reader{folder: folder, turn: semaphore.NewWeighted(1)}
}

// with calls do with the backup of a request, and keeps it open.
func with[T any](ctx context.Context, r *Reader, request computer.RestoreRequest, progress func(done, total uint64), do func(*Backup) (T, error)) (result T, err error) {
	if err := r.turn.Acquire(ctx, 1); err != nil {
		return result, err
	}
	defer r.turn.Release(1)

	if r.backup == nil || request != r.request && request != r.backup.source.Request {
		r.closeBackup()
		if r.backup, err = r.open(ctx, request, progress); err != nil {
			return result, ExplainKey(request, err)
		}
		r.request = request
	}
	return do(r.backup)
}

func (r *Reader) open(ctx context.Context, request computer.RestoreRequest, progress func(done, total uint64)) (*Backup, error) {
	source, err := Locate(ctx, r.folder, request)
	if err != nil {
		return nil, err
	}

	job, err := Open(r.folder, source, progress)
	if err != nil {
		return nil, err
	}

	b, err := OpenBackup(ctx, source, job)
	err = source.ReportFailure(ctx, r.folder, err)
	if !IsDamage(err) {
		return b, err
	}

	if c := source.Alternative(ctx, r.folder, nil); c != nil {
		err = fmt.Errorf("%w\nThe best other backup is %s, from %s", err, Source{Request: c.Request}.Location(), c.Made.Local().Format(time.DateTime))
	}
	return nil, err
}

// ExplainKey rewords an error about the key of an encrypted backup for the window.
func ExplainKey(request computer.RestoreRequest, err error) error {
	locked, ok := errors.AsType[*backup.DecryptError](err)
	switch {
	case !ok:
		return err
	case request.RecoveryFile == "":
		return computer.ErrRecoveryFileNeeded
	case locked.Recipient == "":
		return fmt.Errorf("%w: choose the one that was in use when the backup was made", computer.ErrWrongRecoveryFile)
	}
	return fmt.Errorf("%w: choose the one of key %[2]s, which Hearth named hearth-recovery-%[2]s.txt", computer.ErrWrongRecoveryFile, recovery.KeyID(locked.Recipient))
}

// ListBackup implements [computer.BackupReader].
func (r *Reader) ListBackup(ctx context.Context, request computer.RestoreRequest, progress func(done, total uint64)) (computer.BackupContents, error) {
	return with(ctx, r, request, progress, func(b *Backup) (computer.BackupContents, error) { return b.List(ctx, "") })
}

// CheckBackup implements [computer.BackupReader].
func (r *Reader) CheckBackup(ctx context.Context, request computer.RestoreRequest, progress func(done, total uint64)) (computer.BackupContents, error) {
	r.Close(ctx) // the result must hold now
	return with(ctx, r, request, progress, func(b *Backup) (computer.BackupContents, error) {
		c, err := b.Check(ctx, orIgnore(progress))
		b.source.ReportCheck(ctx, r.folder, &c)
		return c, err
	})
}

// ListBackupFiles implements [computer.BackupReader].
func (r *Reader) ListBackupFiles(ctx context.Context, request computer.RestoreRequest, s computer.BackupSelection) ([]computer.BackupFile, error) {
	return with(ctx, r, request, nil, func(b *Backup) ([]computer.BackupFile, error) { return b.Files(ctx, s) })
}

// GetFiles implements [computer.BackupReader].
func (r *Reader) GetFiles(ctx context.Context, request computer.RestoreRequest, s computer.BackupSelection, dir string, progress func(done, total uint64)) (computer.Extraction, error) {
	return with(ctx, r, request, progress, func(b *Backup) (computer.Extraction, error) {
		e, err := b.Extract(ctx, s, dir, orIgnore(progress))
		b.source.ReportExtraction(ctx, r.folder, &e)
		return e, err
	})
}

func orIgnore(progress func(done, total uint64)) func(done, total uint64) {
	if progress == nil {
		return func(_, _ uint64) {}
	}
	return progress
}

// CloseBackup implements [computer.BackupReader].
func (r *Reader) CloseBackup() { go r.Close(context.Background()) }

// Close is like CloseBackup, but waits until ctx ends. The reader stays usable.
func (r *Reader) Close(ctx context.Context) {
	if r.turn.Acquire(ctx, 1) == nil {
		defer r.turn.Release(1)
		r.closeBackup()
	}
}

func (r *Reader) closeBackup() {
	if r.backup == nil {
		return
	}

	if err := r.backup.Close(); err != nil {
		slog.Warn("cannot remove the temporary data of a backup", "error", err)
	}
	r.backup = nil
}
