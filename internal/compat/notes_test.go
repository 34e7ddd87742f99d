package compat

import (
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
	released, current := programsAfterFourthRelease(t)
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
