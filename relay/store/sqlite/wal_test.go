package sqlite_test

import (
	"os"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store/sqlite"

	driver "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// The WAL stays bounded under constant reads.
func TestWALIsBounded(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a")
	defer readContinuously(t, path)()
	const (
		largest = 15 << 20
		entries = 13                 // three times the WAL limit
		limit   = 64<<20 + 2*largest // the limit plus the commit that exceeds it
	)
	for range entries {
		write(t, s, "notes", string(make([]byte, largest)))
		wal, err := os.Stat(path + "-wal")
		if err != nil {
			t.Fatal(err)
		}
		if wal.Size() > limit {
			t.Fatalf("the WAL grew to %d bytes", wal.Size())
		}
	}
}

// readContinuously keeps overlapping snapshots open on two connections until stop is
// called.
func readContinuously(t *testing.T, path string) (stop func()) {
	t.Helper()
	quit := make(chan struct{})
	var reading sync.WaitGroup
	reading.Go(func() {
		var conns [2]*driver.Conn
		for i := range conns {
			var err error
			if conns[i], err = driver.OpenConn(path, driver.OpenReadOnly); err != nil {
				t.Error(err)
				return
			}
			defer conns[i].Close()
		}
		for turn := 0; ; turn++ {
			begins, ends := conns[turn%2], conns[(turn+1)%2]
			for _, step := range []func() error{
				func() error { return sqlitex.ExecuteTransient(begins, "BEGIN", nil) },
				func() error { return sqlitex.ExecuteTransient(begins, "SELECT count(*) FROM stream", nil) },
				func() error {
					if turn == 0 {
						return nil
					}
					return sqlitex.ExecuteTransient(ends, "ROLLBACK", nil)
				},
			} {
				if err := step(); err != nil {
					t.Error(err)
					return
				}
			}
			select {
			case <-quit:
				return
			case <-time.After(10 * time.Millisecond): // keep the snapshot open across a commit
			}
		}
	})
	return func() { close(quit); reading.Wait() }
}

// Open re-enables WAL mode on a VACUUM INTO copy. Without it, writes would block reads.
func TestEnableWAL(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a")
	closeStore(t, s)
	copied := tempPath(t)
	execSQL(t, path, "VACUUM INTO '"+copied+"'")
	s = open(t, copied, sqlite.Options{})
	write(t, s, "notes", "b")
	if wal, err := os.Stat(copied + "-wal"); err != nil || wal.Size() == 0 {
		t.Errorf("the WAL is missing or empty: %v", err)
	}
	if n := len(read(t, s, "notes")); n != 2 {
		t.Errorf("got %d entries, want 2", n)
	}
}
