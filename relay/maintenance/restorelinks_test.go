//go:build unix

package maintenance_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/maintenance"
	"hearth/relay/relaytest"
)

// A dangling link is reported by name, and no file is created in its place.
func TestDanglingLinkRefused(t *testing.T) {
	file := relaytest.Start(t, t.TempDir()).BackUp(t)
	for _, name := range []string{"hearth.db", "identity.pem", "settings.json"} {
		dir, target := t.TempDir(), filepath.Join(t.TempDir(), "target")
		link := filepath.Join(dir, name)
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
		_, openErr := relay.Open(t.Context(), dir, relay.Options{})
		_, readErr := relay.OpenReadOnly(t.Context(), dir)
		_, restoreErr := relay.Restore{File: file, Force: true}.Run(t.Context(), dir)
		for _, err := range []error{openErr, readErr, restoreErr} {
			if err == nil || !strings.Contains(err.Error(), link+" is a symbolic link to "+target) {
				t.Errorf("%s: got %v", name, err)
			}
		}
		if files, _ := os.ReadDir(dir); len(files) != 2 {
			t.Errorf("got %v, want only %s and the lock", files, name)
		}
	}
}

func TestRestoreThroughLink(t *testing.T) {
	dir, disk := t.TempDir(), t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"))
	file := srv.BackUp(t)
	srv.Append(t, "notes", 1, []byte("two"))
	srv.Stop(t)
	link, target := filepath.Join(dir, "hearth.db"), filepath.Join(disk, "hearth.db")
	if err := errors.Join(os.Rename(link, target), os.Symlink(target, link), os.WriteFile(target+".restore-new", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	done := relaytest.Restore(t, relay.Restore{File: file, Force: true}, dir)
	if got, err := os.Readlink(link); got != target {
		t.Errorf("link = %q, %v", got, err)
	}
	for folder, want := range map[string]uint64{dir: 1, done.Aside: 2} {
		if got := relaytest.Start(t, folder).Stream(t, "notes").Head; got != want {
			t.Errorf("head in %s = %d, want %d", folder, got, want)
		}
	}
}

// A restore through a link resumes after any step, and waits for an unmounted disk.
func TestResumeRestoreThroughLink(t *testing.T) {
	const old = "db.before-restore-1"
	finished := map[string]string{old: "old", old + "-wal": "wal", "db": "new"}
	for step, files := range []map[string]string{
		{"db": "old", "db-wal": "wal", "db.restore-new": "new"},
		{old: "old", "db-wal": "wal", "db.restore-new": "new"},
		{old: "old", old + "-wal": "wal", "db.restore-new": "new"},
		finished,
	} {
		dir, disk := t.TempDir(), t.TempDir()+"/"
		ready := dir + "/restore-ready-1"
		if err := errors.Join(os.Symlink(disk+"db", dir+"/hearth.db"), os.Mkdir(ready, 0o700), os.Symlink(disk+"db.restore-new", ready+"/hearth.db")); err != nil {
			t.Fatal(err)
		}
		if _, err := maintenance.FinishRestore(dir); err == nil {
			t.Fatal("finished without the disk")
		}
		for name, text := range files {
			if err := os.WriteFile(disk+name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := maintenance.FinishRestore(dir); err != nil {
			t.Fatalf("step %d: %v", step, err)
		}
		for name, want := range finished {
			if got, err := os.ReadFile(disk + name); string(got) != want {
				t.Errorf("step %d: %s = %q, %v", step, name, got, err)
			}
		}
	}
}
