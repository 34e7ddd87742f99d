// Package relay provides the Hearth relay as a library. A relay stores append-only
// streams in a data folder and serves them over HTTP, so that devices can exchange
// changes and events.
//
// Call [Open], then [Relay.Serve] and finally [Relay.Shutdown]. [OpenReadOnly] and
// [Restore] work on the data folder of a stopped relay.
package relay

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"hearth/internal/connect/localuser"
	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/adminservice"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/automation/hooks"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/sharing"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
	"hearth/relay/streamhttp"
	"hearth/relay/systemevents"
	"hearth/relay/telemetry"
	"hearth/relay/telemetry/fetches"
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

	// LocalUsers lists the accounts that need no key on loopback, besides this process's and root:
	// up to 64 names, IDs, "@group" or "*". Only Linux and Windows can refuse other accounts.
	LocalUsers []string

	// Quotas limits the bytes of entries and blobs in the spaces that it names.
	Quotas map[string]uint64

	// TLSCert and TLSKey are the paths of a PEM certificate chain and its key, which are
	// reloaded when they change. They serve all names but the relay's .local name.
	TLSCert, TLSKey string

	// Backups is the backup plan. Its folder defaults to [BackupFolder].
	Backups backup.Plan

	// Offsite is the plan for backups in a bucket. Without a bucket, there are none.
	Offsite backup.Plan

	// SystemEvents lists the kinds of system events to publish to the _relay streams. The
	// default is none.
	SystemEvents []automation.SystemEventKind

	Automations AutomationOptions

	// MassChanges returns the IDs of the mass changes in the folders that the program syncs.
	MassChanges func() []string
}

// Relay is a running relay. It implements http.Handler; [Relay.Serve] adds the timeouts
// needed on a real network.
type Relay struct {
	dir            string
	options        Options
	lock           *datafolder.Locks
	identity       access.Identity
	certificates   *sharing.Certificates
	sharing        *sharing.Service
	token          string
	store          *sqlite.Store
	liveBlobs      *maintenance.LiveBlobs
	blobs          *blobstore.Service
	keys           *keyring.Keyring
	localUsers     *localuser.Policy
	keyAddresses   *keyring.Addresses
	hooks          *hooks.Registry
	hub            *store.Hub
	backups        *backup.Manager
	offsite        *backup.Manager
	observer       *telemetry.Observer
	fetches        *fetches.Table
	digests        *adminservice.Digests
	service        *adminservice.Service
	activity       activity
	clockMonitor   adminservice.ClockMonitor
	syncMonitor    *adminservice.SyncMonitor
	systemEvents   *systemevents.Publisher
	automation     automations
	streams        *streamhttp.Handler
	events         *eventhttp.Handler
	mcp            *eventmcp.Handler
	handler        http.Handler
	started        time.Time
	authorizeAdmin adminhttp.Authorize
	admin          atomic.Pointer[http.Handler] // serves /admin
	owner          atomic.Pointer[admin.Owner]  // behind it
	addresses      atomic.Pointer[[]string]
	health         adminservice.HealthCache
	open           atomic.Bool
	openGrant      atomic.Pointer[access.Grant] // of keyless network clients
	openMu         sync.Mutex                   // serializes SetOpen
	shared         atomic.Bool
	requireKeys    atomic.Bool
	closing        atomic.Bool
	ctx            context.Context // cancelled when Shutdown begins
	cancel         context.CancelFunc
	cancelWrites   context.CancelFunc // ends the writes that outlast the drain of Shutdown
	background     sync.WaitGroup
	lastVerified   atomic.Pointer[time.Time]
	verifyError    atomic.Pointer[error] // set if the last verification failed or found a fault

	serversMu sync.Mutex
	servers   map[net.Listener]*http.Server
}

// ServeHTTP implements [http.Handler]. It looks up the account of each loopback request without a
// key, whereas [Relay.Serve] does so once per connection.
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
func (r *Relay) SetSystemEvents(kinds []automation.SystemEventKind) { r.systemEvents.SetKinds(kinds) }

// onCommit receives the new heads of each commit.
func (r *Relay) onCommit(moves []store.Moved) {
	r.activity.note()
	r.clockMonitor.NoteCommit()
	r.hub.Publish(moves)
	r.systemEvents.ReportHeads(moves)
	r.digests.NoteCommit(moves)
}
