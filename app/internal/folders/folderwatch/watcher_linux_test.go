package folderwatch

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
)

func TestLocalTypes(t *testing.T) {
	const ntfs, ntfs3 = 0x5346544e, 0x7366746e
	for magic, want := range map[uint32]bool{ntfs: true, ntfs3: true, unix.NFS_SUPER_MAGIC: false, unix.FUSE_SUPER_MAGIC: false} {
		if got := isLocalType(magic); got != want {
			t.Errorf("isLocalType(%#x) = %t, want %t", magic, got, want)
		}
	}
}

// watchLocal returns a watcher of dir, and a function that runs its check after some minutes.
func watchLocal(t *testing.T, dir string) (*Watcher, func(minutes int)) {
	checks := make(chan time.Time)
	w := startWatcher(dir, keepAll, "linux", checks)
	t.Cleanup(w.Close)
	if !isLocalDisk(dir) {
		needtest.Missing(t, "needs a local disk")
	}

	now := time.Now()
	return w, func(minutes int) {
		now = now.Add(time.Duration(minutes) * time.Minute)
		checks <- now
	}
}

func wantChanges(t *testing.T, w *Watcher, want ...string) {
	t.Helper()
	got := make(map[string]bool)
	waittest.Eventually(t, writePause, "the changes are reported", func() bool {
		select {
		case dirty := <-w.changes:
			maps.Copy(got, dirty)
		default:
		}
		return len(got) >= len(want)
	})
	if names := slices.Sorted(maps.Keys(got)); !slices.Equal(names, want) {
		t.Fatalf("got changes of %q, want %q", names, want)
	}
}

func wantScanDelay(t *testing.T, w *Watcher, last, want time.Duration) {
	t.Helper()
	if got := w.ScanDelay(last, 0); got != want {
		t.Errorf("after a scan of %v: got a delay of %v, want %v", last, got, want)
	}
}

func TestScanDelay(t *testing.T) {
	t.Parallel()
	w, _ := watchLocal(t, t.TempDir())
	w.Add("deleted since its parent was read")
	wantScanDelay(t, w, 0, time.Minute)
	wantScanDelay(t, w, 70*time.Millisecond, time.Hour/7)
	wantScanDelay(t, w, 300*time.Millisecond, time.Hour)
	wantScanDelay(t, w, time.Minute, time.Hour)
}

func TestScanDelayOnFUSE(t *testing.T) {
	dir, _ := mounttest.ExFAT(t)
	w := New(dir, keepAll)
	defer w.Close()
	wantScanDelay(t, w, time.Second, time.Minute)
}

func TestMacOSWatchesNothing(t *testing.T) {
	t.Parallel()
	w := startWatcher(t.TempDir(), keepAll, "darwin", nil)
	defer w.Close()
	w.Add(".")
	if w.notify != nil {
		t.Error("the folder is watched")
	}

	wantScanDelay(t, w, 10*time.Millisecond, 2*time.Second)
	wantScanDelay(t, w, time.Second, 20*time.Second)

	for _, c := range []struct{ last, idle, want time.Duration }{
		{70 * time.Millisecond, 0, 2 * time.Second},
		{70 * time.Millisecond, time.Minute, 6 * time.Second},
		{70 * time.Millisecond, 10 * time.Minute, time.Minute},
		{time.Millisecond, time.Hour, 2 * time.Second},
		{10 * time.Millisecond, time.Hour, 10 * time.Second},
		{10 * time.Second, 24 * time.Hour, time.Minute},
	} {
		if got := w.ScanDelay(c.last, c.idle); got != c.want {
			t.Errorf("a scan of %v, idle for %v: got a delay of %v, want %v", c.last, c.idle, got, c.want)
		}
	}
}

func TestWatcherReportsModeOfDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	w, _ := watchLocal(t, dir)
	for _, name := range []string{"dated", "private"} {
		check(t, os.Mkdir(filepath.Join(dir, name), 0o750))
		wantChanges(t, w, name)
		w.Add(name)
	}

	check(t, os.Chtimes(filepath.Join(dir, "dated"), time.Now(), time.Now()))
	check(t, os.Chmod(filepath.Join(dir, "private"), 0o700))
	wantChanges(t, w, "private")
}

func TestScanAfterSleep(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	w, checkAfter := watchLocal(t, dir)
	for range 3 {
		checkAfter(1)
	}
	check(t, os.WriteFile(filepath.Join(dir, "f"), nil, 0o600))
	wantChanges(t, w, "f")

	checkAfter(600)
	wantScan(t, w)
	wantScanDelay(t, w, time.Second, time.Hour)
}

func wantScan(t *testing.T, w *Watcher) {
	t.Helper()
	waittest.Eventually(t, writePause, "a full scan is due", func() bool {
		select {
		case dirty := <-w.changes:
			return dirty["."]
		default:
			return false
		}
	})
}

func TestScanAfterParentIsReplaced(t *testing.T) {
	t.Parallel()
	parent := filepath.Join(t.TempDir(), "parent")
	dir := filepath.Join(parent, "folder")
	check(t, os.MkdirAll(dir, 0o700))
	w, checkAfter := watchLocal(t, dir)

	check(t, os.Rename(parent, parent+".old"))
	check(t, os.MkdirAll(dir, 0o700))
	checkAfter(1)
	wantScan(t, w)
	wantScanDelay(t, w, time.Second, time.Minute)
}

func TestScanAfterWatchFails(t *testing.T) {
	t.Parallel()
	w, checkAfter := watchLocal(t, t.TempDir())
	w.Add("invalid\x00name")
	checkAfter(1)
	wantScan(t, w)
	wantScanDelay(t, w, time.Second, 20*time.Second)
}

func TestScanAfterRemount(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "64k")
	w, checkAfter := watchLocal(t, dir)

	check(t, unix.Unmount(dir, 0))
	check(t, unix.Mount("tmpfs", dir, "tmpfs", 0, "size=64k"))
	waittest.Eventually(t, writePause, "the watch ends", func() bool { return len(w.notify.WatchList()) == 0 })
	checkAfter(1)
	wantScan(t, w)
	wantScanDelay(t, w, time.Second, time.Minute)
}

func TestFlushAfterParentIsReplaced(t *testing.T) {
	t.Parallel()
	parent := filepath.Join(t.TempDir(), "parent")
	dir := filepath.Join(parent, "folder")
	check(t, os.MkdirAll(dir, 0o700))
	w, _ := watchLocal(t, dir)

	check(t, os.Rename(parent, parent+".old"))
	check(t, os.MkdirAll(dir, 0o700))
	for range 2 {
		if got := w.Flush(); !got["."] {
			t.Errorf("got %v, want a full scan", got)
		}
	}
}
