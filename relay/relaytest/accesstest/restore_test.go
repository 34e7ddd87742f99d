package accesstest

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"filippo.io/age"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

func TestRestoreKeepsRevocations(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	empty := f.BackUp(t)
	keys := make(map[string]admin.NewKey)
	for _, name := range []string{"kept", "stolen"} {
		keys[name] = f.addKey(admin.KeyRequest{Name: name})
	}
	full := f.BackUp(t)
	keys["newer"] = f.addKey(admin.KeyRequest{Name: "newer"})
	f.check(f.Owner().RevokeKey(f.ctx, keys["stolen"].ID))
	f.Stop(t)

	names := func(list []admin.Key) (names []string) {
		for _, k := range list {
			names = append(names, k.Name)
		}
		return names
	}
	for i, step := range []struct {
		file                   string
		corrupt                bool
		activated, lost, valid []string
	}{
		{file: full, lost: []string{"newer"}, valid: []string{"kept"}},
		{file: empty, lost: []string{"kept"}},
		{file: full, activated: []string{"kept"}, valid: []string{"kept"}},
		{file: full, corrupt: true, activated: []string{"kept", "stolen"}, valid: []string{"kept", "stolen"}},
	} {
		if step.corrupt {
			f.check(os.WriteFile(filepath.Join(dir, "hearth.db"), []byte("corrupt"), 0o600))
		}
		done := relaytest.Restore(t, relay.Restore{File: step.file, Force: step.corrupt}, dir)
		if !slices.Equal(names(done.ActivatedKeys), step.activated) || !slices.Equal(names(done.LostKeys), step.lost) || done.PairAgain {
			t.Errorf("step %d: got %+v, want %+v", i, done, step)
		}
		f = start(t, dir, relay.Options{})
		for name, key := range keys {
			if r := f.do(key.Secret, "GET /v1/limits", ""); (r.status == 200) != slices.Contains(step.valid, name) {
				t.Errorf("step %d: key %s got status %d", i, name, r.status)
			}
		}
		f.Stop(t)
	}
}

func TestOnlyEncryptedBackupsCarryIdentityAndCA(t *testing.T) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	ca := func(f fixture) string {
		f.SetShared(true)
		info, err := f.Owner().ShareInfo(f.ctx)
		f.check(err)
		return info.CA
	}
	for encrypted, recipient := range map[bool]string{false: "", true: identity.Recipient().String()} {
		f := start(t, t.TempDir(), relay.Options{Backups: backup.Plan{Recipient: recipient}})
		key, before, dir := f.addKey(admin.KeyRequest{Name: "laptop"}), ca(f), t.TempDir()
		done := relaytest.Restore(t, relay.Restore{File: f.BackUp(t), Identities: []byte(identity.String())}, dir)
		_, err := os.Stat(filepath.Join(dir, "ca-key.pem"))
		restored := start(t, dir, relay.Options{})
		if done.PairAgain == encrypted || (err == nil) != encrypted || (ca(restored) == before) != encrypted {
			t.Errorf("encrypted %t: PairAgain %t, same CA %t, CA file: %v", encrypted, done.PairAgain, ca(restored) == before, err)
		}
		f.want(restored.do(key.Secret, "GET /v1/limits", ""), 200, "")
	}
}
