package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

// A copy of a running release's data folder is a stopped relay.
func TestCopyOfRunningRelease(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	released.serve(t)
	copied := current.on(t.TempDir())
	check(t, os.CopyFS(copied.data, os.DirFS(released.data)))

	if out := copied.run(t, "status"); !strings.Contains(out, "not running") {
		t.Errorf("got %s, want a stopped relay", out)
	}
}

// The current program tells a copy from the original by the paths that the release has recorded.
func TestReleasedFolderPaths(t *testing.T) {
	t.Parallel()
	released, copied := programsAfterSeventhRelease(t)
	original := copied.on(released.data)
	dir := t.TempDir()
	writeFile(t, dir, "todo.md", "first")

	stop := released.serve(t)
	released.join(t, dir)
	stop()
	check(t, os.CopyFS(copied.data, os.DirFS(released.data)))

	copied.await(t, `"copied_folder"`, 1, "status", "--json")
	original.await(t, `"copied_folder"`, 0, "status", "--json")

	// Without this file, only the synced directory's marker names the original.
	check(t, os.Remove(filepath.Join(copied.data, "folder-path")))
	copied.serve(t)
	sync := copied.command(t, "sync", dir, "--once")
	sync.Stderr = nil
	out, err := sync.CombinedOutput()
	if err == nil || !strings.Contains(string(out), original.data) {
		t.Errorf("got %v: %s; want a failure that names %s", err, out, original.data)
	}

	original.serve(t)
	original.run(t, "sync", dir, "--once")
}

// The fingerprint that the release has recorded decides whether a missing file is a deletion.
func TestReleasedFingerprint(t *testing.T) {
	t.Parallel()
	all := map[string]string{"todo.md": "kept", "old.md": "missing"}
	for _, test := range []struct {
		name     string
		replaced bool
		want     map[string]string
	}{
		{"original", false, map[string]string{"todo.md": "kept"}},
		{"copy", true, all},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			released, current := programsAfterEighthRelease(t)
			current.data = released.data
			dir := filepath.Join(t.TempDir(), "notes")
			writeTree(t, dir, all)

			stop := released.serve(t)
			released.join(t, dir)
			stop()

			if test.replaced {
				// The original stays, so that the copy cannot get its inode.
				check(t, os.Rename(dir, dir+"-original"))
				check(t, os.CopyFS(dir, os.DirFS(dir+"-original")))
			}
			check(t, os.Remove(filepath.Join(dir, "old.md")))

			current.serve(t)
			current.run(t, "sync", dir, "--once")
			wantTree(t, dir, test.want)
			current.wantJoin(t, test.want)
		})
	}
}

// The marker's date that the release has recorded shows that a backup was put back in place.
// The file that the backup lacks is therefore no deletion.
func TestReleasedMarkerDate(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	current.data = released.data
	dir := t.TempDir()
	marker := filepath.Join(dir, ".hearth-sync")
	all := map[string]string{"todo.md": "in the backup", "new.md": "after the backup"}

	stop := released.serve(t)
	writeFile(t, dir, "todo.md", all["todo.md"])
	released.join(t, dir)
	backedUp, err := os.Stat(marker)
	check(t, err)

	writeFile(t, dir, "new.md", all["new.md"])
	released.run(t, "sync", dir, "--once")
	stop()

	check(t, os.Remove(filepath.Join(dir, "new.md")))
	check(t, os.Chtimes(marker, backedUp.ModTime(), backedUp.ModTime()))

	current.serve(t)
	current.run(t, "sync", dir, "--once")
	wantTree(t, dir, all)
	current.wantJoin(t, all)
}

// The files of a bind mount that the release has synced stay while nothing is mounted there.
func TestReleasedMountPoint(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	current.data = released.data
	dir := t.TempDir()
	photos := t.TempDir()
	mountPoint := filepath.Join(dir, "Photos")
	writeFile(t, dir, "todo.md", "kept")
	writeFile(t, photos, "Rome.jpg", "mounted")
	check(t, os.Mkdir(mountPoint, 0o700))

	// The mount exists only for the wrapped command.
	const script = `mount --bind "$1" "$2"; shift 2; exec "$@"`
	mount := []string{"unshare", "--map-root-user", "--mount", "sh", "-ec", script, "sh", photos, mountPoint}
	out, err := exec.Command(mount[0], slices.Concat(mount[1:], []string{"true"})...).CombinedOutput()
	if err != nil {
		needtest.Missing(t, "needs user namespaces: %v: %s", err, out)
	}

	stop := released.serve(t)
	released.wrapper = mount
	released.join(t, dir)
	stop()

	current.serve(t)
	current.run(t, "sync", dir, "--once")
	current.wantJoin(t, map[string]string{"todo.md": "kept", "Photos/Rome.jpg": "mounted"})
}
