package relay

import (
	"context"
	"errors"
	"log/slog"
	"sync"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
	"hearth/relay/telemetry"
)

// ReadOnlyRelay gives access to the data of a relay that is not running. It implements
// [admin.Keeper], and opens the database only for reading.
type ReadOnlyRelay struct {
	adminservice.StoreView
	reader  *sqlite.Reader
	lock    *datafolder.Locks
	dir     string
	blobs   *maintenance.LiveBlobs
	backups *backup.Manager
	offsite *backup.Manager
	listed  sync.Once
}

// OpenReadOnly opens a data folder for reading. No relay can start on the folder until
// Close, so call it promptly.
//
// In addition to the errors of [Open], it returns [*InUseError] if a relay is running,
// [*UnfinishedError] after an interrupted restore, and fs.ErrNotExist if the folder has
// no database.
func OpenReadOnly(ctx context.Context, dir string) (_ *ReadOnlyRelay, err error) {
	if maintenance.RestoreInterrupted(dir) {
		return nil, &UnfinishedError{Dir: dir}
	}
	path, err := datafolder.FindDatabase(dir)
	if err != nil {
		return nil, err
	}
	lock, err := datafolder.LockDatabaseShared(ctx, dir)
	if err != nil {
		return nil, lockError(ctx, dir, err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	r, err := sqlite.OpenReader(path)
	if err != nil {
		return nil, err
	}
	id, err := access.RelayID(dir)
	if err != nil {
		return nil, errors.Join(err, r.Close())
	}
	blobs := maintenance.OpenBlobs(dir, r)
	backups, offsite := newBackupManagers(dir, r, r.AccessKeys, r.Hooks, &blobstore.Service{Store: blobs.Store}, id, Options{}, nil, nil)
	return &ReadOnlyRelay{
		StoreView: adminservice.NewStoreView(id, dir, r, blobs, backups, offsite),
		dir:       dir, reader: r, lock: lock, blobs: blobs, backups: backups, offsite: offsite,
	}, nil
}

// Overview implements [admin.Relay]. It waits for the bucket with the blobs, if any.
func (r *ReadOnlyRelay) Overview(ctx context.Context) (admin.Overview, error) {
	_ = r.blobs.Store.Check(ctx) // the overview reports it
	o, err := r.StoreView.Overview(ctx)
	o.Problems = append(adminservice.LossProblems(ctx, r.dir, r.reader), o.Problems...)
	adminservice.AddBackupStatus(r.StoreView, &o)
	return o, err
}

// Activity implements [admin.Relay]. All counts are zero.
func (r *ReadOnlyRelay) Activity(context.Context) (admin.Activity, error) {
	return telemetry.NoActivity(), nil
}

// Refusals implements [admin.Relay]. It returns the list that the relay has saved.
func (r *ReadOnlyRelay) Refusals(context.Context) ([]admin.Refusal, error) {
	return telemetry.SavedRefusals(r.dir, slog.Default()), nil
}

// Changes implements [admin.Relay]. The channel never receives a value.
func (r *ReadOnlyRelay) Changes() (changed <-chan struct{}, stop func()) {
	return make(chan struct{}), func() {}
}

// Close closes the database and unlocks the data folder.
func (r *ReadOnlyRelay) Close() error {
	r.blobs.Close()
	return errors.Join(r.reader.Close(), r.lock.Close())
}

var _ admin.Keeper = (*ReadOnlyRelay)(nil)

// AssumeBackups loads the plan that is already in effect. The caller supplies it because
// the relay does not interpret the settings file.
func (r *ReadOnlyRelay) AssumeBackups(p backup.Plan) error {
	return r.backups.Assume(withDefaults(r.dir, p))
}

// PlanBackups applies a new backup plan, like [Relay.PlanBackups].
func (r *ReadOnlyRelay) PlanBackups(p backup.Plan, chosen bool) error {
	return r.backups.Change(withDefaults(r.dir, p), chosen)
}

// Backups implements [admin.Relay].
func (r *ReadOnlyRelay) Backups(ctx context.Context) (admin.Backups, error) {
	r.backups.Refresh()
	return r.StoreView.Backups(ctx)
}

// AssumeOffsite is like AssumeBackups for the backups in a bucket.
func (r *ReadOnlyRelay) AssumeOffsite(p backup.Plan) error {
	return r.offsite.Assume(offsiteDefaults(p))
}

// PlanOffsite applies a new plan, like [Relay.PlanOffsite].
func (r *ReadOnlyRelay) PlanOffsite(p backup.Plan, chosen bool) error {
	return applyPlan(r.offsite, offsiteDefaults(p), chosen)
}

// Offsite returns the plan and status of the backups in a bucket. It lists them the first time.
func (r *ReadOnlyRelay) Offsite(ctx context.Context) (admin.Offsite, error) {
	r.listed.Do(r.offsite.Refresh)
	return r.StoreView.Offsite(ctx)
}
