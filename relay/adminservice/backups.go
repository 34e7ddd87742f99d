package adminservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/relay/maintenance"
	"hearth/relay/store/blobstore"
)

// Backups implements [admin.Relay].
func (sv StoreView) Backups(context.Context) (admin.Backups, error) {
	b := toBackups(sv.backups.State())
	asides, _ := maintenance.Asides(sv.dir) // a failing disk is reported elsewhere
	for _, path := range asides {
		if replaced, ok := maintenance.AsideTime(path); ok {
			b.Replaced = append(b.Replaced, admin.ReplacedData{Folder: path, Time: replaced})
		}
	}
	return b, nil
}

func toBackups(s backup.State) admin.Backups {
	b := admin.Backups{
		Folder: s.Folder, Every: s.Every, Keep: s.Keep, Recipient: s.Recipient, Next: s.Next,
		Failed: backupProblem(s), FailedCause: backupCause(s),
		Running: s.Running, Done: s.Done, Total: s.Total, Kept: toBackupList(s.Kept), Others: toBackupList(s.Others),
		At: s.At, KeepWeekly: s.KeepWeekly, KeepMonthly: s.KeepMonthly, Uncounted: toBackupList(slices.Concat(s.Damaged, s.Unrecorded)),
		KeyMissing: s.KeyMissing, SameDisk: s.SameDisk,
	}
	for i, reason := range admin.SelectBackups(admin.RetentionOf(b), b.Kept) {
		b.Kept[i].Reason = string(reason)
	}
	if errors.Is(s.Failed, bucket.ErrOtherCopy) {
		b.Next = time.Time{} // the schedule waits for a takeover
	} else if s.Failed != nil {
		b.Failed = "Backup failed. " + b.Failed
	}
	if len(b.Kept) > 0 {
		b.Last = b.Kept[0].Made
	}
	return b
}

// LastBackup returns the time of the newest backup in either destination, or zero.
func (svc *Service) LastBackup() time.Time { return svc.lastBackup() }

func (sv StoreView) lastBackup() (last time.Time) {
	for _, mgr := range []*backup.Manager{sv.backups, sv.offsite} {
		if kept := mgr.State().Kept; len(kept) > 0 && kept[0].Made.After(last) {
			last = kept[0].Made
		}
	}
	return last
}

func toBackupList(kept []backup.Kept) (list []admin.Backup) {
	for _, k := range kept {
		list = append(list, toBackup(k))
	}
	return list
}

func toBackup(k backup.Kept) admin.Backup {
	b := admin.Backup{
		Name: k.Name, Made: k.Made, Bytes: uint64(k.Bytes), Streams: k.Streams, Entries: k.Entries, Encrypted: k.Encrypted,
		BlobBytes: k.BlobBytes, CopiedBytes: k.CopiedBytes, Incremental: k.Incremental, LostBlobs: k.LostBlobs, PackBytes: k.PackBytes,
		Risk: bucket.Risk(k.Risk).Advice(), Guest: k.Guest, Skew: k.Skew, Recipient: k.Recipient, Interim: k.Interim,
		Extra: k.Extra, Damaged: k.Damaged, Unrecorded: k.Unrecorded, Findings: k.Findings,
	}
	for _, l := range k.Lacking {
		b.Lacking = append(b.Lacking, admin.StreamRef(l))
	}
	return b
}

// backupProblem describes the current backup problem, or returns "".
func backupProblem(s backup.State) string {
	switch {
	case errors.Is(s.Failed, bucket.ErrOtherCopy) && s.Bucket.URL == "":
		return folderTakeoverProblem(s.Folder).String()
	case s.Failed != nil:
		return wording.ErrorSentence(s.Failed)
	case len(s.Kept) > 0 && len(s.Kept[0].Lacking) > 0 && s.Bucket.URL != "": // a bucket has no names
		return "The latest backup omits corrupt data. All older backups are being kept. Run hearth verify --repair, and then back up again."
	case len(s.Kept) > 0 && len(s.Kept[0].Lacking) > 0:
		return fmt.Sprintf("The latest backup omits the corrupt data of %q and possibly more. All older backups are being kept. Run hearth verify --repair, and then back up again.",
			s.Kept[0].Lacking[0].Name)
	case len(s.Kept) > 0 && s.Kept[0].LostBlobs > 0:
		return fmt.Sprintf("The latest backup lacks stored files that are missing or corrupt on the relay (blobs affected: %d). "+
			"Any backup from just before the loss is being kept. Run hearth verify --repair, and then back up again. "+admin.CleanupAdvice, s.Kept[0].LostBlobs)
	case len(s.Kept) > 0 && s.Kept[0].Risk != "":
		return bucket.Risk(s.Kept[0].Risk).Advice() + " Then back up again."
	default:
		return ""
	}
}

