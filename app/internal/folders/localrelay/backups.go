package localrelay

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// pollInterval is the time between two questions about a running backup.
const pollInterval = 500 * time.Millisecond

// backups reads and starts the backups of a folder's relay.
type backups struct {
	relay  func() (client.Relay, error)
	stream string
	owner  admin.Owner // nil unless this computer has the owner's rights
	close  func()

	report   protocol.StreamBackup
	reported bool // otherwise report has at most the time that a link knows

	mismatch error // the relay cannot be asked to check or make backups

	foreignFolder, foreignBucket bool // it waits for a takeover; only an owner learns it

	onlyRecoveryFile *admin.RecoveryCopy // see [admin.Protection.OnlyCopy]; only an owner learns it
}

// openBackups takes the owner's rights from the relay or link on relayData, if the folder uses it.
func openBackups(ctx context.Context, o foldersync.Options, relayData, stream string) *backups {
	b := &backups{relay: o.Relay, stream: stream, close: func() {}}
	chosen, err := o.Relay()
	if err != nil {
		return b
	}

	run, _ := attach.ReadRunFile(relayData) // without the file, this computer has no rights
	if run == nil || run.URL != chosen.URL {
		return b
	}

	relay, linked := attach.IfOwner(ctx, relayData)
	if linked != nil && !linked.State.Report.BackedUp.IsZero() {
		b.report.Made = linked.State.Report.BackedUp.UnixMilli()
	}

	if relay != nil {
		b.owner = relay
		b.close = func() { _ = relay.Close() }
	}
	return b
}

// read updates the report, if the relay gives one.
func (b *backups) read(ctx context.Context) {
	relay, err := b.relay()
	if err != nil {
		return
	}

	plain, err := client.OpenPlain(relay, b.stream)
	if err != nil {
		return
	}
	defer plain.Close()

	answer, err := plain.Recovery(ctx)
	if err == nil && answer.Backup != nil {
		b.report = *answer.Backup
		b.reported = true
	}
}

// recheck is like read, but an owner first has the relay look whether the backups still exist.
func (b *backups) recheck(ctx context.Context) {
	if b.owner != nil {
		protection, err := b.owner.Protection(ctx, admin.ProtectionQuery{Recheck: true}) // the report has the result
		if cause.Has[*admin.MismatchError](err) {                                        // the report could name a backup that is gone
			b.mismatch = err
			return
		}

		b.onlyRecoveryFile = protection.OnlyCopy
		b.readForeign(ctx)
	}
	b.read(ctx)
}

// readForeign finds the destinations that another copy of the relay owns. If the relay does not
// tell, the backup does.
func (b *backups) readForeign(ctx context.Context) {
	offsite, err := b.owner.Offsite(ctx)
	if err != nil || len(offsite.Foreign) == 0 {
		return
	}
	b.foreignBucket = slices.Contains(offsite.Foreign, offsite.Bucket.URL)

	local, err := b.owner.Backups(ctx)
	b.foreignFolder = err == nil && slices.Contains(offsite.Foreign, local.Folder)
}

func (b *backups) has(e foldersync.Extent) bool { return !e.Unsent && b.report.Head >= e.Position }

// destination is the relay's backup folder or its bucket.
type destination struct {
	owner   admin.Owner
	offsite bool
}

// destinations returns the destinations whose schedules run. The folder is first, because it is faster.
func (b *backups) destinations() (list []destination) {
	if b.report.FolderPlan && !b.foreignFolder {
		list = append(list, destination{owner: b.owner})
	}
	if b.report.BucketPlan && !b.foreignBucket {
		list = append(list, destination{owner: b.owner, offsite: true})
	}
	return list
}

func (d destination) status(ctx context.Context) (admin.Backups, error) {
	if !d.offsite {
		return d.owner.Backups(ctx)
	}
	offsite, err := d.owner.Offsite(ctx)
	return offsite.Backups, err
}

// backUp tries the destinations until one has e. Otherwise it returns the first error.
func (b *backups) backUp(ctx context.Context, e foldersync.Extent, progress func(done, total uint64)) (first error) {
	progress(0, 0)
	for _, d := range b.destinations() {
		err := b.backUpTo(ctx, d, e, progress)
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return first
}

func (b *backups) backUpTo(ctx context.Context, d destination, e foldersync.Extent, progress func(done, total uint64)) error {
	isIdle := func(s admin.Backups) bool { return !s.Running }
	if err := d.poll(ctx, progress, isIdle); err != nil {
		return err
	}

	b.read(ctx) // a backup that was running may have begun after the upload
	if b.has(e) {
		return nil
	}

	made, err := d.run(ctx, progress)
	if err != nil {
		return err
	}
	if made.Guest {
		return cause.New(`a restore would not choose it, because another copy of this relay owns the backup folder`, `see "hearth status"`)
	}
	if len(made.Lacking) > 0 || made.LostBlobs > 0 || made.Risk != "" {
		return cause.New(`it is incomplete or at risk`, `see "hearth status"`)
	}

	b.read(ctx)
	if !b.has(e) { // a backup records no position for a folder of format 1
		b.report.Head = e.Position
		b.report.Made = made.Made.UnixMilli()
	}
	return nil
}

// run makes a backup. It does not call progress after it has returned.
func (d destination) run(ctx context.Context, progress func(done, total uint64)) (admin.Backup, error) {
	var polling sync.WaitGroup
	defer polling.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	polling.Go(func() {
		_ = d.poll(ctx, progress, func(admin.Backups) bool { return false }) // the backup reports a failure
	})
	return d.owner.BackUpInterim(ctx, admin.InterimBackup{Offsite: d.offsite})
}

// poll reports the progress of running backups until the status satisfies done.
func (d destination) poll(ctx context.Context, progress func(done, total uint64), done func(admin.Backups) bool) error {
	for {
		s, err := d.status(ctx)
		if err != nil || done(s) {
			return err
		}
		if s.Running {
			progress(s.Done, s.Total)
		}

		if !wake.Sleep(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}
