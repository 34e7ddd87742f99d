package config

import (
	"fmt"
	"path/filepath"
	"time"

	"hearth/internal/base/input"
	"hearth/internal/retention"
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
		Incremental: v.BackupIncremental.Value, At: v.BackupAt.Value, KeepWeekly: v.BackupKeepWeekly.Value, KeepMonthly: v.BackupKeepMonthly.Value,
		InheritWeekly: s.Saved.BackupKeepWeekly == nil, InheritMonthly: s.Saved.BackupKeepMonthly == nil,
		Unencrypted: s.Saved.BackupRecipient != nil && v.BackupRecipient.Value == "", AcceptSameDisk: v.BackupAcceptSameDisk.Value,
	}
}

func checkBackupEvery(every time.Duration) error { return backup.Plan{Keep: 1, Every: every}.Check() }

func checkBackupKeep(keep int) error { return backup.Plan{Keep: keep}.Check() }

func checkKeepWeekly(weeks int) error { return backup.Plan{Keep: 1, KeepWeekly: weeks}.Check() }

func checkKeepMonthly(months int) error { return backup.Plan{Keep: 1, KeepMonthly: months}.Check() }

func checkBackupRecipient(key string) error { return backup.Plan{Keep: 1, Recipient: key}.Check() }

// setBackupFolder stores an absolute path. An empty path selects the default.
func (f *File) setBackupFolder(path string) error {
	folder, err := input.Path(path)
	if err == nil {
		err = input.CheckUTF8Path(folder)
	}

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

	policy := retention.Policy{Keep: p.Keep, Weekly: p.KeepWeekly, Monthly: p.KeepMonthly}
	summary := fmt.Sprintf("Backing up %s to %s, keeping %v", FormatSchedule(p.Every, p.At), p.Folder, policy)
	if p.Recipient == "" {
		return summary + ", unencrypted."
	}
	return summary + ", encrypted."
}
