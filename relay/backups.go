package relay

import (
	"context"
	"log/slog"
	"path/filepath"

	"hearth/relay/archive"
	"hearth/relay/backup"
	"hearth/relay/internal/blobstore"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/transfer"
	"hearth/relay/store/sqlite"
)

// BackupFolder returns the default backup folder inside the data folder dir. Backups
// there protect against mistakes, but not against disk failure.
func BackupFolder(dir string) string { return filepath.Join(dir, "backups") }

// newBackupManager returns the backup manager for a data folder. A non-nil changed means
// that the relay is running, so backups are throttled like background verification.
func newBackupManager(dir string, source *sqlite.Reader, blobs *blobstore.Service, id string, o Options, changed func()) *backup.Manager {
	m := backup.Maker{
		Source: source, Relay: id, Version: o.Version, Free: func(folder string) uint64 { return availableBytes(dir, folder) },
		Blobs: transfer.BlobsToRead(dir), HoldBlobs: blobs.Hold,
		Files: func(encrypted bool) ([]archive.File, error) {
			files, err := datadir.BackupFiles(dir, encrypted)
			if err != nil {
				return nil, err
			}
			keys, err := transfer.BackUpKeys(context.Background(), source)
			if err != nil {
				return nil, err
			}
			hooks, err := transfer.BackUpHooks(context.Background(), source)
			return append(files, keys, hooks), err
		},
	}
	if changed != nil {
		m.Rest = backgroundRest
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return backup.NewManager(m, withDefaults(dir, o.Backups), o.Logger, changed)
}

// availableBytes returns the disk space that backups may use in folder, or 0 if it is
// unknown. In the default folder it leaves a reserve for the relay.
func availableBytes(dir, folder string) uint64 {
	free := datadir.FreeBytes(folder)
	if free > 0 && folder == BackupFolder(dir) {
		return max(1, free-min(free, datadir.LowSpace))
	}
	return free
}

// withDefaults fills in the unset fields of p.
func withDefaults(dir string, p backup.Plan) backup.Plan {
	defaultFolder := BackupFolder(dir)
	if p.Folder == "" {
		p.Folder = defaultFolder
	}
	if p.Keep == 0 {
		p.Keep = backup.DefaultKeep
	}
	p.Own = p.Folder == defaultFolder
	return p
}

// PlanBackups applies a new backup plan. If chosen is set or the folder has changed, the
// folder is marked as a backup folder; it must exist unless it is the default. On error
// the previous plan stays in effect.
func (r *Relay) PlanBackups(p backup.Plan, chosen bool) error {
	return r.backups.Change(withDefaults(r.dir, p), chosen)
}
