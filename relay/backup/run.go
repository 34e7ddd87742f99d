package backup

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/bucket"
	"hearth/relay/store/blobstore"
)

// progressInterval is the minimum time between progress notifications.
const progressInterval = time.Second

var errPlanChanged = errors.New("the backup was canceled because its settings changed")

// run is a backup in progress.
type run struct {
	plan   Plan
	chosen bool // the destination is not that of the manager's plan
	dest   destination
	damage *damage // of dest when the run began; may be nil

	requests  int  // that were open when the run began
	reread    bool // checks the files of all earlier backups, and prunes nothing
	wasFull   bool // the destination had no room for the first attempt
	packsOnly bool // there was no room for a self-contained backup
	interim   bool // the owner has not ordered this backup
	scheduled bool // it waits for a takeover, whereas a backup by hand visits a folder as a guest
	cancel    context.CancelCauseFunc
}

// BackUp runs a backup now. If path is empty or the plan's folder, it writes there and
// prunes old backups. Any other path is marked as a backup folder and not pruned. In a folder
// that another data folder owns, it deletes nothing; see [Kept.Guest].
//
// The error is [ErrRunning], [ErrNoRecipient], [ErrReplacedRecipient], a [*MissingError], [*NoFolderError],
// [*AccessError], [*ForeignFolderError], [*NoSpaceError] or [*UnreadableError], an I/O error, or the
// context's error. A folder that does not answer for a minute has failed.
func (mgr *Manager) BackUp(ctx context.Context, path string, progress Progress) (Kept, error) {
	return mgr.backUp(ctx, new(run), progress, chooseFolder(path))
}

// BackUpInterim runs a backup to the plan's destination that the owner has not ordered; see [Kept.Interim].
func (mgr *Manager) BackUpInterim(ctx context.Context) (Kept, error) {
	return mgr.backUp(ctx, &run{interim: true}, nil, chooseFolder(""))
}

// chooseFolder selects path as the destination, unless it is empty.
func chooseFolder(path string) func(*Plan) error {
	return func(p *Plan) error {
		if path != "" && path != p.Folder {
			p.Folder = path
			p.Own = false
		}
		if p.Folder == "" {
			return errPlanChanged // the bucket was removed when its backup was due
		}
		return nil
	}
}

// BackUpToBucket is like BackUp for a bucket, whose address must be clean. [Manager.State]
// reports the progress.
func (mgr *Manager) BackUpToBucket(ctx context.Context, c bucket.Config) (Kept, error) {
	return mgr.backUp(ctx, new(run), nil, func(p *Plan) error {
		p.Folder = c.URL
		p.Bucket = c
		return p.Check()
	})
}

// backUp runs a backup with the current plan, whose destination choose may replace.
func (mgr *Manager) backUp(parent context.Context, r *run, progress Progress, choose func(*Plan) error) (Kept, error) {
	ctx, cancel := context.WithCancelCause(bucket.Patient(parent))
	defer cancel(nil)

	r.cancel = cancel
	if err := mgr.begin(r, choose); err != nil {
		return Kept{}, err
	}
	mgr.changed()

	created, err := mgr.supervise(ctx, r, progress)
	mgr.record(ctx, r, created, err)
	if err != nil && ctx.Err() != nil && parent.Err() == nil {
		err = context.Cause(ctx)
	}
	return created, err
}

// supervise performs r under a watchdog. It does not call progress after it has returned.
func (mgr *Manager) supervise(ctx context.Context, r *run, progress Progress) (Kept, error) {
	var mu sync.Mutex
	var returned bool
	defer func() {
		mu.Lock()
		defer mu.Unlock()
		returned = true
	}()

	w := &watchdog{mgr: mgr, plan: r.plan, writes: true}
	report := func(done, total uint64) {
		mu.Lock()
		defer mu.Unlock()
		if returned {
			return
		}

		w.answered.Store(true)
		mgr.setProgress(done, total)
		if progress != nil {
			progress(done, total)
		}
	}
	return watch(ctx, w, func(ctx context.Context) (Kept, error) { return mgr.perform(ctx, r, report) })
}

// begin makes r the running backup. It reads the plan in the same step, so that r misses no change.
func (mgr *Manager) begin(r *run, choose func(*Plan) error) error {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if mgr.running != nil {
		return ErrRunning
	}

	r.plan = mgr.plan
	if err := choose(&r.plan); err != nil {
		return err
	}

	r.chosen = !r.plan.sameDestination(mgr.plan)
	if !r.chosen {
		mgr.loadDamage()
		r.damage = mgr.damage
		mgr.loadRequest()
		r.requests = mgr.requests
	}

	mgr.running = r
	mgr.done = 0
	mgr.total = 0
	mgr.notifiedAt = time.Now()
	return nil
}

