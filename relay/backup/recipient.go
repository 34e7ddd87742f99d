package backup

import (
	"os"
	"path/filepath"
	"slices"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/backup/recovery"
)

// A plan has no recipient if the owner has never chosen one, but also if the settings are lost. Only
// the earlier backups tell these cases apart. Their recipient cannot replace the lost setting,
// because anyone who can write to a destination can put a key into its marker.

// ErrNoRecipient is returned instead of an unencrypted backup that would follow encrypted backups,
// unless the plan has [Plan.Unencrypted].
var ErrNoRecipient = cause.New("earlier backups are encrypted, but the settings name no recovery key, so Hearth makes no backup",
	`choose "Recovery file…" on the Backups screen, or run "hearth recovery add FILE". `+
		`To back up without encryption, choose "Turn off…" there, or run hearth backup --recipient=""`)

// ErrReplacedRecipient is returned instead of a backup for a key that a restore has brought back. The
// owner may have replaced that key because its recovery file had leaked.
var ErrReplacedRecipient = cause.New("a restore has brought back a recovery key that was replaced, so Hearth makes no backup",
	`choose "Recovery file…" and then "New file…" on the Backups screen, or run "hearth recovery create NEW_FILE"`)

// encryptedName is an empty file in the data folder. It exists if the last backup that was started
// is encrypted, so that a destination without earlier backups is covered too.
const encryptedName = "backups-encrypted"

// replacedName is a file in the data folder with the public key that [RefuseRecipient] was given.
const replacedName = "replaced-recipient"

// RefuseRecipient makes the backups of the data folder dir fail with [ErrReplacedRecipient] while
// their plan has publicKey, also in a destination that does not show the replacement.
func RefuseRecipient(dir, publicKey string) error {
	key, err := recovery.CleanPublicKey(publicKey)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, replacedName), []byte(key))
}

// usesReplacedKey reports whether a backup with p would return to a replaced key after a restore.
// listed is the marker of the destination.
func (m Maker) usesReplacedKey(p Plan, listed marker) bool {
	key, _ := recovery.CleanPublicKey(p.Recipient) // it is valid or empty
	return key != "" && (m.refuses(key) || listed.hasReplaced(key))
}

// refuses reports whether [RefuseRecipient] was given key.
func (m Maker) refuses(key string) bool {
	saved, err := os.ReadFile(filepath.Join(m.Dir, replacedName))
	return m.Dir != "" && err == nil && string(saved) == key
}

// lacksKey reports whether a backup with p would end the encryption by accident. listed is the
// marker of the destination, or nil.
func (m Maker) lacksKey(p Plan, listed *marker) bool {
	if p.Recipient != "" || p.Unencrypted {
		return false
	}
	return m.wasEncrypted() || listed != nil && listed.hasEncrypted()
}

func (m Maker) wasEncrypted() bool {
	_, err := os.Lstat(filepath.Join(m.Dir, encryptedName))
	return m.Dir != "" && err == nil
}

// noteEncryption records whether p encrypts. A failure, as on a full disk, must not prevent the backup.
func (m Maker) noteEncryption(p Plan) {
	encrypts := p.Recipient != ""
	if m.Dir == "" || encrypts == m.wasEncrypted() {
		return
	}

	name := filepath.Join(m.Dir, encryptedName)
	if encrypts {
		_ = durable.WriteFile(name, nil)
	} else {
		_ = os.Remove(name)
	}
}

// hasEncrypted reports whether the marker lists an encrypted backup. An unrecorded file may be another
// relay's, so it counts only if the marker is damaged.
func (m marker) hasEncrypted() bool {
	recorded := slices.ContainsFunc(m.Backups, func(e entry) bool { return e.Encrypted })
	unrecorded := slices.ContainsFunc(m.unrecorded, func(k Kept) bool { return k.Encrypted })
	return recorded || m.damaged && unrecorded
}

// hasReplaced reports whether backups have changed from key to another key in a state that the database
// has left, as by a restore. Without a restore, a return to an earlier key is the owner's choice.
func (m marker) hasReplaced(key string) bool {
	keyed := m.filter(func(e entry) bool { return e.Recipient != "" })
	wasUsed := slices.ContainsFunc(keyed.Backups, func(e entry) bool { return e.Recipient == key })
	newest := keyed.last()
	return wasUsed && newest.Recipient != key && !newest.current
}
