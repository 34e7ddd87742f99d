package backup

import (
	"errors"
	"slices"

	"hearth/internal/data/appstate"
)

// A plan has no recipient if the owner has never chosen one, but also if the settings are lost. Only
// the earlier backups tell these cases apart. Their recipient cannot replace the lost setting,
// because anyone who can write to a destination can put a key into its marker.

// ErrNoRecipient is returned instead of an unencrypted backup that would follow encrypted backups,
// unless the plan has [Plan.Unencrypted].
var ErrNoRecipient = errors.New("earlier backups are encrypted, but the settings name no recovery key, so Hearth makes no backup: " +
	`choose "Recovery file…" on the Backups screen, or run "hearth recovery add FILE". ` +
	`To back up without encryption, choose "Turn off…" there, or run hearth backup --recipient=""`)

// checkDowngrade returns [ErrNoRecipient] if a backup with p would end the encryption by accident.
// listed is the marker of the destination. A single backup to another folder also follows the
// last known backups of the saved destinations.
func (m Maker) checkDowngrade(p Plan, listed marker) error {
	if p.Recipient != "" || p.Unencrypted {
		return nil
	}
	if listed.hasEncrypted() || m.elsewhere && m.cachesEncrypted() {
		return ErrNoRecipient
	}
	return nil
}

// cachesEncrypted reports whether the listing cache of either destination has an encrypted backup.
func (m Maker) cachesEncrypted() bool {
	if m.Dir == "" {
		return false
	}

	return slices.ContainsFunc([]string{folderCacheName, bucketCacheName}, func(name string) bool {
		cache := appstate.ReadOptional[listingCache](m.Dir, name, nil)
		return decodeMarker(cache.Marker).hasEncrypted()
	})
}

// hasEncrypted reports whether the marker lists an encrypted backup. An unrecorded file may be another
// relay's, so it counts only if the marker is damaged.
func (m marker) hasEncrypted() bool {
	recorded := slices.ContainsFunc(m.Backups, func(e entry) bool { return e.Encrypted })
	unrecorded := slices.ContainsFunc(m.unrecorded, func(k Kept) bool { return k.Encrypted })
	return recorded || m.damaged && unrecorded
}
