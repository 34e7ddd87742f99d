package accesstest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/internal/testutil/waittest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

func TestWithdrawalReachesBackup(t *testing.T) {
	for name, withdraw := range map[string]func(f fixture, e admin.Editor, key string) error{
		"revocation": func(f fixture, e admin.Editor, key string) error { return e.RevokeKey(f.ctx, key) },
		"demotion":   func(f fixture, e admin.Editor, key string) error { return e.SetAdmin(f.ctx, key, false) },
		"hook":       func(f fixture, e admin.Editor, _ string) error { return e.DeleteHook(f.ctx, "door") },
	} {
		for _, state := range []string{"running", "stopped"} {
			t.Run(name+" "+state, func(t *testing.T) {
				dir := t.TempDir()
				o := relay.Options{Backups: backup.Plan{Every: 24 * time.Hour, Keep: 1}}
				f := start(t, dir, o)
				laptop := f.link(asAdmin, "")
				editor := f.Owner()
				_, err := editor.AddHook(f.ctx, admin.HookSpec{Name: "door", Stream: "house"})
				f.check(err)
				if _, err := os.Stat(filepath.Join(dir, "backup-due")); err == nil {
					t.Error("a new key or hook has made a backup due")
				}

				regular, err := f.Owner().BackUp(f.ctx, "", nil)
				f.check(err)
				if state == "running" {
					f.check(withdraw(f, editor, laptop.id))
				} else {
					f.Stop(t)
					f.check(relay.Edit(f.ctx, dir, func(editor admin.StoppedEditor) error { return withdraw(f, editor, laptop.id) }))
					f = start(t, dir, o)
				}

				var backups admin.Backups
				waittest.Eventually(t, time.Millisecond, "the interim backup", func() bool {
					backups, err = f.Owner().Backups(f.ctx)
					f.check(err)
					return !backups.Running && len(backups.Kept) > 0 && backups.Kept[0].Interim
				})
				if len(backups.Kept) != 2 || backups.Kept[1].Name != regular.Name {
					t.Errorf("got %+v, want the regular backup too", backups.Kept)
				}

				restored := t.TempDir()
				relaytest.Restore(t, relay.Restore{File: filepath.Join(backups.Folder, backups.Kept[0].Name)}, restored)
				f = start(t, restored, relay.Options{})
				hooks, err := f.Owner().ListHooks(f.ctx)
				f.check(err)
				active := f.keys()[0].Active(time.Now())
				if active == (name == "revocation") || (len(hooks) == 0) != (name == "hook") {
					t.Errorf("after the restore, the key is active: %v; hooks: %+v", active, hooks)
				}
			})
		}
	}
}
