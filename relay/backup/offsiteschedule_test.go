package backup_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay/backup"
)

const day = 24 * time.Hour

// scheduleDaily starts daily backups to the site's bucket and folder.
func (s *site) scheduleDaily() (stop func()) {
	s.plan.Every = day
	s.mgr = s.manager("original")
	local := s.local.State().Plan
	local.Every = day
	s.must(s.local.Change(local, false))

	stopOffsite := start(s.T, s.mgr)
	stopLocal := start(s.T, s.local)
	return func() {
		stopOffsite()
		stopLocal()
	}
}

// While one destination is away for a day, its failure stays and the other one continues.
func TestOffsiteOutage(t *testing.T) {
	p := newProvider(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, p, 100)
		s.put(10)
		defer s.scheduleDaily()()
		want := func(wait time.Duration, offsite, local int) {
			t.Helper()
			if gotOffsite, gotLocal := advance(s.mgr, wait), advance(s.local, 0); gotOffsite != offsite || gotLocal != local {
				t.Fatalf("%d off-site and %d local backups, want %d and %d", gotOffsite, gotLocal, offsite, local)
			}
		}
		want(time.Hour, 1, 1)

		s.setFault(buckettest.Down)
		want(day, 1, 2)
		for range day / (7 * time.Minute) {
			advance(s.mgr, 7*time.Minute)
			if err := s.mgr.State().Failed; !errors.Is(err, bucket.ErrUnreachable) {
				t.Fatalf("failure = %v, want an unreachable server", err)
			}
		}
		s.setFault(nil)
		want(11*time.Minute, 2, 3)
		s.must(s.mgr.State().Failed)

		s.must(os.Rename(s.folder, s.folder+".away"))
		want(day+time.Hour, 3, 3)
		s.must(s.mgr.State().Failed)
		s.must(os.Rename(s.folder+".away", s.folder))
	})
}

// A failure ends soon after the bucket is back, even if its newest backup is recent.
func TestOffsiteAwayAtStart(t *testing.T) {
	p := newProvider(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, p, 100)
		s.backUp()
		s.setFault(buckettest.Down)
		defer s.scheduleDaily()()
		advance(s.mgr, time.Hour)
		if s.mgr.State().Failed == nil {
			t.Fatal("no failure is reported")
		}

		s.setFault(nil)
		advance(s.mgr, 11*time.Minute)
		s.must(s.mgr.State().Failed)
		if n := advance(s.mgr, 12*time.Hour); n != 2 {
			t.Errorf("got %d backups, want 2", n)
		}
	})
}

// A network that comes up some minutes after the start is no failure, and a failed listing is repeated.
func TestOffsiteBrieflyAway(t *testing.T) {
	p := newProvider(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, p, 100)
		s.setFault(buckettest.Down)
		defer s.scheduleDaily()()
		advance(s.mgr, 9*time.Minute+time.Second)
		s.must(s.mgr.State().Failed)

		s.setFault(nil)
		if n := advance(s.mgr, 2*time.Minute); n != 1 {
			t.Errorf("got %d backups, want 1", n)
		}

		s.setFault(buckettest.Down)
		s.mgr.Refresh()
		s.setFault(nil)
		advance(s.mgr, 12*time.Minute)
		s.must(s.mgr.State().Unlisted)
	})
}

// Shutdown ends a request that the server never answers, and is no failure.
func TestOffsiteShutdown(t *testing.T) {
	for name, work := range map[string]func(context.Context, *backup.Manager){
		"listing": func(ctx context.Context, mgr *backup.Manager) { mgr.Run(ctx) },
		"upload":  func(ctx context.Context, mgr *backup.Manager) { _, _ = mgr.BackUp(ctx, "", nil) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, newProvider(t), 1)
			s.put(10)
			var ended atomic.Bool
			s.mgr.Ended = func(backup.Kept, error) { ended.Store(true) }

			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			released := make(chan struct{})
			defer close(released)
			s.setFault(func(_ http.ResponseWriter, r *http.Request) bool {
				if name == "upload" && !isBlobUpload(r) {
					return false
				}
				cancel()
				<-released
				return true
			})

			work(ctx, s.mgr)
			if state := s.mgr.State(); state.Failed != nil || state.Running || ended.Load() {
				t.Errorf("state = %+v, ended = %t", state, ended.Load())
			}
		})
	}
}