// backupCause returns the code of the [backupProblem], or "".
func backupCause(s backup.State) cause.Code {
	if s.Failed == nil && len(s.Kept) > 0 && len(s.Kept[0].Lacking) > 0 {
		return cause.CorruptStream
	}
	return cause.Of(s.Failed)
}

func folderTakeoverProblem(folder string) admin.Problem {
	return takeoverProblem("Automatic backups are paused", folder)
}

// AddBackupStatus adds the time and the known problems of the backups to o. It lists no destination.
func AddBackupStatus(sv StoreView, o *admin.Overview) {
	local := sv.backups.State()
	offsite := sv.offsite.State()
	o.BackedUp = sv.lastBackup()
	if errors.Is(local.Failed, bucket.ErrOtherCopy) {
		o.Problems = append(o.Problems, folderTakeoverProblem(local.Folder))
	} else {
		o.BackupFailed = backupProblem(local)
		o.BackupFailedCause = backupCause(local)
	}
	o.Problems = slices.Concat(o.Problems, offsiteProblems(offsite), otherBackupProblems(local), otherBackupProblems(offsite))
}

// checkBackupFolder accepts an absolute path, or "" for the saved folder.
func checkBackupFolder(folder string) error {
	if folder != "" && !filepath.IsAbs(folder) {
		return fmt.Errorf("backup folder %q is not an absolute path", folder)
	}
	return nil
}

// BackUp implements [admin.Keeper].
func (sv StoreView) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	if err := checkBackupFolder(folder); err != nil {
		return admin.Backup{}, err
	}
	k, err := sv.backups.BackUp(ctx, folder, progress)
	if errors.Is(err, backup.ErrRunning) {
		err = admin.ErrBackingUp
	}
	return toBackup(k), err
}

// BackUp implements [admin.Keeper]. Shutdown cancels the backup.
func (svc *Service) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	ctx, cancel := svc.untilShutdown(ctx)
	defer cancel()
	return svc.StoreView.BackUp(ctx, folder, progress)
}

// untilShutdown returns a context that shutdown cancels.
func (svc *Service) untilShutdown(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(svc.relay.Context, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Export implements [admin.Archives]. Deletions of blobs wait for it.
func (svc *Service) Export(ctx context.Context, to io.Writer, streams []admin.StreamRef) error {
	defer svc.relay.Blobs.Pin()()
	return svc.StoreView.Export(ctx, to, streams)
}

// readAdopted returns a function that reads the adopted blobs of a data folder once.
func readAdopted(dir string) func() []maintenance.AdoptedBlobs {
	return sync.OnceValue(func() []maintenance.AdoptedBlobs {
		list, _ := maintenance.ReadAdopted(dir) // a deletion reports the error
		return list
	})
}

// addAdopted adds the blobs that are left from before a restore to o.
func (sv StoreView) addAdopted(ctx context.Context, o *admin.Overview, current []blobstore.Usage) {
	adopted := sv.adopted()
	if len(adopted) == 0 {
		return
	}

	dirs := blobstore.KnownDirs(ctx, sv.blobs.Store)
	size, removed := maintenance.AdoptedBytes(sv.dir, dirs, adopted, current)
	o.AdoptedBytes = size

	// Computers recreate a removed stream at once, and "hearth erase" would erase the new one too.
	for _, a := range removed {
		title := fmt.Sprintf("A restore removed %s, but kept its stored files (%s).", cmp.Or(a.Name, "a folder"), humanize.Bytes(a.Bytes))
		advice := fmt.Sprintf("Once you no longer need the data from before the restore, delete the folder %s.", sv.blobs.Path(a.Dir))
		if slices.ContainsFunc(current, func(u blobstore.Usage) bool { return u.Ref == a.Ref }) {
			title = fmt.Sprintf("A restore kept the stored files of another stream named %s (%s).", a.Name, humanize.Bytes(a.Bytes))
		}
		if len(a.IDs) == 0 {
			title = fmt.Sprintf("%s is erased, but its stored files (%s) are still in the bucket.", a.Name, humanize.Bytes(a.Bytes))
			advice = fmt.Sprintf("Erase it again, or delete %s.", sv.blobs.Path(a.Dir))
		}
		o.Problems = append(o.Problems, problem.New(problem.BlobsLeft, title, advice))
	}
}
