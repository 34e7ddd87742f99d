package foldermanager

import (
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/mounttest"
	"hearth/relay/admin/problem"
)

// No sync can save these failures, so the check finds them by itself.
func TestFullDataFolder(t *testing.T) {
	data := t.TempDir()
	mounttest.Tmpfs(t, data, "8m,nr_inodes=100")
	f := newFixture(t)
	f.Close()
	check(t, os.CopyFS(filepath.Join(data, "folders"), os.DirFS(filepath.Join(f.data, "folders"))))
	wantStopped := func(want bool) {
		t.Helper()
		if got := Problems(data); got.Has(problem.FolderStopped) != want {
			t.Errorf("got %v, want a stopped folder: %t", got, want)
		}
	}

	filler := filepath.Join(data, "filler")
	_ = os.WriteFile(filler, make([]byte, 8<<20), 0o600) // it does not fit
	wantStopped(true)
	check(t, os.Remove(filler))
	wantStopped(false)

	for i := range 100 {
		_ = os.MkdirAll(filepath.Join(filler, strconv.Itoa(i)), 0o700) // the inodes run out
	}
	wantStopped(true)
	check(t, os.RemoveAll(filler))
	wantStopped(false)

	check(t, syscall.Mount("", data, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, ""))
	wantStopped(true)

	// The problem ends with the remount, so the sync must start then.
	synctest.Test(t, func(t *testing.T) {
		var attempts atomic.Int32
		fail := func() error {
			attempts.Add(1)
			return foldersync.ErrState
		}
		go Retry(t.Context(), foldersync.StateDir(data, f.dir), fail, func(error) time.Duration { return 0 })

		time.Sleep(time.Minute)
		check(t, syscall.Mount("", data, "", syscall.MS_REMOUNT, ""))
		time.Sleep(2 * reopenInterval)
		if n := attempts.Load(); n != 2 {
			t.Errorf("got %d attempts, want one before and one after the remount", n)
		}
	})
}
