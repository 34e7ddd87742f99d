// Package restore finds, reads and restores backups for "hearth restore" and the window. Both call [Run],
// and show the same [computer.RestoreSummary.Consequences]. Reading a backup changes neither the backup
// nor the relay's data, replaces no file, and only reports any damage to the relay.
package restore

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/runas"
	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/internal/data/appstate"
	"hearth/relay"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
)

// summaryName is the file in the data folder that describes the latest restore.
const summaryName = "restored.json"

// Open opens the backup that [Locate] has found. The caller must close the result's Source, which
// is nil for a bucket and for replaced data. The data folder may supply the bucket's key.
func Open(folder string, s Source, progress func(done, total uint64)) (r relay.Restore, err error) {
	r.Progress = progress
	r.AsCaller = runas.Caller
	r.Identities = s.identities
	if s.Request.Bucket.URL != "" {
		c, err := withKey(folder, s.Request.Bucket)
		r.Bucket = admin.Bucket(c)
		return r, err
	}
	if _, isAside := maintenance.AsideTime(s.Request.File); isAside {
		r.Aside = s.Request.File
		return r, nil
	}
	r.Source, err = runas.Open(s.Request.File)
	return r, err
}

// SavedBucket returns the bucket and key of a data folder's off-site backups, if any.
func SavedBucket(folder string) admin.Bucket {
	saved, _ := config.ReadFile(folder) // invalid settings must not prevent a restore
	return admin.Bucket(config.Settings{Saved: saved}.OffsitePlan().Bucket)
}

// ReadIdentity reads a recovery file with the rights of the user who ran the command.
func ReadIdentity(path string) ([]byte, error) {
	f, err := runas.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, recovery.MaxFileSize+1))
	if err == nil && len(data) > recovery.MaxFileSize {
		err = fmt.Errorf("%s is larger than %d bytes", path, recovery.MaxFileSize)
	}
	return data, err
}

// Options configures [Run].
type Options struct {
	Force    bool // as in [relay.Restore]
	Progress func(done, total uint64)

	// TypedKey, if it has a key, may become the stored key of the off-site backups. The command
	// leaves it empty, because a key from the environment must stay out of the settings.
	TypedKey bucket.Config
}

// Result describes a finished restore.
type Result struct {
	relay.Restored
	Summary computer.RestoreSummary // also saved for [Last]
}

// Run restores a backup into the data folder of a stopped relay, and prepares the folder for the
// relay's start. Once the restore is committed, Run ignores the end of ctx, and only logs failures.
func Run(ctx context.Context, folder string, s Source, o Options) (Result, error) {
	job, err := Open(folder, s, o.Progress)
	if err != nil {
		return Result{}, err
	}
	defer job.Source.Close()

	job.Force = o.Force
	restored, err := job.Run(ctx, folder)
	err = s.ReportRestore(ctx, folder, restored, err)
	if err != nil {
		return Result{}, err
	}

	ctx = context.WithoutCancel(ctx)
	warn := func(effect string, err error) {
		if err != nil {
			slog.Warn("the backup is restored, but a later step has failed", "effect", effect, "error", cause.Text(err))
		}
	}

	summary := summarize(restored, folder)
	summary.Newer = s.Newer(ctx, folder, restored.OmittedSettings)
	if summary.Newer.OldKey {
		err = s.refuseOldKey(folder)
		warn("its replaced recovery key cannot be recorded", err)
	}

	err = appstate.WriteJSON(folder, summaryName, summary)
	warn("its summary cannot be saved", err)

	err = adoptBucketKey(ctx, folder, o.TypedKey)
	warn("the bucket's key is not saved for off-site backups", err)

	// The folders that synced with the restored relay continue here. Any others ask the user first.
	err = localrelay.RepinToLocal(folder, restored.ID+"/"+access.DefaultSpace)
	warn("a folder will ask before it syncs with the restored relay", err)

	return Result{Restored: restored, Summary: summary}, nil
}

// refuseOldKey keeps new backups from using the recovery file of s, if the restore has brought its key back.
func (s Source) refuseOldKey(folder string) error {
	saved, err := config.ReadFile(folder)
	key := config.Settings{Saved: saved}.BackupPlan().Recipient
	if !s.hasKey(key) {
		return err
	}
	return backup.RefuseRecipient(folder, key)
}

// summarize describes a restore that has just finished.
func summarize(result relay.Restored, folder string) computer.RestoreSummary {
	preview := Describe(result)
	summary := preview.RestoreSummary
	summary.Restored = time.Now()
	summary.ChangedCA = result.ID == result.OldID && result.Aside != "" && hasOtherCA(folder, result.Aside)

	// An unencrypted backup has no identity key, so an unused relay keeps its own ID.
	hasOtherID := result.ID != result.OldID || result.ID == ""
	summary.NewRelay = hasOtherID || preview.Unused() && !result.Encrypted

	aside, _ := os.ReadDir(result.Aside) // there may be none
	summary.OnlySettingsAside = len(aside) == 1 && aside[0].Name() == config.FileName
	if preview.Unused() {
		summary.Aside = ""
	}

	saved, err := config.ReadFile(folder)
	shared := saved.Share != nil && *saved.Share || saved.Open != nil && *saved.Open
	summary.NotShared = err == nil && !shared && result.ActiveKeys > 0

	hasStorage := saved.BackupFolder != nil || saved.OffsiteBucket != nil || saved.BlobStore != nil
	summary.NeedsTakeover = summary.NewRelay && hasStorage

	if err == nil && saved.Automations != nil {
		resources := saved.Automations.Resources()
		summary.LacksSecrets = summary.NewRelay && !result.Encrypted && len(resources.Secrets) == 0
		for _, c := range resources.Channels {
			if c.Warning != "" {
				summary.UnreadyChannels = append(summary.UnreadyChannels, c.Name)
			}
		}
	}
	return summary
}

// hasOtherCA reports whether both folders have a CA, and these differ.
func hasOtherCA(folder, other string) bool {
	a, errA := os.ReadFile(filepath.Join(folder, datafolder.CAFile))
	b, errB := os.ReadFile(filepath.Join(other, datafolder.CAFile))
	return errA == nil && errB == nil && !bytes.Equal(a, b)
}

// Last returns the summary of the latest restore, or the zero value if none can be read.
func Last(folder string) computer.RestoreSummary {
	return appstate.ReadOptional[computer.RestoreSummary](folder, summaryName, nil)
}

// Dismiss deletes the summary of the latest restore.
func Dismiss(folder string) error { return appstate.Remove(filepath.Join(folder, summaryName)) }
