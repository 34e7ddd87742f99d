package foldersync

import (
	"io/fs"
	"net/http"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
)

func TestIdlePassesWriteNothing(t *testing.T) {
	t.Parallel()
	needLinux(t) // without change times, rehashing saves its position hourly

	a := newWorld(t).computer("a")
	a.apply(files{"notes/a.txt": "a"})
	a.mustSync()
	a.close()
	a.intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		w.Header().Set("Connection", "close") // an open connection would stop the fake clock
		return false
	})

	modTimes := func() map[string]time.Time {
		times := make(map[string]time.Time)
		for _, dir := range []string{a.o.Data, a.o.Dir} {
			check(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
				if err == nil {
					times[path] = info.ModTime()
				}
				return err
			}))
		}
		return times
	}
	idle := func(d time.Duration) {
		for start := time.Now(); time.Since(start) < d; time.Sleep(15 * time.Minute) {
			a.mustSync()
		}
	}

	now := time.Now()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(now))
		a.reopen()
		defer a.close()

		idle(time.Hour)
		before := modTimes()
		idle(6 * time.Hour)
		if diff := gocmp.Diff(before, modTimes()); diff != "" {
			t.Errorf("the sync wrote within six idle hours:\n%s", diff)
		}
	})
}

// Without a watcher, the idle time delays the next scan.
func TestChangeEndsIdleTime(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"f": "1"})
		a.queue.changed = time.Now().Add(-time.Hour)
		b.queue.changed = a.queue.changed
		syncAll(a, b)
		if idle := min(a.queue.idleTime(), b.queue.idleTime()); idle < time.Hour {
			t.Errorf("idle for %v without a change, want an hour", idle)
		}

		a.apply(files{"f": "edited"})
		syncAll(a, b)
		if sender, receiver := a.queue.idleTime(), b.queue.idleTime(); sender != 0 || receiver != 0 {
			t.Errorf("the sender is idle for %v and the receiver for %v, want 0", sender, receiver)
		}
	})
}
