package maintenance_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/maintenance"
)

// The new database moves in only after the removal of the old one and its WAL is durable.
// The test runs itself under strace, which fails each fsync of the data folder.
func TestSwapStopsAtFailedSync(t *testing.T) {
	const variable = "HEARTH_TEST_FAILING_FOLDER"
	dir := os.Getenv(variable)
	if dir == "" {
		needtest.Program(t, "strace")
		dir = t.TempDir()
		cmd := exec.Command("strace", "-f", "-o", os.DevNull, "-P", dir, "-e", "inject=fsync:error=EIO", os.Args[0], "-test.run", "^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), variable+"="+dir)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v:\n%s", err, out)
		}
		return
	}

	replacement := filepath.Join(dir, "new.db")
	path := filepath.Join(dir, "hearth.db")
	for _, name := range []string{replacement, path, path + "-wal"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	err := maintenance.SwapFile(replacement, path, filepath.Join(t.TempDir(), "hearth.db"))
	if !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, want EIO", err)
	}
	if _, err := os.Stat(replacement); err != nil {
		t.Errorf("the new database moved in after a failed sync: %v", err)
	}
}
