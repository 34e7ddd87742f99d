package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// choosePlace selects the folder or bucket of place as the destination, unless it has none.
func choosePlace(place Plan) func(*Plan) error {
	return func(p *Plan) error {
		p.Bucket = place.Bucket
		return chooseFolder(place.Folder)(p)
	}
}

// ListOthers returns [State.Others] for the folder or bucket of place, or for the plan's folder
// if place has none. It fails unless this data folder is the owner.
func (mgr *Manager) ListOthers(ctx context.Context, place Plan) ([]Kept, error) {
	p := mgr.State().Plan
	if err := choosePlace(place)(&p); err != nil {
		return nil, err
	}

	found, err := mgr.list(ctx, p)
	if _, missing := errors.AsType[*MissingError](err); err != nil && (!missing || !p.Own) {
		return nil, err
	}

	slices.Reverse(found.others)
	return found.others, nil
}

// DeleteOthers deletes some of the backups that [Manager.ListOthers] returns, and the copies of
// blobs that only they need. It returns [ErrRunning] during a backup.
func (mgr *Manager) DeleteOthers(ctx context.Context, place Plan, names []string) error {
	return mgr.edit(ctx, choosePlace(place), func(ctx context.Context, r *run, d destination) error {
		return mgr.deleteOthers(ctx, r, d, names)
	})
}

// edit calls do with a destination under a watchdog, and then reloads the list. No backup runs meanwhile.
func (mgr *Manager) edit(ctx context.Context, choose func(*Plan) error, do func(context.Context, *run, destination) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	r := &run{cancel: cancel}
	if err := mgr.begin(r, choose); err != nil {
		return err
	}
	defer func() {
		mgr.mu.Lock()
		mgr.running = nil
		mgr.mu.Unlock()
		mgr.reschedule()
	}()

	w := &watchdog{mgr: mgr, plan: r.plan, writes: true}
	return w.run(ctx, func(ctx context.Context) error {
		d, err := mgr.open(r.plan)
		if err != nil {
			return err
		}
		defer d.close()
		defer mgr.reload(ctx, r.plan, d)

		return do(ctx, r, d)
	})
}

func (mgr *Manager) deleteOthers(ctx context.Context, r *run, d destination, names []string) error {
	p := mgr.newPruner(d)
	if err := p.deleteOthers(ctx, names); err != nil {
		return err
	}
	mgr.log.Info("deleted backups that the database does not continue", "folder", r.plan.Folder, "files", names)

	if err := p.pruneBlobs(ctx, "", mgr.maker.Source); err != nil {
		return fmt.Errorf("the backups are deleted, but their blobs stay until the next backup: %w", err)
	}
	return nil
}

// reload is like refresh for the open destination of p, which may have a key that the plan lacks.
func (mgr *Manager) reload(ctx context.Context, p Plan, d destination) {
	found, err := readSnapshot(ctx, d)

	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if err == nil && mgr.plan.sameDestination(p) {
		mgr.setSnapshot(found)
	}
}
