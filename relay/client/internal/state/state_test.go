package state

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"hearth/relay/protocol"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func create(t *testing.T) *File {
	t.Helper()
	f, err := Open(filepath.Join(t.TempDir(), "new földer #1%", "state"))
	check(t, err)
	t.Cleanup(func() { f.Close() })
	return f
}

func batches(count, size int) []protocol.Batch {
	return slices.Repeat([]protocol.Batch{{Entries: protocol.NewEntries(make([]byte, size))}}, count)
}

func TestPrivateAndLocked(t *testing.T) {
	f := create(t)
	for range 2 { // a failed attempt must not release the lock
		if _, err := Open(f.path); !errors.Is(err, ErrInUse) {
			t.Errorf("second Open: %v", err)
		}
	}
	for _, suffix := range []string{"", "-wal", ".lock"} {
		info, err := os.Stat(f.path + suffix)
		check(t, err)
		if runtime.GOOS != "windows" && info.Mode() != 0o600 {
			t.Errorf("%s has mode %v", info.Name(), info.Mode())
		}
	}
}

func TestRefusedFileIsUntouched(t *testing.T) {
	for want, pragma := range map[string]string{"newer": "user_version = 2", "another program": "application_id = 7", "not a database": ""} {
		f := create(t)
		if pragma != "" {
			check(t, f.exec("PRAGMA "+pragma))
		}
		check(t, f.Close())
		if pragma == "" {
			check(t, os.WriteFile(f.path, []byte("my shopping list"), 0o600))
		}
		before, _ := os.ReadFile(f.path)
		if _, err := Open(f.path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if after, _ := os.ReadFile(f.path); !bytes.Equal(before, after) {
			t.Errorf("%s: the file changed", want)
		}
	}
}

func TestEnqueueIsAtomicOnFullDisk(t *testing.T) {
	f := create(t)
	check(t, f.exec("PRAGMA max_page_count = 20"))
	if err := f.Enqueue(slices.Values(batches(10, 100_000))); err == nil {
		t.Fatal("Enqueue succeeded")
	}
	check(t, f.Enqueue(slices.Values(batches(1, 100))))
	if n, _, err := f.Queued(); n != 1 || err != nil {
		t.Errorf("queued %d, %v; want 1", n, err)
	}
}

func TestCorruptBatchIsNotReturned(t *testing.T) {
	f := create(t)
	check(t, f.Enqueue(slices.Values(batches(1, 100))))
	check(t, f.exec("UPDATE queue SET batch = ?", batches(1, 99)[0].Append(nil)))
	if _, found, err := f.Next(Batch{}); found || err == nil {
		t.Errorf("Oldest = %t, %v", found, err)
	}
}

func TestFailedResetChangesNothing(t *testing.T) {
	f := create(t)
	queued := batches(2, 100)
	check(t, f.Enqueue(slices.Values(queued)))

	errConvert := errors.New("cannot convert")
	err := f.Reset(Record{Name: "notes"}, func(b protocol.Batch) (protocol.Batch, error) {
		queued = queued[1:]
		if len(queued) == 0 {
			return b, errConvert
		}
		b.Epoch++
		return b, nil
	})
	if !errors.Is(err, errConvert) {
		t.Fatalf("Reset = %v, want %v", err, errConvert)
	}

	if b, found, err := f.Next(Batch{}); !found || b.Epoch != 0 || b.first != 0 {
		t.Errorf("Next = %+v, %t, %v; want the first batch unchanged", b, found, err)
	}
	if _, found, err := f.Load("notes"); found || err != nil {
		t.Errorf("Load = %t, %v; want no record", found, err)
	}
}

func TestFileShrinks(t *testing.T) {
	f := create(t)
	check(t, f.Enqueue(slices.Values(batches(1, 100))))
	b, _, err := f.Next(Batch{})
	check(t, err)
	check(t, f.exec("UPDATE queue SET batch = zeroblob(34000000)"))
	check(t, f.Confirm(b, 2))
	check(t, f.Close())
	if info, err := os.Stat(f.path); err != nil || info.Size() > 1<<20 {
		t.Errorf("Stat = %+v, %v", info, err)
	}
}

func TestEmptiedFile(t *testing.T) {
	f := create(t)
	check(t, f.Close())
	for _, size := range []int64{1, 0} {
		check(t, os.Truncate(f.path, size))
		if _, err := Open(f.path); !errors.Is(err, errEmptied) {
			t.Fatalf("%d bytes: got %v, want %v", size, err, errEmptied)
		}
	}

	// The advice cures, even if the next creation is interrupted.
	check(t, os.Remove(f.path))
	interrupted := &File{path: f.path}
	_, err := interrupted.createLocked()
	check(t, errors.Join(err, interrupted.Close()))

	f, err = Open(f.path)
	check(t, err)
	check(t, f.Close())
}
