package compat

import (
	"path/filepath"
	"strings"
	"testing"
)

// The current program checks and restores a full backup that the release has compressed.
func TestReleasedCompressedBackup(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEighthRelease(t)
	entry := strings.Repeat("buy milk,", 10_000)
	released.serve(t)
	released.run(t, "append", "list", entry)

	file := backUp(t, released, "--no-incremental")
	content := readFile(t, filepath.Dir(file), filepath.Base(file))
	if !strings.HasPrefix(content, "HEARTH-ARCHIVE\x04\n") || len(content) > len(entry)/4 {
		t.Fatalf("got %d bytes that start with %.16q, want a compressed backup", len(content), content)
	}

	current.run(t, "restore", file, "--dry-run")
	current.run(t, "restore", file)
	current.run(t, "verify")

	current.serve(t)
	const entries = "/v1/streams/list/entries"
	if current.get(t, entries) != released.get(t, entries) {
		t.Errorf("GET %s differs from the release", entries)
	}
}
