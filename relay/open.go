package relay

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"time"

	"hearth/internal/connect/localuser"
	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/adminservice"
	"hearth/relay/automation/hooks"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/guard"
	"hearth/relay/maintenance"
	"hearth/relay/sharing"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
	"hearth/relay/systemevents"
	"hearth/relay/telemetry"
	"hearth/relay/telemetry/fetches"
)

// Open starts a relay on the data folder dir, creating it if needed, and completes any
// interrupted restore. The caller must call Shutdown.
//
// Errors include [*FolderError], [*InUseError] and those of [access.OpenIdentity],
// [sqlite.Open] and [backup.Plan.Check]. Their messages are suitable for users, and the
// data is left unchanged.
func Open(ctx context.Context, dir string, o Options) (_ *Relay, err error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	o.Logger = telemetry.LimitFullDiskLog(o.Logger)

	if err := cmp.Or(withDefaults(dir, o.Backups).Check(), offsiteDefaults(o.Offsite).Check()); err != nil {
		return nil, err
	}

	r := &Relay{
		dir: dir, options: o, hub: new(store.Hub), token: access.NewOwnerToken(), started: time.Now(),
		servers: make(map[net.Listener]*http.Server),
	}
	r.activity.started = r.started
	r.digests = adminservice.NewDigests(r.digestRest)

	requestGuard, err := guard.New(guard.Rules{
		Hosts: o.Hosts, HostNames: r.hostNames, Origins: o.Origins, TrustedProxies: o.TrustedProxies,
		OnNetwork: r.onNetwork, AnyHost: r.hasHookToken, Forwarded: r.onForwarded, AdmitForeign: true,
	})
	if err != nil {
		return nil, err
	}

	r.localUsers, err = localuser.New(o.LocalUsers)
	if err != nil {
		return nil, err
	}

	r.lock, err = datafolder.LockDatabase(ctx, dir)
	if err != nil {
		return nil, lockError(ctx, dir, err)
	}

	r.ctx, r.cancel = context.WithCancel(context.Background())
	defer func() {
		if err != nil {
			err = errors.Join(err, r.abandon())
		}
	}()

	if err := r.openStorage(ctx); err != nil {
		return nil, err
	}
	if err := r.openServices(ctx, requestGuard); err != nil {
		return nil, err
	}
	r.start(ctx)
	return r, nil
}

// abandon releases the database and the data folder of a relay that has failed to open.
func (r *Relay) abandon() error {
	var closeErr error
	if r.store != nil {
		closeErr = r.store.Close()
	}

	r.cancel()
	return errors.Join(closeErr, r.lock.Close())
}

// openStorage opens the identity, the certificates, the database and the blobs.
func (r *Relay) openStorage(ctx context.Context) error {
	dir := r.dir
	o := r.options

	if _, err := maintenance.FinishRestore(dir); err != nil {
		return err
	}
	if err := datafolder.CheckLinks(dir); err != nil {
		return err
	}
	if err := maintenance.RemoveSpool(dir); err != nil {
		return &FolderError{Dir: dir, Err: err}
	}

	_, err := datafolder.FindDatabase(dir)
	created := errors.Is(err, fs.ErrNotExist)
	databaseMissing := DatabaseMissing(dir) // a new relay has no identity yet

	r.identity, err = access.OpenIdentity(filepath.Join(dir, datafolder.IdentityFile))
	if err != nil {
		return err
	}
	r.certificates, err = sharing.OpenCertificates(dir, r.identity, o.TLSCert, o.TLSKey, o.Logger)
	if err != nil {
		return err
	}

	r.systemEvents = systemevents.New(o.SystemEvents, func() (free, total uint64) { return datafolder.DatabaseDisk(dir) }, o.Logger)
	storage := sqlite.Options{Publish: r.onCommit, Logger: o.Logger, Quotas: o.Quotas, DiskSpace: datafolder.DatabaseDiskFunc(dir)}
	r.store, err = openDatabase(ctx, dir, databaseMissing, storage)
	if err != nil {
		return err
	}

	if created && !databaseMissing {
		o.Logger.Info("created a new relay", "data", dir, "id", r.ID())
	}
	access.AdoptID(dir, r.ID(), o.Logger)
	for _, w := range adminservice.LossProblems(ctx, dir, r.store.Reader) {
		o.Logger.Warn("the database was missing, so the relay started empty", "advice", w.Advice)
	}

	r.liveBlobs = maintenance.OpenBlobs(dir, r.store)
	if blobstore.PropertiesOf(r.liveBlobs.Store).OnDisk {
		return maintenance.ForgetBucket(dir)
	}
	return nil
}

