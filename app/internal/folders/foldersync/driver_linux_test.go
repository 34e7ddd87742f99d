package foldersync

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"hearth/internal/testutil/needtest"
)

// carelessDriver is a FUSE driver that ignores the flags of a rename, and reports success.
type carelessDriver struct {
	fuse.RawFileSystem
	links      linkSupport
	dirtyHoles bool // a write beyond the end of a file leaves other bytes than zeros before it

	store string                 // the directory behind the driver
	taken atomic.Pointer[string] // a name at the top that gets the text "2" just before a rename or a link to it
}

type linkSupport string

const (
	realLinks linkSupport = "links"
	noLinks   linkSupport = "no links"
	fakeLinks linkSupport = "fake links" // a link reports success, and creates nothing
)

func (d *carelessDriver) Rename(cancel <-chan struct{}, in *fuse.RenameIn, from, to string) fuse.Status {
	d.take(to)
	plain := *in
	plain.Flags = 0
	return d.RawFileSystem.Rename(cancel, &plain, from, to)
}

func (d *carelessDriver) Link(cancel <-chan struct{}, in *fuse.LinkIn, name string, out *fuse.EntryOut) fuse.Status {
	if d.links == noLinks {
		return fuse.EPERM
	}

	d.take(name)
	status := d.RawFileSystem.Link(cancel, in, name, out)
	if status.Ok() && d.links == fakeLinks {
		d.RawFileSystem.Unlink(cancel, &in.InHeader, name)
	}
	return status
}

func (d *carelessDriver) Writev(cancel <-chan struct{}, in *fuse.WriteIn, data [][]byte) (uint32, fuse.Status) {
	var attr fuse.AttrOut
	d.GetAttr(cancel, &fuse.GetAttrIn{InHeader: in.InHeader}, &attr)
	if d.dirtyHoles && in.Offset > attr.Size {
		gap := *in
		gap.Offset = attr.Size
		d.RawFileSystem.Write(cancel, &gap, bytes.Repeat([]byte("?"), int(in.Offset-attr.Size)))
	}
	return d.RawFileSystem.Writev(cancel, in, data)
}

// take saves a file behind the driver, where the kernel does not see it.
func (d *carelessDriver) take(name string) {
	if taken := d.taken.Load(); taken != nil && *taken == name {
		d.taken.Store(nil)
		os.WriteFile(filepath.Join(d.store, name), []byte("2"), 0o644)
	}
}

