package foldersync

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
)

const openForWriting = "open for writing"

// openToAppend opens a file as a program with a log does. finish appends text and closes the file.
func (c *machine) openToAppend(name string) (finish func(text string)) {
	file, err := os.OpenFile(c.path(name), os.O_WRONLY|os.O_APPEND, 0)
	check(c.t, err)
	c.t.Cleanup(func() { file.Close() })

	return func(text string) {
		_, err := io.WriteString(file, text)
		check(c.t, err)
		check(c.t, file.Close())
	}
}

func TestOpenFileKeepsLaterWrites(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"edited": "1", "deleted": "2", "renamed": "3", "conflict": "4", "read": "5"})
	b.apply(files{"conflict": "b"})

	var writers []func(string)
	for _, name := range []string{"edited", "deleted", "renamed", "conflict"} {
		writers = append(writers, b.openToAppend(name))
	}
	reader, err := os.Open(b.path("read"))
	check(t, err)
	defer reader.Close()

	a.apply(files{"edited": "a", "deleted": gone, "renamed": gone, "moved": "3", "conflict": "a", "read": "new"})
	syncAll(a)
	b.wantProblems(map[string]string{"edited": openForWriting, "deleted": openForWriting, "conflict": openForWriting})
	for _, p := range b.status.Problems {
		if !p.Skipped {
			t.Errorf("%s counts as a failure", p.Path)
		}
	}

	for _, finish := range writers {
		finish("+")
	}
	syncAll(b, a)
	wantFiles(files{"edited": "a", "edited(b)": "1+", "deleted": "2+", "moved": "3+", "conflict": "a", "conflict(b)": "b+", "read": "new"}, a, b)
}

func TestOpenFileMakesNoWayForDirectory(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	b.apply(files{"d": "b"})
	finish := b.openToAppend("d")
	a.apply(files{"d/f": "a"})
	syncAll(a)

	b.wantProblems(map[string]string{"d": openForWriting})
	wantFiles(files{"d": "b"}, b)

	finish("+")
	syncAll(b, a)
	wantFiles(files{"d/f": "a", "d(b)": "b+"}, a, b)
}

func TestOpenDatabaseKeepsItsName(t *testing.T) {
	t.Parallel()
	const database = "SQLite format 3\x00"
	_, a, b := pair(t, files{"d/old.db": database})
	finish := b.openToAppend("d/old.db")

	wantError(t, b.phone().move("d/old.db", "d/phone.db"), errWriting)
	wantError(t, b.phone().move("d", "e"), errWriting)

	check(t, os.Rename(a.path("d/old.db"), a.path("d/new.db")))
	syncAll(a)
	b.wantProblems(map[string]string{"d/old.db": openForWriting})
	wantFiles(files{"d/old.db": database, "d/new.db": database}, b)

	finish("")
	syncAll(b, a)
	wantFiles(files{"d/new.db": database}, a, b)
}

func TestOpenDatabaseStaysConflictCopy(t *testing.T) {
	t.Parallel()
	const database = "SQLite format 3\x00"
	_, a, b := pair(t, files{"f": "0"})
	a.apply(files{"f": "a"})
	b.apply(files{"f": database})
	syncAll(a, b)

	name := b.status.Conflicts[0]
	b.openToAppend(name)
	wantError(t, ResolveConflict(t.Context(), b.o, name, true), errWriting)
	wantFiles(files{"f": "a", "f(b)": database}, b)
}

