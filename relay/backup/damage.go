package backup

import (
	"slices"

	"hearth/relay/protocol"
)

// MaxDamagedBlobs limits the blobs in a report of damage. At the limit, all copies are reread.
const MaxDamagedBlobs = 1000

// damage is what checks have found in the plan's destination since the last backup began. Each
// report makes a new value, so that a running backup does not settle it.
type damage struct {
	blobs []protocol.BlobID
}

// ReportDamage records that a check has found one of the plan's backups damaged, with these
// blobs if any. The next backup is due at once, replaces their copies and prunes nothing;
// [State.Loss] is set until then. It reports false for an unknown backup, and for the file of an earlier one.
func (mgr *Manager) ReportDamage(name string, blobs []protocol.BlobID) bool {
	defer mgr.reschedule()
	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	at := slices.IndexFunc(mgr.kept, func(k Kept) bool { return k.Name == name })
	if at < 0 || at < len(mgr.kept)-1 && len(blobs) == 0 {
		return false
	}

	if mgr.damage != nil {
		blobs = slices.Concat(mgr.damage.blobs, blobs)
	}
	mgr.damage = &damage{blobs: blobs[:min(len(blobs), MaxDamagedBlobs)]}
	return true
}

// loss returns what the newest backup is known to have lost. mgr.mu must be held.
func (mgr *Manager) loss() Loss {
	if mgr.damage != nil {
		return lostToDamage
	}
	return mgr.compared.loss
}
