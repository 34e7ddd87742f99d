package datafolder

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"hearth/internal/testutil/needtest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
}

func TestIsRunning(t *testing.T) {
	dir := t.TempDir()
	want := func(running bool, when string) {
		t.Helper()
		if got, err := IsRunning(dir); got != running || err != nil {
			t.Errorf("%s: got %v, %v", when, got, err)
		}
	}

	write(t, dir, RunFile, "copied")
	want(false, "without a lock file")

	lock, err := Lock(t.Context(), dir)
	check(t, err)
	want(false, "while a command has locked a copy")

	write(t, dir, RunFile, "current")
	want(true, "while the writer of the run file has the lock")

	check(t, lock.Close())
	want(false, "after a crash")
}

func TestFailedProbeIsAnError(t *testing.T) {
	needtest.Platform(t, "linux", "darwin")
	dir := t.TempDir()
	write(t, dir, RunFile, "current")
	check(t, os.Symlink(LockFile, filepath.Join(dir, LockFile)))

	if _, err := IsRunning(dir); err == nil {
		t.Error("an unreadable lock counts as free")
	}
}

// Probes neither keep a process from starting, nor take it for the writer of a stale run file.
func TestProbesDuringStart(t *testing.T) {
	for range 20 {
		dir := t.TempDir()
		write(t, dir, LockFile, "")
		write(t, dir, RunFile, "copied")

		ctx, stop := context.WithCancel(t.Context())
		var probes sync.WaitGroup
		for range 4 {
			probes.Go(func() {
				for ctx.Err() == nil {
					if running, _ := IsRunning(dir); running && hasRunFile(dir) {
						t.Error("the copied run file counts")
					}
				}
			})
		}

		lock, err := Lock(t.Context(), dir)
		stop()
		probes.Wait()
		check(t, err)
		check(t, lock.Close())
	}
}
