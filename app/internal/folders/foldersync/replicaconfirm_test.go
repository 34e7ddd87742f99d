package foldersync

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/client"
)

func isAppend(req *http.Request) bool {
	return req.Method == http.MethodPost && strings.HasSuffix(req.URL.Path, "/notes/entries")
}

// withFakeClock runs test while c has a clock that only a sleep advances. serve is as for intercept.
func (c *machine) withFakeClock(serve func(http.ResponseWriter, *http.Request) bool, test func()) {
	c.close()
	c.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		w.Header().Set("Connection", "close") // an open connection would stop the fake clock
		return serve(w, req)
	})

	outer := c.t
	defer func() { c.t = outer }()

	now := time.Now()
	synctest.Test(outer, func(t *testing.T) {
		time.Sleep(time.Until(now))
		c.t = t
		c.reopen()
		defer c.close()

		syncAll(c) // the comparison at the start
		test()
	})
}

func TestRestoreBeforeFailedAnnouncement(t *testing.T) {
	t.Parallel()
	for name, content := range map[string]string{"round": "text", "transfer": randomText(1 << 20)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"note": "1"})
			backup := w.backUp()

			a.write(files{"new": content})
			a.intercept(func(rw http.ResponseWriter, req *http.Request) bool {
				if isAppend(req) {
					rw.WriteHeader(http.StatusBadGateway)
				}
				return isAppend(req)
			})
			_, err := a.Sync(t.Context())
			wantError(t, err, client.ErrUnavailable)

			a.hook.Store(nil)
			w.restore(backup)
			syncAll(a, b)
			wantFiles(files{"note": "1", "new": content}, b)
		})
	}
}

func TestUnnoticedRestoreDuringTransfer(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name   string
		photos int
	}{{name: "few blobs", photos: 1}, {name: "many blobs", photos: maxConfirmed + 1}} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"note": "1"})
			backup := w.backUp()

			// Each photo gets a transfer and a blob. Only the first blob is lost.
			var restored atomic.Bool
			a.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
				if isAppend(req) && !restored.Swap(true) {
					w.restore(backup)
				}
				return false
			})

			want := files{"note": "1"}
			a.newBrake()
			syncAll(a)
			a.brake.engage()
			for i := range test.photos {
				name := fmt.Sprint("photo ", i)
				want[name] = name
				a.write(files{name: name})
				a.pass(name)
				if i > 0 { // while the next transfer keeps the folder busy
					a.finishTransfer()
				}
			}
			a.finishTransfer()

			syncAll(a, b)
			wantFiles(want, b)
		})
	}
}

// finishTransfer lets the next held transfer work and end, and then runs a pass.
func (c *machine) finishTransfer() {
	c.brake.start <- struct{}{}
	<-c.brake.worked
	c.brake.end <- struct{}{}
	<-c.transfers.ended
	c.pass()
}

func TestRestoreWhileTheSenderSleeps(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"note": "1"})
	backup := w.backUp()

	var restored atomic.Bool
	restore := func(_ http.ResponseWriter, req *http.Request) bool {
		if isAppend(req) && !restored.Swap(true) {
			w.restore(backup)
		}
		return false
	}
	a.withFakeClock(restore, func() {
		a.write(files{"note": "2"})
		a.crashPoint = func() { time.Sleep(time.Minute) }
		syncAll(a)
	})

	syncAll(b)
	wantFiles(files{"note": "2"}, b)
}

func TestSmallEditNeedsNoConfirmation(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"note": "1"})

	var requests atomic.Int64
	count := func(_ http.ResponseWriter, req *http.Request) bool {
		if strings.HasPrefix(req.URL.Path, "/blobs/") {
			requests.Add(1)
		}
		return false
	}
	a.withFakeClock(count, func() {
		requests.Store(0)
		a.write(files{"note": "2"})
		syncAll(a, a)
	})

	if n := requests.Load(); n != 1 {
		t.Errorf("an edit took %d requests for blobs, want only its put", n)
	}
}