func TestOpenFileOnFUSE(t *testing.T) {
	dir, _ := mounttest.ExFAT(t)
	_, a, b := pair(t, files{"open": "1", "closed": "2"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)

	finish := b.openToAppend("open")
	a.apply(files{"open": "a", "closed": "a"})
	syncAll(a)
	b.wantProblems(map[string]string{"open": openForWriting})

	finish("")
	syncAll(b)
	wantFiles(files{"open": "a", "closed": "a"}, b)
}

func TestFileSystemTypes(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name            string
		magic           uint32
		network, inodes bool
	}{
		{name: "ntfs", magic: 0x5346544e, inodes: true},
		{name: "ntfs3", magic: 0x7366746e, inodes: true},
		{name: "unknown", magic: 0x12345678},
		{name: "nfs", magic: 0x6969, network: true},
		{name: "cifs", magic: 0xff534d42, network: true},
		{name: "smb3", magic: 0xfe534d42, network: true},
	} {
		if got := isNetworkType(test.magic); got != test.network {
			t.Errorf("isNetworkType(%s) = %t", test.name, got)
		}
		if got := hasStableInodes(test.magic); got != test.inodes {
			t.Errorf("hasStableInodes(%s) = %t", test.name, got)
		}
	}
}

func TestOpenFileIsNotDownloaded(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	finish := b.openToAppend("f")
	want := files{"f": randomText(200_000)}
	a.apply(want)
	syncAll(a)

	b.wantProblems(map[string]string{"f": openForWriting})
	wantTraffic(t, "while the file is open", &b.downloaded, 50_000)

	finish("")
	syncAll(b)
	wantFiles(want, b)
}

func TestWaitingOpenFileIsNotReadAgain(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"edited": "1", "conflict": "2"})
	b.write(files{"edited": "1", "conflict": "b"})
	syncAll(b, a)
	b.write(files{"conflict": "bb"})
	writers := []func(string){b.openToAppend("edited"), b.openToAppend("conflict")}
	a.apply(files{"edited": "a", "conflict": "a"})
	syncAll(a)
	b.wantProblems(map[string]string{"edited": openForWriting, "conflict": openForWriting})

	// A merge that reads a file sets a new time for its retry.
	past := time.Now().Add(-time.Second)
	for name, p := range b.queue.postponed {
		p.until = past
		b.queue.postponed[name] = p
	}

	b.pass("edited", "conflict")
	for _, name := range []string{"edited", "conflict"} {
		if !b.queue.postponed[name].until.Equal(past) {
			t.Errorf("%s was read again", name)
		}
		wantError(t, b.queue.problems[name], errWriting)
	}

	for _, finish := range writers {
		finish("")
	}
	b.pass("edited", "conflict")
	wantFiles(files{"edited": "a", "conflict": "a", "conflict(b)": "bb"}, b)
}

func TestFileOpenedDuringSyncKeepsLaterWrites(t *testing.T) {
	t.Parallel()
	for n := 1; ; n++ {
		_, a, b := pair(t, files{"f": "0"})
		a.apply(files{"f": "a"})
		syncAll(a)

		var finish func(string)
		if !b.syncWith(n, func() { finish = b.openToAppend("f") }) {
			break
		}
		finish("+")
		syncAll(b, a)

		if !maps.Equal(a.files(), files{"f": "a+"}) { // opened after the rename
			wantFiles(files{"f": "a", "f(b)": "0+"}, a, b)
		}
	}
}

func TestFileOpenedAfterLastCheckKeepsLaterWrites(t *testing.T) {
	t.Parallel()
	for arriving, want := range map[string]files{"a": {"f": "a", "f(b)": "0+"}, gone: {"f": "0+"}} {
		_, a, b := pair(t, files{"f": "0"})
		a.apply(files{"f": arriving})
		syncAll(a)

		var finish func(string)
		b.saveAfterCheck("f", func(c *machine, name string) { finish = c.openToAppend(name) })
		b.mustSync()

		finish("+")
		syncAll(b, a)
		wantFiles(want, a, b)
	}
}

func TestRenameJustBeforeExchangeIsKept(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.disk.renameAs = func(root *os.Root, from, to string, mode renameMode) error {
		if mode != renameExchange {
			return renameAs(root, from, to, mode)
		}

		saves["rename"](r.machine, "f")
		err := renameAs(root, from, to, mode)
		if err != nil {
			t.Errorf("the exchange has failed: %v", err)
		}
		return err
	}

	check(t, r.disk.replace(temp, r.checked))
	wantFiles(files{"f": "new", "f(b)": "2"}, r.machine)
}

