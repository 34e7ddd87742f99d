package relay

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/gofrs/flock"

	"hearth/relay/archive"
	"hearth/relay/console"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/transfer"
	"hearth/relay/reflex"
)

// Restore describes a restore from the backup in File.
type Restore struct {
	File string

	// Source, if not nil, is read instead of File. The caller closes it.
	Source *os.File

	// Identities is the content of an age identity file that decrypts the backup.
	Identities []byte

	// Force allows replacing data that is not in the backup. The old data is moved aside.
	// It also allows a backup that lacks blobs.
	Force bool

	// AsCaller, if not nil, wraps each read of the blobs beside an incremental backup, for
	// programs that need other rights for that.
	AsCaller func(read func() error) error

	// Progress, if not nil, receives progress updates.
	Progress func(done, total uint64)
}

// Restored is the result of a restore.
type Restored struct {
	Made    time.Time // when the backup was made
	Streams []RestoredStream
	Lacking []string // streams omitted from the backup because they were corrupt

	// LackingBlobs lists the streams with blobs that neither the backup nor the relay has.
	LackingBlobs []console.StreamRef

	// Aside is the folder that holds the previous data, if any.
	Aside string

	ID    string // the relay ID now; empty if the next start generates one
	OldID string // the previous relay ID, if any

	// ActivatedKeys lists the keys that the previous data lacked. If that data was missing
	// or unreadable, they may include keys that were revoked after the backup.
	ActivatedKeys []console.Key

	// LostKeys lists the keys that no longer work. Their devices must pair again.
	LostKeys []console.Key

	// ActivatedHooks and LostHooks list the same changes for incoming webhooks.
	ActivatedHooks, LostHooks []console.Hook

	// PairAgain reports that all devices must pair again, because the relay lacks the
	// identity that they pinned.
	PairAgain bool

	// Unreadable reports that the previous data could not be read for comparison.
	Unreadable bool
}

// Fate describes how a restore changes a stream.
type Fate string

// The first three fates keep clients' cursors valid. For the others, the comment names
// the refusal that clients receive.
const (
	FateSame     Fate = transfer.Unchanged // unchanged
	FateForward  Fate = transfer.Extended  // extended
	FateNew      Fate = transfer.Created   // created
	FateBack     Fate = transfer.Truncated // truncated: cursor_ahead
	FateDiverged Fate = transfer.Diverged  // different history: cursor_diverged
	FateReplaced Fate = transfer.Replaced  // different identity: stream_replaced
	FateGone     Fate = transfer.Removed   // removed: stream_not_found
)

// Noticed reports whether the change invalidates cursors, so that clients must read from
// the start or resend.
func (f Fate) Noticed() bool {
	return f == FateBack || f == FateDiverged || f == FateReplaced || f == FateGone
}

// RestoredStream describes the effect of a restore on one stream.
type RestoredStream struct {
	console.StreamRef
	Fate   Fate
	Before uint64 // previous head
	Head   uint64 // new head; 0 if the stream is removed
}

// Lost reports whether the restore discards entries of the stream. It ignores _relay,
// which always advances after a backup.
func (s RestoredStream) Lost() bool { return s.Fate.Noticed() && s.Name != reflex.RelayStream }

