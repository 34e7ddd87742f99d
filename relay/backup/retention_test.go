package backup_test

import (
	"errors"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/backup"
)

// The advice must not cost the older backups if the next backup cannot fit anyway.
func TestKeepFewerOnlyIfItMayFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLibrary(t, backup.Plan{Keep: 3})
		l.put(10_000)
		for range 3 {
			l.backUp()
		}

		l.free = 0
		for _, want := range []bool{true, false} {
			_, err := l.mgr.BackUp(t.Context(), "", nil)
			wantError[*backup.NoSpaceError](t, err)
			if strings.Contains(err.Error(), "keep fewer") != want {
				t.Errorf("got %v, want advice to keep fewer backups: %t", err, want)
			}
			l.put(100_000)
		}
	})
}

// The first backup of a month keeps its blobs through later backups and a full disk.
func TestMonthlyBackupStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const month = 31 * 24 * time.Hour
		l := newLibrary(t, backup.Plan{Keep: 1, KeepMonthly: 2, Incremental: true})
		deleted, current := l.put(100), l.put(100)
		l.backUp()
		l.delete(deleted)
		time.Sleep(month)
		for range 3 {
			l.backUp()
		}
		l.wantCopies(deleted, current)

		l.free = 0
		_, err := l.mgr.BackUp(t.Context(), "", nil)
		wantError[*backup.NoSpaceError](t, err)
		if !strings.Contains(err.Error(), "1 day and 2 months stay until you lower") || len(l.mgr.State().Kept) != 3 {
			t.Errorf("got %v and %+v, want advice and three backups", err, l.mgr.State().Kept)
		}
		l.wantCopies(deleted, current)

		l.free = math.MaxUint64
		l.must(l.mgr.Change(backup.Plan{Folder: l.folder, Keep: 1, Incremental: true}, false))
		l.backUp()
		l.wantCopies(current)
	})
}

func TestFullBucketKeepsMonthlyBackup(t *testing.T) {
	const size = 100_000
	s := newSite(t, newProvider(t), 1)
	s.plan.KeepMonthly = 12
	s.must(s.mgr.Change(s.plan, false))
	old := s.put(2 * size)
	first := s.backUp()
	s.delete(old)
	s.backUp()

	s.locked(func() { s.quota = s.size() + size + 10 })
	s.put(size)
	_, err := s.mgr.BackUp(t.Context(), "", nil)
	if !errors.Is(err, bucket.ErrFull) || !strings.Contains(err.Error(), "--keep-monthly") || !s.has(old) {
		t.Fatalf("got %v and %q, want a full bucket with the first backup", err, s.names(""))
	}
	s.wantRestorable(first.Name)

	s.plan.KeepMonthly = 0
	s.must(s.mgr.Change(s.plan, false))
	s.wantRestorable(s.backUp().Name)
}

// A missed backup is caught up once. Neither that nor a backup by hand moves a later one.
func TestScheduleAt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		at := func(day, hour, minute int) time.Time { return time.Date(2000, 1, day, hour, minute, 0, 0, time.Local) }
		plan := backup.Plan{Folder: filepath.Join(t.TempDir(), "own"), Own: true, Every: 24 * time.Hour, At: "03:00", Keep: 100}
		s := newStore(t)
		time.Sleep(time.Until(at(2, 12, 0)))

		mgr := newManager(t, s, plan)
		stop := start(t, mgr)
		advance(mgr, time.Until(at(4, 2, 50).Add(time.Second/2)))
		backUp(t, mgr, "")
		advance(mgr, time.Until(at(4, 20, 0)))
		stop()
		time.Sleep(time.Until(at(8, 9, 0)))

		mgr = newManager(t, s, plan)
		stop = start(t, mgr)
		defer stop()
		advance(mgr, time.Until(at(9, 12, 0)))

		state := mgr.State()
		want := []time.Time{at(9, 3, 0), at(8, 9, 2), at(4, 3, 0), at(4, 2, 50), at(3, 3, 0), at(2, 12, 2)}
		if !slices.EqualFunc(state.Kept, want, func(k backup.Kept, made time.Time) bool { return k.Made.Equal(made) }) {
			t.Errorf("got %+v, want backups from %v", state.Kept, want)
		}
		if !state.Next.Equal(at(10, 3, 0)) {
			t.Errorf("the next backup is at %v", state.Next)
		}
	})
}

func TestInterimBackupsReplaceEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		mgr := newManager(t, newStore(t), backup.Plan{Folder: t.TempDir(), Every: day, Keep: 3})
		prepareFolder(t, mgr)
		regular := func() string {
			time.Sleep(day)
			return backUp(t, mgr, "").Name
		}
		interim := func(after time.Duration) string {
			time.Sleep(after)
			k, err := mgr.BackUpInterim(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return k.Name
		}
		want := func(names ...string) {
			t.Helper()
			wantKept(t, mgr, names...)
		}

		first := regular()
		want(first, interim(time.Minute), interim(time.Minute)) // there is room
		second := regular()
		third := regular()
		for range 4 {
			want(first, second, third, interim(time.Minute))
		}
		want(second, third, regular())

		// These take the place of the scheduled backups.
		want(interim(day), interim(day), interim(day))
	})
}

// On a full disk, only a regular backup takes the extra place of an interim backup back.
func TestInterimBackupOnFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLibrary(t, backup.Plan{Every: time.Hour, Keep: 1, Incremental: true})
		l.put(100)
		l.backUp()
		interim, err := l.mgr.BackUpInterim(t.Context())
		l.must(err)

		l.free = 0
		l.put(100)
		_, err = l.mgr.BackUpInterim(t.Context())
		wantError[*backup.NoSpaceError](t, err)
		if kept := l.mgr.State().Kept; len(kept) != 2 {
			t.Errorf("got %+v, want both backups", kept)
		}

		_, err = l.mgr.BackUp(t.Context(), "", nil)
		wantError[*backup.NoSpaceError](t, err)
		if kept := l.mgr.State().Kept; len(kept) != 1 || kept[0].Name != interim.Name {
			t.Errorf("got %+v, want only the newest backup", kept)
		}
	})
}

// wantKept checks the names of the plan's backups, oldest first.
func wantKept(t *testing.T, mgr *backup.Manager, names ...string) {
	t.Helper()
	var got []string
	for _, k := range slices.Backward(mgr.State().Kept) {
		got = append(got, k.Name)
	}
	if !slices.Equal(got, names) {
		t.Fatalf("kept %v, want %v", got, names)
	}
}

func TestExtraBackupsDisplaceNoScheduledBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		plan := backup.Plan{Folder: t.TempDir(), Keep: 2}
		mgr := newManager(t, newStore(t), plan)
		prepareFolder(t, mgr)
		byHand := func(after time.Duration) string {
			time.Sleep(after)
			return backUp(t, mgr, "").Name
		}
		schedule := func(every time.Duration) {
			plan.Every = every
			if err := mgr.Change(plan, false); err != nil {
				t.Fatal(err)
			}
		}

		// The backup that starts the schedule is the schedule's, however young the last one is.
		byHand(0)
		before := byHand(time.Minute)
		schedule(day)
		first := byHand(time.Minute)
		for range 3 {
			wantKept(t, mgr, before, first, byHand(time.Minute), byHand(time.Minute))
		}

		stop := start(t, mgr)
		advance(mgr, day+time.Minute)
		second := mgr.State().Kept[0].Name
		wantKept(t, mgr, first, second, byHand(time.Minute), byHand(time.Minute))
		stop()

		// Backups by hand that keep postponing the schedule take its place once in each interval.
		byHand(day * 3 / 4)
		third := byHand(day * 3 / 4)
		wantKept(t, mgr, second, third, byHand(day*3/4))

		schedule(0)
		wantKept(t, mgr, byHand(time.Minute), byHand(time.Minute))
	})
}

// The places of extra backups must not keep any kind of backup from fitting.
func TestExtraBackupsOnFullDisk(t *testing.T) {
	for _, interim := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			l := newLibrary(t, backup.Plan{Every: time.Hour, Keep: 1, Incremental: true})
			l.put(100)
			scheduled := l.backUp()
			extra := l.backUp()
			wantKept(t, l.mgr, scheduled.Name, extra.Name)

			l.free = 0
			l.put(100)
			var err error
			if interim {
				_, err = l.mgr.BackUpInterim(t.Context())
			} else {
				_, err = l.mgr.BackUp(t.Context(), "", nil)
			}
			wantError[*backup.NoSpaceError](t, err)
			wantKept(t, l.mgr, extra.Name)
		})
	}
}
