package foldersync

import (
	"maps"
	"os"
	"path"
	"testing"

	"hearth/internal/testutil/needtest"
)

// backupFiles returns what a relay writes to the backup folder dir.
func backupFiles(dir string) files {
	all := make(files)
	for _, name := range []string{
		"hearth-backups.json", "hearth-owner.json", "hearth-1.backup", "hearth-2.backup.age", "hearth-2.backup.age.blobs",
		"copy-01234567-hearth-3.backup", ".hearth-backup-hearth-4.backup.1.part", ".hearth-pruning", "backup-blobs/ab/cd",
	} {
		all[path.Join(dir, name)] = name
	}
	return all
}

func TestBackupsAreNotSynced(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{".", "d/B"} {
		want := files{path.Join(dir, "note"): "1", "saved/hearth-1.backup": "2"}
		_, a, b := pair(t, nil)
		a.write(want)
		a.write(backupFiles(dir))

		a.wantProblems(map[string]string{dir: "backups"})
		if !a.status.Problems[0].Skipped {
			t.Errorf("%s: the notice counts as a failure", dir)
		}
		syncAll(b)
		wantFiles(want, b)
	}
}

// pairWithSyncedBackups returns computers that have synced a's backup folder d/B. b still does,
// as with an earlier release.
func pairWithSyncedBackups(t *testing.T) (w *world, a, b *machine) {
	w, a, b = pair(t, files{"note": "0"})
	a.write(files{localIgnoreName: "!" + backupMarker})
	b.write(files{localIgnoreName: "!" + backupMarker})
	a.write(backupFiles("d/B"))
	syncAll(a, b)
	b.wantBackups()

	check(t, os.Remove(a.path(localIgnoreName)))
	return w, a, b
}

func (c *machine) wantBackups() {
	c.t.Helper()
	got := c.files()
	for name, content := range backupFiles("d/B") {
		if got[name] != content {
			c.t.Errorf("%s has %q in %s", c.o.Computer(), got[name], name)
		}
	}
}

func TestSyncedBackupsSurviveOtherComputers(t *testing.T) {
	needtest.Long(t, "starts a relay for each case")
	t.Parallel()
	for name, change := range map[string]func(b *machine){
		"deletion": func(b *machine) { check(b.t, os.RemoveAll(b.path("d"))) },
		"rename":   func(b *machine) { check(b.t, os.Rename(b.path("d"), b.path("e"))) },
		"edit":     func(b *machine) { b.apply(files{"d/B/hearth-1.backup": "x", "d/B/" + backupMarker: "y"}) },
		"file in its place": func(b *machine) {
			check(b.t, os.RemoveAll(b.path("d/B")))
			b.write(files{"d/B": "x"})
		},
		"shared rule": func(b *machine) {
			b.write(files{ignoreName: "!" + backupMarker})
			check(b.t, os.RemoveAll(b.path("d")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, a, b := pairWithSyncedBackups(t)
			change(b)
			for range 3 {
				b.mustSync()
				a.mustSync()
			}
			a.wantBackups()
			wantSettled(a, b)
		})
	}
}

func TestLeaveOffKeepsSyncedBackups(t *testing.T) {
	t.Parallel()
	w, a, b := pairWithSyncedBackups(t)
	a.write(files{"d/photo": "1", "d/B/hearth-5.backup": "2"})
	if freed := a.leaveOff(map[string]string{"d/B": "backups"}, "d"); freed.Files != 1 {
		t.Errorf("freed %+v", freed)
	}
	a.wantProblems(map[string]string{})
	syncAll(b)
	a.wantBackups()
	b.wantBackups()

	joined := w.computer("c")
	syncAll(joined)
	joined.wantProblems(map[string]string{"d/B": "backups"})
	wantSettled(joined, a, b)
}

func TestSyncedBackupsCanBeMovedOut(t *testing.T) {
	t.Parallel()
	w, a, b := pairWithSyncedBackups(t)
	check(t, os.Remove(b.path(localIgnoreName)))
	wantSettled(a, b)

	check(t, os.RemoveAll(a.path("d")))
	joined := w.computer("c")
	syncAll(a, joined)
	want := files{"note": "0"}
	wantFiles(want, a, joined)

	b.mustSync()
	maps.Copy(want, backupFiles("d/B"))
	wantFiles(want, b)
}
