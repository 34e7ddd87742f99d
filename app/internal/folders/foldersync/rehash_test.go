package foldersync

import (
	"os"
	"runtime"
	"testing"
	"time"

	"hearth/internal/data/appstate"
)

// editUnnoticed changes a file and keeps its modification time. On a disk with change times,
// it updates the index as if there were none.
func (c *machine) editUnnoticed(name, content string) {
	before, err := os.Stat(c.path(name))
	check(c.t, err)
	c.apply(files{name: content})
	check(c.t, os.Chtimes(c.path(name), before.ModTime(), before.ModTime()))

	after, err := os.Stat(c.path(name))
	check(c.t, err)
	if changeTime(after) > after.ModTime().UnixNano() {
		check(c.t, c.db.exec("UPDATE files SET stamp = ? WHERE path = ?", stampOf(after), name))
	}
}

func TestRehashTakesTurnsWithinItsBudget(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"1": "0", "2/f": "0", "3": "0"})
	if a.disk.changeTimes == (runtime.GOOS == "windows") {
		t.Errorf("the disk is %+v", a.disk)
	}

	old := time.Now().Add(-time.Hour)
	for name := range a.files() {
		check(t, os.Chtimes(a.path(name), old, old))
	}
	syncAll(a, b)
	for name := range a.files() {
		a.editUnnoticed(name, "1")
	}
	a.apply(files{"2/large": "0"})
	syncAll(a, b)

	// pass starts a sync whose budget has the given credit.
	pass := func(credit time.Duration, after string) string {
		s := rehashState{After: after, Paid: time.Now().Add(-credit)}
		check(t, appstate.WriteJSON(a.stateDir, rehashFile, s))
		a.disk = disk{probed: true}
		syncAll(a, b)
		_, err := appstate.ReadRequired(a.stateDir, rehashFile, &s)
		check(t, err)
		return s.After
	}
	pass(-time.Minute, "")
	wantFiles(files{"1": "0", "2/f": "0", "2/large": "0", "3": "0"}, b)

	// The index lists a file that takes the whole budget.
	f, err := a.db.file("2/large")
	check(t, err)
	f.base.Chunks[0].Size = rehashBytes + minRehash
	check(t, a.db.saveBases([]fileState{f}))
	if after := pass(1000*time.Hour, "1"); after != "2/large" {
		t.Errorf("stopped after %q", after)
	}
	wantFiles(files{"1": "0", "2/f": "1", "2/large": "0", "3": "0"}, b)

	pass(-1000*time.Hour, "2/large") // the clock was wrong
	wantFiles(files{"1": "1", "2/f": "1", "2/large": "0", "3": "1"}, b)

	a.editUnnoticed("1", "2")
	wantSettled(a) // a running sync waits for the next hour
}

// wantSettled checks that no computer has anything more to send.
func wantSettled(computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		if s := c.mustSync(); s.Sent != 0 {
			c.t.Errorf("%s sent %d more versions", c.o.Computer(), s.Sent)
		}
	}
}
