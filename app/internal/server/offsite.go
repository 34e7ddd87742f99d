package server

import (
	"context"
	"errors"

	"hearth/app/internal/config"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

// planner is a running or stopped relay.
type planner interface {
	PlanBackups(p backup.Plan, chosen bool) error
	PlanOffsite(p backup.Plan, chosen bool) error
}

// tryOffsite validates a change, and marks the bucket that it names. After a success,
// the caller must then apply the plan that is saved.
func tryOffsite(r planner, s config.Settings, change admin.OffsiteChange) error {
	s, err := s.WithOffsite(change)
	if err != nil || change.Bucket == nil {
		return err
	}

	p := s.OffsitePlan()
	if given := bucket.Config(*change.Bucket); given.HasKey() {
		p.Bucket = p.Bucket.WithKey(given)
	}
	return r.PlanOffsite(p, true)
}

// applyPlans applies the plans of both destinations, which share their recipient.
func applyPlans(r planner, s config.Settings, folderChosen bool) error {
	if err := r.PlanBackups(s.BackupPlan(), folderChosen); err != nil {
		return err
	}
	return r.PlanOffsite(s.OffsitePlan(), false)
}

// ChangeOffsite implements [admin.Owner].
func (srv *Server) ChangeOffsite(_ context.Context, change admin.OffsiteChange) error {
	srv.mu.Lock()
	before := srv.settings
	srv.mu.Unlock()
	if err := tryOffsite(srv.relay, before, change); err != nil { // waits for the network
		return err
	}

	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.stopping {
		return errors.New("cannot change settings while the relay is stopping")
	}

	after, saveErr := srv.settings.SaveOffsite(change)
	if saveErr == nil {
		srv.setSettings(after)
	}
	srv.relay.SetActionSettings(srv.settings.Saved.Automations.Options().Actions)
	planErr := applyPlans(srv.relay, srv.settings, false)
	srv.changes.send()
	return errors.Join(saveErr, planErr)
}

// ChangeOffsite implements [admin.Owner].
func (r *stoppedKeeper) ChangeOffsite(_ context.Context, change admin.OffsiteChange) error {
	if err := r.loadBackupPlan(); err != nil {
		return err
	}
	s, err := config.Load(config.ForFolder(r.folder))
	if err != nil {
		return err
	}

	if err := tryOffsite(r.data, s, change); err != nil {
		return err
	}
	if s, err = s.SaveOffsite(change); err != nil {
		return err
	}
	return applyPlans(r.data, s, false)
}

// Offsite implements [admin.Owner].
func (r *stoppedKeeper) Offsite(ctx context.Context) (admin.Offsite, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Offsite{}, err
	}
	return r.data.Offsite(ctx)
}

// BackUpOffsite implements [admin.Owner].
func (r *stoppedKeeper) BackUpOffsite(ctx context.Context, b admin.Bucket) (admin.Backup, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Backup{}, err
	}
	return r.data.BackUpOffsite(ctx, b)
}

// TakeOver implements [admin.Owner].
func (r *stoppedKeeper) TakeOver(ctx context.Context, t admin.Takeover) ([]string, error) {
	if err := r.loadBackupPlan(); err != nil {
		return nil, err
	}
	return r.data.TakeOver(ctx, t)
}

// ListOtherBackups implements [admin.Owner].
func (r *stoppedKeeper) ListOtherBackups(ctx context.Context, p admin.BackupPlace) ([]admin.Backup, error) {
	if err := r.loadBackupPlan(); err != nil {
		return nil, err
	}
	return r.data.ListOtherBackups(ctx, p)
}

// DeleteOtherBackups implements [admin.Owner].
func (r *stoppedKeeper) DeleteOtherBackups(ctx context.Context, d admin.BackupDeletion) error {
	if err := r.loadBackupPlan(); err != nil {
		return err
	}
	return r.data.DeleteOtherBackups(ctx, d)
}
