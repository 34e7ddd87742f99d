package foldersync

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

func TestPathsCannotLeaveFolder(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	outside := filepath.Join(filepath.Dir(b.o.Dir), "escaped")
	want := map[string]string{"entry 4": "invalid"}
	a.push([]byte("garbage"))
	for _, name := range []string{"../escaped", "d/../../escaped", outside + "/", ".", "a\x00b", markerName, "d/.HEARTH-SYNC"} {
		a.push(entryOf(record{Path: name, Kind: kindFile, Vector: vector{1: 1}}))
		want[name] = checkPath(name).Error()
	}
	b.wantProblems(want)
	wantFiles(files{"f": "0"}, b)
	if _, err := os.Lstat(outside); err == nil {
		t.Error("a file was written outside the folder")
	}
	a.push([]byte(entryMagic + "\x03"))
	wantError(t, b.Run(t.Context()), ErrNewerFormat)
}

func TestSymlinksAreNotFollowed(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"in/f": "0", "out/f": "0", "target/f": "0", "link": "0"})
	outside := t.TempDir()
	for name, target := range map[string]string{"in": "target", "out": outside, "link": "target/f"} {
		b.apply(files{name: gone})
		check(t, os.Symlink(target, b.path(name)))
	}
	a.apply(files{"in/f": "1", "out/g": "1", "link": "1", "other": "1"})
	syncAll(a)
	before := a.files()
	b.wantProblems(map[string]string{"in": "links", "out": "links", "link": "links"})
	syncAll(a)
	wantFiles(before, a)
	wantFiles(files{"target/f": "0", "other": "1"}, b)
	if left, _ := os.ReadDir(outside); len(left) > 0 {
		t.Errorf("wrote %v through a link", left)
	}
}

func TestOversizedFilesAreLeftAlone(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"grows": "0", "shared": "0"})
	a.o.MaxFileSize = 4
	a.reopen()
	a.apply(files{"grows": "12345", "shared": "12345", "fits": "1234"})
	b.apply(files{"remote": "12345", "shared": gone})
	syncAll(b)
	a.wantProblems(map[string]string{"grows": "limit of 4 B", "shared": "limit", "remote": "limit"})
	b.wantProblems(map[string]string{"grows": "out of date"})
	wantFiles(files{"grows": "12345", "shared": "12345", "fits": "1234"}, a)
	wantFiles(files{"grows": "0", "remote": "12345", "fits": "1234"}, b)
	if size, err := Estimate(t.Context(), a.o.Dir, 4); err != nil || !reflect.DeepEqual(size, Size{Files: 1, Bytes: 4, Skipped: 2}) {
		t.Errorf("Estimate = %+v, %v", size, err)
	}
}

func TestUnicodeNames(t *testing.T) {
	t.Parallel()
	needLinux(t)
	const nfc, nfd = "\u00e9", "e\u0301"
	_, a, b := pair(t, files{nfd + "/" + nfd: "0"})
	b.apply(files{nfc + "/" + nfc: "1"})
	syncAll(b, a)
	wantFiles(files{nfd + "/" + nfd: "1"}, a)
	a.apply(files{"x" + nfc: "2", "x" + nfd: "3", "latin\xe9": "4"})
	a.wantProblems(map[string]string{"x" + nfc: "Unicode forms", "latin\xe9": "UTF-8"})
	syncAll(b)
	wantFiles(files{nfc + "/" + nfc: "1"}, b)
}

func TestSecondUnicodeFormChangesNothing(t *testing.T) {
	t.Parallel()
	needLinux(t)
	const nfc, nfd = "\u00e4", "a\u0308"
	for first, second := range map[string]string{nfd: nfc, nfc: nfd} {
		_, a, b := pair(t, files{first + "/one": "0", first + "/two": "0", first + ".txt": "0"})
		a.apply(files{second + "/two": "1", second + ".txt": "1"})
		before := a.files()
		problems := map[string]string{nfc: "Unicode forms", nfc + ".txt": "Unicode forms"}
		a.wantProblems(problems)
		syncAll(b)
		wantFiles(files{nfc + "/one": "0", nfc + "/two": "0", nfc + ".txt": "0"}, b)

		b.apply(files{nfc + "/two": gone, nfc + ".txt": "2"})
		syncAll(b)
		a.wantProblems(problems)
		wantFiles(before, a)

		check(t, os.Rename(a.path(second), a.path("new")))
		check(t, os.Rename(a.path(second+".txt"), a.path("new.txt")))
		syncAll(a, b)
		wantFiles(files{nfc + "/one": "0", nfc + ".txt": "2", "new/two": "1", "new.txt": "1"}, b)
	}
}

func TestNameThatChangesItsFormIsNotMissing(t *testing.T) {
	needLinux(t)
	const nfc, nfd = "\u00e4", "a\u0308"
	c := &machine{t: t, o: Options{Dir: t.TempDir()}}
	c.apply(files{nfd: "0"})
	tree, err := openTree(c.o.Dir, MaxFileSizeLimit, nil)
	check(t, err)
	defer tree.root.Close()

	_, err = tree.lookup(nfc)
	check(t, err)
	check(t, os.Rename(c.path(nfd), c.path(nfc)))
	if at, err := tree.lookup(nfc); !at.isFile() {
		t.Errorf("lookup = %+v, %v", at, err)
	}
}

func TestCaseCollision(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"name": "0", "dir/f": "0"})
	a.push(entryOf(record{Path: "NAME", Kind: kindFile, Vector: vector{1: 1}}, record{Path: "DIR/f", Kind: kindFile, Vector: vector{1: 1}}))
	if _, err := os.Stat(b.path("NAME")); err != nil { // a case-sensitive file system
		syncAll(b)
		wantFiles(files{"name": "0", "dir/f": "0", "NAME": "", "DIR/f": ""}, b)
		return
	}
	b.wantProblems(map[string]string{"NAME": "case", "DIR": "case"})
	wantFiles(files{"name": "0", "dir/f": "0"}, b)
}

func TestWindowsNames(t *testing.T) {
	for name, invalid := range map[string]bool{
		"a:b": true, `..\x`: true, "what?": true, "dot./f": true, "space ": true, "d/NUL": true, "com1.txt": true, "a\tb": true,
		"console": false, "d/.git/f": false, "com10": false, "a b.c": false, "falcon": false,
	} {
		if windowsInvalid().MatchString(name) != invalid {
			t.Errorf("%q: want invalid = %t", name, invalid)
		}
	}
}

func TestProgressLeavesOutFailedFiles(t *testing.T) {
	t.Parallel()
	a := newWorld(t).computer("a")
	a.o.MaxFileSize = 10
	a.reopen()
	a.apply(files{"small": "12345", "large": "more than ten bytes"})
	s := a.mustSync()
	if s.Earlier+s.Done != 1 || s.EarlierBytes+s.DoneBytes != 5 || len(s.Problems) != 1 || !s.Problems[0].TooLarge {
		t.Errorf("status = %+v", s)
	}
}
