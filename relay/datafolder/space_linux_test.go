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
	if err := os.WriteFile(filepath.Join(dir, DatabaseFile), make([]byte, 64<<10), 0o600); err != nil {
		t.Fatal(err)
	}

	if FreeBytes(dir) != 1 || DatabaseFreeBytes(dir) != 1 {
		t.Errorf("a full disk has %d and %d free bytes, want 1", FreeBytes(dir), DatabaseFreeBytes(dir))
	}
	if free := FreeBytes(filepath.Join(dir, "missing")); free != 0 {
		t.Errorf("an unknown disk has %d free bytes, want 0", free)
	}
}
