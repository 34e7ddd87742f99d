package config

import (
	"fmt"
	"path/filepath"
	"time"

	"hearth/internal/input"
	"hearth/relay/backup"
)

// Interval is the time between backups, printed as text such as "24h".
type Interval time.Duration

// String formats the interval without trailing zero units.
func (i Interval) String() string { return input.FormatDuration(time.Duration(i)) }

// BackupPlan returns the configured backup plan.
func (s Settings) BackupPlan() backup.Plan {
	v := s.Values()
	return backup.Plan{
		Folder: v.BackupFolder.Value, Every: v.BackupEvery.Value, Keep: v.BackupKeep.Value, Recipient: v.BackupRecipient.Value,
		Incremental: v.BackupIncremental.Value,
	}
}

func checkBackupEvery(every time.Duration) error { return backup.Plan{Keep: 1, Every: every}.Check() }

func checkBackupKeep(keep int) error { return backup.Plan{Keep: keep}.Check() }

func checkBackupRecipient(key string) error { return backup.Plan{Keep: 1, Recipient: key}.Check() }

// setBackupFolder stores an absolute path. An empty path selects the default.
func (f *File) setBackupFolder(path string) error {
	folder, err := input.Path(path)
	switch {
	case err != nil:
		return err
	case folder == "":
		f.BackupFolder = nil
	case filepath.IsAbs(folder):
		f.BackupFolder = new(filepath.Clean(folder))
	default:
		return fmt.Errorf("the backup folder %q is not an absolute path", folder)
	}
	return nil
}

// BackupSummary describes a backup plan.
func BackupSummary(p backup.Plan) string {
	if p.Every == 0 {
		return "Scheduled backups are off. Manual backups are saved in " + p.Folder + "."
	}
	summary := fmt.Sprintf("Backing up every %v to %s, keeping the last %d", Interval(p.Every), p.Folder, p.Keep)
	if p.Recipient == "" {
		return summary + ", unencrypted."
	}
	return summary + ", encrypted."
}
