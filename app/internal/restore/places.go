package restore

import (
	"context"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
)

// missingPlaces describes the places in which the relay of a data folder keeps its backups, but
// which the recovery file does not name. It is empty for a file without the relay's key, and for
// a file without places, which cannot lead to outdated backups.
func (s Source) missingPlaces(ctx context.Context, folder string) string {
	file, err := recovery.Parse(s.identities)
	if err != nil || file.Describe() == "" {
		return ""
	}

	values, b := backupSettings(ctx, folder)
	if !file.Has(values.BackupRecipient.Value) {
		return ""
	}

	missing := recovery.PlacesOf(values, b)
	if missing.Folder == file.Folder {
		missing.Folder = ""
	}
	if missing.Bucket == file.Bucket && missing.Endpoint == file.Endpoint {
		missing.Bucket = ""
	}
	return missing.Describe()
}

// backupSettings returns the settings and the bucket of a running, stopped or linked relay. They
// are zero if this computer cannot read them.
func backupSettings(ctx context.Context, folder string) (values admin.Values, b admin.Bucket) {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	client, _ := attach.IfOwner(ctx, folder)
	if client != nil {
		defer client.Close()
		if values, err := client.Settings(ctx); err == nil {
			offsite, _ := client.Offsite(ctx)
			return values, offsite.Bucket
		}
	}

	if config.HasLink(folder) { // its settings are not the relay's
		return values, b
	}

	saved, err := config.Load(config.ForFolder(folder))
	if err != nil {
		return values, b
	}
	return saved.Values(), admin.Bucket(saved.OffsitePlan().Bucket)
}
