package compat

import (
	"os"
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

// wantNoBackup checks that a backup to an empty folder fails with reason, and writes no backup.
func (p *program) wantNoBackup(t *testing.T, reason string) {
	t.Helper()
	dir := t.TempDir()
	p.wantFailure(t, []string{reason}, "backup", dir)
	if names := backupNames(folderSizes(t, dir)); len(names) > 0 {
		t.Errorf("got the backups %q, want none", names)
	}
}

// Without its settings, a relay makes no unencrypted backup after the release's encrypted backup.
// The new destination is empty, so only the data folder shows the encryption.
func TestReleasedEncryptionOutlastsSettings(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	current.data = released.data

	stop := released.serve(t)
	released.run(t, "recovery", "create", filepath.Join(t.TempDir(), "recovery.txt"))
	backUp(t, released)
	stop()
	check(t, os.Remove(filepath.Join(released.data, "settings.json")))

	current.wantNoBackup(t, "earlier backups are encrypted")
	backUp(t, current, "--recipient=")
}

// Encryption that the owner has turned off under the release stays off, also beside an encrypted backup.
func TestReleasedEncryptionStaysOff(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	current.data = released.data
	dir := t.TempDir()

	stop := released.serve(t)
	released.run(t, "recovery", "create", filepath.Join(t.TempDir(), "recovery.txt"))
	released.run(t, "backup", dir)
	released.run(t, "backup", dir, "--recipient=")
	stop()

	current.run(t, "backup", dir)
	plain, err := filepath.Glob(filepath.Join(dir, "*.backup"))
	if err != nil || len(plain) != 2 {
		t.Errorf("got the unencrypted backups %q (%v), want two", plain, err)
	}
}

// A replaced recovery key that the release's restore has brought back gets no backup.
func TestReleasedReplacedRecoveryKey(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	backups := t.TempDir()
	files := t.TempDir()
	leaked := filepath.Join(files, "leaked.txt")

	stop := released.serve(t)
	released.run(t, "recovery", "create", leaked)
	released.run(t, "backup", backups)
	older := filepath.Join(backups, backupNames(folderSizes(t, backups))[0])
	released.run(t, "recovery", "create", filepath.Join(files, "second.txt"))
	released.run(t, "backup", backups)
	stop()
	released.on(current.data).run(t, "restore", older, "--recovery-file", leaked)

	current.wantNoBackup(t, "recovery key that was replaced")
	current.run(t, "recovery", "create", filepath.Join(files, "third.txt"))
	backUp(t, current)
}
