package foldersync

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"

	"zombiezen.com/go/sqlite"

	"hearth/internal/testutil/needtest"
)

func TestBatchFlushesDriveOnce(t *testing.T) {
	t.Parallel()
	disk, err := openTree(t.TempDir(), MaxFileSizeLimit, nil)
	check(t, err)
	defer disk.root.Close()

	var synced atomic.Int64
	var flushedAfter []int64 // calls of fsync
	var flushErr error
	disk.flusher = &flusher{
		fsync: func(*os.File) error {
			synced.Add(1)
			return nil
		},
		flushDrive: func(string) error {
			flushedAfter = append(flushedAfter, synced.Swap(0))
			return flushErr
		},
	}

	var staged []*stagedFile
	for i := range 100 {
		dir := fmt.Sprint(i % 20)
		check(t, disk.root.MkdirAll(dir, 0o700))
		s := &stagedFile{temp: fmt.Sprint(dir, "/", i)}
		check(t, disk.root.WriteFile(s.temp, nil, 0o600))
		staged = append(staged, s)
		disk.changed[dir] = true
	}
	disk.changed["deleted"] = true

	disk.syncStaged(staged...)
	check(t, staged[0].err)
	check(t, disk.syncDirs())
	if want := []int64{100, 20}; !slices.Equal(flushedAfter, want) {
		t.Errorf("the drive was flushed after %v calls of fsync, want %v", flushedAfter, want)
	}

	flushErr = syscall.EIO
	disk.syncStaged(staged...)
	for _, s := range staged {
		wantError(t, s.err, syscall.EIO)
	}
}

func TestLocalChangesAreFlushedWithParents(t *testing.T) {
	t.Parallel()
	needtest.Platform(t, "linux", "darwin") // Windows cannot open a directory for a flush
	disk, err := openTree(t.TempDir(), MaxFileSizeLimit, nil)
	check(t, err)
	defer disk.root.Close()

	for _, name := range []string{"a/b/sent", "a/b/other", "c/other", "d/other"} {
		check(t, disk.root.MkdirAll(filepath.Dir(name), 0o700))
		check(t, disk.root.WriteFile(name, nil, 0o400))
	}

	calls := make(chan string, 100)
	disk.flusher = &flusher{
		fsync: func(file *os.File) error {
			name, _ := filepath.Rel(disk.root.Name(), file.Name())
			calls <- name
			return syscall.EINVAL // which must not stop the others
		},
		flushDrive: func(string) error {
			calls <- "drive"
			return nil
		},
	}

	disk.syncPaths()
	disk.syncPaths(record{Path: "a/b/sent", Kind: kindFile}, record{Path: "c/deleted/f"})
	close(calls)

	var got []string
	for name := range calls {
		got = append(got, name)
	}
	slices.Sort(got[:max(len(got)-1, 0)])
	if want := []string{".", "a", "a/b", "a/b/sent", "c", "drive"}; !slices.Equal(got, want) {
		t.Errorf("flushed %q, want %q", got, want)
	}
}

func TestIndexFlushesDrive(t *testing.T) {
	t.Parallel()
	x, err := openIndex(filepath.Join(t.TempDir(), indexFile))
	check(t, err)
	defer x.Close()

	on := false
	check(t, x.query("PRAGMA fullfsync", func(s *sqlite.Stmt) error {
		on = s.ColumnBool(0)
		return nil
	}))
	if !on {
		t.Error("fullfsync is off")
	}
}
