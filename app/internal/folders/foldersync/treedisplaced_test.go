//go:build linux || darwin

package foldersync

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/relay/admin/computer"
)

// withDisk calls do with the tree of c's folder.
func (c *machine) withDisk(do func(*tree)) {
	c.t.Helper()
	check(c.t, withTree(c.o.Data, c.o.Dir, func(_ *index, disk *tree) error {
		do(disk)
		return nil
	}))
}

// displace displaces files as if they were another account's. It needs no root.
func (c *machine) displace(names ...string) {
	c.t.Helper()
	c.withDisk(func(disk *tree) {
		for _, name := range names {
			l, err := disk.read(name)
			check(c.t, err)
			check(c.t, disk.displace(l, l.disk))
		}
	})
}

// displaced returns the displaced files by their former paths.
func (c *machine) displaced() map[string]displacedFile {
	found := make(map[string]displacedFile)
	c.withDisk(func(disk *tree) {
		list, _ := disk.listDisplaced()
		for _, d := range list {
			found[d.path] = d
		}
	})
	return found
}

func (c *machine) wantDisplaced(want ...string) {
	c.t.Helper()
	if got := slices.Sorted(maps.Keys(c.displaced())); !slices.Equal(got, want) {
		c.t.Fatalf("the displaced files are %q, want %q", got, want)
	}
	if _, err := os.Lstat(c.path(displacedDir)); len(want) == 0 && !errors.Is(err, fs.ErrNotExist) {
		c.t.Fatalf("the empty directory stays: %v", err)
	}
}

// ageDisplaced pretends that all files were displaced earlier.
func (c *machine) ageDisplaced(by time.Duration) {
	for _, d := range c.displaced() {
		older := d
		older.since -= int64(by)
		check(c.t, os.Rename(c.path(d.disk()), c.path(older.disk())))
	}
}

// writeDisplaced writes to a displaced file, as a program that has it open.
func (c *machine) writeDisplaced(name, content string) {
	c.apply(files{c.displaced()[name].disk(): content})
}

func TestDisplacedFileStaysForADay(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "1", "empty": "", "other": "2"})
	b.displace("d/f", "empty")
	b.ageDisplaced(displacedTime - time.Hour)
	b.reopen()
	syncAll(b, a)
	b.wantDisplaced("d/f", "empty")
	wantFiles(files{"d": emptyDir, "other": "2"}, a)

	b.phone().wantList(".", nil, "d", "other")
	if err := b.phone().read(b.displaced()["d/f"].disk()); err == nil {
		t.Error("a phone can read a displaced file")
	}

	b.ageDisplaced(2 * time.Hour)
	syncAll(b, a)
	wantFiles(files{"d": emptyDir, "other": "2"}, a, b)
}

func TestChangedDisplacedFileOutlastsTheDay(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	b.write(files{"longer": "1", "same size": "1", "same date": "1", "touched": "1"})
	syncAll(b)
	b.displace("longer", "same size", "same date", "touched")
	syncAll(b)

	b.writeDisplaced("longer", "22")
	b.writeDisplaced("same size", "2")
	b.writeDisplaced("touched", "1")
	b.editUnnoticed(b.displaced()["same date"].disk(), "2")
	b.ageDisplaced(2 * displacedTime)
	b.reopen()

	syncAll(b, a)
	wantFiles(files{"longer(b)": "22", "same size(b)": "2", "same date(b)": "2"}, a, b)
}

func TestSweepOfUnchangedFilesWritesNothing(t *testing.T) {
	t.Parallel()
	_, _, b := pair(t, files{"f": "1"})
	b.displace("f")
	check(t, os.Chtimes(b.path(b.displaced()["f"].disk()), time.Time{}, time.Now().Add(-time.Hour)))
	syncAll(b) // notes the date

	before := b.displaced()["f"]
	b.withDisk(func(disk *tree) {
		disk.sweep("b", func(displacedFile) bool { return false }, nil)
		if disk.hashed > 0 {
			t.Error("the file was read again")
		}
	})
	if after := b.displaced()["f"]; after.disk() != before.disk() || stampOf(after.info) != stampOf(before.info) {
		t.Errorf("the sweep has changed %s", before.disk())
	}
}

func TestRunningSyncSweepsAtEachRetry(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "1"})
	b.displace("f")
	syncAll(b)

	b.writeDisplaced("f", "22")
	b.temps.swept = time.Now().Add(-retryInterval)
	b.pass() // without a scan
	syncAll(a)
	wantFiles(files{"f(b)": "22"}, a, b)
}

