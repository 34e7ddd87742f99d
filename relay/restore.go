package relay

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/telemetry/fetches"
)

// Restore describes a restore from the backup in File.
type Restore struct {
	File string

	// Source, if not nil, is read instead of File. The caller closes it.
	Source *os.File

	// Bucket, if it has a URL, is read instead of both. The URL selects the newest backup under
	// a prefix, or ends with the name of one.
	Bucket admin.Bucket

	// Aside, if not empty, is a before-restore folder whose data is read instead of a backup.
	Aside string

	// Identities is the content of an age identity file that decrypts the backup.
	Identities []byte

	// Force allows replacing data that is not in the backup. The old data is moved aside.
	// It also allows a backup whose blobs are missing or damaged. What is left of a damaged blob
	// is restored and marked as corrupt. A stream that has lost both copies of a pack is left out.
	Force bool

	// AsCaller, if not nil, wraps each read of the blobs beside an incremental backup, for
	// programs that need other rights for that.
	AsCaller func(read func() error) error

	// Progress, if not nil, receives progress updates.
	Progress func(done, total uint64)
}

// Restored is the result of a restore.
type Restored struct {
	URL     string    // of a backup from a bucket
	Made    time.Time // when the backup was made
	Streams []RestoredStream
	Lacking []string // streams that were corrupt when the backup was made, and LostStreams

	// LostStreams names the streams that have lost both copies of a pack.
	LostStreams []string

	// DamagedPacks lists the copies of packs that were found missing or corrupt.
	DamagedPacks []protocol.BlobID

	Encrypted bool // only an encrypted backup has the secrets

	// LackingBlobs lists the streams with blobs that neither the backup nor the relay has.
	LackingBlobs []admin.StreamRef

	// UnreadBlobs reports that a preview does not read all blobs of an incremental backup. It
	// only lists those in a bucket, and skips those that the relay has.
	UnreadBlobs bool

	// DamagedFile reports that blobs in the backup's file have changed since it was written. The
	// entries are verified, but the file's checksum cannot confirm settings, keys and rules.
	DamagedFile bool

	// OmittedSettings lists the backup's settings that do not apply, as keys of settings.json
	// such as "share" or "automations.channels.phone". Existing settings keep their values, and
	// gain the others only if the relay has never held data.
	OmittedSettings []string

	// UnreadSettings names the file in the data folder that gets the backup's settings unchanged,
	// if their encoding is unsupported. The owner must save that file as UTF-8.
	UnreadSettings string

	// Aside is the folder that holds the previous data, if any.
	Aside string

	ID    string // the relay ID now; empty if the next start generates one
	OldID string // the previous relay ID, if any

	// ActivatedKeys lists the keys that the previous data lacked. If that data was missing
	// or unreadable, they may include keys that were revoked after the backup.
	ActivatedKeys []admin.Key

	// DemotedKeys lists the backup's administrators that lose these rights. A restore grants none.
	DemotedKeys []admin.Key

	ActiveKeys int // the number of keys that work after the restore

	// LostKeys lists the keys that no longer work. Their devices must pair again.
	LostKeys []admin.Key

	// Ahead names the devices that have fetched entries which the backup lacks.
	Ahead []string

	// ActivatedHooks and LostHooks list the same changes for incoming webhooks.
	ActivatedHooks, LostHooks []admin.Hook

	// StateRules names the state rules of the backup and of the previous data. Their states may
	// differ from those of their devices.
	StateRules []string

	// HeldRules names the rules whose runs are held for ticks between the backup and the restore.
	HeldRules []string

	// OnHold reports that the backup's rules call no device by themselves until a takeover.
	OnHold bool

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
	FateSame     Fate = maintenance.Unchanged // unchanged
	FateForward  Fate = maintenance.Extended  // extended
	FateNew      Fate = maintenance.Created   // created
	FateBack     Fate = maintenance.Truncated // truncated: cursor_ahead
	FateDiverged Fate = maintenance.Diverged  // different history: cursor_diverged
	FateReplaced Fate = maintenance.Replaced  // different identity: stream_replaced
	FateGone     Fate = maintenance.Removed   // removed: stream_not_found
)

// Noticed reports whether the change invalidates cursors, so that clients must read from
// the start or resend.
func (f Fate) Noticed() bool {
	return f == FateBack || f == FateDiverged || f == FateReplaced || f == FateGone
}

// RestoredStream describes the effect of a restore on one stream.
type RestoredStream struct {
	admin.StreamRef
	Fate   Fate
	Before uint64 // previous head
	Head   uint64 // new head; 0 if the stream is removed
}

// Lost reports whether the restore discards entries of the stream. It ignores _relay,
// which always advances after a backup.
func (s RestoredStream) Lost() bool { return s.Fate.Noticed() && s.Name != automation.RelayStream }

