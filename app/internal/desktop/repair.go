//go:build !headless

package desktop

import (
	"context"
	"iter"

	"hearth/app/internal/restore"
	"hearth/internal/admin"
	"hearth/internal/cause"
	"hearth/internal/datafolder"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/console"
)

// The window finds these in ui.Options.Restorer.
var (
	_ admin.DatabaseRepairer = restorer{}
	_ admin.DatabaseLocator  = restorer{}
)

// LinkedDatabase implements [admin.DatabaseLocator].
func (r restorer) LinkedDatabase() string { return datafolder.LinkedDatabase(r.folder) }

// RepairDatabase implements [admin.DatabaseRepairer].
func (r restorer) RepairDatabase(ctx context.Context, recoveryFile string, request admin.DatabaseRepairRequest) (result admin.DatabaseRepair, err error) {
	err = r.repair(ctx, recoveryFile, func(backups iter.Seq[backup.RepairSource]) (err error) {
		result, err = relay.RepairDatabase(ctx, r.folder, backups, request)
		return err
	})
	markEncrypted(result.Unread)
	return result, err
}

// RestoreIdentity implements [admin.DatabaseRepairer].
func (r restorer) RestoreIdentity(ctx context.Context, recoveryFile string) (result admin.IdentityRepair, err error) {
	err = r.repair(ctx, recoveryFile, func(backups iter.Seq[backup.RepairSource]) (err error) {
		result, err = relay.RestoreIdentity(ctx, r.folder, backups)
		return err
	})
	markEncrypted(result.Unread)
	return result, err
}

// repair calls do with the backups while the relay is stopped.
func (r restorer) repair(ctx context.Context, recoveryFile string, do func(iter.Seq[backup.RepairSource]) error) error {
	identities, err := restore.ReadKeys(recoveryFile)
	if err != nil {
		return err
	}

	backups := restore.RepairSources(ctx, r.folder, admin.RepairRequest{}, func() []byte { return identities })
	if r.backend == nil {
		return do(backups)
	}
	return r.whileStopped(ctx, "the repair is finished", func() error { return do(backups) }, r.backend.startRelay)
}

// markEncrypted gives the backups that need a recovery file an error that the window knows.
func markEncrypted(unread []admin.UnreadBackup) {
	for i, b := range unread {
		if cause.Has[*backup.DecryptError](b.Err) {
			unread[i].Err = console.ErrRecoveryFileNeeded
		}
	}
}

// RepairCommand implements [admin.DatabaseRepairer].
func (r restorer) RepairCommand(restoreIdentity bool) (string, error) {
	service, err := r.service()
	if service == nil {
		return "", err
	}
	return service.RepairCommand(restoreIdentity), nil
}
