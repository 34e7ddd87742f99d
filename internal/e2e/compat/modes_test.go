package compat

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// modes maps the paths in a synced folder to their permissions.
type modes map[string]fs.FileMode

// sampleModes has an open, a closed and a private file, and an open and a closed directory.
// With the umask 027, an open path would arrive closed too, so the programs run with [usualUmask].
var sampleModes = modes{
	"open.md":        0o644,
	"closed.md":      0o640,
	"private.md":     0o600,
	"open":           0o755,
	"open/list.md":   0o644,
	"closed":         0o750,
	"closed/list.md": 0o644,
}

// usualUmask is a wrapper that sets the umask 022.
var usualUmask = []string{"sh", "-c", `umask 022 && exec "$@"`, "sh"}

// writeSample creates the paths of sampleModes in dir.
func writeSample(t *testing.T, dir string) {
	t.Helper()
	for name := range sampleModes {
		if filepath.Ext(name) != "" {
			writeFile(t, dir, name, "first "+name)
		}
	}
	for name, mode := range sampleModes {
		check(t, os.Chmod(filepath.Join(dir, name), mode))
	}
}

// editSample changes each file that writeSample has created, and keeps its mode.
func editSample(t *testing.T, dir string) {
	t.Helper()
	for name, content := range readTree(t, dir) {
		writeFile(t, dir, name, content+" edited")
	}
}

func wantSampleModes(t *testing.T, dir string) {
	t.Helper()
	got := modes{}
	for name := range sampleModes {
		info, err := os.Stat(filepath.Join(dir, name))
		check(t, err)
		got[name] = info.Mode().Perm()
	}
	if diff := cmp.Diff(sampleModes, got); diff != "" {
		t.Errorf("modes in %s (-want +got):\n%s", dir, diff)
	}
}

// The paths that the release has synced as closed arrive closed on a new computer, from a backup and
// from the history. The upgrade itself changes no mode and sends nothing.
func TestReleasedModes(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	current.data = released.data
	current.wrapper = usualUmask
	dir := t.TempDir()

	stop := released.serve(t)
	writeSample(t, dir)
	released.join(t, dir)
	changes := released.run(t, "history", dir, "--changes", "--json")
	backup := backUp(t, released)
	stop()

	current.serve(t)
	current.run(t, "sync", dir, "--once")
	wantSampleModes(t, dir)
	compareJSON(t, "history --changes", changes, current.run(t, "history", dir, "--changes", "--json"))

	other := current.on(t.TempDir())
	other.wrapper = usualUmask
	otherDir := t.TempDir()
	other.join(t, otherDir, "--relay", current.url)
	wantSampleModes(t, otherDir)

	files := t.TempDir()
	other.run(t, "restore", backup, "--to", files, "--passphrase-file", secretFile(t, passphrase))
	wantSampleModes(t, filepath.Join(files, "notes"))

	closed := filepath.Join(dir, "closed.md")
	check(t, os.Remove(closed))
	current.run(t, "sync", dir, "--once")
	current.run(t, "history", closed, "--restore", "1")
	wantSampleModes(t, dir)
}

// New paths arrive with their modes from the other version, and edits in both directions keep those modes.
func TestModesAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, a, b *program) {
		a.wrapper = usualUmask
		b.wrapper = usualUmask
		dirA := t.TempDir()
		dirB := t.TempDir()

		a.serve(t)
		writeSample(t, dirA)
		a.join(t, dirA)
		b.join(t, dirB, "--relay", a.url)
		wantSampleModes(t, dirB)

		editSample(t, dirB)
		b.run(t, "sync", dirB, "--once")
		a.run(t, "sync", dirA, "--once")
		wantTree(t, dirA, readTree(t, dirB))

		editSample(t, dirA)
		a.run(t, "sync", dirA, "--once")
		b.run(t, "sync", dirB, "--once")
		wantTree(t, dirB, readTree(t, dirA))

		wantSampleModes(t, dirA)
		wantSampleModes(t, dirB)
	})
}
