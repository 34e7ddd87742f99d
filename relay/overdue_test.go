package relay

import (
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
)

// overdueLog counts the log lines about overdue or failed backups.
type overdueLog struct{ atomic.Int32 }

func (l *overdueLog) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "msg=problem code=backup_overdue") || strings.Contains(string(line), "msg=problem code=backup_failed") {
		l.Add(1)
	}
	return len(line), nil
}

// backUpElsewhere gives the relay data, and a backup outside its data folder.
func (c *clockTest) backUpElsewhere(every time.Duration) *overdueLog {
	log := new(overdueLog)
	c.options.Logger = slog.New(slog.NewTextHandler(log, nil))
	c.options.Backups = backup.Plan{Folder: c.t.TempDir(), Every: every, Keep: 3, AcceptSameDisk: true}
	c.reopen()
	c.publish("a")
	c.must(c.PlanBackups(c.options.Backups, true))

	_, err := c.service.BackUp(c.t.Context(), "", nil)
	c.must(err)
	return log
}

// wantBackups checks the state of the protection and the title of the only problem, if any.
func (c *clockTest) wantBackups(state, title string) {
	c.t.Helper()
	p, err := c.service.Protection(c.t.Context(), admin.ProtectionQuery{})
	c.must(err)
	o, err := c.service.Overview(c.t.Context())
	c.must(err)

	var titles []string
	for _, p := range c.service.Messages(c.t.Context(), c.problems()) {
		titles = append(titles, strings.TrimPrefix(p.Title, "Hearth: "))
	}
	warned := len(o.JSON().Warnings) > 0 && o.JSON().Warnings[0].Code == problem.BackupOverdue
	if p.State != state || strings.Join(titles, ",") != title || warned != (title == "backup overdue") {
		c.t.Errorf("got %+v, problems %q and warnings %v; want %s and %q", p, titles, o.JSON().Warnings, state, title)
	}
}

func TestBrokenCronJob(t *testing.T) {
	withClock(t, func(c *clockTest) {
		log := c.backUpElsewhere(0)
		setClock(31 * day)
		c.sleep(20 * time.Minute)
		c.wantBackups(admin.ProtectionUnscheduled, "")

		setClock(60 * day)
		c.reopen()
		c.sleep(10 * time.Minute) // the job may be about to run
		c.wantBackups(admin.ProtectionUnscheduled, "")

		c.sleep(2 * time.Hour)
		c.wantBackups(admin.ProtectionUnscheduled, "backup overdue")
		if text := c.problems()[0].Advice; !strings.Contains(text, "60 days old") || log.Load() != 1 {
			c.t.Errorf("got %q and %d log lines, want the age and one line", text, log.Load())
		}

		_, err := c.service.BackUp(c.t.Context(), "", nil)
		c.must(err)
		c.wantBackups(admin.ProtectionUnscheduled, "")
	})
}

func TestNoProblemAfterSleep(t *testing.T) {
	withClock(t, func(c *clockTest) {
		log := c.backUpElsewhere(day)
		c.sleep(time.Hour + time.Second)
		c.wantBackups(admin.ProtectionSameDisk, "")

		setClock(5 * day)
		c.wantBackups(admin.ProtectionPending, "")
		c.sleep(20 * time.Minute)
		c.wantBackups(admin.ProtectionSameDisk, "")
		if n := log.Load(); n != 0 {
			c.t.Errorf("got %d log lines, want none", n)
		}
	})
}

// A failure that makes a backup overdue is one problem.
func TestOverdueAfterFailures(t *testing.T) {
	withClock(t, func(c *clockTest) {
		log := c.backUpElsewhere(time.Hour)
		c.must(os.RemoveAll(c.options.Backups.Folder))
		c.sleep(3*time.Hour + time.Second)
		c.wantBackups(admin.ProtectionUnavailable, "backup failed")
		if n := log.Load(); n != 1 {
			c.t.Errorf("got %d log lines, want one", n)
		}
	})
}
