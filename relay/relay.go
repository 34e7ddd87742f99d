// Package relay provides the Hearth relay as a library. A relay stores append-only
// streams in a data folder and serves them over HTTP, so that devices can exchange
// changes and events.
//
// Call [Open], then [Relay.Serve] and finally [Relay.Shutdown]. [OpenReadOnly] and
// [Restore] work on the data folder of a stopped relay.
package relay

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"hearth/relay/access"
	"hearth/relay/backup"
	"hearth/relay/console"
	"hearth/relay/consolehttp"
	"hearth/relay/guard"
	"hearth/relay/internal/blobstore"
	"hearth/relay/internal/consoleservice"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/fetches"
	"hearth/relay/internal/hooks"
	"hearth/relay/internal/keyring"
	"hearth/relay/internal/sharing"
	"hearth/relay/internal/systemevents"
	"hearth/relay/internal/telemetry"
	"hearth/relay/internal/transfer"
	"hearth/relay/notify"
	"hearth/relay/reflex"
	"hearth/relay/reflex/reflexhttp"
	"hearth/relay/reflex/reflexmcp"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/streamhttp"
)

// Options configures a relay. All fields are optional.
type Options struct {
	Name    string       // display name
	Version string       // program version
	Logger  *slog.Logger // logs requests and failures; nil discards them

	// Hosts lists accepted Host names and addresses in addition to this computer's own.
	// HostNames returns further ones that may change at run time.
	Hosts     []string
	HostNames func() []string

	// Origins lists the web origins that count as ordinary clients. Others need an access key,
	// and get only /v1, /blobs/v1 and the live sockets of opaque streams.
	Origins []string

	// TrustedProxies lists the proxies that may send X-Forwarded-For. Requests with that
	// header from other addresses are refused.
	TrustedProxies []netip.Prefix

	// RequireKeys refuses clients without a key, even on loopback and after SetOpen.
	RequireKeys bool

	// Quotas limits the bytes of entries and blobs in the spaces that it names.
	Quotas map[string]uint64

	// TLSCert and TLSKey are the paths of a PEM certificate chain and its key, which are
	// reloaded when they change. They serve all names but the relay's .local name.
	TLSCert, TLSKey string

	// Backups is the backup plan. Its folder defaults to [BackupFolder].
	Backups backup.Plan

	// Offsite is the plan for backups in a bucket. Without a bucket, there are none.
	Offsite backup.Plan

	// Happenings lists the kinds of system events to publish to the _relay streams. The
	// default is none.
	Happenings []reflex.SystemEventKind

	Automations AutomationOptions
}

