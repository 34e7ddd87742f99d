package backup

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/wake"
	"hearth/internal/bucket"
)

// Manager schedules, runs and prunes backups, one at a time.
type Manager struct {
	// Ended, if not nil, is called with the result of each backup that was not canceled.
	// Set it before the first backup.
	Ended func(created Kept, err error)

	maker      Maker
	log        *slog.Logger
	changed    func()        // called when State changes
	replan     chan struct{} // wakes Run after a plan change or a backup
	rereadNext atomic.Bool   // the next backup checks the files of all earlier backups

	mu               sync.Mutex
	plan             Plan
	running          *run // nil between backups
	done             uint64
	total            uint64
	notifiedAt       time.Time // time of the last progress notification
	failed           error     // error of the last attempt
	note             string
	notBefore        time.Time // earliest time for the next scheduled backup, on the monotonic clock
	made             string    // name of the last backup that this manager made in the plan's folder
	madeAt           time.Time // when it finished, on the monotonic clock
	next             time.Time
	kept             []Kept // last known backups in the plan's folder, oldest first
	others           []Kept // those that the database does not continue
	listing          Listing
	rechecked        chan struct{} // closed when the running Recheck ends; nil if there is none
	comparing        chan struct{} // likewise for a comparison
	newestComparison comparison
	abandoned        map[string]int // accesses that hang, by folder

	failedUntilListed bool          // a successful listing ends failed; otherwise only a backup does
	unsavedFailure    *savedFailure // nil once it is written

	cache     listingCache // as it is saved
	cacheOnce sync.Once

	lookedAt        time.Time // end of the last listing, on the monotonic clock
	lookedNearlyDue bool      // the next backup was nearly due then
	returned        bool      // the disk has returned for a backup that was nearly due
	waitingSince    time.Time // when a due backup first found the disk absent; zero if none waits

	damage       *damage // nil if none is known
	damageLoaded bool

	requests      int // calls of Request that no backup has settled
	requestLoaded bool
}

// State is a snapshot of the backup status.
type State struct {
	Plan
	Listing
	Next        time.Time // next scheduled backup; zero if none
	Due         time.Time // when that backup is or was due, without any delay; zero if none
	Failed      error     // error of the last attempt
	Running     bool
	Done, Total uint64    // progress of the running backup, in bytes
	ProgressAt  time.Time // when it last made progress, on the monotonic clock
	Kept        []Kept    // newest first, without the damaged backups
	KeyMissing  bool      // a backup would fail with [ErrNoRecipient]
	Note        string    // why the destination does not give space back, in sentences

	// Loss is what a recheck or a check has found the newest backup to have lost. Comparing means that the
	// first comparison of its blobs has no result yet.
	Loss      Loss
	Comparing bool

	// Others lists the backups that hold data which the relay lacks, newest first: those of a lost
	// database, and those made after a backup that was restored. They are never pruned.
	Others []Kept

	// Damaged and Unrecorded list the backups that do not count, newest first; see [Kept].
	Damaged, Unrecorded []Kept

	// Reported names the backups whose files a check has found damaged since the last backup.
	Reported []string
}

// NewManager returns a manager for a valid plan, which may lack a destination. It does not read
// the folder until Look or Run is called. If changed is not nil, it is called when the state changes.
func NewManager(m Maker, p Plan, log *slog.Logger, changed func()) *Manager {
	if changed == nil {
		changed = func() {}
	}
	mgr := &Manager{maker: m, plan: p, log: log, changed: changed, replan: make(chan struct{}, 1), abandoned: make(map[string]int)}
	mgr.loadFailure()
	return mgr
}

// State returns the current status. It does no I/O, so a hung share cannot block it.
func (mgr *Manager) State() State {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	s := State{
		Plan: mgr.plan.inherit(mgr.listing.periods), Next: mgr.next, Failed: mgr.failed, Running: mgr.running != nil, Done: mgr.done, Total: mgr.total,
		Kept: slices.Clone(mgr.kept), Others: slices.Clone(mgr.others), Note: mgr.note,
		Listing: mgr.listing, ProgressAt: mgr.notifiedAt,
		Loss: mgr.loss(), Comparing: mgr.comparing != nil && mgr.newestComparison.backup == "" && mgr.listing.newest.Incremental,
	}
	s.KeyMissing = mgr.maker.lacksKey(mgr.plan, mgr.listing.marker)
	if mgr.plan.Every > 0 {
		now := clock.Now()
		s.Due = now.Add(mgr.untilDue(now))
	}

	if m := mgr.listing.shown; m != nil {
		s.Damaged = m.ownDamaged()
		s.Unrecorded = slices.Clone(m.unrecorded)
	}
	if mgr.damage != nil {
		s.Reported = slices.Clone(mgr.damage.Files)
	}

	if mgr.newestComparison.damagedFile { // only the next backup marks it in the list
		k := mgr.listing.newest.Kept
		k.Damaged = true
		s.Kept = slices.DeleteFunc(s.Kept, func(other Kept) bool { return other.Name == k.Name })
		s.Damaged = append(s.Damaged, k)
	}

	slices.Reverse(s.Damaged)
	slices.Reverse(s.Unrecorded)
	slices.Reverse(s.Kept)
	slices.Reverse(s.Others)
	return s
}

