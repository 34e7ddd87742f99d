// Package adminservice implements the owner's operations for a running or a stopped relay.
package adminservice

import (
	"context"
	"errors"
	"io"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/data/diskspace"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/automation"
	"hearth/relay/automation/engine"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/runs"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/systemevents"
	"hearth/relay/telemetry"
	"hearth/relay/telemetry/fetches"
)

// Relay holds the parts of a running relay that a Service uses.
type Relay struct {
	ID, Name, Version string
	Dir               string // data folder
	Started           time.Time
	Context           context.Context // cancelled when shutdown begins
	QuotaSpaces       []string        // the spaces that have a quota, sorted

	Hub           *store.Hub
	Backups       *backup.Manager
	Offsite       *backup.Manager
	Blobs         *blobstore.Service
	Live          *maintenance.LiveBlobs // holds the store of Blobs
	Importer      *maintenance.Importer
	Observer      *telemetry.Observer
	Fetches       *fetches.Table
	Digests       *Digests
	Notifications *systemevents.Notifications
	Reporter      *systemevents.ProblemReporter
	Automation    *automation.Service
	Engine        *engine.Engine
	Runs          *runs.Pool
	Hold          *datafolder.Hold
	Outbox        *outbox.Outbox
	Clock         *ClockMonitor
	Syncs         *SyncMonitor
	Editor        Editor
	Sharing       admin.Sharing
	CA            admin.CAReplacer
	Inbox         admin.Inbox
	Tester        ActionTester

	// IsOpen reports whether network clients are admitted without a key.
	IsOpen func() bool
	// RequiresKeys reports whether every client needs a key.
	RequiresKeys func() bool
	// AdmitsEveryAccount reports whether no account of this computer needs a key, for lack of a lookup.
	AdmitsEveryAccount func() bool
	// Failure returns the error of background work on the database, or nil.
	Failure func() error
	// OwnMassChanges returns the IDs of the mass changes of the folders that use the relay's data folder.
	OwnMassChanges func() []string
	// LastVerified returns the time of the last full verification, or nil.
	LastVerified func() *time.Time
	// OnVerified receives the result of each completed call to Verify.
	OnVerified func(only admin.StreamRef, v admin.Verification)
	// OnBlobsVerified follows it with the result for the blobs.
	OnBlobsVerified func(blobstore.Result, error)
}

// Service implements [admin.Service].
type Service struct {
	StoreView
	Editor
	ActionTester
	admin.CAReplacer
	admin.Inbox
	admin.Sharing
	relay     Relay
	summaries summaryCache
	uptime    *uptime
	reported  *reportedProblems

	diskWasLow  atomic.Bool  // the last overview found the storage full or nearly full
	diskWasFull atomic.Bool  // the last overview found the disk full, or the blobs offline
	diskFreed   atomic.Int64 // when an overview last saw either condition end, in Unix nanoseconds
}

var _ admin.Service = (*Service)(nil)

// New returns the service of a running relay.
func New(r Relay) *Service {
	view := NewStoreView(r.ID, r.Dir, r.Editor.Store, r.Live, r.Backups, r.Offsite)
	view.version = r.Version
	view.fetches = r.Fetches
	view.digests = r.Digests
	view.hold = r.Hold
	view.workers = runtime.GOMAXPROCS(0)/2 - 1 // Verify leaves half of the CPUs for clients
	return &Service{
		StoreView:    view,
		Editor:       r.Editor,
		ActionTester: r.Tester,
		Inbox:        r.Inbox,
		Sharing:      r.Sharing,
		CAReplacer:   r.CA,
		relay:        r,
		uptime:       &r.Syncs.uptime,
		reported:     loadReports(r.Dir),
	}
}

