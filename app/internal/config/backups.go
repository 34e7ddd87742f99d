package config

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"hearth/internal/input"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/console"
)

// Interval is the time between backups, stored as text such as "24h".
type Interval time.Duration

// String formats the interval without trailing zero units.
func (i Interval) String() string { return input.FormatDuration(time.Duration(i)) }

// MarshalJSON implements [json.Marshaler].
func (i Interval) MarshalJSON() ([]byte, error) { return json.Marshal(i.String()) }

// backupSettings holds the backup keys of the settings file.
type backupSettings struct {
	BackupFolder    *string
	BackupEvery     *Interval
	BackupKeep      *int
	BackupRecipient *string
}

// backupValues returns the backup settings with their origins.
func (s Settings) backupValues() console.BackupValues {
	return console.BackupValues{
		BackupFolder:    resolve(Override[string]{}, s.Saved.BackupFolder, relay.BackupFolder(s.Folder.Value)),
		BackupEvery:     resolve(Override[time.Duration]{}, (*time.Duration)(s.Saved.BackupEvery), 0),
		BackupKeep:      resolve(Override[int]{}, s.Saved.BackupKeep, backup.DefaultKeep),
		BackupRecipient: resolve(Override[string]{}, s.Saved.BackupRecipient, ""),
	}
}

// BackupPlan returns the configured backup plan.
func (s Settings) BackupPlan() backup.Plan {
	v := s.backupValues()
	return backup.Plan{
		Folder: v.BackupFolder.Value, Every: v.BackupEvery.Value, Keep: v.BackupKeep.Value, Recipient: v.BackupRecipient.Value,
	}
}

// with returns a copy with the change applied.
func (b backupSettings) with(change console.BackupChange) (backupSettings, error) {
	if change.BackupFolder != nil {
		b.BackupFolder = nil
		folder, err := input.Path(*change.BackupFolder)
		if err != nil {
			return b, err
		}
		if folder != "" {
			if !filepath.IsAbs(folder) {
				return b, fmt.Errorf("the backup folder %q is not an absolute path", folder)
			}
			b.BackupFolder = new(filepath.Clean(folder))
		}
	}
	if change.BackupEvery != nil {
		b.BackupEvery = new(Interval(*change.BackupEvery))
	}
	if change.BackupKeep != nil {
		b.BackupKeep = new(*change.BackupKeep)
	}
	if change.BackupRecipient != nil {
		b.BackupRecipient = new(strings.TrimSpace(*change.BackupRecipient))
	}
	return b, nil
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
