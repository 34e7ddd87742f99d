package foldersync

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/folderwatch"
	"hearth/internal/base/wake"
	"hearth/internal/testutil/needtest"
)

// copyDated copies a file or makes a directory, and keeps the date of a file.
func copyDated(t *testing.T, from, to string) {
	t.Helper()
	info, err := os.Stat(from)
	check(t, err)
	if old, err := os.Lstat(to); err == nil && (!old.IsDir() || !info.IsDir()) {
		check(t, removeAll(to))
	}
	if info.IsDir() {
		check(t, os.MkdirAll(to, 0o755))
		return
	}

	data, err := os.ReadFile(from)
	check(t, err)
	check(t, os.WriteFile(to, data, info.Mode()))
	check(t, os.Chtimes(to, time.Time{}, info.ModTime()))
}

// copyInto copies a directory's contents into another directory, as rsync -a does.
func copyInto(t *testing.T, from, to string) {
	t.Helper()
	check(t, fs.WalkDir(os.DirFS(from), ".", func(name string, _ fs.DirEntry, err error) error {
		copyDated(t, filepath.Join(from, name), filepath.Join(to, name))
		return err
	}))
}

// backUp returns a copy of the folder that has the dates of its files.
func (c *machine) backUp() string {
	c.t.Helper()
	needIdentity(c)
	backup := c.t.TempDir()
	copyInto(c.t, c.o.Dir, backup)
	return backup
}

// restoreInPlace makes the folder's own directory equal to a backup, as rsync -a --delete does.
func (c *machine) restoreInPlace(backup string) {
	c.t.Helper()
	entries, err := os.ReadDir(c.o.Dir)
	check(c.t, err)
	for _, e := range entries {
		check(c.t, removeAll(c.path(e.Name())))
	}
	copyInto(c.t, backup, c.o.Dir)
}

func TestRestoreInPlaceRevertsNothing(t *testing.T) {
	needtest.Disk(t)
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"sent": "0", "received": "0", "same": "0"})
		backup := a.backUp()
		a.apply(files{"sent": "1", "new": "1"})
		b.apply(files{"received": "1"})
		syncAll(b, a, b)

		var notices []string
		a.options.OnCopy = func(notice string) { notices = append(notices, notice) }
		want := files{"sent": "1", "received": "1", "same": "0", "new": "1", "sent(a)": "0", "received(a)": "0"}
		for range 2 { // the user tries again
			notices = nil
			a.restoreInPlace(backup)
			syncAll(a, b)
			wantFiles(want, a, b)
			if len(notices) != 2 || notices[0] != waitNotice || !strings.Contains(notices[1], "hearth history --undo") {
				t.Errorf("the notices are %q", notices)
			}
		}
	})
}

func TestEachKindOfChangeDatesTheMarker(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	for _, change := range []struct{ a, b files }{
		{a: files{"f": "sent"}},
		{b: files{"f": "received"}},
		{b: files{"f": gone}},
		{a: files{"f": "equal"}, b: files{"f": "equal"}},
	} {
		needIdentity(a)
		before := a.fingerprint.dated
		time.Sleep(20 * time.Millisecond) // the clock of Windows is coarse
		a.apply(change.a)
		b.apply(change.b)
		syncAll(b, a, b)
		if after := readRemembered(a.stateDir).fingerprint.dated; after <= before || after > time.Now().UnixNano() {
			t.Errorf("%v: the date went from %d to %d", change, before, after)
		}
	}
}

// rsync skips a marker whose date differs from the backup's by a fraction of a second.
func TestMarkerGetsASecondOfItsOwn(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	needLinux(t)
	for name, finish := range map[string]func(*machine){
		"running": func(c *machine) { c.run() },
		"closed":  func(c *machine) { c.options.closeAtOnce = false; c.close() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, a, _ := pair(t, files{"f": "0"})
			needIdentity(a)
			second := func() int64 {
				info, err := os.Stat(a.path(markerName))
				check(t, err)
				if info.ModTime().After(time.Now()) {
					t.Errorf("the marker's date %v is in the future", info.ModTime())
				}
				return info.ModTime().Unix()
			}

			var backup int64
			for content := "1"; backup != second(); content += "1" {
				backup = second()
				a.reopen()
				a.apply(files{"f": content})
				syncAll(a)
			}

			finish(a)
			apptest.Eventually(t, "the marker is newer by a whole second", func() bool { return second() > backup })
		})
	}
}

