package compat

import (
	"path/filepath"
	"testing"
)

// wantRecovery checks the files that a new computer gets from a stream of the running relay p,
// with a recovery file and no passphrase.
func (p *program) wantRecovery(t *testing.T, file, stream string, want map[string]string) {
	t.Helper()
	dir := t.TempDir()
	p.on(t.TempDir()).run(t, "sync", dir, "--once", "--relay", p.url, "--stream", stream, "--identity", file)
	wantTree(t, dir, want)
}

// The release's recovery file finds and decrypts the release's backup, and opens its folder. After
// the upgrade, it also covers a new folder and a new backup.
func TestReleasedRecoveryFile(t *testing.T) {
	t.Parallel()
	released, current := programsAfterThirdRelease(t)
	current.data = released.data
	dir := t.TempDir()
	file := filepath.Join(t.TempDir(), "recovery.txt")
	notes := map[string]string{"todo.md": "first", "photos/Küche.jpg": photo()}

	stop := released.serve(t)
	writeTree(t, dir, notes)
	released.join(t, dir)
	released.run(t, "recovery", "create", file)
	released.run(t, "backup", t.TempDir(), "--every", "24h", "--incremental")
	released.run(t, "recovery", "add", file) // records the backup folder
	coverage := released.await(t, `"covered"`, 1, "recovery", "--json")
	const route = "/recovery/v1?stream=notes"
	answer := released.get(t, route)
	stop()

	restored := current.on(t.TempDir())
	restored.run(t, "restore", "--identity", file)
	stop = restored.serve(t)
	restored.wantRecovery(t, file, "notes", notes)
	stop()

	current.serve(t)
	compareJSON(t, "recovery", coverage, current.run(t, "recovery", "--json"))
	compareCBOR(t, route, answer, current.get(t, route))

	laterDir := t.TempDir()
	later := map[string]string{"new.md": "after the upgrade"}
	writeTree(t, laterDir, later)
	current.join(t, laterDir, "--stream", "later")
	current.run(t, "backup")

	restored = current.on(t.TempDir())
	restored.run(t, "restore", "--identity", file)
	restored.serve(t)
	restored.wantRecovery(t, file, "notes", notes)
	restored.wantRecovery(t, file, "later", later)
}
