package foldersync

import (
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
