package sqlite

import (
	"encoding/json"

	"hearth/internal/base/clock"
	"hearth/relay/store"
)

// mendKeys repeats the revocations that the backups hold. It adds the lost keys of the newest
// backup as revoked keys, because the owner may have revoked them since.
func (j *repairJob) mendKeys() error {
	for i, p := range j.backups {
		for _, key := range p.Keys {
			kept, err := j.exists("SELECT 1 FROM access_key WHERE digest = ?", key.Digest)
			switch {
			case err != nil:
			case kept && !key.Revoked.IsZero() && !p.Guest:
				err = p.revokeAgain(key)
			case !kept && i == 0 && p.shouldBeIn("access_key"):
				err = j.addLostKey(key)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// shouldBeIn reports whether a table that lacks a row of the backup has lost it. Within a timeline,
// no key, hook or rule loses its row.
func (p *backupPass) shouldBeIn(table string) bool {
	return p.job.damaged[table] || p.class == backupAuthoritative
}

// noteLostRow records that a table lacks a row of the backup.
func (j *repairJob) noteLostRow(table string) {
	j.rolledBack = j.rolledBack || !j.damaged[table]
	j.damaged[table] = true
}

func (p *backupPass) revokeAgain(key store.AccessKey) error {
	j := p.job
	err := j.exec("UPDATE access_key SET revoked_at = ?, admin = 0 WHERE digest = ? AND revoked_at = 0", key.Revoked.UnixMicro(), key.Digest)
	if j.conn.Changes() > 0 {
		j.rolledBack = j.rolledBack || p.onCurrentTimeline
		j.report.KeysRevokedAgain = append(j.report.KeysRevokedAgain, key.Name)
	}
	return err
}

func (j *repairJob) addLostKey(key store.AccessKey) error {
	j.noteLostRow("access_key")
	if key.Revoked.IsZero() {
		key.Revoked = clock.Now()
		j.report.RevokedKeys = append(j.report.RevokedKeys, key.Name)
	}
	key.Admin = false

	// A row with an altered digest may have the key's ID.
	if err := j.exec("DELETE FROM access_key WHERE substr(digest, 1, 4) = substr(?, 1, 4)", key.Digest); err != nil {
		return err
	}
	return putKeys(j.conn, []store.AccessKey{key})
}

// mendHooks is mendKeys for incoming webhooks.
func (j *repairJob) mendHooks() error {
	for i, p := range j.backups {
		for _, hook := range p.Hooks {
			var stored store.Hook
			err := j.each("SELECT digest, state FROM hook WHERE digest = ?", func(c *columns) error {
				stored = store.Hook{Digest: c.blob(), State: c.blob()}
				return nil
			}, hook.Digest)

			kept := stored.Digest != nil
			switch {
			case err != nil:
			case kept && hook.Deleted() && !stored.Deleted() && !p.Guest:
				j.rolledBack = j.rolledBack || p.onCurrentTimeline
				j.report.DeletedAgain = append(j.report.DeletedAgain, hookName(stored))
				err = putHooks(j.conn, []store.Hook{hook})
			case !kept && i == 0 && p.shouldBeIn("hook"):
				err = j.addLostHook(hook)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (j *repairJob) addLostHook(hook store.Hook) error {
	j.noteLostRow("hook")
	if !hook.Deleted() {
		j.report.RevokedHooks = append(j.report.RevokedHooks, hookName(hook))
	}
	return putHooks(j.conn, []store.Hook{{Digest: hook.Digest}})
}

func hookName(hook store.Hook) string {
	var state struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(hook.State, &state) // both the backup and the copied rows are validated
	return state.Name
}
