package runs_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	driver "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/testutil/needtest"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// A result that cannot be committed is retried, and Trouble reports the error until then.
func TestResultSurvivesWriteErrors(t *testing.T) {
	needtest.Long(t, "waits for the SQLite busy timeout")
	locked := make(chan struct{})
	p := newTestPool(t, testActions{"act": func(context.Context, *actions.Task) ([]byte, error) {
		<-locked
		return []byte("1"), nil
	}})
	p.put("act", "")
	id := p.fire("act", "a", 1, true)[0]
	p.waitStatus(id, store.Running)
	conn, err := driver.OpenConn(p.path, driver.OpenReadWrite)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := sqlitex.ExecuteTransient(conn, "BEGIN IMMEDIATE", nil); err != nil {
		t.Fatal(err)
	}
	close(locked)
	for begin := time.Now(); p.Trouble() == nil; time.Sleep(10 * time.Millisecond) {
		if time.Since(begin) > time.Minute {
			t.Fatal("Trouble reports no error while the database is locked")
		}
	}
	if err := sqlitex.ExecuteTransient(conn, "ROLLBACK", nil); err != nil {
		t.Fatal(err)
	}
	if run := p.waitStatus(id, store.Succeeded); len(run.Attempts) != 1 || string(run.Output) != "1" {
		t.Errorf("got %+v, want one attempt with output 1", run)
	}
	for begin := time.Now(); p.Trouble() != nil; time.Sleep(10 * time.Millisecond) {
		if time.Since(begin) > time.Minute {
			t.Fatal("Trouble still reports an error after recovery")
		}
	}
}

// Setting the clock back does not delay retries. A held run waits for a manual retry
// without blocking its scope. Pruning deletes only runs beyond the retention limit.
func TestClockSetBackHeldRunsAndPruning(t *testing.T) {
	var path string
	var done, waiting, held []string
	outer := t
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"works": works, "fails": fails})
		p.put("works", "")
		p.put("fails", `,"retry":{"backoff":"PT1M"}`)
		time.Sleep(5 * time.Hour)
		done = p.fire("works", "a", 3, true)
		waiting = append(p.fire("fails", "a", 1, true), p.fire("fails", "b", 3, false)...)
		for _, id := range waiting {
			p.waitStatus(id, store.Retrying)
		}
		p.waitStatus(done[2], store.Succeeded)
		path = p.crashCopy(outer)
	})
	synctest.Test(t, func(t *testing.T) { // a new bubble sets the clock back
		begin := time.Now()
		p := openTestPool(t, path, testActions{"works": works, "fails": works})
		for _, id := range waiting {
			if run := p.waitStatus(id, store.Succeeded); run.UpdatedAt.Sub(begin) > time.Minute {
				t.Errorf("%s waited %v after the clock was set back, want at most 1m", id, run.UpdatedAt.Sub(begin))
			}
		}
		p.lastID = 100
		p.put("off", `,"enabled":false`)
		held = p.fire("off", "a", 2, true)
		p.hold(held[0])
		p.putVersion("off", "works", "", false)
		time.Sleep(10*time.Hour + time.Minute) // offset from the hourly pruning
		p.waitStatus(held[0], store.Pending)
		p.waitStatus(held[1], store.Succeeded)
		if err := p.operate(automation.RetryRun{RunID: held[0]}); err != nil {
			t.Error(err)
		}
		p.waitStatus(held[0], store.Succeeded)
		p.retention.Store(&store.Retention{Most: 3})
		time.Sleep(2 * time.Hour)
		left, err := p.store.RuleRuns(t.Context(), home, store.RunFilter{}, 100)
		if err != nil || len(left) != 4 || left[0].ID != held[1] || left[3].ID != done[2] { // the newest run of each rule is kept
			t.Errorf("got %d runs, %v, want the 4 retained ones", len(left), err)
		}
	})
}