// mount mounts the driver on dir. The test must not be parallel, because a process that another
// test starts could wait for the driver while the driver waits for that start.
func (d *carelessDriver) mount(t *testing.T, dir string) {
	t.Helper()
	needtest.Root(t)

	d.store = t.TempDir()
	root, err := fusefs.NewLoopbackRoot(d.store)
	check(t, err)
	d.RawFileSystem = fusefs.NewNodeFS(root, &fusefs.Options{})

	server, err := fuse.NewServer(d, dir, &fuse.MountOptions{DirectMountStrict: true, DisabledCapabilities: fuse.CAP_PASSTHROUGH})
	if err != nil {
		needtest.Missing(t, "needs FUSE: %v", err)
	}
	go server.Serve()
	t.Cleanup(func() { check(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
	check(t, server.WaitMount())
}

// pair returns two computers that have synced the initial files. The folder of b is on the driver.
func (d *carelessDriver) pair(t *testing.T, initial files) (a, b *machine) {
	dir := t.TempDir()
	d.mount(t, dir)

	_, a, b = pair(t, initial)
	b.o.Dir = dir
	b.reopen()
	syncAll(b)
	return a, b
}

func forEachDriver(t *testing.T, test func(*testing.T, *carelessDriver)) {
	for _, links := range []linkSupport{realLinks, noLinks, fakeLinks} {
		t.Run(string(links), func(t *testing.T) { test(t, &carelessDriver{links: links}) })
	}
}

func TestChangesArriveOnCarelessDriver(t *testing.T) {
	forEachDriver(t, func(t *testing.T, d *carelessDriver) {
		a, b := d.pair(t, files{"edited": "1", "deleted": "2", "old": "3", "source": "4", "target": "5"})
		a.apply(files{"edited": "a", "deleted": gone, "old": gone, "d/moved": "3", "source": gone, "target": "4", "new": "6"})
		syncAll(a, b, b, a)
		wantFiles(files{"edited": "a", "d/moved": "3", "target": "4", "new": "6"}, a, b)
	})
}

func TestPhoneChangesOnCarelessDriver(t *testing.T) {
	forEachDriver(t, func(t *testing.T, d *carelessDriver) {
		a, b := d.pair(t, files{"edited": "1", "deleted": "2", "old": "3", "source": "4", "target": "5"})
		p := b.phone()
		check(t, p.put("edited", "phone", nil))
		check(t, p.put("new", "6", nil))
		check(t, p.remove("deleted"))
		check(t, p.move("old", "moved"))
		check(t, p.move("source", "target"))

		syncAll(b, a)
		wantFiles(files{"edited": "phone", "moved": "3", "target": "4", "new": "6"}, a, b)
	})
}

func TestSaveAfterLastCheckOnCarelessDriver(t *testing.T) {
	for name, test := range map[string]struct{ initial, arriving, want files }{
		"edit":     {initial: files{"f": "1"}, arriving: files{"f": "a"}, want: files{"f": "a", "f(b)": "2"}},
		"new file": {arriving: files{"f": "a"}, want: files{"f": "a", "f(b)": "2"}},
		"deletion": {initial: files{"f": "1"}, arriving: files{"f": gone}, want: files{"f": "2"}},
		"move":     {initial: files{"g": "a"}, arriving: files{"f": "a", "g": gone}, want: files{"f": "a", "f(b)": "2"}},
	} {
		for _, links := range []linkSupport{realLinks, noLinks} {
			t.Run(name+"/"+string(links), func(t *testing.T) {
				d := &carelessDriver{links: links}
				a, b := d.pair(t, test.initial)
				if test.initial["f"] != "" { // without links, only another date shows the save
					check(t, os.Chtimes(b.path("f"), time.Time{}, time.Now().Add(-time.Hour)))
					syncAll(b, a)
				}
				a.apply(test.arriving)
				syncAll(a)

				b.saveAfterCheck("f", saves["write"])
				syncAll(b, a)
				wantFiles(test.want, a, b)
			})
		}
	}
}

func TestNameTakenBehindCarelessDriver(t *testing.T) {
	d := &carelessDriver{links: realLinks}
	a, b := d.pair(t, nil)
	a.apply(files{"f": "a"})
	syncAll(a)

	d.taken.Store(new("f"))
	syncAll(b, a)
	wantFiles(files{"f": "a", "f(b)": "2"}, a, b)
}

func TestTrustFollowsTheDirectory(t *testing.T) {
	r, _ := newRacingTree(t, time.Hour)
	r.apply(files{"mount": emptyDir})
	new(carelessDriver).mount(t, r.path("mount"))

	if !r.disk.isTrusted("f") || r.disk.isTrusted("mount/f") {
		t.Errorf("the trusted directories are %v, want only the top", r.disk.trusted)
	}
}

func TestHolesOnCarelessDriver(t *testing.T) {
	hole := strings.Repeat("\x00", 3<<20)
	want := files{"image": "boot" + hole + "data" + hole}
	for _, dirty := range []bool{false, true} {
		d := &carelessDriver{dirtyHoles: dirty}
		_, b := d.pair(t, want)
		wantFiles(want, b)
		if got := allocated(t, filepath.Join(d.store, "image")); !dirty && got > 1<<20 {
			t.Errorf("the image takes %d bytes", got)
		}
	}
}
