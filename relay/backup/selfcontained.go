package backup

import (
	"context"
	"slices"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/retention"
)

// The backups of a destination must not all depend on the same packs without proof. So the first backup
// of each month is self-contained. A plan without monthly backups lets that backup expire. The backup
// that displaces it therefore rereads all packs first. If a self-contained backup does not fit, a
// backup with packs takes its place, because the new data would otherwise have no backup at all.

const noRoomForEntries = "there was no room for this month's copy of all entries, so this backup depends on its packs; free some space"

// holdsAllEntries reports whether a backup is self-contained, intact and omits no stream.
func (e entry) holdsAllEntries() bool { return e.PackBytes == 0 && !e.Damaged && len(e.Lacking) == 0 }

// lastSelfContained returns the name of the newest backup that holds all entries, or "".
func (m marker) lastSelfContained() string { return m.own().filter(entry.holdsAllEntries).last().Name }

// needsSelfContained reports whether a backup made at this time must hold all its entries itself.
// That is true for the first backup of a month, and again while that backup is damaged or incomplete.
func (m marker) needsSelfContained(made time.Time) bool {
	const layout = "2006-01"
	month := m.own().filter(func(e entry) bool { return e.Made.UTC().Format(layout) == made.Format(layout) })
	hasFirst := slices.ContainsFunc(month.Backups, func(e entry) bool { return e.PackBytes == 0 })
	return len(month.Backups) == 0 || hasFirst && month.lastSelfContained() == ""
}

// mayFitWithPacks reports whether err means that a self-contained backup has found no room, and an
// earlier backup may have left packs. A backup to a bucket also needs room in the data folder.
func (r *run) mayFitWithPacks(ctx context.Context, err error) bool {
	isFull := r.dest.isFull(err) || r.dest.workFolder().isFull(err)
	if !isFull || !r.plan.Incremental {
		return false
	}

	m, err := r.dest.readMarker(ctx)
	return err == nil && m.lastOwn().Incremental && m.needsSelfContained(clock.Now().UTC())
}

// displacesSelfContained reports whether a backup with packs in the run r would make the newest
// self-contained backup expire. extra is as in [Kept].
func (mgr *Manager) displacesSelfContained(ctx context.Context, r *run, extra bool) bool {
	if r.chosen || !r.plan.Incremental {
		return false
	}

	m, err := r.dest.readMarker(ctx)
	if err != nil {
		return false // the backup fails too, or deletes nothing
	}

	next := Kept{Name: "next", Made: clock.Now(), PackBytes: 1, Interim: r.interim, Extra: extra}
	next.Skew = retention.NextSkew(m.history(), next.Made)
	m.Backups = append(m.Backups, entry{Kept: next})

	expired := mgr.newPruner(r.dest).superseded(m, mgr.prunePlan(r))
	return slices.Contains(expired, m.lastSelfContained())
}
