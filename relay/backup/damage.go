package backup

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"

	"hearth/internal/bucket"
	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
)

// MaxDamagedBlobs limits the blobs in a report of damage. At the limit, all copies are reread.
const MaxDamagedBlobs = 1000

// damage is what checks have found in the plan's destination since the last backup began. Each
// report makes a new value, so that a running backup does not settle it. A file in the data
// folder keeps it across a restart.
type damage struct {
	Blobs []protocol.BlobID `json:"blobs"`

	// Files names the backups whose own files are damaged. OnlyEarlier means that the newest backup is not affected.
	Files       []string `json:"files,omitempty"`
	OnlyEarlier bool     `json:"only_earlier,omitzero"`
}

func newDamage(blobs []protocol.BlobID) *damage {
	return &damage{Blobs: blobs[:min(len(blobs), MaxDamagedBlobs)]}
}

// newReport describes damage to the backup k, with these blobs if any.
func newReport(k Kept, newest bool, blobs []protocol.BlobID) damage {
	inFile := len(blobs) == 0 || !k.Incremental && k.LostBlobs == 0
	if !inFile {
		return damage{Blobs: blobs}
	}
	return damage{Files: []string{k.Name}, OnlyEarlier: !newest}
}

// mergeDamage returns a new value with the known damage, which may be nil, and a report.
func mergeDamage(known *damage, report damage) *damage {
	known = cmp.Or(known, &damage{OnlyEarlier: true})
	files := slices.Concat(known.Files, report.Files)
	slices.Sort(files)

	merged := newDamage(slices.Concat(known.Blobs, report.Blobs))
	merged.Files = slices.Compact(files)
	merged.OnlyEarlier = known.OnlyEarlier && report.OnlyEarlier
	return merged
}

func damageFile(offsite bool) string {
	if offsite {
		return "offsite-damage.json"
	}
	return "backup-damage.json"
}

// SaveDamage is like [Manager.ReportDamage] for the backup folder or bucket of a stopped relay with
// the data folder dir. It replaces an earlier report.
func SaveDamage(dir string, offsite bool, blobs []protocol.BlobID) error {
	return appstate.WriteJSON(dir, damageFile(offsite), newDamage(blobs))
}

// ReportToStopped is like [Manager.ReportDamage] for a stopped relay with the data folder dir. It
// ignores a backup that the relay's last listing of its destination lacks.
func ReportToStopped(dir, place, name string, blobs []protocol.BlobID) error {
	cache := appstate.ReadOptional[listingCache](dir, listingCacheName(place), nil)
	if cache.Folder != place && !datafolder.SameFile(cache.Folder, place) {
		return nil
	}

	m := decodeMarker(cache.Marker)
	at := slices.IndexFunc(m.Backups, func(e entry) bool { return e.Name == name })
	if at < 0 {
		return nil
	}

	file := damageFile(bucket.IsURL(place))
	known := appstate.ReadOptional[*damage](dir, file, nil)
	report := newReport(m.Backups[at].Kept, name == m.lastOwn().Name, blobs)
	return appstate.WriteJSON(dir, file, mergeDamage(known, report))
}

// ReportDamage records that a check has found a backup damaged, with these blobs if any. The next
// backup is due at once, replaces their copies and prunes nothing; [State.Loss] or [State.Reported] is
// set until then. place is the backup's folder or bucket, or "" if the checking computer has another
// path for it. It reports false for a backup that is not the plan's.
func (mgr *Manager) ReportDamage(place, name string, blobs []protocol.BlobID) bool {
	s := mgr.State()
	if place != "" && !s.isPlace(place) {
		return false
	}

	listed := slices.Concat(s.Kept, s.Damaged, s.Others)
	at := slices.IndexFunc(listed, func(k Kept) bool { return k.Name == name })
	if at < 0 {
		return false
	}
	defer mgr.reschedule()

	report := newReport(listed[at], name == s.newest.Name, blobs)
	mgr.addDamage(report)
	if len(report.Files) == 0 {
		return true
	}

	// The mark shows in listings at once. If it cannot be written now, the next scrub writes it.
	_ = mgr.edit(context.Background(), chooseFolder(""), func(ctx context.Context, _ *run, d destination) error {
		return recordConditions(ctx, d, map[string]condition{name: {damaged: true}})
	})
	return true
}

// addDamage merges a report into the known damage, and saves that.
func (mgr *Manager) addDamage(report damage) {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	mgr.damage = mergeDamage(mgr.damage, report)
	if mgr.maker.Dir == "" {
		return
	}

	if err := appstate.WriteJSON(mgr.maker.Dir, damageFile(mgr.plan.remote()), mgr.damage); err != nil {
		mgr.log.Warn("the damage to the backups is known only until a restart", "error", err)
	}
}

// damageReported reports whether a report of damage still awaits a backup.
func (mgr *Manager) damageReported() bool {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	return mgr.damage != nil
}

// reportedFiles names the files in the destination of r that a check or a recheck has found damaged.
func (mgr *Manager) reportedFiles(r *run) (names []string) {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if !mgr.plan.sameDestination(r.plan) {
		return nil
	}

	if mgr.damage != nil {
		names = slices.Clone(mgr.damage.Files)
	}
	if mgr.newestComparison.damagedFile {
		names = append(names, mgr.newestComparison.backup)
	}
	return names
}

// isPlace reports whether a path or a bucket's address names the destination, and not a copy of it.
func (p Plan) isPlace(place string) bool {
	if p.remote() {
		return place == p.Bucket.URL
	}
	return datafolder.SameFile(p.Folder, place)
}

// loadDamage reads the saved damage once the plan has a destination. mgr.mu must be held.
func (mgr *Manager) loadDamage() {
	if mgr.damageLoaded || mgr.maker.Dir == "" || mgr.plan.Folder == "" {
		return
	}
	mgr.damageLoaded = true

	var saved damage
	found, err := appstate.ReadRequired(mgr.maker.Dir, damageFile(mgr.plan.remote()), &saved)
	if found || errors.Is(err, appstate.ErrCorrupt) { // a corrupt file still makes a backup due
		mgr.damage = newDamage(saved.Blobs)
		mgr.damage.Files = saved.Files
		mgr.damage.OnlyEarlier = saved.OnlyEarlier
	}
}

// settleDamage forgets the damage that the successful run r has replaced. mgr.mu must be held.
func (mgr *Manager) settleDamage(r *run) {
	if r.damage == nil || r.damage != mgr.damage {
		return
	}

	mgr.damage = nil
	if mgr.maker.Dir == "" {
		return
	}
	if err := appstate.Remove(filepath.Join(mgr.maker.Dir, damageFile(r.plan.remote()))); err != nil {
		mgr.log.Warn("the next start repeats a backup", "error", err)
	}
}

// loss returns what the newest backup is known to have lost. mgr.mu must be held.
func (mgr *Manager) loss() Loss {
	if mgr.damage != nil && !mgr.damage.OnlyEarlier {
		return lostToDamage
	}
	return cmp.Or(mgr.listing.loss, mgr.newestComparison.loss)
}
