package folderwatch

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/fsnotify/fsnotify"
	"golang.org/x/sys/windows"

	"hearth/internal/testutil/waittest"
)

// await receives changes until one names the path.
func await(t *testing.T, w *Watcher, name string) {
	t.Helper()
	waittest.Eventually(t, writePause, name+" is reported", func() bool {
		select {
		case dirty := <-w.changes:
			return dirty[name]
		default:
			return false
		}
	})
}

func TestWindowsWatchesSubdirectories(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	check(t, os.MkdirAll(filepath.Join(dir, "d", "e"), 0o777))
	w := New(dir, keepAll)
	defer w.Close()

	// Wine watches a directory only once it has been opened, as by the first scan.
	check(t, filepath.WalkDir(dir, func(_ string, _ fs.DirEntry, err error) error { return err }))
	check(t, os.WriteFile(filepath.Join(dir, "d", "e", "Küche"), nil, 0o666))
	await(t, w, "d/e/Küche")
	check(t, os.WriteFile(filepath.Join(dir, "d", "e", "LONGNA~1.TXT"), nil, 0o666))
	await(t, w, "d/e")
	check(t, os.Rename(filepath.Join(dir, "d"), filepath.Join(dir, "x")))
	await(t, w, "x")
	if w.ScanDelay(0, 0) != scanInterval {
		t.Error("the folder is polled")
	}
}

// Wine's buffer never overflows, so the test posts the empty result that Windows gives then.
func TestWindowsScansAfterOverflow(t *testing.T) {
	port, err := windows.CreateIoCompletionPort(windows.InvalidHandle, 0, 0, 1)
	check(t, err)
	defer windows.CloseHandle(port)
	check(t, windows.PostQueuedCompletionStatus(port, 0, 0, nil))

	w := &Watcher{dir: t.TempDir(), filter: keepAll}
	events := make(chan fsnotify.Event, 1)
	err = new(treeWatch).report(port, w.dir, events)
	if !errors.Is(err, windows.ERROR_INVALID_HANDLE) { // from the next read
		t.Fatalf("got %v", err)
	}
	close(events)
	if name, ok := w.pathOf(<-events); name != "." || !ok {
		t.Errorf("got %q, %t", name, ok)
	}
}

func TestWindowsScansWhereWatchingFails(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(file, nil, 0o666))
	for _, name := range []string{file + "-missing", file} { // the first cannot be opened, the second not be read
		w := New(name, keepAll)
		waittest.Eventually(t, writePause, "the folder is polled", func() bool { return w.ScanDelay(0, 0) == pollInterval })
		w.Close()
	}
}