// adjustUpload applies a new plan to a running backup to a bucket, which can take weeks.
// mgr.mu must be held.
func (mgr *Manager) adjustUpload(p Plan) {
	r := mgr.running
	if r == nil || !r.plan.remote() {
		return
	}

	if r.dest != nil {
		r.dest.setLimit(p.Limit)
	}
	dropped := !p.sameDestination(r.plan) || p.Every == 0 && mgr.plan.Every != 0
	if dropped && !r.chosen || p.Recipient != r.plan.Recipient {
		r.cancel(errPlanChanged)
	}
}

// perform writes a backup, and prunes the plan's destination.
func (mgr *Manager) perform(ctx context.Context, r *run, progress Progress) (Kept, error) {
	d, err := mgr.open(r.plan)
	if err != nil {
		return Kept{}, err
	}
	defer d.close()

	mgr.mu.Lock()
	r.dest = d
	mgr.adjustUpload(mgr.plan) // sets the limit
	mgr.mu.Unlock()

	r.reread = mgr.rereadNext.Swap(false)
	r.interim = r.isInterim(ctx)
	created, err := mgr.create(ctx, r, progress)
	if d.isFull(err) && mgr.makeRoom(ctx, r) {
		r.wasFull = true
		created, err = mgr.create(ctx, r, progress)
	}
	if r.mayFitWithPacks(ctx, err) {
		r.packsOnly = true
		created, err = mgr.create(ctx, r, progress)
	}

	switch {
	case durable.DiskFull(err) && d.isFull(err):
		err = fullError{err}
	case err != nil || r.chosen && created.Guest:
	case created.Guest:
		mgr.refresh(ctx)
	default:
		findings, scrubErr := mgr.scrub(ctx, r, created.Name)
		if scrubErr != nil {
			findings = append(findings, "no earlier backup was deleted, because their check did not finish: "+cause.Text(scrubErr))
		}
		if !r.chosen {
			mgr.finish(ctx, r, created, scrubErr == nil)
		}

		created.Findings = append(created.Findings, findings...)
		mgr.logFindings(r, created.Findings)
	}
	return created, mgr.explainFull(ctx, r, err)
}

// isInterim reports whether r makes an interim backup. Each backup can postpone the schedule, so one
// backup in each interval must count as regular.
func (r *run) isInterim(ctx context.Context) bool {
	requested := r.scheduled && r.requests > 0
	if !r.interim && !requested {
		return false
	}

	m, err := r.dest.readMarker(ctx)
	return err != nil || m.hasRegularWithin(r.plan.Every) // in doubt, it displaces no backup
}

// hasSchedule reports whether r writes to a destination with scheduled backups.
func (r *run) hasSchedule() bool { return !r.chosen && r.plan.Every > 0 }

// isExtra reports whether r makes an extra backup. A backup by hand counts as the schedule's if it
// starts the schedule, or if the schedule has had no backup for an interval.
func (r *run) isExtra(ctx context.Context) bool {
	if r.scheduled || r.interim || !r.hasSchedule() {
		return false
	}

	m, err := r.dest.readMarker(ctx)
	scheduled := m.filter(func(e entry) bool { return !e.Unscheduled })
	return err == nil && scheduled.hasRegularWithin(r.plan.Every)
}

// create prepares the destination if needed and writes one backup.
func (mgr *Manager) create(ctx context.Context, r *run, progress Progress) (Kept, error) {
	p := r.plan
	var err error
	if !r.chosen && !p.Own && !p.remote() {
		_, err = r.dest.readMarker(ctx) // only the user's choice marks a folder
		err = r.dest.workFolder().wrapAccess(err)
	}
	if err == nil {
		err = r.dest.prepare(ctx)
	}

	mayVisit := !r.scheduled && !p.remote()
	if err != nil && (!mayVisit || !errors.Is(err, bucket.ErrOtherCopy)) {
		return Kept{}, err
	}

	startedAt := time.Now()
	maker := mgr.maker
	maker.reread = r.reread
	maker.noNewPacks = r.wasFull || r.packsOnly
	maker.packsOnly = r.packsOnly
	maker.interim = r.interim
	maker.extra = r.isExtra(ctx)
	maker.unscheduled = !r.hasSchedule()
	maker.displacing = mgr.displacesSelfContained(ctx, r, maker.extra)
	if r.damage != nil {
		maker.suspectBlobs = r.damage.Blobs
	}
	created, err := maker.backUp(ctx, r.dest, p, mayVisit, progress)
	if errors.Is(err, blobstore.ErrOffline) && errors.Is(err, bucket.ErrOtherCopy) {
		return Kept{}, cause.New(err.Error(), cause.Hint(err)) // the content needs a takeover, not the destination
	}
	if err != nil {
		return Kept{}, r.dest.workFolder().wrapAccess(err)
	}

	mgr.log.Info("backed up", "folder", p.Folder, "file", created.Name, "streams", created.Streams, "entries", created.Entries,
		"bytes", created.Bytes, "encrypted", created.Encrypted, "took", time.Since(startedAt))
	return created, nil
}