func TestEditOnAStickKeepsItsName(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	_, a, b := pair(t, files{"edited": "0", "both": "0", "unsynced": "0"})
	a.apply(files{"unsynced": "draft"})
	stick := &machine{t: t, o: Options{Dir: a.backUp()}}

	time.Sleep(time.Second) // the unit of a sync time
	a.apply(files{"both": "at home", "unsynced": "final"})
	syncAll(a, b)
	stick.apply(files{"edited": "away", "both": "away", "new": "away"})

	copyInto(t, stick.o.Dir, a.o.Dir)
	syncAll(a, b)
	wantFiles(files{
		"edited": "away", "new": "away", "both": "at home", "both(a)": "away", "unsynced": "final", "unsynced(a)": "draft",
	}, a, b)
}

// The old content is in no log, and has a later date than the version that has replaced it.
func TestRestoreInPlaceAfterAWipedRelay(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	w, a, b := pair(t, files{"f": "0"})
	backup := a.backUp()
	a.apply(files{"f": "1"})
	check(t, os.Chtimes(a.path("f"), time.Time{}, time.Now().Add(-time.Hour)))
	syncAll(a, b)
	w.restore(t.TempDir())
	syncAll(a, b)

	a.restoreInPlace(backup)
	syncAll(a, b)
	wantFiles(files{"f": "1", "f(a)": "0"}, a, b)
}

func TestRestoreInPlaceKeepsANewLocalRule(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	_, a, b := pair(t, files{localIgnoreName: "*.log\n"})
	backup := a.backUp()
	time.Sleep(20 * time.Millisecond) // the clock of Windows is coarse
	a.apply(files{localIgnoreName: "*.log\nsecret\n", "secret": "private"})
	syncAll(a, b)

	copyInto(t, backup, a.o.Dir)
	syncAll(a)
	b.wantPrivate()
}

func TestNewerMarkerIsNoRestore(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"deleted": "0"})
	check(t, os.Chtimes(a.path(markerName), time.Time{}, time.Now().Add(time.Hour)))
	a.apply(files{"deleted": gone})
	syncAll(a, b)
	a.reopen()
	syncAll(a, b)
	wantFiles(files{}, a, b)
}

func TestRestoreDuringARoundSendsNothingOld(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	for point := 1; ; point++ {
		_, a, b := pair(t, files{"f": "0"})
		backup := a.backUp()
		a.apply(files{"f": "1", "new": "1"})
		syncAll(a, b)

		b.apply(files{"other": "1"})
		syncAll(b)
		if !a.syncWith(point, func() { a.restoreInPlace(backup) }) {
			return
		}
		syncAll(a, b)
		wantFiles(files{"f": "1", "f(a)": "0", "new": "1", "other": "1"}, a, b)
	}
}

func TestRestoreFromBeforeAMoveToANewPassphrase(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	a := newWorld(t).computer("a")
	a.apply(files{"f": "0"})
	syncAll(a)
	backup := a.backUp()

	check(t, a.Move(t.Context(), "moved", "another passphrase"))
	a.o.Stream, a.o.Key = a.Stream(), a.Key()
	a.apply(files{"f": "1"})
	syncAll(a)

	a.close()
	a.restoreInPlace(backup)
	a.reopen()
	syncAll(a)
	wantFiles(files{"f": "1", "f(a)": "0"}, a)
}

func TestRoundedDatesAreNoRestore(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	_, a, b := pair(t, files{"deleted": "0"})
	a.o.dateUnit = 0
	a.reopen()
	redate := func(earlier time.Duration) {
		date := time.Unix(0, a.fingerprint.dated).Truncate(time.Second).Add(-earlier)
		check(t, os.Chtimes(a.path(markerName), time.Time{}, date))
	}

	a.apply(files{"deleted": gone})
	redate(0)
	syncAll(a, b)
	wantFiles(files{}, a, b)

	needIdentity(a)
	redate(time.Millisecond)
	wantError(t, a.checkDirectory(), errReplaced)
}

