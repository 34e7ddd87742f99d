package consoleservice

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/relay/protocol"
)

const (
	// healthInterval is how long devices share the result of a health check.
	healthInterval = 10 * time.Second

	// healthWait is how long a device waits for a check. It must be well below a link's probe
	// timeout, so that a stalled disk does not look like a lost relay.
	healthWait = time.Second

	// stalledAfter is when a running check becomes a problem. A disk spins up sooner.
	stalledAfter = time.Minute
)

const storageFailing = "The relay's storage is failing."

// warningSummaries replaces the titles of warnings, which name streams and channels.
var warningSummaries = map[string]string{
	console.WarningAlertsWaiting:     "Some alerts cannot be delivered yet.",
	console.WarningAlertsUndelivered: "Some alerts were not delivered.",
	console.WarningBackupOverdue:     "A backup is overdue.",
	console.WarningBlobsAtRisk:       "The relay's bucket archives or deletes stored files.",
	console.WarningBlobsLeft:         "A restore left unused files on the relay.",
	console.WarningBlobsLost:         "Some stored files are missing or corrupt.",
	console.WarningBlobsOffline:      "The relay cannot find its stored files.",
	console.WarningClock:             "The relay's clock is or was wrong.",
	console.WarningDatabaseLost:      "The relay has lost its database and started empty.",
	console.WarningDeviceSilent:      "A computer has stopped syncing.",
	console.WarningForwarded:         "Other computers may be able to use the relay without a key.",
	console.WarningOffsiteFailed:     "The last off-site backup failed.",
	console.WarningOtherBackups:      "Some backups hold data that the relay lacks.",
	console.WarningTakeover:          "Another copy of the relay owns its backups or stored files.",
	console.WarningDuplicateID:       "Another computer runs a copy of the relay.",
}

// Health returns one sentence for each problem that needs a person, most severe first. Any device
// may read them, so they name nothing. The overview comes from owner, which may add warnings to
// that of svc. failure is as for [Service.Problems].
func (svc *Service) Health(ctx context.Context, owner console.Relay, failure error) []string {
	o, err := owner.Overview(ctx)
	switch {
	case ctx.Err() != nil: // the relay is stopping
		return nil
	case err != nil:
		return []string{storageFailing}
	}

	// A failing database is reported above.
	protection, _ := svc.Protection(ctx, admin.ProtectionQuery{})
	deadLetters, _ := svc.DeadLetters(ctx, 0, 1)
	held, _ := svc.RuleRuns(ctx, console.RunQuery{Held: true, Limit: 1})

	var list []string
	add := func(applies bool, sentence string) {
		if applies && !slices.Contains(list, sentence) {
			list = append(list, sentence)
		}
	}
	add(len(o.Damaged) > 0, "Some stored data is corrupt.")
	add(len(o.Damaged) == 0 && (failure != nil || svc.refusedRecently(protocol.Internal)), storageFailing)
	add(admin.LowDisk(o) || svc.refusedRecently(protocol.StorageFull), "The relay's disk is full or nearly full.")
	add(svc.relay.Observer.Exposure() != "", "The relay can be used from the internet without a key.")
	for _, w := range o.Warnings {
		add(true, cmp.Or(warningSummaries[w.Code], "The relay has a warning."))
	}
	add(o.BackupFailed != "", "The last backup failed.")
	keyOnRelay := protection.State == admin.ProtectionKeyOnRelay
	add(keyOnRelay, "The relay's recovery file needs a copy.")
	unprotected := protection.NeedsAttention() && !keyOnRelay && !admin.WarnsOfBackups(o)
	add(unprotected && o.BackedUp.IsZero(), "The relay's data has no backup.")
	add(unprotected && !o.BackedUp.IsZero(), "No recent, scheduled backup protects the relay's data.")
	add(len(deadLetters) > 0, "Some automations failed.")
	add(len(held.Runs) > 0, "Some automations are on hold since a restore.")
	return list
}

// HealthCache runs one health check at a time, and only on demand. The zero value is ready for
// concurrent use.
type HealthCache struct {
	mu       sync.Mutex
	started  time.Time
	running  chan struct{} // closed when the check ends; nil between checks
	problems []string
}

// Get returns a recent result of check. It is never nil.
func (c *HealthCache) Get(check func() []string) []string {
	if running := c.refresh(check); running != nil {
		select {
		case <-running:
		case <-time.After(healthWait):
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil && time.Since(c.started) > stalledAfter {
		return []string{storageFailing}
	}
	return append([]string{}, c.problems...)
}

// refresh starts check if the result is old, and returns the channel of the running check, or nil.
func (c *HealthCache) refresh(check func() []string) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil || time.Since(c.started) < healthInterval {
		return c.running
	}

	c.started = time.Now()
	c.running = make(chan struct{})
	go func() {
		problems := check()

		c.mu.Lock()
		defer c.mu.Unlock()
		c.problems = problems
		close(c.running)
		c.running = nil
	}()
	return c.running
}