// Overview implements [admin.Relay]. It reports a failing database as a problem.
func (svc *Service) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := svc.StoreView.Overview(ctx)
	if errors.Is(err, store.ErrClosed) || errors.Is(err, context.Canceled) {
		return admin.Overview{}, err
	}
	o.Problems = append(LossProblems(ctx, svc.dir, svc.Store.Reader), o.Problems...)
	o.Problems = append(o.Problems, svc.undeliveredProblems(ctx)...)
	o.Problems = append(o.Problems, svc.waitingProblems(ctx)...)
	o.Problems = append(o.Problems, svc.endProblems(ctx)...)
	o.Problems = append(o.Problems, svc.quotaProblems()...)
	o.Problems = append(o.Problems, svc.reported.summaries()...)
	o.Name = svc.relay.Name
	o.Started = svc.relay.Started
	o.Open = svc.relay.IsOpen()
	o.Waiting = svc.relay.Observer.LongPolls()
	o.Refused = svc.relay.Observer.RefusalCount()
	if checked := svc.relay.LastVerified(); checked != nil {
		o.Checked = *checked
	}
	AddBackupStatus(svc.StoreView, &o)
	o.Problems = append(o.Problems, svc.overdueProblems(ctx)...)
	o.Problems = append(o.Problems, svc.relay.Clock.Problems(ctx)...)
	o.Incomplete = err != nil && !cause.Has[*store.FullError](err)

	exposure := svc.relay.Observer.Exposure()
	o.Problem = strings.TrimSpace(diskProblem(o) + " " + exposure)
	if exposure != "" {
		o.Problems = append(o.Problems, problem.New(problem.Exposed, "", exposure))
	}
	if svc.relay.Observer.SawForwarder() && !svc.relay.RequiresKeys() {
		o.Problems = append(o.Problems, forwarderProblem)
	}
	if svc.relay.AdmitsEveryAccount() {
		o.Problems = append(o.Problems, problem.New(problem.EveryAccount, "", ""))
	}
	o.Problems = append(o.Problems, svc.storageProblems(o, err)...)
	return o, nil
}

var forwarderProblem = problem.New(problem.Forwarded, "Other computers may be able to read and write without a key.",
	"A program on the relay's computer, such as Tailscale, a container or an SSH tunnel, seems to forward connections to Hearth. "+
		"Its clients can pose as local apps, which need no key. "+
		`Require a key from every client in Settings, Advanced, or set "require_keys": true in settings.json and restart Hearth. `+
		"Your own apps on that computer then need a key too.")

// diskProblem returns a warning if disk space is low, or "".
func diskProblem(o admin.Overview) string {
	if o.DiskSize > 0 && o.DiskFree < diskspace.Reserve {
		return "The disk is nearly full or full, and writes can fail. Free some space; stored data is safe."
	}
	return ""
}

// Verify implements [admin.Keeper].
func (svc *Service) Verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return svc.verify(ctx, only, progress, &svc.relay)
}

// Streams implements [admin.Relay].
func (svc *Service) Streams(ctx context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	list, err := svc.StoreView.Streams(ctx, after, limit)
	now := time.Now()
	for i := range list {
		list[i].Hour = svc.relay.Observer.StreamHour(now, store.Ref(list[i].StreamRef))
	}
	return list, err
}

// Stream implements [admin.Relay].
func (svc *Service) Stream(ctx context.Context, ref admin.StreamRef) (admin.Stream, error) {
	s, err := svc.StoreView.Stream(ctx, ref)
	s.Hour = svc.relay.Observer.StreamHour(time.Now(), store.Ref(ref))
	return s, err
}

// Activity implements [admin.Relay].
func (svc *Service) Activity(context.Context) (admin.Activity, error) {
	return svc.relay.Observer.Activity(), nil
}

// Refusals implements [admin.Relay].
func (svc *Service) Refusals(context.Context) ([]admin.Refusal, error) {
	return svc.relay.Observer.Refusals(), nil
}

// Changes implements [admin.Relay].
func (svc *Service) Changes() (changed <-chan struct{}, stop func()) {
	s := svc.relay.Hub.SubscribeAll()
	return s.Woken(), s.Stop
}

// Import implements [admin.Archives].
func (svc *Service) Import(ctx context.Context, from io.Reader) ([]admin.Imported, error) {
	return svc.relay.Importer.Import(ctx, from)
}

// Notifications implements [admin.Automations].
func (svc *Service) Notifications(_ context.Context, after uint64) ([]admin.Notification, error) {
	return svc.relay.Notifications.After(after), nil
}
