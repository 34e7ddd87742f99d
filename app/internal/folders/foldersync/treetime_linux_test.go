package foldersync

import (
	"math"
	"os"
	"testing"
)

func TestDistantDateIsSentOnce(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.apply(files{"d/future": "1", "d/past": "2"})
	a.shell(`cd "$1"; touch -d 2300-01-01 d/future d; touch -d 1601-01-01 d/past`) // os.Chtimes overflows
	syncAll(a, b)
	b.wantDate("d/future", math.MaxInt64)
	b.wantDate("d/past", math.MinInt64)

	_, before, err := a.db.announced()
	check(t, err)
	for _, c := range []*machine{a, b} {
		for _, name := range []string{"d/future", "d/past"} {
			info, err := os.Stat(c.path(name))
			check(t, err)
			check(t, os.Chmod(c.path(name), info.Mode())) // a new stamp makes the scan compare the times
		}
		c.reopen()
	}
	syncAll(a, b, a)

	_, after, err := a.db.announced()
	check(t, err)
	if after != before {
		t.Errorf("the log has grown from %d to %d entries", before, after)
	}
}