// Run restores the backup into the data folder dir, creating it if needed. It verifies
// and stages the backup before it replaces anything, so a crash leaves either the old or
// the new data.
//
// Errors include [*archive.CorruptError], [*backup.DecryptError], [*NewerError],
// [*IncompleteError], [*InUseError], [*FolderError], and file system and context errors.
func (o Restore) Run(ctx context.Context, dir string) (done Restored, err error) {
	if o.Source == nil {
		if o.Source, err = os.Open(o.File); err != nil {
			return Restored{}, err
		}
		defer o.Source.Close()
	}
	var lock *flock.Flock
	if _, err := os.Stat(dir); err == nil { // a missing folder is created only for a valid backup
		if lock, err = datadir.Lock(ctx, dir); err != nil {
			return Restored{}, lockError(ctx, dir, err)
		}
	}
	defer func() {
		if lock != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	if lock != nil {
		if _, err := transfer.FinishRestore(dir); err != nil {
			return Restored{}, err
		}
	}
	job, err := transfer.PrepareRestore(ctx, dir, o.backup(o.Progress))
	if err != nil {
		return Restored{}, err
	}
	done = describeRestore(dir, job)
	if !o.Force && len(done.LackingBlobs) > 0 {
		return Restored{}, &IncompleteError{LackingBlobs: done.LackingBlobs, Streams: done.Streams}
	}
	if !o.Force && job.Unreadable != nil {
		return Restored{}, &NewerError{Dir: dir, Unreadable: job.Unreadable}
	}
	if !o.Force && slices.ContainsFunc(done.Streams, RestoredStream.Lost) {
		return Restored{}, &NewerError{Dir: dir, Streams: done.Streams}
	}
	if lock == nil {
		if lock, err = datadir.Lock(ctx, dir); err != nil {
			return Restored{}, lockError(ctx, dir, err)
		}
	}
	if done.Aside, err = job.Apply(ctx); err != nil {
		return Restored{}, err
	}
	done.ID, err = datadir.RelayID(dir)
	return done, err
}

// Preview verifies the backup in o.Source and returns what Run would do to the existing
// data folder of a stopped relay. It changes nothing and ignores o.File and o.Force.
func (o Restore) Preview(ctx context.Context, dir string) (Restored, error) {
	lock, err := datadir.Lock(ctx, dir)
	if err != nil {
		return Restored{}, lockError(ctx, dir, err)
	}
	defer lock.Close()
	job, err := transfer.PrepareRestore(ctx, dir, o.backup(o.previewProgress))
	if err != nil {
		return Restored{}, err
	}
	return describeRestore(dir, job), nil
}

// PreviewRestore is like [Restore.Preview] for a running relay.
func (r *Relay) PreviewRestore(ctx context.Context, o Restore) (Restored, error) {
	job, err := transfer.PreviewRestore(ctx, r.dir, r.store.Reader, o.backup(o.previewProgress))
	if err != nil {
		return Restored{}, err
	}
	return describeRestore(r.dir, job), nil
}

func (o Restore) backup(progress func(done, total uint64)) transfer.Backup {
	if o.AsCaller == nil {
		o.AsCaller = func(read func() error) error { return read() }
	}
	return transfer.Backup{File: o.Source, Identities: o.Identities, Progress: progress, AsCaller: o.AsCaller}
}

func (o Restore) previewProgress(done, total uint64) {
	if o.Progress != nil {
		o.Progress(done, total/transfer.RestorePasses)
	}
}

// describeRestore predicts the result of a job.
func describeRestore(dir string, job *transfer.RestoreJob) Restored {
	r := Restored{
		Made: job.Contents.Made, Lacking: job.Contents.Lacking, Unreadable: job.Unreadable != nil,
		ActivatedKeys: job.Keys.Activated, LostKeys: job.Keys.Lost, ActivatedHooks: job.Hooks.Activated, LostHooks: job.Hooks.Lost,
	}
	for _, s := range job.Streams {
		r.Streams = append(r.Streams, RestoredStream{console.StreamRef(s.Ref), Fate(s.Change), s.Before, s.After})
	}
	for _, ref := range job.LackingBlobs {
		r.LackingBlobs = append(r.LackingBlobs, console.StreamRef(ref))
	}
	r.OldID, _ = datadir.RelayID(dir) // a corrupt key must not prevent the restore
	r.ID = r.OldID
	if slices.ContainsFunc(job.Contents.Files, func(f archive.File) bool { return f.Name == datadir.IdentityFile }) {
		r.ID = job.Contents.Relay
	}
	r.PairAgain = job.Keys.Active > 0 && r.ID != job.Contents.Relay
	return r
}

// DatabaseMissing reports whether dir has a relay's identity but not its database, in which
// case [Open] creates an empty one.
func DatabaseMissing(dir string) bool {
	if _, err := os.Lstat(filepath.Join(dir, datadir.DatabaseFile)); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	_, err := os.Lstat(filepath.Join(dir, datadir.IdentityFile))
	return err == nil && !transfer.RestoreInterrupted(dir)
}
