package relay

import (
	"slices"
	"testing"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

// nightlyPlan is what the window recommends, at 03:00.
var nightlyPlan = backup.Plan{Every: day, At: "03:00", Keep: 7, KeepWeekly: 4, KeepMonthly: 12}

// suspend lets wall time pass without timers, and gives the relay time for a backup that is due.
func (c *clockTest) suspend(d time.Duration) {
	const awake = 3 * time.Minute
	setClock(time.Duration(testhook.ClockOffset.Load()) + d - awake)
	c.sleep(awake)
}

func (c *clockTest) keptBackups() []admin.Backup {
	c.t.Helper()
	b, err := c.service.Backups(c.t.Context())
	c.must(err)
	if b.Failed != "" {
		c.t.Fatal(b.Failed)
	}
	return b.Kept
}

// wantKept checks that none of some earlier backups is gone.
func (c *clockTest) wantKept(earlier []admin.Backup, after string) {
	c.t.Helper()
	kept := c.keptBackups()
	for _, b := range earlier {
		if !slices.ContainsFunc(kept, func(k admin.Backup) bool { return k.Name == b.Name }) {
			c.t.Errorf("%s deleted the %s backup %s", after, b.Reason, b.Name)
		}
	}
}

// A jump deletes no daily backup, and later ones are at the time of day on the new clock.
func (c *clockTest) nightlyBackups() {
	c.options.Backups = backup.Plan{Every: day, At: "03:00", Keep: 2, KeepMonthly: 1}
	c.reopen()
	c.sleep(jumpTime)
	before := c.keptBackups()
	c.jump()
	c.sleep(jumpTime)
	c.wantKept(before, "the jump")

	next := c.Relay.backups.State().Next
	if wait := next.Sub(clock.Now()); next.Local().Format("15:04") != "03:00" || wait <= 0 || wait > day {
		c.t.Fatalf("at %v, the next backup is at %v", clock.Now(), next)
	}
	c.suspend(next.Sub(clock.Now()) + 2*time.Minute)
	if made := c.keptBackups()[0].Made; made.Before(next) || made.Sub(next) > time.Minute {
		c.t.Errorf("the last backup is from %v, want %v", made, next)
	}
}

// TestYearsOfBackups takes a relay through 20 months of nightly backups, with a burst of manual
// ones, a clock that is wrong for days, and a long pause.
func TestYearsOfBackups(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	needtest.Long(t, "makes 440 backups")

	withClock(t, func(c *clockTest) {
		t := c.t
		c.options.Backups = nightlyPlan
		c.reopen()
		c.sleep(jumpTime)
		live := func(days int) {
			for range days {
				c.suspend(day)
			}
		}

		// May 1 to June 16 of the next year, a Wednesday.
		live(411)
		want := map[string]int{"daily": 6, "weekly": 4, "monthly": 12}
		kept := c.keptBackups()
		for _, b := range kept {
			want[b.Reason]--
			if b.Reason == "monthly" && b.Made.UTC().Day() != 1 || b.Reason == "weekly" && b.Made.UTC().Weekday() != time.Monday {
				t.Errorf("%s is %s", b.Name, b.Reason)
			}
		}
		if len(want) != 3 || want["daily"] != 0 || want["weekly"] != 0 || want["monthly"] != 0 {
			t.Fatalf("kept %+v", kept)
		}

		for range 2 * nightlyPlan.Keep {
			_, err := c.service.BackUp(t.Context(), "", nil)
			c.must(err)
		}
		c.wantKept(kept, "a burst")

		// The week ends with four wrong dates, so only daily backups may expire.
		older := slices.DeleteFunc(kept, func(b admin.Backup) bool { return b.Reason == "daily" })
		for _, by := range []time.Duration{year, -year} {
			c.suspend(by)
			c.reopen()
			live(1)
			c.suspend(-by)
			live(1)
			c.wantKept(older, "a wrong clock")
		}

		kept = slices.DeleteFunc(c.keptBackups(), func(b admin.Backup) bool { return b.Reason != "monthly" })
		c.close()
		time.Sleep(200 * day)
		c.open(c.dir)
		c.sleep(jumpTime)
		c.wantKept(kept, "a pause")

		live(10)
		kept = c.keptBackups()
		if age := clock.Now().Sub(kept[0].Made); age > day || len(kept) > 32 {
			t.Errorf("at %v: kept %+v", clock.Now(), kept)
		}
	})
}
