package relay

import (
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/admin/problem"
)

// syncFor lets a healthy "hearth sync --all" run beside the relay.
func (c *clockTest) syncFor(d time.Duration) {
	for range d / admin.ProblemsInterval {
		c.reportHealthySync()
		c.sleep(admin.ProblemsInterval)
	}
}

// The relay's computer restarts each night, and sleeps between its two busy times of the day.
// The laptop sleeps through the weekends, and the backup disk leaves its drawer once a week.
func TestHealthyHouseholdGetsNoMessage(t *testing.T) {
	needtest.Long(t, "runs a relay through two weeks")
	const busy = 40 * time.Minute // outlasts the grace after a sleep, and then the delay of a message

	withPhone(t, func(c *clockTest, p *phone) {
		laptop := c.addLaptop()
		job, err := jobs.Add(c.t.Context(), c.service, jobs.Spec{Name: "borg", Limit: jobs.Limit(day), Channel: "phone"})
		c.must(err)
		c.backUpElsewhere(7 * day)
		protection, err := c.service.Protection(c.t.Context(), admin.ProtectionQuery{})
		c.must(err)
		c.must(c.service.DeclineRecovery(c.t.Context(), protection.Uncovered))
		plugIn := c.unplugDisk()

		backUp := func() {
			plugIn()
			c.syncFor(5 * time.Minute)
			plugIn = c.unplugDisk()
		}
		for n := 1; n <= 14; n++ {
			// The sync starts minutes after the relay.
			c.turnOff(2 * time.Minute)
			c.sleep(3 * time.Minute)
			c.request("", job.URL+"/0", "")
			c.syncFor(busy)

			suspend(12*time.Hour - busy)
			c.sleep(2 * time.Minute)
			if n%7 < 5 {
				laptop.sync("photos")
			}
			c.publish("door")
			c.syncFor(busy)
			c.wantDiskStatus(problem.BackupDiskAway)
			if n == 14 { // half a day early
				backUp()
			}

			suspend(12*time.Hour - busy)
			if n == 7 { // over an hour late
				c.syncFor(busy)
				backUp()
			}
			p.want(c)
		}
		if kept := c.Relay.backups.State().Kept; len(kept) != 3 {
			c.t.Errorf("got the backups %v, want one for each week after the first backup", kept)
		}

		// The channel works, so the silence had a reason.
		c.sleep(busy)
		p.want(c, "folder not syncing")
	})
}