// Change validates and applies a plan. If the folder differs or the user selected it
// explicitly (chosen), it is marked as a backup folder. A bucket is accessed only if chosen.
// The former destination gets the new address; see [Choice.MovedTo].
// Errors are suitable for display and leave the plan unchanged.
func (mgr *Manager) Change(p Plan, chosen bool) error {
	if err := p.Check(); err != nil {
		return err
	}

	mgr.mu.Lock()
	former := mgr.plan
	mgr.mu.Unlock()

	folderChanged := !p.sameDestination(former)
	if (chosen || folderChanged && !p.remote()) && !p.Own && p.Folder != "" {
		if err := mgr.prepareFolder(p); err != nil {
			return err
		}
	}

	mgr.mu.Lock()
	mgr.adjustUpload(p)
	turnedOff := former.Every > 0 && p.Every == 0
	if folderChanged || turnedOff && !errors.Is(mgr.failed, bucket.ErrOtherCopy) {
		mgr.clearFailure()
	}

	mgr.plan = p
	if folderChanged {
		mgr.kept = nil
		mgr.others = nil
		mgr.listing = Listing{}
		mgr.newestComparison = comparison{}
		mgr.returned = false
		mgr.note = ""
	}

	mgr.notBefore = time.Now().Add(planChangeDelay)
	mgr.mu.Unlock()

	if folderChanged && (chosen || !p.remote()) {
		mgr.recordMove(former, p)
	}

	mgr.reschedule()
	return nil
}

// prepareFolder marks the plan's destination. It gives up on a folder after prepareTimeout.
func (mgr *Manager) prepareFolder(p Plan) error {
	d, err := mgr.open(p)
	if err != nil {
		return err
	}
	defer d.close()

	w := &watchdog{mgr: mgr, plan: p, timeout: prepareTimeout}
	if err := w.run(context.Background(), d.prepare); !errors.Is(err, bucket.ErrOtherCopy) {
		return err
	}
	return nil // a takeover needs the saved plan
}

// Assume validates and applies a saved plan without accessing its folder.
func (mgr *Manager) Assume(p Plan) error {
	if err := p.Check(); err != nil {
		return err
	}
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	mgr.plan = p
	mgr.loadFailure()
	return nil
}

// open returns the plan's destination without accessing it.
func (mgr *Manager) open(p Plan) (destination, error) {
	if !p.remote() {
		return folder{path: p.Folder, inDataFolder: p.Own, maker: &mgr.maker}, nil
	}

	return mgr.maker.openBucket(p.Bucket)
}

// reschedule wakes Run and reports a state change.
func (mgr *Manager) reschedule() {
	wake.Signal(mgr.replan)
	mgr.changed()
}

// Refresh reloads the list of backups from the plan's folder.
func (mgr *Manager) Refresh() { mgr.refresh(context.Background()) }

// refresh reloads the list of backups. An error shows in [Listing], because no backup has failed.
func (mgr *Manager) refresh(ctx context.Context) {
	p := mgr.State().Plan
	if p.Folder == "" {
		return
	}
	mgr.cacheOnce.Do(func() { mgr.loadListing(ctx, p) })

	found, err := mgr.list(ctx, p)
	if cause.Has[*MissingError](err) && p.Own { // the first backup creates it
		err = nil
	}

	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if !mgr.plan.sameDestination(p) || ctx.Err() != nil {
		return
	}

	switch {
	case err == nil:
		mgr.setAvailable(found)
	case errors.Is(err, bucket.ErrOtherCopy):
		mgr.setForeign(found, err)
	default:
		mgr.setUnlisted(err)
	}
	mgr.lookedAt = time.Now()
	mgr.lookedNearlyDue = mgr.nearlyDue()
}

// unavailable reports whether err means that a folder is missing or hangs.
func unavailable(err error) bool {
	return cause.Has[*MissingError](err) || cause.Has[*HangError](err)
}
