package relay

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

func (c *clockTest) unplugDisk() (plugIn func()) {
	c.sleep(time.Second)
	return mounttest.Unplug(c.t, c.dir, c.options.Backups.Folder)
}

// wantDiskStatus checks the problems that "hearth status" finds.
func (c *clockTest) wantDiskStatus(want admin.ProblemCode) {
	c.t.Helper()
	_, err := c.service.Protection(c.t.Context(), admin.ProtectionQuery{Recheck: true})
	c.must(err)

	var codes []string
	for _, p := range c.problems() {
		if p.Code != problem.DiskLow && p.Code != problem.EveryAccount { // these depend on the test's computer
			codes = append(codes, string(p.Code))
		}
	}
	if got := strings.Join(codes, " "); got != string(want) {
		c.t.Errorf("got %v, want %q", c.problems(), want)
	}
}

// restartAfter stops the relay for a time, and lets it run past its startup delay.
func (c *clockTest) restartAfter(off time.Duration) {
	c.close()
	time.Sleep(off)
	c.open(c.dir)
	c.sleep(3*time.Minute + time.Second)
}

func (c *clockTest) wantBackupSoon() {
	c.t.Helper()
	const soon = 2*time.Minute + time.Second
	c.sleep(soon)
	if age := time.Since(c.service.LastBackup()); age > soon {
		c.t.Errorf("the last backup is %v old", age)
	}
	c.wantDiskStatus("")
}

func TestWeeklyDisk(t *testing.T) {
	needtest.Long(t, "restarts a relay seven times")
	withClock(t, func(c *clockTest) {
		log := c.backUpElsewhere(7 * day)
		plugIn := c.unplugDisk()
		c.wantDiskStatus(problem.BackupDiskAway)
		c.restartAfter(day)
		c.wantBackups(admin.ProtectionUnavailable, "")
		c.wantDiskStatus(problem.BackupDiskAway)

		// The disk is five hours late.
		c.restartAfter(6*day + 5*time.Hour)
		c.sleep(20 * time.Minute)
		c.wantBackups(admin.ProtectionUnavailable, "")
		c.wantDiskStatus(problem.BackupDiskDue)
		plugIn()
		c.wantBackupSoon()

		// The disk is five hours early.
		plugIn = c.unplugDisk()
		c.restartAfter(7*day - 5*time.Hour)
		plugIn()
		c.wantBackupSoon()

		// The relay is off for the whole tolerance, and starts before the disk is mounted.
		plugIn = c.unplugDisk()
		c.restartAfter(10 * day)
		plugIn()
		c.wantBackupSoon()
		if n := log.Load(); n != 0 {
			c.t.Errorf("%d failed or overdue backups were logged", n)
		}

		// The disk is forgotten.
		plugIn = c.unplugDisk()
		c.restartAfter(8 * day)
		c.sleep(11 * time.Minute)
		c.wantBackups(admin.ProtectionUnavailable, "backup failed")
		c.reopen()
		c.wantDiskStatus(problem.BackupFailed)
		c.sleep(3*time.Minute + time.Second)
		plugIn()
		c.wantBackupSoon()
	})
}

// Nobody asks for the status, so the schedule itself must see that the disk was away.
func TestUnwatchedDiskReturnsEarly(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.backUpElsewhere(time.Hour)
		plugIn := c.unplugDisk()
		c.sleep(55 * time.Minute)
		plugIn()
		c.wantBackupSoon()
	})
}

// Release 0.5 has saved no list of the backups, so the due time is unknown.
func TestDiskIsAbsentAfterUpgrade(t *testing.T) {
	withClock(t, func(c *clockTest) {
		log := c.backUpElsewhere(time.Hour)
		plugIn := c.unplugDisk()
		c.must(os.Remove(filepath.Join(c.dir, "backup-listing.json")))
		c.reopen()
		c.sleep(50 * time.Minute)
		c.wantDiskStatus(problem.Unprotected)
		if n := log.Load(); n != 0 {
			c.t.Errorf("%d failed or overdue backups were logged", n)
		}

		c.sleep(15 * time.Minute)
		c.wantDiskStatus(problem.BackupFailed)
		plugIn()
		c.wantBackupSoon()
	})
}

// Unplugging a disk does not hide what is wrong with its backups.
func TestAbsentDiskWithoutBackups(t *testing.T) {
	for name, spoil := range map[string]func(c *clockTest){
		"wiped": func(c *clockTest) {
			c.must(os.Remove(filepath.Join(c.options.Backups.Folder, "hearth-backups.json")))
		},
		"damaged": func(c *clockTest) { c.Relay.backups.ReportDamage("", c.Relay.backups.State().Kept[0].Name, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			withClock(t, func(c *clockTest) {
				c.backUpElsewhere(7 * day)
				spoil(c)
				c.wantDiskStatus(problem.Unprotected)
				c.unplugDisk()
				c.wantDiskStatus(problem.Unprotected)
				c.reopen()
				c.wantDiskStatus(problem.Unprotected)
			})
		})
	}
}

func TestFailureIsSavedOnceThereIsRoom(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.backUpElsewhere(7 * day)
		obstacle := filepath.Join(c.dir, "backup-failure.json")
		c.must(os.Mkdir(obstacle, 0o700))
		c.unplugDisk()
		if _, err := c.Relay.backups.BackUp(c.t.Context(), "", nil); err == nil {
			c.t.Fatal("backed up to an absent disk")
		}

		c.sleep(time.Second)
		c.must(os.Remove(obstacle))
		c.reopen()
		c.wantDiskStatus(problem.BackupFailed)
	})
}

// A copy of the data folder does not own the backups that the original has listed.
func TestAbsentDiskOfAnotherCopy(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.backUpElsewhere(7 * day)
		c.unplugDisk()
		c.must(os.Remove(filepath.Join(c.dir, "folder-id")))
		c.reopen()
		c.wantDiskStatus(problem.Unprotected)
	})
}
