package main

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
)

// nobodyUID is a user that owns no files (Debian Policy, section 9.2.2).
const nobodyUID = 65534

// unprivilegedCommand returns a hearth command that cannot read folder, whether or not
// the test runs as root.
func unprivilegedCommand(t *testing.T, folder string, args ...string) *exec.Cmd {
	t.Helper()
	c := exec.CommandContext(t.Context(), headlessBinary(t), args...)
	c.Dir = "/"
	if os.Geteuid() == 0 {
		if err := os.Chmod(binDir, 0o755); err != nil {
			t.Fatal(err)
		}
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobodyUID, Gid: nobodyUID}}
		return c
	}
	if err := os.Chmod(folder, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.Chmod(folder, 0o700) })
	return c
}

// Using another user's data folder fails with a hint.
func TestPermissionDenied(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	srv, err := server.Start(t.Context(), apptest.Settings(folder, config.File{Port: new(0)}), server.Options{Logger: apptest.DiscardLogger()})
	if err != nil {
		t.Fatal(err)
	}
	defer srv.Close()
	for command, want := range map[string][2]string{
		"status": {"belongs to another user", "as that user"},
		"serve":  {"permission denied", "run Hearth as the user who owns the data"},
	} {
		c := unprivilegedCommand(t, folder, command, "--data", folder)
		var stderr bytes.Buffer
		c.Stderr = &stderr
		err := c.Run()
		if failed, ok := errors.AsType[*exec.ExitError](err); !ok || failed.ExitCode() != exitError ||
			!strings.Contains(stderr.String(), want[0]) || !strings.Contains(stderr.String(), want[1]) {
			t.Errorf("%s: got %v, want exit code 1 and a hint; stderr:\n%s", command, err, &stderr)
		}
	}
}
