package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/console"
)

// interval is the time between backups, stored as text such as "24h".
type interval time.Duration

// String formats the interval without trailing zero units.
func (i interval) String() string {
	text := time.Duration(i).String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// MarshalJSON implements [json.Marshaler].
func (i interval) MarshalJSON() ([]byte, error) { return json.Marshal(i.String()) }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (i *interval) UnmarshalText(text []byte) error {
	d, err := time.ParseDuration(string(text))
	*i = interval(d)
	return err
}

// backupSettings holds the backup keys of the settings file.
type backupSettings struct {
	BackupFolder    *string
	BackupEvery     *interval
	BackupKeep      *int
	BackupRecipient *string
}

// backupValues returns the backup settings with their origins.
func (s settings) backupValues() console.BackupValues {
	return console.BackupValues{
		BackupFolder:    resolve(override[string]{}, s.saved.BackupFolder, relay.BackupFolder(s.folder.Value)),
		BackupEvery:     resolve(override[time.Duration]{}, (*time.Duration)(s.saved.BackupEvery), 0),
		BackupKeep:      resolve(override[int]{}, s.saved.BackupKeep, backup.DefaultKeep),
		BackupRecipient: resolve(override[string]{}, s.saved.BackupRecipient, ""),
	}
}

// backupPlan returns the configured backup plan.
func (s settings) backupPlan() backup.Plan {
	v := s.backupValues()
	return backup.Plan{
		Folder: v.BackupFolder.Value, Every: v.BackupEvery.Value, Keep: v.BackupKeep.Value, Recipient: v.BackupRecipient.Value,
	}
}

// with returns a copy with the change applied.
func (b backupSettings) with(change console.BackupChange) (backupSettings, error) {
	if change.BackupFolder != nil {
		b.BackupFolder = nil
		if folder := *change.BackupFolder; folder != "" {
			if !filepath.IsAbs(folder) {
				return b, fmt.Errorf("the backup folder %q is not an absolute path", folder)
			}
			b.BackupFolder = new(filepath.Clean(folder))
		}
	}
	if change.BackupEvery != nil {
		b.BackupEvery = new(interval(*change.BackupEvery))
	}
	if change.BackupKeep != nil {
		b.BackupKeep = new(*change.BackupKeep)
	}
	if change.BackupRecipient != nil {
		b.BackupRecipient = new(strings.TrimSpace(*change.BackupRecipient))
	}
	return b, nil
}

// backupSummary describes a backup plan.
func backupSummary(p backup.Plan) string {
	if p.Every == 0 {
		return "Scheduled backups are off. Manual backups are saved in " + p.Folder + "."
	}
	summary := fmt.Sprintf("Backing up every %v to %s, keeping the last %d", interval(p.Every), p.Folder, p.Keep)
	if p.Recipient == "" {
		return summary + ", unencrypted."
	}
	return summary + ", encrypted."
}
