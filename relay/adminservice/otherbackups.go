package adminservice

import (
	"context"
	"errors"
	"fmt"

	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
)

// locate returns the manager for a place, and a plan with only its destination.
func (sv StoreView) locate(p admin.BackupPlace) (*backup.Manager, backup.Plan, error) {
	if p.Bucket.URL == "" {
		return sv.backups, backup.Plan{Folder: p.Folder}, checkBackupFolder(p.Folder)
	}

	c, err := sv.resolve(p.Bucket)
	return sv.offsite, backup.Plan{Folder: c.URL, Bucket: c}, err
}

// ListOtherBackups implements [admin.Reader].
func (sv StoreView) ListOtherBackups(ctx context.Context, p admin.BackupPlace) ([]admin.Backup, error) {
	mgr, place, err := sv.locate(p)
	if err != nil {
		return nil, err
	}

	others, err := mgr.ListOthers(ctx, place)
	return toBackupList(others), err
}

// DeleteOtherBackups implements [admin.Keeper]. That also accepts the loss of a database.
func (sv StoreView) DeleteOtherBackups(ctx context.Context, d admin.BackupDeletion) error {
	mgr, place, err := sv.locate(d.Place)
	if err != nil {
		return err
	}

	if err := mgr.DeleteOthers(ctx, place, d.Names); err != nil {
		return err
	}
	return datafolder.ForgetLoss(sv.dir)
}

// DeleteOtherBackups implements [admin.Keeper]. Shutdown cancels it.
func (svc *Service) DeleteOtherBackups(ctx context.Context, d admin.BackupDeletion) error {
	ctx, cancel := svc.untilShutdown(ctx)
	defer cancel()
	return svc.StoreView.DeleteOtherBackups(ctx, d)
}

// otherBackupProblems reports the backups of other lineages, unless another copy of the relay
// looks after them.
func otherBackupProblems(s backup.State) problem.List {
	if len(s.Others) == 0 || errors.Is(s.Failed, bucket.ErrOtherCopy) {
		return nil
	}

	command := "hearth backup --delete-others"
	if s.Bucket.URL != "" {
		command += " " + s.Bucket.URL
	}

	title := "Backups in " + s.Folder + " hold data that this relay lacks."
	advice := fmt.Sprintf("They are of a lost database, or from before a restore or a repair (%d in total; the newest is %s). "+
		"They may be its only copy, so Hearth keeps them. Restore one, or let the devices send their changes again, "+
		"and only then delete them on the Backups screen or with %s.", len(s.Others), s.Others[0].Name, command)
	return problem.List{problem.New(problem.OtherBackups, title, advice)}
}
