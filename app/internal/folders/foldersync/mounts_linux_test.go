package foldersync

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/app/internal/apptest"
	"hearth/internal/data/appstate"
	"hearth/internal/testutil/needtest"
)

var unmountedPhotos = map[string]string{"d/photos": "no longer mounted"}

// bindMount is a directory outside the folder of a computer, which can be mounted on d/photos.
type bindMount struct {
	t              *testing.T
	source, target string
}

func (m bindMount) mount() {
	if err := unix.Mount(m.source, m.target, "", unix.MS_BIND, ""); err != nil {
		needtest.Missing(m.t, "needs a bind mount: %v", err)
	}
}

func (m bindMount) unmount() { check(m.t, unix.Unmount(m.target, unix.MNT_DETACH)) }

// mountedPair returns two computers that have synced mountedFiles(). On a, they are in a bind mount.
func mountedPair(t *testing.T) (a, b *machine, m bindMount) {
	needtest.Root(t)
	_, a, b = pair(t, files{"d/photos": emptyDir})

	m = bindMount{t: t, source: t.TempDir(), target: a.path("d/photos")}
	m.mount()
	t.Cleanup(func() { unix.Unmount(m.target, unix.MNT_DETACH) })

	a.apply(mountedFiles())
	past := time.Now().Add(-time.Hour) // so that the stamps are reliable
	for name := range mountedFiles() {
		check(t, os.Chtimes(a.path(name), past, past))
	}
	syncAll(a, b)
	return a, b, m
}

func mountedFiles() files { return files{"d/photos/1": "1", "d/photos/2": "2", "d/photos/trip/3": "3"} }

func TestUnmountDeletesNothing(t *testing.T) {
	a, b, m := mountedPair(t)
	m.unmount()
	a.wantProblems(unmountedPhotos)
	if !a.status.Problems[0].Skipped {
		t.Error("the directory counts as a failure")
	}
	syncAll(b)
	wantFiles(mountedFiles(), b)

	b.apply(files{"d/photos/1": "b", "d/photos/2": gone, "d/photos/new": "b", "other": "b"})
	syncAll(b)
	a.reopen()
	a.wantProblems(unmountedPhotos)
	wantFiles(files{"d/photos": emptyDir, "other": "b"}, a)

	check(t, os.Remove(filepath.Join(m.source, "trip", "3")))
	m.mount()
	syncAll(a, b)
	wantFiles(files{"d/photos/1": "b", "d/photos/new": "b", "d/photos/trip": emptyDir, "other": "b"}, a, b)
}

func TestRenamingTheParentOfAnUnmountedDirectory(t *testing.T) {
	a, b, m := mountedPair(t)
	m.unmount()
	a.wantProblems(unmountedPhotos)
	check(t, os.Rename(a.path("d"), a.path("e")))
	syncAll(a, b)

	want := mountedFiles()
	want["e/photos"] = emptyDir
	wantFiles(want, a, b)
}

func TestUnmountDuringSyncDeletesNothing(t *testing.T) {
	for n := 1; ; n++ {
		a, b, m := mountedPair(t)
		b.apply(files{"d/photos/1": "b", "d/photos/new": "b"})
		syncAll(b)
		want := b.files()

		if !a.syncWith(n, m.unmount) {
			break
		}
		a.wantProblems(unmountedPhotos)
		wantFiles(files{"d/photos": emptyDir}, a)

		m.mount()
		syncAll(a, b)
		wantFiles(want, a, b)
	}
}

func TestUnmountAfterLookupIsNoDeletion(t *testing.T) {
	a, _, m := mountedPair(t)
	tree, err := openSynced(a.o.Data, a.o.Dir, a.db)
	check(t, err)
	defer tree.root.Close()

	_, err = tree.lookup("d/photos/1")
	check(t, err)
	m.unmount()
	_, err = tree.lookup("d/photos/2")
	wantError(t, err, errUnmounted)
}

func TestUnmountDuringRun(t *testing.T) {
	a, b, m := mountedPair(t)
	a.run()(Idle)
	m.unmount()

	// The watch follows the source, so this change makes the sync look into the mount point.
	check(t, os.WriteFile(filepath.Join(m.source, "1"), []byte("edited"), 0o644))
	a.apply(files{"other": "a"})
	apptest.Eventually(t, "a later change arrives", func() bool {
		b.mustSync()
		return b.files()["other"] == "a"
	})

	want := mountedFiles()
	want["other"] = "a"
	wantFiles(want, b)
}

func TestMountFoundWithoutScanIsRemembered(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"d/photos": emptyDir})
	m := bindMount{t: t, source: t.TempDir(), target: a.path("d/photos")}
	m.mount()

	b.apply(mountedFiles())
	syncAll(b)
	check(t, a.sync(t.Context(), nil, func(string) {}))
	wantFiles(mountedFiles(), a)

	m.unmount()
	a.wantProblems(unmountedPhotos)
}

