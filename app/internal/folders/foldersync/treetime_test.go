package foldersync

import (
	"math"
	"os"
	"strings"
	"testing"
	"time"
)

// lateDate needs more than 32 bits of seconds. The tests with it matter on 32-bit ARM.
var lateDate = time.Date(2040, 3, 4, 5, 6, 7, 0, time.Local)

// writeLate writes a file that is dated lateDate.
func (c *machine) writeLate(name, content string) {
	c.t.Helper()
	c.apply(files{name: content})

	root, err := os.OpenRoot(c.o.Dir)
	check(c.t, err)
	defer root.Close()
	check(c.t, chtimes(root, name, lateDate, lateDate))
}

// The years 2300 and 1601 lie beyond the times that a version holds.
var (
	year2300 = time.Date(2300, 1, 1, 0, 0, 0, 0, time.UTC)
	year1601 = time.Date(1601, 1, 1, 0, 0, 0, 0, time.UTC)
)

func TestClampedNanos(t *testing.T) {
	t.Parallel()
	for date, want := range map[time.Time]int64{year2300: math.MaxInt64, year1601: math.MinInt64, time.Unix(-1, 1): -999_999_999} {
		if got := clampedNanos(date); got != want {
			t.Errorf("clampedNanos(%v) = %d, want %d", date, got, want)
		}
	}
}

// wantDate checks that a file has the time that this disk makes of a time in Unix nanoseconds.
func (c *machine) wantDate(name string, nanos int64) {
	c.t.Helper()
	root, err := os.OpenRoot(c.t.TempDir())
	check(c.t, err)
	defer root.Close()

	setModified(root, ".", nanos)
	want, err := root.Stat(".")
	check(c.t, err)
	got, err := os.Stat(c.path(name))
	check(c.t, err)

	if !got.ModTime().Equal(want.ModTime()) {
		c.t.Errorf("%s is dated %v, want %v", name, got.ModTime(), want.ModTime())
	}
}

func TestDistantDatesFromPhone(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	for name, date := range map[string]time.Time{"future": year2300, "past": year1601} {
		u, err := a.phone().Create(name, 0, nil)
		check(t, err)
		_, _, err = u.Commit(t.Context(), date)
		check(t, err)
	}

	syncAll(a, b)
	b.wantDate("future", math.MaxInt64)
	b.wantDate("past", math.MinInt64)
}

func TestLateDateOnPhone(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"d": emptyDir})
	p := a.phone()

	u, err := p.Create("d/f", -1, nil)
	check(t, err)
	defer u.Abort()
	uploaded, _, err := u.Commit(t.Context(), lateDate)
	check(t, err)

	found, err := p.Stat("d/f")
	check(t, err)
	list, err := p.List("d")
	check(t, err)
	file, opened, err := p.Open("d/f")
	check(t, err)
	check(t, file.Close())

	for method, info := range map[string]Info{"Commit": uploaded, "Stat": found, "List": list[0], "Open": opened} {
		if !info.Modified.Equal(lateDate) {
			t.Errorf("%s reports %v, want %v", method, info.Modified, lateDate)
		}
	}
	check(t, p.put("d/f", "1", func(etag string) bool { return etag == found.ETag }))
}

func TestLateDateOfConflictCopy(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"by sync": "0"})
	a.apply(files{"by sync": "a"})
	b.writeLate("by sync", "b")
	b.writeLate("by phone", "unsent")
	check(t, b.phone().put("by phone", "new", nil))
	syncAll(a, b, a)

	conflicts, err := Conflicts(a.o.Data, a.o.Dir, a.status.Conflicts)
	if err != nil || len(conflicts) != 2 {
		t.Fatalf("got %+v, %v; want two conflicts", conflicts, err)
	}
	for _, c := range conflicts {
		if !strings.Contains(c.Copy.Path, "2040-03-04 05.06") || !c.Copy.Time.Equal(lateDate) {
			t.Errorf("%q is dated %v, want %v in both", c.Copy.Path, c.Copy.Time, lateDate)
		}
	}
}

func TestLateDateCountsAsSent(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.writeLate("Videos/received", "1")
	syncAll(a, b)

	a.writeLate("Videos/copied", "2")
	b.writeLate("Videos/copied", "2")
	b.apply(files{localIgnoreName: "/Videos/", "Videos/new": "3"})
	syncAll(a)
	b.wantOnlyHere("Videos", "only on this computer: new.")
}
