package foldersync

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// wantOnlyHere syncs and checks that the one problem is a notice that needs the user.
func (c *machine) wantOnlyHere(name, message string) {
	c.t.Helper()
	c.wantNotices(map[string]string{name: message})
	if !c.status.Problems[0].OnlyHere {
		c.t.Errorf("%s does not need the user", name)
	}
}

func TestUnsentFilesInDirectoryLeftOff(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"Videos/same": "0", "Videos/d/edited": "0", "Videos/in place": "0", "Videos/replaced": "0", "Videos/deleted": "0"})
		info, err := os.Stat(b.path("Videos/in place"))
		check(t, err)
		b.apply(files{localIgnoreName: "/Videos/", "Videos/new": "1", "Videos/in place": "1", "Videos/.DS_Store": "1", "Videos/empty": emptyDir})
		check(t, os.Chtimes(b.path("Videos/in place"), time.Time{}, info.ModTime()))
		a.apply(files{"Videos/replaced": "22", "Videos/deleted": gone})
		syncAll(a)
		b.wantOnlyHere("Videos", "only on this computer: in place, new.")

		b.apply(files{"Videos/d/edited": "11"})
		b.reopen()
		b.wantOnlyHere("Videos", "only on this computer: d/edited, in place, new.")

		// The advice makes it safe to delete the directory.
		b.lift(localIgnoreName)
		syncAll(b)
		b.apply(files{localIgnoreName: "/Videos/"})
		syncAll(b)
		b.apply(files{"Videos": gone})
		syncAll(b, a)
		wantFiles(files{
			"Videos/same": "0", "Videos/d/edited": "11", "Videos/in place": "1", "Videos/replaced": "22", "Videos/new": "1", "Videos/empty": emptyDir,
		}, a)
	})
}

func TestRulesForAllContentsLeaveOff(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"Videos/d/old": "0"})
	a.apply(files{"Videos/new": "1", "Videos/e/new": "1", "Videos/list": "1"})
	for _, rule := range []string{"/Videos/*", "Videos/**"} {
		a.apply(files{localIgnoreName: rule + "\n!/Videos/list"})
		a.wantOnlyHere("Videos", ": e/new, new.")
	}

	a.apply(files{localIgnoreName: "*\n!*/\n!list"})
	syncAll(a)
}

func TestMoveIntoDirectoryLeftOff(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"Photos/p": "p", "Trips/1": "1", "Trips/2": "2", "Trips/3": "3", "Trips/4": "4"})
	b := w.computer("laptop")
	b.apply(files{localIgnoreName: "/Photos/"})
	syncAll(b)

	check(t, os.Rename(b.path("Trips"), b.path("Photos")))
	b.wantOnlyHere("Photos", "only on this computer: 1, 2, 3 and more.")

	b.lift(localIgnoreName)
	syncAll(b, a)
	wantFiles(files{"Photos/p": "p", "Photos/1": "1", "Photos/2": "2", "Photos/3": "3", "Photos/4": "4"}, a, b)
}

func TestIgnoredFilesThatRelayHasLost(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	t.Parallel()
	w, a, _ := pair(t, files{"Videos/old": "0"})
	backup := w.backUp()
	a.apply(files{"Videos/new": "1"})
	syncAll(a)
	a.apply(files{localIgnoreName: "/Videos/"})
	syncAll(a)

	w.restore(backup)
	a.wantOnlyHere("Videos", ": new.")

	blobs, _ := w.blobFiles()
	for _, name := range blobs {
		check(t, os.Remove(name))
	}
	w.verify()
	a.reopen()
	a.wantOnlyHere("Videos", ": new, old.")
}

func TestIgnoredDirectoriesStayQuiet(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	synced := make(files)
	changed := files{ignoreName: "node_modules\ncache", "node_modules/f": "1"}
	for i := range 2 * maxUnsentDirs {
		synced[fmt.Sprintf("%d/cache/f", i)] = "0"
		changed[fmt.Sprintf("%d/cache/g", i)] = "1"
	}
	_, a, _ := pair(t, synced)
	a.apply(changed)

	problems := a.mustSync().Problems
	if len(problems) != maxUnsentDirs+1 || !strings.Contains(problems[0].Message, "20 in all") {
		t.Errorf("problems = %+v", problems)
	}
	for _, p := range problems {
		if p.OnlyHere || !p.Skipped || p.Path == "node_modules" {
			t.Errorf("got %+v", p)
		}
	}
}

const library = "Photos Library.photoslibrary"

func TestLibrariesStayLocal(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"file.photoslibrary": "0"})
	for _, c := range []*machine{a, b} {
		c.apply(files{library + "/database/Photos.sqlite": c.o.Computer(), library + "/originals/" + c.o.Computer(): "1"})
		before := c.files()
		c.wantOnlyHere(library, "NOT protected")
		wantFiles(before, c)
	}

	for dir, want := range map[string]string{a.o.Dir: "NOT protected", a.path(library): "is a media library"} {
		if size, err := Estimate(t.Context(), dir, 0); err != nil || len(size.Warnings) != 1 || !strings.Contains(size.Warnings[0], want) {
			t.Errorf("Estimate = %+v, %v", size, err)
		}
	}

	a.apply(files{ignoreName: "*.photoslibrary/"})
	syncAll(a, b)
}

// The rules include the library at first, as earlier releases do.
func TestSyncedLibraryIsNotDeleted(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	const dir = "Pictures/" + library
	want := files{dir + "/originals/1": "1"}
	w, a, b := pair(t, files{ignoreName: "!*.photoslibrary", dir + "/originals/1": "1"})
	a.apply(files{ignoreName: gone})
	a.wantOnlyHere(dir, "NOT protected")
	b.wantOnlyHere(dir, "NOT protected")
	wantFiles(want, a, b)

	a.apply(files{"Pictures": gone})
	a.wantNotices(map[string]string{dir: "the relay has a copy"})
	b.wantOnlyHere(dir, "NOT protected")
	wantFiles(want, b)

	earlier := w.computer("earlier")
	earlier.wantNotices(map[string]string{dir: "the relay has a copy"})
	earlier.apply(files{localIgnoreName: "!*.photoslibrary"})
	syncAll(earlier)
	if earlier.files()[dir+"/originals/1"] != "1" {
		t.Fatal("the library was not downloaded")
	}

	earlier.apply(files{"Pictures": gone})
	syncAll(earlier)
	b.wantOnlyHere(dir, "NOT protected")
	wantFiles(want, b)
}

func TestUnsentFilesInDirectoryThatTheStreamLacks(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.write(files{localIgnoreName: addRules("/Private/", "d/Videos", "Gone"), "d/Videos/sub/film": "1", "Private/p": "2"})
	a.wantProblems(map[string]string{"d/Videos": "only on this computer: sub/film. The directory is left off"})

	listing, err := ListDirectories(a.o.Data, a.o.Dir)
	check(t, err)
	if want := []Directory{{Path: "d"}, {Path: "d/Videos", LeftOff: true, Unsent: true}}; !slices.Equal(listing.Directories, want) {
		t.Errorf("listed %+v", listing.Directories)
	}

	a.leaveOff(nil, "d/Videos")
	a.wantProblems(map[string]string{})
	syncAll(b)
	wantFiles(files{"d/Videos/sub/film": "1"}, b)
}