func TestUnmountedDirectoryIsUnavailable(t *testing.T) {
	a, _, m := mountedPair(t)
	m.unmount()

	p := a.phone()
	p.wantList("d", nil, "photos")
	p.wantList("d/photos", ErrUnavailable)
	wantError(t, p.stat("d/photos/1"), ErrUnavailable)
	wantError(t, p.put("d/photos/new", "phone", nil), ErrUnavailable)
	wantError(t, p.remove("d"), ErrUnavailable)
	wantError(t, p.move("d", "e"), ErrUnavailable)

	_, err := Restore(t.Context(), a.o, "d/photos/1", 1)
	wantError(t, err, errUnmounted)
	wantFiles(files{"d/photos": emptyDir}, a)

	m.mount()
	p.wantList("d/photos", nil, "1", "2", "trip")
}

func TestUnmountedDirectoryDelaysDeletionOfParents(t *testing.T) {
	a, b, m := mountedPair(t)
	m.unmount()
	b.apply(files{"d": gone})
	syncAll(b)

	a.wantProblems(unmountedPhotos)
	check(t, a.sync(t.Context(), nil, func(string) {})) // a pass that scans nothing
	syncAll(b)
	wantFiles(files{}, b)
	wantFiles(files{"d/photos": emptyDir}, a)
}

func TestRemovedMountPointIsDeleted(t *testing.T) {
	a, b, m := mountedPair(t)
	m.unmount()
	a.wantProblems(unmountedPhotos)

	a.apply(files{"d/photos": gone})
	syncAll(a, b)
	wantFiles(files{"d": emptyDir}, a, b)

	a.apply(files{"d/photos/new": "a"})
	syncAll(a, b)
	wantFiles(files{"d/photos/new": "a"}, a, b)
}

func TestRefilledMountPointSyncsAndMountReturns(t *testing.T) {
	a, b, m := mountedPair(t)
	m.unmount()
	a.apply(files{"d/photos/unknown": "a"})
	a.wantProblems(unmountedPhotos)

	// The directory gets only some of its files, and one differs.
	a.apply(files{"d/photos/1": "1", "d/photos/2": "other"})
	syncAll(a, b)
	want := files{"d/photos/1": "1", "d/photos/2": "2", "d/photos/2(a)": "other", "d/photos/trip/3": "3", "d/photos/unknown": "a"}
	wantFiles(want, a, b)

	want["d/photos/1"] = "newer"
	a.apply(files{"d/photos/1": "newer"})
	syncAll(a, b)

	// The mount lacks two files, and has an outdated one.
	m.mount()
	syncAll(a, b)
	for _, c := range []*machine{a, b} {
		got := c.files()
		if len(got) < len(want) || got["d/photos/1"] != "newer" || got["d/photos/unknown"] != "a" {
			t.Errorf("%s has %v, want at least %v", c.o.Computer(), got, want)
		}
	}
}

func TestMountOfEarlierReleaseKeepsLocalChanges(t *testing.T) {
	a, b, m := mountedPair(t)
	saved := appstate.ReadOptional[savedMarker](a.stateDir, markerCopy, nil)
	saved.Mounts = nil
	check(t, appstate.WriteJSON(a.stateDir, markerCopy, saved))

	a.apply(files{"d/photos/1": "edited", "d/photos/2": gone})
	a.reopen()
	syncAll(a, b)
	wantFiles(files{"d/photos/1": "edited", "d/photos/trip/3": "3"}, a, b)

	m.unmount()
	a.wantProblems(unmountedPhotos)
}

func TestMountIsSavedOnce(t *testing.T) {
	a, _, m := mountedPair(t)
	check(t, a.marker.save(a.stateDir)) // as a move does
	name := filepath.Join(a.stateDir, markerCopy)
	before, err := os.Stat(name)
	check(t, err)

	syncAll(a)
	m.unmount()
	a.wantProblems(unmountedPhotos)

	after, err := os.Stat(name)
	check(t, err)
	if stampOf(before) != stampOf(after) {
		t.Error("an idle folder has written its state")
	}
}

func TestDirectoryMountedOntoItselfIsOrdinary(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"d/edited": "0", "d/deleted": "0"})
	m := bindMount{t: t, source: a.path("d"), target: a.path("d")}
	m.mount()
	t.Cleanup(func() { unix.Unmount(m.target, unix.MNT_DETACH) })

	a.apply(files{"d/edited": "in the sandbox"})
	syncAll(a, b)
	wantFiles(files{"d/edited": "in the sandbox", "d/deleted": "0"}, a, b)

	m.unmount()
	a.apply(files{"d/edited": "outside", "d/deleted": gone})
	syncAll(a, b)
	wantFiles(files{"d/edited": "outside"}, a, b)
}