func (mgr *Manager) setProgress(done, total uint64) {
	mgr.mu.Lock()
	mgr.done, mgr.total = done, total
	notify := time.Since(mgr.notifiedAt) >= progressInterval
	if notify {
		mgr.notifiedAt = time.Now()
	}
	mgr.mu.Unlock()
	if notify {
		mgr.changed()
	}
}

// makeRoom prunes a full destination, and reports whether that deleted anything. The owner may
// keep fewer backups now, or have deleted some. Blobs that await this backup stay. After a report of
// damage, all backups stay, but the packs of the failed attempt go.
func (mgr *Manager) makeRoom(ctx context.Context, r *run) bool {
	findings, err := mgr.scrub(ctx, r, "")
	mgr.logFindings(r, findings)
	if err != nil {
		return false
	}

	deleted, _ := mgr.prune(ctx, r, "", mgr.maker.Source)
	if deleted > 0 {
		mgr.reload(ctx, r.plan, r.dest)
	}
	return deleted > 0
}

func (mgr *Manager) logFindings(r *run, findings []string) {
	for _, finding := range findings {
		mgr.log.Warn("a backup has found a fault in its destination", "folder", r.plan.Folder, "fault", finding)
	}
}

// prune deletes unused copies, except those of the blobs in spare, which may be nil. In the plan's
// destination, it first deletes old backups. made names the new backup, if any. The note says why
// some data stays, as a sentence.
func (mgr *Manager) prune(ctx context.Context, r *run, made string, spare blobstore.Inventory) (deleted int, note string) {
	p := mgr.newPruner(r.dest)
	p.full = made == ""
	p.crowded = p.full && !r.interim

	var backupsErr error
	if !r.chosen && !r.reread && !mgr.damageReported() {
		backupsErr = p.pruneBackups(ctx, mgr.prunePlan(r))
	}
	if backupsErr != nil {
		mgr.log.Warn("pruning backups failed", "folder", r.plan.Folder, "error", backupsErr)
	}

	blobsErr := p.pruneBlobs(ctx, made, spare)
	if blobsErr != nil {
		mgr.log.Warn("unused blobs stay in the backup folder", "folder", r.plan.Folder, "error", blobsErr)
	}

	switch err := cmp.Or(backupsErr, blobsErr); {
	case bucket.Retained(err):
		note = bucket.RetainedNote
	case err != nil:
		note = "Unused data stays: " + cause.Text(err) + "."
	}
	return p.deleted, note
}

// finish prunes after a backup and reloads the list. A failure does not fail the backup.
func (mgr *Manager) finish(ctx context.Context, r *run, created Kept, scrubbed bool) {
	var spare blobstore.Inventory
	if created.LostBlobs > 0 { // a copy may be the last one, even if no list names it
		spare = mgr.maker.Source
	}

	// Older backups contain the streams that this one lacks. After a report of damage, the owner may be reading one.
	var note string
	if len(created.Lacking) == 0 && scrubbed && !mgr.damageReported() {
		_, note = mgr.prune(ctx, r, created.Name, spare)
	}
	note = strings.TrimSpace(note + " " + r.dest.note(ctx))

	if mgr.State().sameDestination(r.plan) {
		_ = removeMoved(ctx, r.dest) // the next backup tries again
	}

	mgr.mu.Lock()
	if mgr.plan.sameDestination(r.plan) {
		mgr.note = note
		mgr.kept = append(mgr.kept, created)
		mgr.listing.loss = ""
		mgr.newestComparison = comparison{}
	}
	mgr.mu.Unlock()

	mgr.reload(ctx, r.plan, r.dest)
}

// record ends a backup and reports its result.
func (mgr *Manager) record(ctx context.Context, r *run, created Kept, err error) {
	failed := err != nil && ctx.Err() == nil
	if failed {
		mgr.log.Error("backup failed", "folder", r.plan.Folder, "error", err)
	}

	mgr.mu.Lock()
	mgr.running = nil
	if !r.chosen && mgr.plan.sameDestination(r.plan) {
		switch {
		case err == nil && created.Guest: // the schedule still waits
		case err == nil:
			mgr.made = created.Name
			mgr.madeAt = time.Now()
			mgr.returned = false
			mgr.lookedNearlyDue = false
			mgr.notBefore = time.Time{}
			mgr.clearFailure()
			mgr.settleDamage(r)
			mgr.settleRequests(r)
		case failed:
			mgr.setFailure(r, err)
			if unavailable(err) {
				mgr.listing.Unlisted = err
			}
			mgr.notBefore = time.Now().Add(retryDelay)
		}
	}
	mgr.mu.Unlock()
	if mgr.Ended != nil && (err == nil || failed) {
		mgr.Ended(created, err)
	}

	mgr.reschedule()
}
