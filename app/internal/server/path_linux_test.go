package server

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/config"
	"hearth/internal/testutil/waittest"
)

// Another data folder appears at the path, as when its disk is mounted late.
func TestStopsWhenDataFolderIsReplaced(t *testing.T) {
	srv := startServer(t, config.File{})
	dir := srv.settings.Folder.Value
	names := []string{"hearth.db", "hearth.db-wal", "hearth.db-shm", "run.json", "corrupt.json", "fetches.json"}

	err := errors.Join(os.Rename(dir, filepath.Join(t.TempDir(), "hidden")), os.Mkdir(dir, 0o700))
	for _, name := range names {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte("real"), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}

	waittest.Eventually(t, 10*time.Millisecond, "the failure", func() bool { return len(srv.Failed()) > 0 })
	if err := <-srv.Failed(); !strings.Contains(err.Error(), "no longer the database") {
		t.Errorf("got the failure %v", err)
	}
	if err := srv.Close(); err != nil {
		t.Error(err)
	}

	for _, name := range names {
		if data, err := os.ReadFile(filepath.Join(dir, name)); string(data) != "real" {
			t.Errorf("%s has changed: %q, error %v", name, data, err)
		}
	}
}
