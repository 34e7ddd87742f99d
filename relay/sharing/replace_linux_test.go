package sharing

import (
	"errors"
	"os"
	"strconv"
	"syscall"
	"testing"

	"hearth/internal/testutil/mounttest"
)

// Each file takes one page. With one page the copy fails, and with two pages the new CA fails.
func TestReplaceCAOnFullDisk(t *testing.T) {
	for pages := 1; pages <= 2; pages++ {
		dir := t.TempDir()
		mounttest.Tmpfs(t, dir, strconv.Itoa(pages*os.Getpagesize()))
		c := certificatesIn(dir, sampleHost)
		old := must(c.CA()).PEM()

		_, err := c.ReplaceCA(t.Context())
		if !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("%d pages: got %v, want a full disk", pages, err)
		}

		restarted := certificatesIn(dir, sampleHost)
		if must(c.CA()).PEM() != old || must(restarted.CA()).PEM() != old {
			t.Errorf("%d pages: the CA has changed", pages)
		}
		if files := must(os.ReadDir(dir)); len(files) != 1 {
			t.Errorf("%d pages: the folder has %v", pages, files)
		}
	}
}