func TestDisplacedFileOfMissingDirectory(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/e/f": "1", "d/g": "2", "replaced/f": "3"})
	b.displace("d/e/f", "d/g", "replaced/f")
	b.apply(files{"d": gone, "replaced": "file"})
	syncAll(b, a)

	a.apply(files{"d/new": "4"})
	b.writeDisplaced("d/e/f", "11")
	b.writeDisplaced("d/g", "22")
	b.writeDisplaced("replaced/f", "33")
	b.ageDisplaced(2 * displacedTime)
	syncAll(b, a, b)
	wantFiles(files{"d/new": "4", "d(b)/e/f(b)": "11", "d(b)/g(b)": "22", "replaced": "file", "replaced(b)/f(b)": "33"}, a, b)

	for _, c := range []*machine{a, b} {
		names, err := filepath.Glob(c.path("d*"))
		check(t, err)
		for _, name := range names {
			info, err := os.Stat(name)
			check(t, err)
			if isPrivate(info) != strings.Contains(name, conflictTag) {
				t.Errorf("%s has mode %v", name, info.Mode())
			}
		}
	}
}

func TestDisplacedDirectoryIsClosedAgain(t *testing.T) {
	t.Parallel()
	_, _, b := pair(t, files{"f": "1"})
	b.displace("f")
	check(t, os.Chmod(b.path(displacedDir), 0o775))

	syncAll(b)
	if info, err := os.Stat(b.path(displacedDir)); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the directory is not private: %v, %v", info, err)
	}
}

func TestDisplacedBytesAreBounded(t *testing.T) {
	t.Parallel()
	_, _, b := pair(t, files{"older": "1", "changed": "2"})
	check(t, os.Chtimes(b.path("older"), time.Time{}, time.Now().Add(-2*time.Hour)))
	b.displace("older", "changed")
	b.writeDisplaced("changed", "22")
	check(t, os.Chtimes(b.path(b.displaced()["changed"].disk()), time.Time{}, time.Now().Add(-2*time.Hour)))

	// A sweep trusts the date of a file that stays, so it does not read this one.
	date := time.Now().Add(-time.Hour).Truncate(time.Second)
	large := displacedFile{path: "large", since: time.Now().UnixNano(), size: maxDisplaced, modified: date.UnixNano()}
	b.apply(files{large.disk(): ""})
	check(t, os.Truncate(b.path(large.disk()), large.size))
	check(t, os.Chtimes(b.path(large.disk()), time.Time{}, date))

	syncAll(b)
	b.wantDisplaced("large")
	b.apply(files{displacedDir: gone})
	wantFiles(files{"changed(b)": "22"}, b)
}

func TestPurgedOrLeftOffFileIsNotKept(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"secret": "1", "d/f": "2", "d/g": "3", "other": "4"})
	b.displace("secret", "d/f", "other")
	syncAll(b, a)

	w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"secret"}})
	syncAll(b)
	b.wantDisplaced("d/f", "other")

	b.leaveOff(nil, "d")
	b.wantDisplaced("other")
}

func TestForgetLeavesNoDisplacedFile(t *testing.T) {
	t.Parallel()
	_, _, b := pair(t, files{"changed": "1", "unchanged": "2"})
	b.displace("changed", "unchanged")
	b.writeDisplaced("changed", "22")

	b.close()
	check(t, Forget(b.o.Data, b.o.Dir))
	wantCopies(files{"changed(kept)": "22"}, b)
}

// Releases up to 0.13 neither sync nor serve a name with tempPrefix, but move one with partPrefix.
func TestDisplacedNames(t *testing.T) {
	t.Parallel()
	if !strings.HasPrefix(displacedDir, ".hearth-sync-tmp-") || strings.HasPrefix(displacedDir, partPrefix) {
		t.Errorf("earlier releases do not leave %s alone", displacedDir)
	}

	want := displacedFile{path: "d/a b", since: 1, size: 2, modified: -3, content: hash{4}}
	if got, ok := parseDisplaced(want.disk()); !ok || got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for _, name := range []string{"d/.DS_Store", "d/1_2_3_04", path.Base(want.disk())} {
		if _, ok := parseDisplaced(path.Join(displacedDir, name)); ok {
			t.Errorf("%s counts as a displaced file", name)
		}
	}
}
