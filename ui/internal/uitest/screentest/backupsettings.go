package screentest

import (
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

// ApplyBackupSettings starts with the backup settings of a new installation in the data folder
// dir, and applies their changes to the relay, as the program does.
func (h *Harness) ApplyBackupSettings(dir string) {
	unset := admin.Value[int]{Origin: admin.OriginDefault}
	h.Values = DefaultSettings
	h.Values.Folder.Value = dir
	h.Values.BackupValues = admin.BackupValues{
		BackupFolder:      admin.Value[string]{Value: relay.BackupFolder(dir), Origin: admin.OriginDefault},
		BackupIncremental: admin.Value[bool]{Origin: admin.OriginDefault},
		BackupKeep:        admin.Value[int]{Value: 7, Origin: admin.OriginDefault},
		BackupKeepWeekly:  unset,
		BackupKeepMonthly: unset,
	}

	h.OnChange = func(c admin.Change) error {
		v := h.Values.BackupValues
		assign(&v.BackupFolder, c.BackupFolder)
		assign(&v.BackupEvery, c.BackupEvery)
		assign(&v.BackupKeep, c.BackupKeep)
		assign(&v.BackupKeepWeekly, c.BackupKeepWeekly)
		assign(&v.BackupKeepMonthly, c.BackupKeepMonthly)
		assign(&v.BackupRecipient, c.BackupRecipient)
		assign(&v.BackupIncremental, c.BackupIncremental)
		assign(&v.BackupAcceptSameDisk, c.BackupAcceptSameDisk)

		err := h.Relay.PlanBackups(backup.Plan{
			Folder: v.BackupFolder.Value, Every: v.BackupEvery.Value, Recipient: v.BackupRecipient.Value,
			Keep: v.BackupKeep.Value, KeepWeekly: v.BackupKeepWeekly.Value, KeepMonthly: v.BackupKeepMonthly.Value,
			Incremental: v.BackupIncremental.Value, AcceptSameDisk: v.BackupAcceptSameDisk.Value,
		}, c.BackupFolder != nil)
		if err == nil {
			h.Values.BackupValues = v
		}
		return err
	}
}

func assign[T any](v *admin.Value[T], changed *T) {
	if changed != nil {
		*v = admin.Value[T]{Value: *changed, Origin: admin.OriginFile}
	}
}
