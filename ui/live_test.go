package ui

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestLiveLoopPace(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		name              string
		took              []time.Duration // the last repeats
		changes, requests bool
		failures          int
		want              int // reloads in a minute
	}{
		{name: "idle", took: []time.Duration{80 * ms}, want: 1},
		{name: "home", took: []time.Duration{ms}, changes: true, want: 60},
		{name: "80 ms", took: []time.Duration{80 * ms}, changes: true, want: 60},
		{name: "300 ms", took: []time.Duration{300 * ms}, changes: true, want: 41},
		{name: "many streams", took: []time.Duration{2 * time.Second}, changes: true, want: 7},
		{name: "dropout", took: []time.Duration{80 * ms, 10 * time.Second, 80 * ms}, changes: true, want: 51},
		{name: "requests", took: []time.Duration{300 * ms}, requests: true, want: 60},
		{name: "failures", took: []time.Duration{80 * ms}, failures: 3, want: 4},
		{name: "lasting error", took: []time.Duration{80 * ms}, failures: 100, want: 9},
		{name: "changes during an error", took: []time.Duration{80 * ms}, changes: true, failures: 100, want: 60},
		{name: "requests during an error", took: []time.Duration{80 * ms}, requests: true, failures: 100, want: 60},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute-ms)
			defer cancel()
			changed := make(chan struct{}, 1)
			requests := make(chan struct{}, 1)

			reloads := 0
			liveLoop(ctx, changed, requests, func() bool {
				time.Sleep(test.took[min(reloads, len(test.took)-1)])
				reloads++
				if test.changes {
					wake.Signal(changed)
				}
				if test.requests {
					wake.Signal(requests)
				}
				return reloads <= test.failures
			})
			if reloads != test.want {
				t.Errorf("%s: got %d reloads, want %d", test.name, reloads, test.want)
			}
		})
	}
}

func TestLiveLoopRetriesSoonAfterSuccess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		changed := make(chan struct{}, 1)

		start := time.Now()
		var seconds []int
		liveLoop(ctx, changed, nil, func() bool {
			seconds = append(seconds, int(time.Since(start).Seconds()))
			if len(seconds) == 7 {
				wake.Signal(changed)
				return false
			}
			return len(seconds) < 10
		})
		if want := []int{0, 1, 3, 7, 15, 25, 35, 36, 37, 39}; !slices.Equal(seconds, want) {
			t.Errorf("reloads at %v s, want %v", seconds, want)
		}
	})
}

// listingOwner records the lists that a window reads. Its other operations panic until Owner is set.
type listingOwner struct {
	admin.Owner
	lists admin.Owner
	err   error

	mu    sync.Mutex
	calls []string
}

func (c *listingOwner) record(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.calls = append(c.calls, name)
	slices.Sort(c.calls)
}

func (c *listingOwner) Streams(ctx context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	c.record("streams")
	list, err := c.lists.Streams(ctx, after, limit)
	return list, errors.Join(err, c.err)
}

func (c *listingOwner) Refusals(ctx context.Context) ([]admin.Refusal, error) {
	c.record("refusals")
	return c.lists.Refusals(ctx)
}

// openLinked opens an administrator's window, which has loaded nothing.
func openLinked(t *testing.T) (*screentest.Harness, *mainWindow, *listingOwner) {
	h := screentest.New(t)
	c := &listingOwner{lists: h.Env.Owner}
	h.Write("notes", "one")
	h.Post("diary", []byte("no CBOR"))
	h.Env.Owner = c
	h.Env.Link = newFakeLink()
	h.Env.Folders = &screentest.FakeFolders{Unlisted: true}
	return h, openWindow(t, h, Options{}).window, c
}

func showLive(t *testing.T, w *mainWindow) {
	show, _ := w.loadLive(t.Context())
	show()
	w.updateIssues()
}

func TestHeadsAndRefusalsLoadByThemselves(t *testing.T) {
	_, w, c := openLinked(t)
	for _, test := range []struct {
		title       string
		want, calls []string
	}{
		{overviewTitle, []string{"notes", "bad_request", "Storage Loading…"}, []string{"refusals", "streams"}},
		{streamsTitle, []string{"notes", "head 1"}, []string{"refusals", "streams"}},
		{refusalsTitle, []string{"bad_request"}, []string{"refusals"}},
	} {
		c.calls = nil
		w.showTitle(test.title)
		showLive(t, w)
		uitest.WantText(t, w.slot, test.want...)
		uitest.WantNoText(t, w.content, "Internal error")
		if !slices.Equal(c.calls, test.calls) {
			t.Errorf("%s reads %q, want %q", test.title, c.calls, test.calls)
		}
	}
}

// Neither part of a reload hides the error of the other.
func TestFailedHeadsStayReported(t *testing.T) {
	h, w, c := openLinked(t)
	c.Owner = c.lists
	c.err = errors.New("the line is busy")
	showLive(t, w)
	w.loadRest(t.Context())()
	h.Drain()
	uitest.WantText(t, w.content, "the line is busy")

	c.err = nil
	showLive(t, w)
	uitest.WantNoText(t, w.content, "the line is busy")
}

func TestUnloadedScreensSaySo(t *testing.T) {
	h, w, c := openLinked(t)
	c.Owner = c.lists
	for _, test := range []struct{ title, tab, want string }{
		{overviewTitle, "", "Streams Loading… Latest refusals Loading… Folders Loading… Devices Loading… Storage Loading… Last backup Loading…"},
		{streamsTitle, "", "Loading streams…"},
		{streamsTitle, "Activity", "Loading activity…"},
		{refusalsTitle, "", "Loading refusals…"},
		{foldersTitle, "", "Loading folders…"},
		{devicesTitle, "", "Loading devices…"},
		{automationsTitle, "", "Loading rules…"},
		{automationsTitle, "Runs", "Loading runs…"},
		{automationsTitle, "Schedules", "Loading schedules…"},
		{automationsTitle, "Hooks", "Loading hooks…"},
		{backupsTitle, "", "Loading backups…"},
	} {
		w.showTitle(test.title)
		if test.tab != "" {
			uitest.TapText(t, w.slot, test.tab)
		}
		uitest.WantText(t, w.slot, test.want)
		uitest.WantNoText(t, w.slot, " yet")
	}

	h.Env.Folders.(*screentest.FakeFolders).Unlisted = false
	for _, screen := range w.screens {
		w.showScreen(screen)
		h.Reload()
		uitest.WantNoText(t, w.slot, "Loading")
	}
}

func TestStartSuspectsNothing(t *testing.T) {
	h, w, _ := openLinked(t)
	l := h.Env.Link.(*fakeLink)
	l.report.Admin = true
	l.report.Problems = []string{"The last backup failed."}
	w.showTitle(overviewTitle)
	uitest.WantText(t, w.slot, "The last backup failed. Loading the details…")

	l.Current.Status = computer.LinkConnecting
	w.showTitle(refusalsTitle)
	uitest.WantText(t, w.slot, "Loading this screen…")
}

// The link stays connected when it replaces dead connections, so no change of its state causes a reload.
func TestFailedReloadIsRepeated(t *testing.T) {
	_, w, c := openLinked(t)
	for _, want := range []int{1, 0} {
		w.loadRest(t.Context())() // fails without an Owner
		<-w.reloadRequests
		w.refreshTimes()
		if len(w.reloadRequests) != want {
			t.Errorf("got %d requests, want %d", len(w.reloadRequests), want)
		}

		c.Owner = c.lists
		w.reload()
	}
}