// Relay is a running relay. It implements http.Handler; [Relay.Serve] adds the timeouts
// needed on a real network.
type Relay struct {
	dir            string
	options        Options
	lock           *flock.Flock
	identity       access.Identity
	certificates   *sharing.Certificates
	sharing        *sharing.Service
	token          string
	store          *sqlite.Store
	liveBlobs      *transfer.LiveBlobs
	blobs          *blobstore.Service
	keys           *keyring.Keyring
	hooks          *hooks.Registry
	hub            *notify.Hub
	backups        *backup.Manager
	offsite        *backup.Manager
	observer       *telemetry.Observer
	fetches        *fetches.Table
	console        *consoleservice.Service
	activity       activity
	clockMonitor   consoleservice.ClockMonitor
	syncMonitor    *consoleservice.SyncMonitor
	systemEvents   *systemevents.Publisher
	automation     automation
	streams        *streamhttp.Handler
	events         *reflexhttp.Handler
	mcp            *reflexmcp.Handler
	handler        http.Handler
	started        time.Time
	authorizeAdmin consolehttp.Authorize
	admin          atomic.Pointer[http.Handler]  // serves /admin
	adminConsole   atomic.Pointer[console.Relay] // the console behind it
	addresses      atomic.Pointer[[]string]
	health         consoleservice.HealthCache
	open           atomic.Bool
	openGrant      atomic.Pointer[access.Grant] // of keyless network clients
	openMu         sync.Mutex                   // serializes SetOpen
	shared         atomic.Bool
	requireKeys    atomic.Bool
	closing        atomic.Bool
	ctx            context.Context // cancelled when Shutdown begins
	cancel         context.CancelFunc
	background     sync.WaitGroup
	lastVerified   atomic.Pointer[time.Time]
	verifyError    atomic.Pointer[error] // set if the last verification failed or found a fault

	serversMu sync.Mutex
	servers   map[net.Listener]*http.Server
}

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
	if err := cmp.Or(withDefaults(dir, o.Backups).Check(), offsiteDefaults(o.Offsite).Check()); err != nil {
		return nil, err
	}
	r := &Relay{
		dir: dir, options: o, hub: new(notify.Hub), token: access.NewOwnerToken(), started: time.Now(),
		servers: make(map[net.Listener]*http.Server),
	}
	r.activity.started = r.started
	if r.lock, err = datadir.Lock(ctx, dir); err != nil {
		return nil, lockError(ctx, dir, err)
	}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	defer func() {
		if err != nil {
			r.cancel()
			err = errors.Join(err, r.lock.Unlock())
		}
	}()
	if _, err := transfer.FinishRestore(dir); err != nil {
		return nil, err
	}
	if err := datadir.CheckLinks(dir); err != nil {
		return nil, err
	}
	if err := transfer.RemoveSpool(dir); err != nil {
		return nil, &FolderError{Dir: dir, Err: err}
	}
	_, err = datadir.FindDatabase(dir)
	created := errors.Is(err, fs.ErrNotExist)
	databaseMissing := DatabaseMissing(dir) // a new relay has no identity yet
	if r.identity, err = access.OpenIdentity(filepath.Join(dir, datadir.IdentityFile)); err != nil {
		return nil, err
	}
	if r.certificates, err = sharing.OpenCertificates(dir, r.identity, o.TLSCert, o.TLSKey, o.Logger); err != nil {
		return nil, err
	}
	requestGuard, err := guard.New(guard.Rules{
		Hosts: o.Hosts, HostNames: r.hostNames, Origins: o.Origins, TrustedProxies: o.TrustedProxies,
		OnNetwork: r.onNetwork, AnyHost: r.hasHookToken, Forwarded: r.onForwarded, AdmitForeign: true,
	})
	if err != nil {
		return nil, err
	}
	r.systemEvents = systemevents.New(o.Happenings, func() uint64 { return datadir.DatabaseFreeBytes(dir) }, o.Logger)
	r.store, err = openDatabase(ctx, dir, databaseMissing, sqlite.Options{Publish: r.onCommit, Logger: o.Logger, Quotas: o.Quotas})
	if err != nil {
		return nil, err
	}
	if created && !databaseMissing {
		o.Logger.Info("created a new relay", "data", dir, "id", r.ID())
	}
	datadir.AdoptID(dir, r.ID(), o.Logger)
	for _, w := range consoleservice.LossWarnings(ctx, dir, r.store.Reader) {
		o.Logger.Warn("the database was missing, so the relay started empty", "advice", w.Advice)
	}
	if r.keys, err = keyring.Open(ctx, r.store, r.onKeyChange); err != nil {
		return nil, errors.Join(err, r.store.Close())
	}
	if r.hooks, err = hooks.Open(ctx, r.store, r.onHookChange); err != nil {
		return nil, errors.Join(err, r.store.Close())
	}
	r.liveBlobs = transfer.OpenBlobs(dir, r.store)
	if blobstore.PropertiesOf(r.liveBlobs.Store).OnDisk {
		if err := transfer.ForgetBucket(dir); err != nil {
			return nil, errors.Join(err, r.store.Close())
		}
	}
	r.blobs = newBlobService(ctx, dir, r.liveBlobs, r.store)
	r.clockMonitor.Store = r.store
	r.clockMonitor.Logger = o.Logger
	r.clockMonitor.Now() // the first reading
	r.observer = telemetry.New(dir, r.store, r.systemEvents, o.Logger, r.hub.Nudge)
	r.fetches = fetches.Load(ctx, dir, r.store, o.Logger)
	r.syncMonitor = consoleservice.NewSyncMonitor(r.keys, r.store)
	r.sharing = r.newSharing()
	r.handler = r.newHandler(requestGuard)
	r.backups, r.offsite = newBackupManagers(dir, r.store.Reader, r.blobs, r.ID(), o, r.hub.Nudge, r.activity.idle)
	for _, mgr := range []*backup.Manager{r.backups, r.offsite} {
		mgr.Ended = func(made backup.Kept, err error) {
			r.systemEvents.ReportBackup(made, mgr == r.offsite, err)
			r.automation.problems.Wake()
		}
	}
	r.console = r.newConsole()
	r.SetAdminConsole(r.Console())
	r.observer.ExportProblems(r.recentProblems)
	r.verifySuspects(ctx)
	r.automation.engine.Resume(ctx) // before anything publishes
	r.startVerification()
	r.background.Go(func() { r.observer.Run(r.ctx) })
	r.background.Go(func() { r.fetches.Run(r.ctx) })
	r.background.Go(func() { r.keys.Run(r.ctx, o.Logger) })
	r.background.Go(func() { r.hooks.Run(r.ctx, o.Logger) })
	r.background.Go(func() { r.backups.Run(r.ctx) })
	r.background.Go(func() { r.offsite.Run(r.ctx) })
	r.background.Go(func() { r.syncMonitor.Run(r.ctx, o.Logger, r.onSilentDevice, r.hub.Nudge) })
	r.background.Go(r.watchBucket)
	r.background.Go(func() { r.clockMonitor.Run(r.ctx) })
	r.background.Go(func() { r.systemEvents.Run(r.eventStore()) })
	r.background.Go(func() { r.automation.engine.Run(r.ctx) })
	r.background.Go(func() { r.automation.runs.Run(r.ctx) })
	r.background.Go(func() { r.automation.problems.Run(r.ctx) })
	return r, nil
}

// ServeHTTP implements [http.Handler].
func (r *Relay) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if !isAdmin(req) { // or showing a backup's progress would slow it
		r.activity.note()
	}
	r.handler.ServeHTTP(w, req)
}

// ID returns the relay ID in lowercase hexadecimal.
func (r *Relay) ID() string { return r.identity.RelayID() }

// OwnerToken returns the token that authenticates the owner's local commands. It is valid
// until Shutdown.
func (r *Relay) OwnerToken() string { return r.token }

// SetSystemEvents selects the kinds of system events that are published to the _relay
// streams.
func (r *Relay) SetSystemEvents(kinds []reflex.SystemEventKind) { r.systemEvents.SetKinds(kinds) }

// onCommit receives the new heads of each commit.
func (r *Relay) onCommit(moves []store.Moved) {
	r.activity.note()
	r.clockMonitor.NoteCommit()
	r.hub.Publish(moves)
	r.systemEvents.ReportHeads(moves)
}
