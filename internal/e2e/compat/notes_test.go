package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The current program shows the folder's problem that the release's last sync has saved.
func TestReleasedFolderProblems(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFourthRelease(t)
	current.data = released.data
	stop := released.serve(t)

	dir := t.TempDir()
	writeFile(t, dir, "todo.md", "first")
	released.join(t, dir)
	otherDir := t.TempDir()
	writeFile(t, otherDir, "todo.md", "second")
	released.on(t.TempDir()).join(t, otherDir, "--relay", released.url)
	released.run(t, "sync", dir, "--once")
	released.await(t, `has 1 conflict."`, 1, "status", "--json")
	stop()

	current.serve(t)
	current.await(t, `has 1 conflict."`, 1, "status", "--json")
}

// The release's service accepts the report of a current sync with another data folder.
func TestReleasedServiceGetsReports(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	released.serve(t)

	dir := t.TempDir()
	writeFile(t, dir, "todo.md", "more than ten bytes")
	current.join(t, dir, "--relay", released.url, "--max-file-size", "10B")
	released.await(t, `"title": "Some files cannot be synced."`, 2, "status", "--json")
}

// The current program reads the note that the release has left in its former backup folder.
func TestReleasedNoteOfMovedBackups(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFourthRelease(t)
	former := t.TempDir()
	later := t.TempDir()
	stop := released.serve(t)
	released.run(t, "backup", former, "--every", "24h")
	released.run(t, "backup", later, "--every", "24h")
	stop()

	restore := current.command(t, "restore", former)
	restore.Stderr = nil
	out, err := restore.CombinedOutput()
	if err != nil || !strings.Contains(string(out), later) {
		t.Errorf("got %v: %s; want a note that names %s", err, out, later)
	}
}

// A failed backup and a failed sync of the release stay problems until they succeed.
func TestReleasedFailures(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFifthRelease(t)
	current.data = released.data
	disk := filepath.Join(t.TempDir(), "disk")
	dir := filepath.Join(disk, "notes")
	writeFile(t, dir, "todo.md", "first")
	backups := filepath.Join(disk, "backups")
	check(t, os.Mkdir(backups, 0o700))

	stop := released.serve(t)
	released.join(t, dir)
	released.run(t, "backup", backups, "--every", "24h")

	commands := map[string][]string{"backup_failed": {"backup"}, "folder_stopped": {"sync", dir, "--once"}}
	check(t, os.Rename(disk, disk+"-away"))
	for _, args := range commands {
		if released.command(t, args...).Run() == nil {
			t.Fatalf("%q succeeded without its disk", args)
		}
	}
	stop()
	check(t, os.Rename(disk+"-away", disk))

	current.serve(t)
	for code, args := range commands {
		if status := current.run(t, "status", "--json"); !strings.Contains(status, code) {
			t.Fatalf("the status lacks %s: %s", code, status)
		}

		current.run(t, args...)
		current.await(t, code, 0, "status", "--json")
	}
}