// Run restores the backup into the data folder dir, creating it if needed. It verifies
// and stages the backup before it replaces anything, so a crash leaves either the old or
// the new data.
//
// Errors include [*archive.CorruptError], [*backup.DecryptError], [*NewerError],
// [*IncompleteError], [*InUseError], [*FolderError], and file system and context errors.
func (o Restore) Run(ctx context.Context, dir string) (done Restored, err error) {
	if o.Source == nil && o.Bucket.URL == "" && o.Aside == "" {
		if o.Source, err = os.Open(o.File); err != nil {
			return Restored{}, err
		}
		defer o.Source.Close()
	}
	var lock *datafolder.Locks
	if _, err := os.Stat(dir); err == nil { // a missing folder is created only for a valid backup
		if lock, err = datafolder.LockDatabase(ctx, dir); err != nil {
			return Restored{}, lockError(ctx, dir, err)
		}
	}
	defer func() {
		if lock != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	if lock != nil {
		if _, err := maintenance.FinishRestore(dir); err != nil {
			return Restored{}, err
		}
	}
	ctx = bucket.Patient(ctx)
	job, err := o.prepare(ctx, dir, o.Progress, maintenance.PrepareRestore)
	if err != nil {
		return Restored{}, err
	}
	defer job.close()
	done = describeRestore(dir, job, fetches.SavedRows(dir))
	incomplete := len(done.LackingBlobs)+len(done.LostStreams) > 0 || done.DamagedFile
	if !o.Force && incomplete {
		return Restored{}, &IncompleteError{
			LackingBlobs: done.LackingBlobs, Streams: done.Streams, DamagedFile: done.DamagedFile,
			LostStreams: done.LostStreams, DamagedPacks: done.DamagedPacks,
		}
	}
	if !o.Force && job.Unreadable != nil {
		return Restored{}, &NewerError{Dir: dir, Unreadable: job.Unreadable}
	}
	if !o.Force && slices.ContainsFunc(done.Streams, RestoredStream.Lost) {
		return Restored{}, &NewerError{Dir: dir, Streams: done.Streams, Ahead: done.Ahead}
	}
	if lock == nil {
		if lock, err = datafolder.LockDatabase(ctx, dir); err != nil {
			return Restored{}, lockError(ctx, dir, err)
		}
	}
	done.Aside, err = job.Apply(ctx)
	done.LackingBlobs = lackingBlobs(job) // only a download shows that a blob in a bucket is corrupt
	done.HeldRules = job.Rules.Held()     // more ticks may have passed meanwhile
	if errors.Is(err, maintenance.ErrIncomplete) {
		err = &IncompleteError{LackingBlobs: done.LackingBlobs, Streams: done.Streams}
	}
	if err != nil {
		return Restored{}, err
	}

	// Otherwise the relay would call this backup sound, and reuse its damaged copies. Replaced data has no copies.
	if lost := slices.Concat(job.SkippedBlobs(), done.DamagedPacks); len(lost) > 0 && o.Aside == "" {
		_ = backup.SaveDamage(dir, done.URL != "", lost) // the restore is committed, and the relay reports its lost blobs
	}

	done.ID, err = access.RelayID(dir)
	return done, err
}

// Preview verifies the backup in o.Source or o.Bucket and returns what Run would do to the existing
// data folder of a stopped relay. It changes nothing and ignores o.File and o.Force.
func (o Restore) Preview(ctx context.Context, dir string) (Restored, error) {
	lock, err := datafolder.LockDatabase(ctx, dir)
	if err != nil {
		return Restored{}, lockError(ctx, dir, err)
	}
	defer lock.Close()
	job, err := o.prepare(ctx, dir, o.previewProgress, maintenance.PrepareRestore)
	if err != nil {
		return Restored{}, err
	}
	defer job.close()
	return describeRestore(dir, job, fetches.SavedRows(dir)), nil
}

// PreviewRestore is like [Restore.Preview] for a running relay.
func (r *Relay) PreviewRestore(ctx context.Context, o Restore) (Restored, error) {
	job, err := o.prepare(ctx, r.dir, o.previewProgress, func(ctx context.Context, dir string, b maintenance.Backup) (*maintenance.RestoreJob, error) {
		return maintenance.PreviewRestore(ctx, dir, r.store.Reader, b)
	})
	if err != nil {
		return Restored{}, err
	}
	defer job.close()
	return describeRestore(r.dir, job, r.fetches.Rows(store.Ref{})), nil
}

// restoreJob is a verified backup.
type restoreJob struct {
	*maintenance.RestoreJob
	download *backup.Download // nil for a file
}

func (j restoreJob) close() {
	if j.RestoreJob != nil {
		j.Close()
	}
	if j.download != nil {
		j.download.Close()
	}
}

// prepare downloads the backup if it is in a bucket, and passes it to verify.
func (o Restore) prepare(ctx context.Context, dir string, progress func(done, total uint64),
	verify func(context.Context, string, maintenance.Backup) (*maintenance.RestoreJob, error),
) (job restoreJob, err error) {
	b := maintenance.Backup{File: o.Source, Identities: o.Identities, Progress: progress, AsCaller: o.AsCaller, Force: o.Force}
	if b.AsCaller == nil {
		b.AsCaller = func(read func() error) error { return read() }
	}

	// The system's temporary folder is often small.
	job.download, err = o.download(ctx, true, dir, filepath.Dir(dir), os.TempDir())
	if err != nil {
		return job, err
	}
	if job.download != nil {
		b.File = job.download.File
		b.Blobs = job.download.Blobs
		b.Packs = job.download.Packs(ctx)
	} else {
		b.Packs = backup.PacksBeside(ctx, b.File.Name(), b.AsCaller)
	}

	job.RestoreJob, err = verify(ctx, dir, b)
	if job.download != nil {
		job.download.Explain(ctx, err)
	}
	if err != nil {
		job.close()
	}
	return job, err
}

// download returns a temporary backup in the first writable of dirs, or nil if the source is a file.
// withKeys is as in [backup.Manager.Snapshot].
func (o Restore) download(ctx context.Context, withKeys bool, dirs ...string) (*backup.Download, error) {
	if o.Bucket.URL != "" {
		return backup.NewDownload(ctx, bucket.Config(o.Bucket), dirs...)
	}
	if o.Aside == "" {
		return nil, nil
	}

	old, err := OpenReadOnly(ctx, o.Aside)
	if err != nil {
		return nil, err
	}
	defer old.Close()

	replaced, _ := maintenance.AsideTime(o.Aside)
	return old.backups.Snapshot(ctx, replaced, maintenance.OpenBlobs(o.Aside, nil).Store, withKeys, dirs...)
}

func (o Restore) previewProgress(done, total uint64) {
	if o.Progress != nil {
		o.Progress(done, total/maintenance.RestorePasses)
	}
}

// describeRestore predicts the result of a job. rows says how far the devices have fetched.
func describeRestore(dir string, job restoreJob, rows []fetches.Row) Restored {
	r := Restored{
		Made: job.Contents.Made, Lacking: job.Contents.Lacking, Unreadable: job.Unreadable != nil,
		ActivatedKeys: job.Keys.Activated, LostKeys: job.Keys.Lost, ActivatedHooks: job.Hooks.Activated, LostHooks: job.Hooks.Lost,
	}
	for _, s := range job.Streams {
		r.Streams = append(r.Streams, RestoredStream{admin.StreamRef(s.Ref), Fate(s.Change), s.Before, s.After})
	}
	r.Ahead = devicesAhead(r.Streams, job.Keys.Previous, rows)
	r.LackingBlobs = lackingBlobs(job)
	r.Encrypted = job.Encrypted
	r.UnreadBlobs = job.UnreadBlobs
	r.OmittedSettings = job.OmittedSettings
	r.UnreadSettings = job.UnreadSettings
	r.DamagedFile = job.DamagedFile()
	r.LostStreams = job.Contents.LostStreams
	r.DamagedPacks = job.DamagedPacks()
	if job.download != nil {
		r.URL = job.download.URL
	}
	r.OldID, _ = access.RelayID(dir) // a corrupt key must not prevent the restore
	r.ID = r.OldID
	if slices.ContainsFunc(job.Contents.Files, func(f archive.File) bool { return f.Name == datafolder.IdentityFile }) {
		r.ID = job.Contents.Relay
	}
	r.StateRules = job.Rules.States()
	r.HeldRules = job.Rules.Held()
	r.OnHold = job.Rules.OnHold()
	r.DemotedKeys = job.Keys.Demoted
	r.ActiveKeys = job.Keys.Active

	// A restore that keeps the identity key moves only the database aside, so the backup that undoes it names no relay.
	isUndo := job.Contents.Relay == "" && maintenance.HasAside(dir)
	r.PairAgain = job.Keys.Active > 0 && r.ID != job.Contents.Relay && !isUndo
	return r
}

// devicesAhead names the keys that have fetched entries which the streams lose. If a history differs,
// any fetched entry may be lost.
func devicesAhead(streams []RestoredStream, keys []admin.Key, rows []fetches.Row) (names []string) {
	ahead := make(map[string]bool)
	for _, row := range rows {
		ahead[row.Key] = ahead[row.Key] || slices.ContainsFunc(streams, func(s RestoredStream) bool {
			return store.Ref(s.StreamRef) == row.Ref() && s.Lost() && (s.Fate != FateBack || row.Position > s.Head)
		})
	}

	for _, k := range keys {
		if ahead[k.ID] {
			names = append(names, k.Name)
		}
	}
	return names
}

func lackingBlobs(job restoreJob) (list []admin.StreamRef) {
	for _, ref := range job.LackingBlobs {
		list = append(list, admin.StreamRef(ref))
	}
	return list
}

// DatabaseMissing reports whether dir has a relay's identity but not its database, in which
// case [Open] creates an empty one and warns of the loss.
func DatabaseMissing(dir string) bool {
	if _, err := os.Lstat(filepath.Join(dir, datafolder.DatabaseFile)); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	_, err := os.Lstat(filepath.Join(dir, datafolder.IdentityFile))
	return err == nil && !maintenance.RestoreInterrupted(dir)
}
