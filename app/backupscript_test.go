package main

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/rogpeppe/go-internal/testscript"

	"hearth/relay/console"
)

// backupKeys writes two secret keys to key.txt and other.txt and sets $RECIPIENT to the
// public key of the first.
func backupKeys(env *testscript.Env) error {
	for _, name := range []string{"other.txt", "key.txt"} {
		key, err := age.GenerateX25519Identity()
		if err != nil {
			return err
		}
		env.Setenv("RECIPIENT", key.Recipient().String())
		if err := os.WriteFile(filepath.Join(env.WorkDir, name), []byte(key.String()+"\n"), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// cmdNewest sets a variable to the path of the newest backup in a folder.
func cmdNewest(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: newest FOLDER NAME")
	}
	list, err := filepath.Glob(filepath.Join(ts.MkAbs(args[0]), "hearth-*.backup*"))
	ts.Check(err)
	if len(list) == 0 {
		ts.Fatalf("no backup in %s", args[0])
	}
	slices.SortFunc(list, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b)) })
	ts.Setenv(args[1], list[len(list)-1])
}

// Backup settings are saved, applied and reported. Invalid changes have no effect.
func TestBackupSettings(t *testing.T) {
	srv := startServer(t, file_{Port: new(0)})
	nas := t.TempDir()
	change := func(c console.BackupChange) (string, error) {
		return srv.Change(t.Context(), console.Change{BackupChange: c})
	}
	summary, err := change(console.BackupChange{BackupFolder: &nas, BackupEvery: new(24 * time.Hour), BackupKeep: new(3)})
	if err != nil || summary != "Backing up every 24h to "+nas+", keeping the last 3, unencrypted." {
		t.Errorf("unexpected summary %q, %v", summary, err)
	}
	for name, invalid := range map[string]console.BackupChange{
		"no such folder":    {BackupFolder: new(filepath.Join(nas, "none"))},
		"relative path":     {BackupFolder: new("nas")},
		"invalid recipient": {BackupRecipient: new("age1none")},
		"too often":         {BackupEvery: new(time.Second)},
		"none kept":         {BackupKeep: new(0)},
	} {
		if summary, err := change(invalid); err == nil {
			t.Errorf("%s: got %q, want an error", name, summary)
		}
	}
	v, err := srv.Settings(t.Context())
	if err != nil || v.BackupFolder != (console.Value[string]{Value: nas, Origin: console.OriginFile}) || v.BackupKeep.Value != 3 {
		t.Errorf("unexpected settings: %+v, %v", v.BackupValues, err)
	}
	b, err := srv.Backups(t.Context())
	if err != nil || b.Folder != nas || b.Every != 24*time.Hour || b.Keep != 3 {
		t.Errorf("unexpected backup plan: %+v, %v", b, err)
	}
	saved, err := readFile(v.Folder.Value)
	if err != nil || time.Duration(*saved.BackupEvery) != 24*time.Hour || *saved.BackupFolder != nas {
		t.Errorf("unexpected saved settings: %+v, %v", saved, err)
	}

	// Reset to the default folder.
	if _, err := change(console.BackupChange{BackupFolder: new(""), BackupEvery: new(time.Duration(0))}); err != nil {
		t.Fatal(err)
	}
	if b, err := srv.Backups(t.Context()); err != nil || b.Folder != filepath.Join(v.Folder.Value, "backups") || b.Every != 0 {
		t.Errorf("unexpected backup plan: %+v, %v", b, err)
	}
	if _, err := srv.BackUp(t.Context(), "", nil); err != nil {
		t.Error(err)
	}
	if o, err := srv.Overview(t.Context()); err != nil || o.BackedUp.IsZero() || o.BackupFailed != "" {
		t.Errorf("got %+v, %v, want a successful backup", o, err)
	}
}
