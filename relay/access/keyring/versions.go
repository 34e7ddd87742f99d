package keyring

import "hearth/internal/base/version"

// NoteVersion records the version that the link with a key has reported, which may be invalid or
// empty. It stays in memory, because a link repeats it with every probe.
func (k *Keyring) NoteVersion(id, reported string) { k.versions.Store(id, version.Clean(reported)) }

// versionOf returns the version of the link with a key, or "" if it is unknown.
func (k *Keyring) versionOf(id string) string {
	value, _ := k.versions.Load(id)
	reported, _ := value.(string)
	return reported
}
