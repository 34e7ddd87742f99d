package sqlite_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"hearth/internal/testutil/mounttest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// On a full disk, writes that do not fit fail with FullError. Smaller writes and reads
// still work, and all writes resume without a restart once space is freed.
func TestDiskFull(t *testing.T) {
	t.Parallel()
	disk := mountTmpfs(t, "48m")
	path, ballast := filepath.Join(disk, "hearth.db"), filepath.Join(disk, "ballast")
	s := open(t, path, sqlite.Options{})
	t.Cleanup(func() { closeStore(t, s) }) // before the unmount
	written := 0
	for range 10 {
		write(t, s, "notes", "a")
		written++
	}
	fillDisk(t, ballast, 2<<20)

	// A group in which only some batches fit.
	large := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([]byte, 8<<20))}
	var writing sync.WaitGroup
	var full atomic.Int64
	for range 4 {
		writing.Go(func() {
			_, err := s.Append(t.Context(), store.Append{Ref: named("large"), Batch: large})
			if _, ok := errors.AsType[*store.FullError](err); ok {
				full.Add(1)
			} else {
				t.Errorf("large batch: got %v, want a FullError", err)
			}
		})
		for range 5 {
			writing.Go(func() {
				if _, err := tryWrite(t, s, "notes", "a"); err != nil {
					t.Errorf("small batch: %v", err)
				}
			})
			written++
		}
	}
	writing.Wait()
	if n := full.Load(); n != 4 {
		t.Errorf("got %d FullErrors, want 4", n)
	}
	check := func() {
		t.Helper()
		if n := len(read(t, s, "notes")); n != written {
			t.Errorf("got %d entries, want %d", n, written)
		}
		list, err := s.Streams(t.Context(), store.Ref{}, 10)
		if err != nil || len(list) != 1 {
			t.Errorf("got streams %+v, %v, want 1", list, err)
		}
	}
	check()

	// A batch that fails partway frees its space.
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	fillDisk(t, ballast, 12<<20)
	several := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([][]byte, 500_000)...)}
	for range 2 {
		_, err := s.Append(t.Context(), store.Append{Ref: named("several"), Batch: several})
		wantError[*store.FullError](t, err)
		_, err = s.Append(t.Context(), store.Append{Ref: named("notes"), Batch: several})
		wantError[*store.FullError](t, err)
	}
	check()
	waitForZero(t, path, "SELECT count(*) FROM stream WHERE tail > head OR head = 0")

	// Fill the disk completely.
	fillDisk(t, ballast, 0)
	for {
		_, err := tryWrite(t, s, "notes", strings.Repeat("a", 1000))
		if err != nil {
			wantError[*store.FullError](t, err)
			break
		}
		written++
	}
	for range 10 {
		_, err := tryWrite(t, s, "notes", strings.Repeat("a", 1000))
		wantError[*store.FullError](t, err)
	}
	check()

	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	write(t, s, "notes", "b")
	written++
	check()
	closeStore(t, s)
	s = open(t, path, sqlite.Options{})
	check()
}

// A request that fails on a full disk leaves no events, IDs or command result, so it can
// be retried.
func TestPublishOnFullDisk(t *testing.T) {
	t.Parallel()
	disk := mountTmpfs(t, "48m")
	path, ballast := filepath.Join(disk, "hearth.db"), filepath.Join(disk, "ballast")
	s := open(t, path, sqlite.Options{})
	t.Cleanup(func() { closeStore(t, s) }) // before the unmount
	publish(t, s, publishRequest("orders", "a"))
	fillDisk(t, ballast, 4<<20)
	many := publishRequest("orders", numberedIDs("", 20_000)...)
	_, err := s.Publish(t.Context(), many)
	wantError[*store.FullError](t, err)
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	publish(t, s, publishRequest("orders", "b"))

	fillDisk(t, ballast, 0)
	commands := 0
	command := func() store.Publish {
		p := publishRequest("orders", fmt.Sprint("command ", commands))
		p.Command = &store.Command{Space: "default", Stream: "orders", ID: fmt.Sprint(commands)}
		return p
	}
	for err = nil; err == nil; commands++ {
		_, err = s.Publish(t.Context(), command())
	}
	wantError[*store.FullError](t, err)
	commands--
	if _, found, err := s.SavedResult(t.Context(), *command().Command); found || err != nil {
		t.Errorf("Recall of the failed command found a result or failed: %v", err)
	}
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	for _, p := range []store.Publish{command(), many} {
		if done := publish(t, s, p); done.Earlier != nil || done.Last-done.First+1 != uint64(len(p.Events)) {
			t.Errorf("retry wrote positions %d to %d, want all events", done.First, done.Last)
		}
	}
	if v := mustVerify(t, s, store.Verify{}); !v.Sound() || v.Entries != uint64(2+commands+1+20_000) {
		t.Errorf("%+v", v)
	}
}

// Close succeeds on a full disk and keeps the WAL. A later Close checkpoints it.
func TestStopOnFullDisk(t *testing.T) {
	t.Parallel()
	disk := mountTmpfs(t, "16m")
	path, ballast := filepath.Join(disk, "hearth.db"), filepath.Join(disk, "ballast")
	s := open(t, path, sqlite.Options{})
	t.Cleanup(func() { closeStore(t, s) }) // before the unmount
	write(t, s, "notes", "a", string(make([]byte, 2<<20)))
	fillDisk(t, ballast, 0)
	closeStore(t, s)
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	s = open(t, path, sqlite.Options{})
	if n := len(read(t, s, "notes")); n != 2 {
		t.Errorf("got %d entries, want 2", n)
	}
	closeStore(t, s)
	if _, err := os.Stat(path + "-wal"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("stat WAL: got %v, want ErrNotExist", err)
	}
}

// On a read-only disk, Open returns an AccessError and OpenReader works.
func TestReadOnlyDisk(t *testing.T) {
	t.Parallel()
	disk := mountTmpfs(t, "48m")
	path := filepath.Join(disk, "hearth.db")
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a", "b")
	closeStore(t, s)
	if err := syscall.Mount("", disk, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, ""); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{path, filepath.Join(disk, "new.db"), disk} {
		_, err := sqlite.Open(t.Context(), path, sqlite.Options{})
		wantError[*sqlite.AccessError](t, err)
	}
	r, err := sqlite.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	if state, err := r.Heads(t.Context(), "default", []string{"notes"}); err != nil || state[0].Head != 2 {
		t.Errorf("got %+v, %v, want head 2", state, err)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// mountTmpfs mounts a tmpfs until the test ends.
func mountTmpfs(t *testing.T, size string) string {
	t.Helper()
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, size)
	return disk
}

// fillDisk grows a file until the disk has left bytes free.
func fillDisk(t *testing.T, path string, left int) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var disk syscall.Statfs_t
	if err := syscall.Statfs(filepath.Dir(path), &disk); err != nil {
		t.Fatal(err)
	}
	free := int(disk.Bavail) * int(disk.Bsize)
	if _, err := f.Write(make([]byte, max(0, free-left))); err != nil {
		t.Fatal(err)
	}
}
