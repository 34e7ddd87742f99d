package relay

import (
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/backup"
)

// fileStamps returns the size and the modification time of everything in the data folder.
func (c *clockTest) fileStamps() map[string]string {
	stamps := make(map[string]string)
	c.must(filepath.Walk(c.dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			stamps[path] = fmt.Sprint(info.Size(), info.ModTime())
		}
		return err
	}))
	return stamps
}

// idle makes the requests of a link and of a folder sync without changes, for the given time.
func (d computer) idle(duration time.Duration) {
	for start := time.Now(); time.Since(start) < duration; d.sleep(time.Minute) {
		d.send(http.MethodGet, admin.DevicePath, nil)
		d.sync("photos")
	}
}

// An idle relay writes neither data nor log lines for six hours, also after it has saved the usage.
func TestIdleRelayWritesNothing(t *testing.T) {
	needtest.Long(t, "simulates 15 hours")
	noVerify := testhook.NoVerify
	testhook.NoVerify = ""
	t.Cleanup(func() { testhook.NoVerify = noVerify })

	withClock(t, func(c *clockTest) {
		log, err := os.Create(filepath.Join(c.dir, "log"))
		c.must(err)
		defer log.Close()

		c.options.Logger = slog.New(slog.NewTextHandler(log, nil))
		c.options.Backups = backup.Plan{Every: day, Keep: 3}
		c.options.SystemEvents = automation.SystemEventKinds()
		c.reopen()
		c.rule("leak", `"filter":{"kind":"on","types":["leak"]}`)
		c.publish("reading")
		laptop := c.pair("laptop", "")
		laptop.create("photos", true)

		for range 2 {
			laptop.idle(90 * time.Minute) // the last stream_moved is delayed for an hour
			before := c.fileStamps()
			laptop.idle(6 * time.Hour)
			if diff := cmp.Diff(before, c.fileStamps()); diff != "" {
				c.t.Errorf("the relay wrote within six idle hours:\n%s", diff)
			}
		}
	})
}
