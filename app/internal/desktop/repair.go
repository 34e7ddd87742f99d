//go:build !headless

package desktop

import (
	"context"

	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
)

// The window finds these in ui.Options.Restorer.
// LinkedDatabase implements [admin.DatabaseRepairer].
func (r restorer) LinkedDatabase() string { return datafolder.LinkedDatabase(r.folder) }

// RepairDatabase implements [admin.DatabaseRepairer].
func (r restorer) RepairDatabase(ctx context.Context, recoveryFile string, request admin.DatabaseRepairRequest) (result admin.DatabaseRepair, err error) {
	err = r.repair(ctx, recoveryFile, func(identities []byte) (err error) {
		backups, places := restore.RepairSources(ctx, r.folder, admin.RepairRequest{}, func() []byte { return identities })
		request.Places = places
		result, err = relay.RepairDatabase(ctx, r.folder, backups, request)
		if err == nil && !result.Intact {
			result.Fetched = r.fetchBlobs(ctx, identities)
		}
		return err
	})
	markEncrypted(result.Unread)
	return result, err
}

// fetchBlobs replaces the blobs that a repair has recorded as missing. Only a stopped relay gets the
// recovery file. After a failure, the relay warns of those blobs and offers their repair.
func (r restorer) fetchBlobs(ctx context.Context, identities []byte) (fetched admin.Repair) {
	_ = server.WithBlobRepairer(ctx, r.folder, true, func(blobs admin.BlobRepairer) (err error) {
		fetched, err = blobs.RepairBlobs(ctx, admin.RepairRequest{Identities: identities})
		return err
	})
	return fetched
}

// RestoreIdentity implements [admin.DatabaseRepairer].
func (r restorer) RestoreIdentity(ctx context.Context, recoveryFile string) (result admin.IdentityRepair, err error) {
	err = r.repair(ctx, recoveryFile, func(identities []byte) (err error) {
		backups, _ := restore.RepairSources(ctx, r.folder, admin.RepairRequest{}, func() []byte { return identities })
		result, err = relay.RestoreIdentity(ctx, r.folder, backups)
		return err
	})
	markEncrypted(result.Unread)
	return result, err
}

// repair calls do with the content of the recovery file while the relay is stopped.
func (r restorer) repair(ctx context.Context, recoveryFile string, do func(identities []byte) error) error {
	identities, err := restore.ReadKeys(recoveryFile)
	if err != nil {
		return err
	}

	if r.backend == nil {
		return do(identities)
	}
	return r.whileStopped(ctx, "the repair is finished", func() error { return do(identities) }, r.backend.startRelay)
}

// markEncrypted gives the backups that need a recovery file an error that the window knows.
func markEncrypted(unread []admin.UnreadBackup) {
	for i, b := range unread {
		if cause.Has[*backup.DecryptError](b.Err) {
			unread[i].Err = computer.ErrRecoveryFileNeeded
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
