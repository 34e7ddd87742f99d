package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hearth/relay/client"
)

// maxRounds ends a pass while files keep changing. A conflict takes about four rounds.
const maxRounds = 12

// pass is one sync of a folder. It repeats rounds until one finds nothing to do.
type pass struct {
	*Folder
	*replica
	watch    func(dir string) // receives each scanned directory
	computer string           // see [Options.Computer]
	checked  bool             // for lost blobs
	uploads  *uploader
}

// Sync scans the folder and exchanges all changes with the relay. Files that cannot be
// synced are listed in [Status.Problems] and cause no error.
func (f *Folder) Sync(ctx context.Context) (Status, error) {
	clear(f.queue.postponed)
	err := f.sync(ctx, everything(), func(string) {})
	return f.status, err
}

// sync runs a pass that looks for local changes within the dirty paths.
func (f *Folder) sync(ctx context.Context, dirty map[string]bool, watch func(dir string)) error {
	f.status.Sent = 0
	f.status.Received = 0
	f.status.Err = nil
	if err := f.checkMarker(); err != nil {
		return err
	}

	if err := f.connect(ctx); err != nil {
		return err
	}

	f.sealIfDue(ctx) // before a first upload, which can take days

	f.queue.dirty = dirty
	p := &pass{Folder: f, replica: f.newReplica(), watch: watch, computer: f.options.computer()}
	p.uploads = &uploader{queue: f.queue, crashPoint: f.crashPoint, limit: MaxFileSizeLimit}
	for i := range maxRounds {
		again, err := p.runRound(ctx)
		if isDataLoss(err) && i < maxRounds-1 { // a pass that ends with a reset has not synced
			err = p.resetStream(ctx)
			again = true
		}
		if err != nil {
			return err
		}
		if !again {
			break
		}
	}

	f.sealIfDue(ctx) // after a reset

	if err := f.findMassChanges(); err != nil {
		return err
	}

	conflicts, err := f.db.conflicts()
	if err != nil {
		return err
	}
	f.status.Conflicts = conflicts
	f.status.Position = f.mass.end
	f.status.Downloaded = true

	refusal := cmp.Or(p.uploads.paused, p.uploads.refusal)
	if p.checked && (refusal == nil || len(p.damaged) == 0) {
		f.repaired = time.Now()
	}
	if refusal != nil {
		return f.explainRefusal(refusal)
	}

	maps.Copy(f.queue.problems, p.invalid)
	return f.reportIdle()
}

// explainRefusal names a last copy that a refusal has left here. A failed pass lists no problems.
func (f *Folder) explainRefusal(refusal error) error {
	for _, name := range slices.Sorted(maps.Keys(f.queue.problems)) {
		if errors.Is(f.queue.problems[name], errLastCopy) {
			return fmt.Errorf("%q: %w: %w", name, errLastCopy, refusal)
		}
	}
	return refusal
}

func (f *Folder) newReplica() *replica {
	r := newReplica(f.db, f.client)
	if f.previewed != nil && f.previewed.stream == f.client {
		r = f.previewed
	}
	f.previewed = nil
	r.damaged = f.damagedBlobs
	r.onPull = func() { f.progress.report(Syncing) }
	r.onForeign = func() { f.foreign = time.Now() }
	return r
}

// resetStream starts over after the relay was restored or wiped. The index is reset last,
// so that its cursor detects the loss again after a crash.
func (p *pass) resetStream(ctx context.Context) error {
	// The new connection recreates a missing stream in its current format.
	if err := p.disconnect(); err != nil {
		return err
	}
	if err := p.connect(ctx); err != nil {
		return err
	}
	p.replica = p.newReplica()

	err := p.stream.Reset(ctx)
	if errors.Is(err, client.ErrForbidden) { // an erased stream is not recovered
		return err
	}
	p.status.Recovered = time.Now()
	p.progress.report(Syncing)
	if err != nil {
		return err
	}
	p.crashPoint()
	p.queue.dirty = everything()
	p.checked = false
	p.repaired = time.Time{}
	clear(p.queue.postponed)
	return p.index.forgetStream()
}
