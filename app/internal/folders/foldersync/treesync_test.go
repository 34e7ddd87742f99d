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
