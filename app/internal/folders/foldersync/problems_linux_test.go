package foldersync

import (
	"os"
	"runtime"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
)

// dropCapabilities makes permissions apply to the test's goroutine, even under root.
func dropCapabilities(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test
	var none [2]unix.CapUserData
	check(t, unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]))
}

func TestUnreadableIsNotDeleted(t *testing.T) {
	want := files{"closed/d/f": "0", "unsearchable/f": "0", "f": "0"}
	_, a, b := pair(t, want)
	dropCapabilities(t)
	for name, mode := range map[string]os.FileMode{"closed": 0, "unsearchable": 0o400, "f": 0} {
		check(t, os.Chmod(a.path(name), mode))
		defer os.Chmod(a.path(name), 0o700)
	}
	check(t, unix.Mkfifo(a.path("pipe"), 0o600))
	want["new"] = "1"
	a.apply(files{"new": "1"})
	a.wantProblems(map[string]string{"closed": "denied", "unsearchable/f": "denied", "f": "denied", "pipe": "regular"})
	syncAll(b)
	wantFiles(want, b)
}

func TestProtectedThumbnailsDelayDeletion(t *testing.T) {
	_, laptop, nas := pair(t, files{"Trips/Rome/a.jpg": "photo"})
	nas.apply(files{"Trips/Rome/@eaDir/T.jpg": "thumbnail"})
	dropCapabilities(t)
	check(t, os.Chmod(nas.path("Trips/Rome/@eaDir"), 0o500))

	laptop.apply(files{"Trips": gone})
	syncAll(laptop)
	for range 2 {
		nas.wantProblems(map[string]string{"Trips/Rome": "@eaDir: permission denied"})
	}

	check(t, os.Chmod(nas.path("Trips/Rome/@eaDir"), 0o700))
	syncAll(nas, laptop)
	wantFiles(files{}, nas, laptop)
}

func TestLinksInThumbnailsAreNotFollowed(t *testing.T) {
	t.Parallel()
	_, laptop, nas := pair(t, files{"Trip/a.jpg": "photo", "kept/f": "0"})
	nas.apply(files{"Trip/.@__thumb": emptyDir})
	check(t, os.Symlink("../../kept", nas.path("Trip/.@__thumb/link")))

	laptop.apply(files{"Trip": gone})
	syncAll(laptop, nas, laptop)
	wantFiles(files{"kept/f": "0"}, nas, laptop)
}

func TestReplacedByUnsyncableIsNotDeleted(t *testing.T) {
	t.Parallel()
	want := files{"pipe/d/f": "0", "dangling/f": "0", "loop/f": "0", "file": "0"}
	_, a, b := pair(t, want)
	a.apply(files{"pipe": gone, "dangling": gone, "loop": gone, "file": gone})
	check(t, unix.Mkfifo(a.path("pipe"), 0o600))
	check(t, unix.Mkfifo(a.path("file"), 0o600))
	check(t, os.Symlink("nowhere", a.path("dangling")))
	check(t, os.Symlink("loop", a.path("loop")))
	a.wantNotices(map[string]string{"pipe": "regular", "file": "regular", "dangling": "links", "loop": "links"})
	syncAll(b)
	wantFiles(want, b)
}

func TestFullDiskAndUnmount(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "64k")
	_, a, b := pair(t, files{"f": "0"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)
	want := files{"f": randomText(100_000), "g": "1"}
	a.apply(want)
	syncAll(a)
	b.wantProblems(map[string]string{"f": "no space"})
	wantFiles(files{"f": "0", "g": "1"}, b)
	check(t, unix.Mount("tmpfs", dir, "tmpfs", unix.MS_REMOUNT, "size=1m"))
	syncAll(b)
	wantFiles(want, b)

	check(t, unix.Unmount(dir, 0))
	wantError(t, b.Run(t.Context()), ErrMissing)
	syncAll(a)
	wantFiles(want, a)
}

func TestMountWithinFolderDeletesNothing(t *testing.T) {
	_, a, b := pair(t, files{"disk/hidden": "0"})
	mounttest.Tmpfs(t, a.path("disk"), "64k")
	a.apply(files{"disk/mounted": "1", "other": "1"})
	b.apply(files{"disk/new": "2"})
	syncAll(b)
	a.wantProblems(map[string]string{"disk": "file systems"})
	wantFiles(files{"disk/mounted": "1", "other": "1"}, a)

	check(t, unix.Unmount(a.path("disk"), unix.MNT_DETACH))
	syncAll(b, a, b)
	wantFiles(files{"disk/hidden": "0", "disk/new": "2", "other": "1"}, a, b)
}

func TestFileThatCannotBeReplacedIsDownloadedOnce(t *testing.T) {
	needtest.Root(t)
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"f": "0"})
		file, err := os.Open(b.path("f"))
		check(t, err)
		defer file.Close()
		const immutable = 0x10
		flags, err := unix.IoctlGetUint32(int(file.Fd()), unix.FS_IOC_GETFLAGS)
		if err != nil || unix.IoctlSetPointerInt(int(file.Fd()), unix.FS_IOC_SETFLAGS, int(flags|immutable)) != nil {
			needtest.Missing(t, "needs immutable files")
		}
		release := sync.OnceFunc(func() { check(t, unix.IoctlSetPointerInt(int(file.Fd()), unix.FS_IOC_SETFLAGS, int(flags))) })
		defer release()

		want := files{"f": randomText(1 << 20)}
		a.apply(want)
		syncAll(a)
		for range 3 {
			b.wantProblems(map[string]string{"f": "not permitted"})
		}
		release()
		b.reopen()
		syncAll(b)
		wantFiles(want, b)
		wantTraffic(t, "four passes", &b.downloaded, len(want["f"])*105/100)
	})
}
