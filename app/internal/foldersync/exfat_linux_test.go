package foldersync

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// mountExFAT mounts a new image, or skips the test.
func mountExFAT(t *testing.T) string {
	image, dir := filepath.Join(t.TempDir(), "image"), t.TempDir()
	check(t, os.WriteFile(image, nil, 0o600))
	check(t, os.Truncate(image, 16<<20))
	run := func(name string, args ...string) string {
		out, err := exec.Command(name, args...).Output()
		if err != nil || testing.Short() {
			t.Skipf("needs root, exfatprogs and exfat-fuse: %s: %v", name, err)
		}
		return strings.TrimSpace(string(out))
	}

	run("mkfs.exfat", image)
	device := run("losetup", "--find", "--show", image)
	t.Cleanup(func() { check(t, exec.Command("losetup", "--detach", device).Run()) })
	run("mount.exfat-fuse", device, dir)
	t.Cleanup(func() { check(t, exec.Command("umount", dir).Run()) })
	return dir
}

func TestRenamesOnExFAT(t *testing.T) {
	dir := mountExFAT(t)
	_, a, b := pair(t, files{"photos/1.jpg": "1", "photos/d/2.jpg": "2", "ok": "3", "note": "4"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)
	b.apply(files{"photos/Thumbs.db": "t"})

	for from, to := range map[string]string{"photos": "Photos", "ok": "ok?", "note": "Note"} {
		check(t, os.Rename(a.path(from), a.path(to)))
	}
	check(t, os.Rename(a.path("Photos/1.jpg"), a.path("Photos/beach.jpg")))
	syncAll(a)
	b.wantProblems(map[string]string{"ok?": "does not allow the name", "ok": "new name"})
	syncAll(a)
	wantFiles(files{"Photos/beach.jpg": "1", "Photos/d/2.jpg": "2", "ok?": "3", "Note": "4"}, a)
	wantFiles(files{"Photos/beach.jpg": "1", "Photos/d/2.jpg": "2", "ok": "3", "Note": "4", "Photos/Thumbs.db": "t"}, b)
}
