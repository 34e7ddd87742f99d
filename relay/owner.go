package relay

import (
	"maps"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/maintenance"
)

func (r *Relay) newService() *adminservice.Service {
	return adminservice.New(adminservice.Relay{
		ID: r.ID(), Name: r.options.Name, Version: r.options.Version, Dir: r.dir, Started: r.started, Context: r.ctx,
		Hub: r.hub, Backups: r.backups, Observer: r.observer, Sharing: r.sharing, Clock: &r.clockMonitor, Blobs: r.blobs,
		Offsite: r.offsite, Live: r.liveBlobs, Fetches: r.fetches, CA: r.certificates, QuotaSpaces: slices.Sorted(maps.Keys(r.options.Quotas)),
		Editor:   adminservice.Editor{Keyring: r.keys, Registry: r.hooks, Store: r.store},
		Tester:   adminservice.ActionTester{Actions: r.automation.actions, Delivered: r.automation.retryChannels},
		Importer: &maintenance.Importer{Dir: r.dir, Store: r.store, Blobs: r.blobs, Logger: r.options.Logger},
		Inbox:    r.automation.inbox, Notifications: r.automation.notifications, Automation: r.automation.service, Engine: r.automation.engine,
		Runs: r.automation.runs, Outbox: r.automation.outbox, Reporter: r.automation.problems, Syncs: r.syncMonitor, Failure: r.failure,
		IsOpen: r.open.Load, RequiresKeys: r.requireKeys.Load, LastVerified: r.lastVerified.Load, OnVerified: r.recordVerification,
		OnBlobsVerified: r.recordBlobVerification, OwnMassChanges: r.ownMassChanges, AdmitsEveryAccount: r.admitsEveryAccount,
		Hold: r.automation.hold, Digests: r.digests,
	})
}

// Owner returns the relay's interface for windows and commands. It refuses the operations on
// settings and the network, and its results have no addresses, since only the program knows those.
func (r *Relay) Owner() admin.Owner { return embeddedOwner{r.service} }
