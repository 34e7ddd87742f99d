package maintenance

import (
	"context"
	"encoding/json"
	"time"

	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// keysFile is the file record that holds a backup's access keys. Older versions skip it.
const keysFile = "keys.json"

// KeyReader returns all access keys, including the revoked keys.
type KeyReader func(context.Context) ([]store.AccessKey, error)

// BackUpKeys returns the access keys as a file record.
func BackUpKeys(ctx context.Context, read KeyReader) (archive.File, error) {
	keys, err := read(ctx)
	if err != nil {
		return archive.File{}, err
	}
	data, err := json.Marshal(append([]store.AccessKey{}, keys...))
	return archive.File{Name: keysFile, Data: data}, err
}

// KeyDiff describes the effect of a restore on access keys.
type KeyDiff struct {
	Activated []admin.Key // active only after the restore
	Lost      []admin.Key // active only before the restore
	Demoted   []admin.Key // administrators in the backup, but not after the restore
	Active    int         // number of active keys after the restore
	Previous  []admin.Key // active before the restore

	toStore []store.AccessKey
}

// diffKeys combines the keys in a backup's files with the current ones. It keeps every
// revoked key, even one that the backup lacks, because the owner may restore another
// backup next. The backup has no say in which devices are administrators.
func diffKeys(files []archive.File, current []store.AccessKey) (KeyDiff, error) {
	var saved []store.AccessKey
	for _, f := range files {
		if f.Name == keysFile && json.Unmarshal(f.Data, &saved) != nil {
			return KeyDiff{}, errInvalidKeys
		}
	}

	var d KeyDiff
	now := time.Now()
	known := byDigest(current)
	for _, key := range saved {
		if len(key.Digest) != len(access.Digest{}) || len(key.AdminDigest) != 0 && len(key.AdminDigest) != len(access.Digest{}) {
			return KeyDiff{}, errInvalidKeys
		}
		before, existed := known[string(key.Digest)]
		if !before.Revoked.IsZero() {
			continue // added below
		}
		key.Sync = keyring.RestartCount(key.Sync) // the device may have synced since the backup
		if existed {
			key.AdminDigest = before.AdminDigest
			key.Sync = before.Sync
		}
		demoted := key.Admin && !before.Admin
		key.Admin = before.Admin
		d.toStore = append(d.toStore, key)
		if k := keyring.Describe(key); k.Active(now) {
			d.Active++
			if !existed {
				d.Activated = append(d.Activated, k)
			}
			if demoted {
				d.Demoted = append(d.Demoted, k)
			}
		}
	}

	restored := byDigest(saved)
	for _, key := range current {
		k := keyring.Describe(key)
		if !k.Revoked.IsZero() {
			d.toStore = append(d.toStore, key)
		}
		if !k.Active(now) {
			continue
		}

		d.Previous = append(d.Previous, k)
		if after, kept := restored[string(key.Digest)]; !kept || !after.Revoked.IsZero() {
			d.Lost = append(d.Lost, k)
		}
	}
	return d, nil
}

var errInvalidKeys = &archive.CorruptError{Reason: "its list of access keys is invalid"}

func byDigest(keys []store.AccessKey) map[string]store.AccessKey {
	index := make(map[string]store.AccessKey, len(keys))
	for _, key := range keys {
		index[string(key.Digest)] = key
	}
	return index
}
