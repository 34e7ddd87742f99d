package datafolder

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/internal/testutil/mounttest"
)

// A full disk must not look like a disk of unknown size, for which nothing warns.
func TestDiskFull(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "64k")
	check(t, os.WriteFile(filepath.Join(dir, DatabaseFile), make([]byte, 64<<10), 0o600))

	if free, total := DatabaseDisk(dir); free != 0 || total == 0 {
		t.Errorf("a full disk has %d of %d bytes free, want 0 of its size", free, total)
	}
	if free, total := DatabaseDisk(filepath.Join(dir, "missing")); free != 0 || total != 0 {
		t.Errorf("an unknown disk has %d of %d bytes free, want 0 of 0", free, total)
	}
}
