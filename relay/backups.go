package relay

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"path/filepath"
	"slices"

	"hearth/internal/data/diskspace"
	"hearth/internal/retention"
	"hearth/relay/access"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// backupListBytes is the room for the lists that a backup writes after its file.
const backupListBytes = 1 << 20

// BackupFolder returns the default backup folder inside the data folder dir. Backups
// there protect against mistakes, but not against disk failure.
func BackupFolder(dir string) string { return filepath.Join(dir, "backups") }

// newBackupManagers returns the managers of a data folder's backups in a folder and in a bucket.
// Only a running relay has changed and idle. Unless it is idle, its backups are throttled like
// background verification.
func newBackupManagers(dir string, source *sqlite.Reader, readKeys maintenance.KeyReader, readHooks maintenance.HookReader,
	blobs *blobstore.Service, id string, o Options, changed func(), idle func() bool,
) (local, offsite *backup.Manager) {
	ownFiles := maintenance.BackupFiles(dir)
	m := backup.Maker{
		Source: source, Relay: id, Version: o.Version, Free: func(folder string) uint64 { return availableBytes(dir, folder) },
		Dir: dir, FolderID: func() (string, error) { return datafolder.FolderID(dir) },
		Blobs: blobs.Store, PinBlobs: blobs.Pin,
		AcceptedID: func() string { return access.AcceptedID(dir) },
		Files: func(encrypted bool) ([]archive.File, error) {
			files, err := ownFiles(encrypted)
			if err != nil {
				return nil, err
			}
			keys, err := maintenance.BackUpKeys(context.Background(), readKeys)
			if err != nil {
				return nil, err
			}
			hooks, err := maintenance.BackUpHooks(context.Background(), readHooks)
			return append(files, keys, hooks), err
		},
	}
	if changed != nil {
		m.Rest = backgroundRest
		m.Idle = idle
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	local = backup.NewManager(m, withDefaults(dir, o.Backups), o.Logger, changed)
	offsite = backup.NewManager(m, offsiteDefaults(o.Offsite), o.Logger, changed)
	return local, offsite
}

// backUpWithdrawal makes the scheduled backups due after a key or a hook has lost rights.
// Otherwise a restore of the newest backup would give them back.
func (r *Relay) backUpWithdrawal() {
	r.backups.Request()
	r.offsite.Request()
}

// availableBytes returns the disk space that backups may use in folder, or [math.MaxUint64]
// if it is unknown. On a disk of the relay, it leaves the reserve.
func availableBytes(dir, folder string) uint64 {
	free, total := diskspace.Of(folder)
	if free == 0 && total == 0 {
		return math.MaxUint64
	}
	if !sharesDisk(dir, folder) {
		return free
	}

	reserve := diskspace.FileFloor.Bytes(total)
	return free - min(free, reserve+backupListBytes)
}

// sharesDisk reports whether folder is on the disk of the data folder dir, of its database or of its blobs.
func sharesDisk(dir, folder string) bool {
	return slices.ContainsFunc([]string{".", datafolder.DatabaseFile, datafolder.BlobsDir}, func(name string) bool {
		return diskspace.SameFileSystem(filepath.Join(dir, name), folder)
	})
}

// withDefaults fills in the unset fields of p.
func withDefaults(dir string, p backup.Plan) backup.Plan {
	defaultFolder := BackupFolder(dir)
	p.Folder = cmp.Or(p.Folder, defaultFolder)
	p.Keep = cmp.Or(p.Keep, retention.DefaultKeep)
	p.Own = p.Folder == defaultFolder
	return p
}

// offsiteDefaults fills in the unset fields of a plan for a bucket.
func offsiteDefaults(p backup.Plan) backup.Plan {
	p.Folder = p.Bucket.URL
	p.Keep = cmp.Or(p.Keep, retention.DefaultKeep)
	p.Incremental = true
	return p
}

// applyPlan changes a plan, and lists the backups of a destination that the user has chosen.
func applyPlan(mgr *backup.Manager, p backup.Plan, chosen bool) error {
	if err := mgr.Change(p, chosen); err != nil || !chosen {
		return err
	}
	mgr.Refresh()
	return nil
}

// PlanOffsite is like [Relay.PlanBackups] for the backups in a bucket. A plan without a bucket
// turns them off.
func (r *Relay) PlanOffsite(p backup.Plan, chosen bool) error {
	defer r.automation.problems.Wake()
	return applyPlan(r.offsite, offsiteDefaults(p), chosen)
}

// PlanBackups applies a new backup plan. If chosen is set or the folder has changed, the
// folder is marked as a backup folder; it must exist unless it is the default. On error
// the previous plan stays in effect.
func (r *Relay) PlanBackups(p backup.Plan, chosen bool) error {
	return applyPlan(r.backups, withDefaults(r.dir, p), chosen)
}
