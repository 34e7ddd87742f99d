package server

import (
	"context"
	"errors"
	"slices"

	"hearth/app/internal/config"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin"
)

// Offsite implements [Editor].
func (e *stoppedEditor) Offsite(context.Context) (admin.Offsite, error) {
	s, err := config.Load(config.ForFolder(e.folder))
	if err != nil {
		return admin.Offsite{}, err
	}

	saved := s.OffsitePlan().Bucket
	return admin.Offsite{Bucket: admin.Bucket(saved.WithKey(bucket.Config{})), HasKey: saved.HasKey()}, nil
}

// RepairBlobs implements [Editor]. It adds the backups in the settings to r.
func (e *stoppedEditor) RepairBlobs(ctx context.Context, r admin.RepairRequest) (admin.Repair, error) {
	return savedRepairer{BlobRepairer: e.StoppedEditor, folder: e.folder}.RepairBlobs(ctx, r)
}

// WithBlobRepairer calls do with a repairer for the stopped relay in folder, which also searches the
// backups in the settings. Unless record is set, it does not write to the database.
func WithBlobRepairer(ctx context.Context, folder string, record bool, do func(admin.BlobRepairer) error) error {
	if record {
		return relay.Edit(ctx, folder, func(editor admin.StoppedEditor) error {
			return do(savedRepairer{BlobRepairer: editor, folder: folder})
		})
	}

	data, err := relay.OpenReadOnly(ctx, folder)
	if err != nil {
		return err
	}
	err = do(savedRepairer{BlobRepairer: data.BlobRepairer(ctx), folder: folder})
	return errors.Join(err, data.Close())
}

// savedRepairer adds the backups in the settings to each request.
type savedRepairer struct {
	admin.BlobRepairer
	folder string
}

func (e savedRepairer) RepairBlobs(ctx context.Context, r admin.RepairRequest) (admin.Repair, error) {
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
	r.Bucket = admin.Bucket(offsite)

	return e.BlobRepairer.RepairBlobs(ctx, r)
}
