package foldersync

import (
	"fmt"
	"os"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

func TestDatesArrive(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "0", "d/g": "1", "h": "2", "i": "3"})
	wantDates(dates(t, a.o.Dir), b)
	for _, change := range []files{{"d/f": "in place"}, {"d/g": gone}, {"d/e/new": "4"}} {
		a.apply(change)
		syncAll(a, b)
		wantDates(dates(t, a.o.Dir), b)
	}

	want := a.backdate()
	syncAll(a, b)
	wantDates(want, a, b)
	if s := b.mustSync(); s.Sent > 0 {
		t.Errorf("received dates caused %d changes", s.Sent)
	}

	// A new date yields to an edit and to a deletion.
	for _, name := range []string{"h", "i"} {
		check(t, os.Chtimes(a.path(name), longAgo, longAgo))
	}
	b.apply(files{"h": "edited", "i": gone})
	syncAll(a, b, a)
	wantFiles(files{"d/f": "in place", "d/e/new": "4", "h": "edited"}, a, b)
}

func TestDateThatWinsRaceYields(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	for n := 1; n < 3; n++ {
		_, a, b := pair(t, files{"d/f": "0", "d/g": "1", "h": "2", "i": "3"})
		a.apply(files{"d": gone, "h": gone, "i": "edited"})
		b.apply(files{"d/g": gone})
		check(t, os.Chtimes(b.path("h"), longAgo, longAgo))
		check(t, os.Chtimes(b.path("i"), longAgo, longAgo))
		a.syncWith(n, func() { b.mustSync() })
		syncAll(a, b, a, b)
		if got := a.files(); len(got) != 1 {
			t.Error(n, got)
		}
	}
}

func TestDateYieldsAfterRelayRestore(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"h": "2", "i": "3"})
	backup := w.backUp()
	a.apply(files{"h": gone, "i": "edited"})
	syncAll(a)
	w.restore(backup)
	b.backdate()
	syncAll(b, a, b)
	wantFiles(files{"i": "edited"}, a, b)
}

func TestUpgradeSendsNoDates(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, numbered("d", 10, "0"))
	want := a.backdate()
	syncAll(a, b)
	// As an earlier release leaves a computer that joined with equal copies.
	copied := time.Now().Add(-time.Hour)
	for i := range 10 {
		name := fmt.Sprint("d/", i)
		check(t, os.Chtimes(b.path(name), copied, copied))
		info, _ := os.Lstat(b.path(name))
		check(t, b.db.exec("UPDATE files SET stamp = ?, modified = NULL WHERE path = ?", int64(stampOf(info)), name))
	}
	b.disk = disk{probed: true} // Windows
	b.mustSync()
	syncAll(a)
	wantDates(want, a)
}
