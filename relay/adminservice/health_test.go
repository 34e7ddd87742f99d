package adminservice

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/admin/problem"
)

// Devices share one check, and a stalled check delays them only briefly.
func TestHealthCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c HealthCache
		results := make(chan problem.List, 1)
		want := func(problems ...string) {
			t.Helper()
			start := time.Now()
			got := c.Get(func() problem.List { return <-results }).Report().Problems
			if got == nil || !slices.Equal(got, problems) || time.Since(start) > healthWait {
				t.Errorf("got %q after %v, want %q", got, time.Since(start), problems)
			}
		}

		results <- problem.List{{Code: problem.Corrupt}}
		want("Some stored data is corrupt.")
		results <- nil
		want("Some stored data is corrupt.")
		time.Sleep(healthInterval + time.Second)
		want()

		time.Sleep(healthInterval + time.Second)
		want()
		time.Sleep(stalledAfter)
		want("The relay's storage is failing.")
		results <- problem.List{{Code: problem.BackupFailed}}
		synctest.Wait()
		results <- problem.List{{Code: problem.BackupFailed}}
		want("The last backup failed.")
	})
}
