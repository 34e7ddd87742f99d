package backup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"hearth/internal/appstate"
	"hearth/relay/protocol"
)

// MaxDamagedBlobs limits the blobs in a report of damage. At the limit, all copies are reread.
const MaxDamagedBlobs = 1000

// damage is what checks have found in the plan's destination since the last backup began. Each
// report makes a new value, so that a running backup does not settle it. A file in the data
// folder keeps it across a restart.
type damage struct {
	Blobs []protocol.BlobID `json:"blobs"`
}

func newDamage(blobs []protocol.BlobID) *damage {
	return &damage{Blobs: blobs[:min(len(blobs), MaxDamagedBlobs)]}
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

// ReportDamage records that a check has found a backup damaged, with these blobs if any. The next
// backup is due at once, replaces their copies and prunes nothing; [State.Loss] is set until then.
// place is the backup's folder or bucket, or "" if the checking computer has another path for it.
// It reports false for a backup that is not the plan's, and for the mere file of an earlier one.
func (mgr *Manager) ReportDamage(place, name string, blobs []protocol.BlobID) bool {
	if place != "" && !mgr.State().isPlace(place) {
		return false
	}

	defer mgr.reschedule()
	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	named := func(k Kept) bool { return k.Name == name }
	listed := slices.ContainsFunc(mgr.kept, named) || slices.ContainsFunc(mgr.others, named)
	newest := len(mgr.kept) > 0 && named(mgr.kept[len(mgr.kept)-1])
	if !listed || !newest && len(blobs) == 0 {
		return false
	}

	if mgr.damage != nil {
		blobs = slices.Concat(mgr.damage.Blobs, blobs)
	}
	mgr.damage = newDamage(blobs)

	if mgr.maker.Dir != "" {
		if err := SaveDamage(mgr.maker.Dir, mgr.plan.remote(), blobs); err != nil {
			mgr.log.Warn("the damage to the backups is known only until a restart", "error", err)
		}
	}
	return true
}

// isPlace reports whether a path or a bucket's address names the destination, and not a copy of it.
func (p Plan) isPlace(place string) bool {
	if p.remote() {
		return place == p.Bucket.URL
	}

	own, ownErr := os.Stat(p.Folder)
	other, otherErr := os.Stat(place)
	return ownErr == nil && otherErr == nil && os.SameFile(own, other)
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
	if mgr.damage != nil {
		return lostToDamage
	}
	return mgr.compared.loss
}