// openServices creates the components that use the storage, and connects them.
func (r *Relay) openServices(ctx context.Context, requestGuard *guard.Guard) (err error) {
	o := r.options

	r.keyAddresses = keyring.LoadAddresses(r.dir, o.Logger)
	r.keys, err = keyring.Open(ctx, r.store, r.keyAddresses, r.onKeyChange)
	if err != nil {
		return err
	}
	r.hooks, err = hooks.Open(ctx, r.store, r.onHookChange)
	if err != nil {
		return err
	}
	r.blobs = newBlobService(ctx, r.dir, r.liveBlobs, r.store)

	r.clockMonitor.Store = r.store
	r.clockMonitor.Logger = o.Logger
	r.clockMonitor.Now() // the first reading

	r.fetches = fetches.Load(ctx, r.dir, r.store, o.Logger, r.hub.Nudge)
	r.syncMonitor = adminservice.NewSyncMonitor(r.keys, r.store)
	r.observer = telemetry.New(r.dir, r.store, r.fetches, r.syncMonitor.NoteRequest, r.systemEvents, o.Logger, r.hub.Nudge)
	r.sharing = r.newSharing()

	var writes context.Context
	writes, r.cancelWrites = context.WithCancel(context.Background())
	r.handler = &guard.Completion{Next: r.newHandler(requestGuard), IsWrite: IsWrite, Life: writes}

	r.backups, r.offsite = newBackupManagers(r.dir, r.store.Reader, r.keys.Records, r.hooks.Records, r.blobs, r.ID(), o, r.hub.Nudge, r.activity.idle)
	for _, mgr := range []*backup.Manager{r.backups, r.offsite} {
		mgr.Ended = func(made backup.Kept, err error) {
			r.systemEvents.ReportBackup(made, mgr == r.offsite, err)
			r.automation.problems.Wake()
		}
	}

	r.service = r.newService()
	r.SetOwner(r.Owner())
	r.observer.ExportProblems(r.recentProblems)
	return nil
}

// start begins the background work, which Shutdown ends.
func (r *Relay) start(ctx context.Context) {
	logger := r.options.Logger

	r.verifySuspects(ctx)
	r.automation.engine.Resume(ctx) // before anything publishes
	r.startBackgroundReads()

	r.background.Go(func() { r.observer.Run(r.ctx) })
	r.background.Go(func() { r.fetches.Run(r.ctx) })
	r.background.Go(func() { r.keys.Run(r.ctx, logger) })
	r.background.Go(func() { r.hooks.Run(r.ctx, logger) })
	r.background.Go(func() { r.backups.Run(r.ctx) })
	r.background.Go(func() { r.offsite.Run(r.ctx) })
	r.background.Go(func() { r.syncMonitor.Run(r.ctx, logger, r.onSilentDevice, r.hub.Nudge) })
	r.background.Go(r.watchBucket)
	r.background.Go(func() { r.clockMonitor.Run(r.ctx) })
	r.background.Go(func() { r.systemEvents.Run(r.eventStore()) })
	r.background.Go(func() { r.automation.engine.Run(r.ctx) })
	r.background.Go(func() { r.automation.runs.Run(r.ctx) })
	r.background.Go(func() { r.automation.problems.Run(r.ctx) })
}
