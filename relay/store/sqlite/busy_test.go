package sqlite_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/relay/store/sqlite"

	driver "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// While another program locks the database, queued writes fail as a group instead of
// timing out one by one. Writes succeed again afterwards.
func TestLockedDatabase(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a")
	other, err := driver.OpenConn(path, driver.OpenReadWrite)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	do := func(statement string) {
		t.Helper()
		if err := sqlitex.ExecuteTransient(other, statement, nil); err != nil {
			t.Fatal(err)
		}
	}
	do("BEGIN IMMEDIATE")
	begin := time.Now()
	var writing sync.WaitGroup
	for i := range 64 {
		writing.Go(func() {
			if _, err := tryWrite(t, s, fmt.Sprint(i), "b"); err == nil || !strings.Contains(err.Error(), "locked by another program") {
				t.Errorf("got %v, want a lock error", err)
			}
		})
	}
	writing.Wait()
	// Separate timeouts would take 2 s each. The number of groups depends on scheduling.
	if took := time.Since(begin); took > time.Minute {
		t.Errorf("the last write failed after %v, want less than a minute", took)
	}
	do("ROLLBACK")
	write(t, s, "notes", "c")
	if list := read(t, s, "notes"); len(list) != 2 {
		t.Errorf("got entries %q, want 2", list)
	}
}