func TestWaitForASlowRestore(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, file    string
		age           time.Duration // of the file's date
		growth        int64
		writing, want time.Duration
	}{
		{name: "finished", file: "f", growth: 1},
		{name: "synced file", file: "f", growth: 1, writing: time.Minute, want: time.Minute},
		{name: "endless", file: "f", growth: 1, writing: 2 * maxRestoreWait, want: maxRestoreWait},
		{name: "restored scratch file", file: ".DS_Store", age: 24 * time.Hour, growth: 1, writing: time.Minute, want: time.Minute},
		{name: "large ignored file", file: "image.log", growth: restoreStep, writing: time.Minute, want: time.Minute},
		{name: "ignored log", file: "app.log", growth: 1, writing: time.Minute},
	} {
		f := &Folder{options: Options{Dir: t.TempDir()}.withDefaults(), queue: newQueue(), transfers: newTransferPool("")}
		check(t, os.WriteFile(filepath.Join(f.options.Dir, ignoreName), []byte("*.log\n"), 0o600))
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), test.writing)
			defer cancel()
			go func() {
				name := filepath.Join(f.options.Dir, test.file)
				for size := test.growth; ctx.Err() == nil; size += test.growth {
					os.WriteFile(name, nil, 0o600)
					os.Truncate(name, size)
					os.Chtimes(name, time.Time{}, time.Now().Add(-test.age))
					wake.Sleep(ctx, quietTime-time.Second-time.Millisecond)
				}
			}()
			synctest.Wait()

			start := time.Now()
			check(t, f.awaitRestore(t.Context()))
			if waited := time.Since(start); waited < test.want || waited > test.want+2*quietTime {
				t.Errorf("%s: waited %v, want %v", test.name, waited, test.want)
			}
		})
	}
}

func TestOwnDateCausesNoScan(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	needLinux(t)
	_, a, _ := pair(t, files{"f": "0"})
	backup := a.backUp()
	w := folderwatch.New(a.o.Dir, pathToScan)
	defer w.Close()

	check(t, a.dateMarker())
	if dirty := a.expandMarker(<-w.Changes()); len(dirty) > 0 {
		t.Errorf("after the sync's own date, it scans %v", dirty)
	}

	copyDated(t, filepath.Join(backup, markerName), a.path(markerName))
	if dirty := a.expandMarker(<-w.Changes()); !dirty["."] {
		t.Errorf("after a restore, the sync scans %v", dirty)
	}
}

func TestRunningSyncNoticesRestore(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"f": "0"})
	backup := a.backUp()
	a.apply(files{"f": "1"})
	syncAll(a, b)

	// The rest of the restore follows the first notice.
	var notices atomic.Int32
	a.options.OnCopy = func(string) {
		if notices.Add(1) == 1 {
			copyDated(t, filepath.Join(backup, "f"), a.path("f"))
		}
	}
	a.run()(Idle)
	check(t, os.Rename(filepath.Join(backup, markerName), a.path(markerName)))

	apptest.Eventually(t, "the conflict copy arrives", func() bool {
		b.mustSync()
		return len(b.files()) == 2
	})
	wantFiles(files{"f": "1", "f(a)": "0"}, b)
}

func TestStateWithoutMarkerDate(t *testing.T) {
	state := t.TempDir()
	check(t, os.WriteFile(filepath.Join(state, pathsFile), []byte("7\x00/a\x00fingerprint 7 8 9\x00/b"), 0o600))
	r := readRemembered(state)
	if want := (fingerprint{changed: 7, inode: 8, born: 9}); r.fingerprint != want || len(r.former) != 1 {
		t.Errorf("got %+v", r)
	}
	if (fingerprint{changed: 7, inode: 8, born: 9, dated: -1}).isRestored(r.fingerprint, time.Nanosecond) {
		t.Error("the folder counts as restored")
	}
}
