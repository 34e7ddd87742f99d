package server

import (
	"context"
	"slices"

	"hearth/app/internal/config"
	"hearth/internal/admin"
	"hearth/internal/bucket"
	"hearth/relay/console"
)

// Offsite implements [admin.Owner]. It returns only the bucket.
func (e *stoppedEditor) Offsite(context.Context) (admin.Offsite, error) {
	s, err := config.Load(config.ForFolder(e.folder))
	if err != nil {
		return admin.Offsite{}, err
	}

	saved := s.OffsitePlan().Bucket
	return admin.Offsite{Bucket: console.Bucket(saved.WithKey(bucket.Config{})), HasKey: saved.HasKey()}, nil
}

// RepairBlobs implements [admin.Owner]. It adds the backups in the settings to r.
func (e *stoppedEditor) RepairBlobs(ctx context.Context, r admin.RepairRequest) (admin.Repair, error) {
	s, err := config.Load(config.ForFolder(e.folder))
	if err != nil {
		return admin.Repair{}, err
	}

	if folder := s.BackupPlan().Folder; folder != "" {
		r.Paths = append(slices.Clip(r.Paths), folder)
	}

	saved := s.OffsitePlan().Bucket
	offsite := bucket.Config(r.Bucket).OrKey(saved)
	if offsite.URL == "" {
		offsite = saved.WithKey(offsite)
	}
	r.Bucket = console.Bucket(offsite)

	return e.StoppedEditor.RepairBlobs(ctx, r)
}
