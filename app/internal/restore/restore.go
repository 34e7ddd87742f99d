// Package restore finds, reads and restores backups for "hearth restore" and the window.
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
	"hearth/app/internal/runas"
	"hearth/internal/data/appstate"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/datafolder"
)

// summaryName is the file in the data folder that describes the latest restore.
const summaryName = "restored.json"

// Open opens the backup that [Locate] has found. The caller must close the result's Source, which
// is nil for a bucket. The data folder may supply the bucket's key.
func Open(folder string, s Source, progress func(done, total uint64)) (r relay.Restore, err error) {
	r.Progress = progress
	r.AsCaller = runas.Caller
	r.Identities = s.identities
	if s.Request.Bucket.URL != "" {
		c, err := withKey(folder, s.Request.Bucket)
		r.Bucket = admin.Bucket(c)
		return r, err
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

// Run restores a backup into the data folder of a stopped relay and saves a summary for
// [Last].
func Run(ctx context.Context, r relay.Restore, folder string) (relay.Restored, error) {
	result, err := r.Run(ctx, folder)
	if err != nil {
		return result, err
	}
	if err := appstate.WriteJSON(folder, summaryName, Summarize(result, folder)); err != nil {
		slog.Warn("the backup is restored, but its summary cannot be saved", "error", err)
	}
	return result, nil
}

// RefuseOldKey keeps new backups from using the recovery file of s, if a restore has brought its
// key back although newer says that it was replaced. Call it before the relay starts.
func (s Source) RefuseOldKey(folder string, newer computer.NewerBackups) {
	if !newer.OldKey {
		return
	}

	saved, err := config.ReadFile(folder)
	key := config.Settings{Saved: saved}.BackupPlan().Recipient
	if s.hasKey(key) {
		err = backup.RefuseRecipient(folder, key)
	}
	if err != nil {
		slog.Warn("the backup is restored, but its replaced recovery key cannot be recorded", "error", err)
	}
}

// Summarize describes a restore that has just finished.
func Summarize(result relay.Restored, folder string) computer.RestoreSummary {
	preview := Describe(result)
	summary := preview.RestoreSummary
	summary.Restored = time.Now()

	aside, _ := os.ReadDir(result.Aside) // there may be none
	summary.OnlySettingsAside = len(aside) == 1 && aside[0].Name() == config.FileName
	if preview.Unused() {
		summary.Aside = ""
	}

	saved, err := config.ReadFile(folder)
	shared := saved.Share != nil && *saved.Share || saved.Open != nil && *saved.Open
	summary.NotShared = err == nil && !shared && result.ActiveKeys > 0
	summary.ChangedCA = result.ID == result.OldID && result.Aside != "" && hasOtherCA(folder, result.Aside)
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