func TestSaveAfterLastCheckOnExFAT(t *testing.T) {
	dir, _ := mounttest.ExFAT(t)
	for i, test := range []struct{ arriving, want files }{
		{arriving: files{"edited": "a"}, want: files{"edited": "a", "edited(b)": "22", "deleted": "1"}},
		{arriving: files{"deleted": gone}, want: files{"edited": "1", "deleted": "22"}},
		{arriving: files{"new": "a"}, want: files{"edited": "1", "deleted": "1", "new": "a", "new(b)": "22"}},
	} {
		_, a, b := pair(t, files{"edited": "1", "deleted": "1"})
		b.o.Dir = filepath.Join(dir, strconv.Itoa(i))
		check(t, os.Mkdir(b.o.Dir, 0o755))
		b.reopen()
		syncAll(b)

		a.apply(test.arriving)
		syncAll(a)
		for name := range test.arriving {
			b.saveAfterCheck(name, func(c *machine, name string) { c.apply(files{name: "22"}) })
		}
		syncAll(b, a)
		wantFiles(test.want, a, b)
	}
}

func TestOpenFileDelaysDeletionOfParents(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/e/log": "1", "d/other": "2"})
	finish := b.openToAppend("d/e/log")
	a.apply(files{"d": gone})
	syncAll(a)

	b.wantProblems(map[string]string{"d/e/log": openForWriting})
	check(t, b.sync(t.Context(), nil, func(string) {})) // a pass that scans nothing
	syncAll(a)
	wantFiles(files{}, a)
	wantFiles(files{"d/e/log": "1"}, b)

	finish("")
	syncAll(b, a)
	wantFiles(files{}, a, b)
}

func TestOpenFileIsNotRestored(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"f": "1"})
	a.apply(files{"f": "2"})
	syncAll(a)

	finish := a.openToAppend("f")
	_, err := Restore(t.Context(), a.o, "f", 1)
	wantError(t, err, errWriting)
	finish("+")
	wantFiles(files{"f": "2+"}, a)
}

func TestOpenFileIsNotEvicted(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/log": "1", "d/other": "2"})
	finish := a.openToAppend("d/log")

	freed, err := a.LeaveOff(t.Context(), []string{"d"}, nil)
	check(t, err)
	if freed.Files != 1 || len(freed.Kept) != 1 || freed.Kept[0] != (Problem{Path: "d/log", Message: errWriting.Error()}) {
		t.Fatalf("got %+v, want only the open file kept", freed)
	}

	finish("+")
	_, err = a.LeaveOff(t.Context(), []string{"d"}, nil)
	check(t, err)
	syncAll(b)
	wantFiles(files{"d/log": "1+", "d/other": "2"}, b)
}

func TestOpenFileIsUnavailableToPhones(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"d/log": "1", "d/1": "2", "d/2": "3", "other": "4"})
	finish := a.openToAppend("d/log")

	p := a.phone()
	wantError(t, p.put("d/log", "phone", nil), ErrUnavailable)
	wantError(t, p.move("other", "d/log"), ErrUnavailable)
	wantError(t, p.remove("d/log"), ErrUnavailable)
	wantError(t, p.remove("d"), ErrUnavailable)
	check(t, p.move("d/log", "d/moved"))

	finish("+")
	wantFiles(files{"d/moved": "1+", "d/1": "2", "d/2": "3", "other": "4"}, a)
}

func TestDirectoryWithOpenDatabaseKeepsItsName(t *testing.T) {
	t.Parallel()
	const database = "SQLite format 3\x00"
	w, a, _ := pair(t, files{"notes": "file"})
	c := w.computer("c")
	c.apply(files{"notes/d/notes.db": database})
	finish := c.openToAppend("notes/d/notes.db")

	c.wantProblems(map[string]string{"notes": openForWriting})
	wantFiles(files{"notes/d/notes.db": database}, c)

	finish("")
	syncAll(c, a)
	wantFiles(files{"notes": "file", "notes(c)/d/notes.db": database}, a, c)
}
