package foldersync

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/mounttest"
)

func TestSmallDisk(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "8m")

	_, a, b := pair(t, files{"note": "0"})
	b.o.Dir = dir
	b.reopen()
	want := files{"note": "1", "a video": randomText(10 << 20)}
	for i := range 10 {
		want[fmt.Sprint("photo ", i)] = seededText(byte(i+1), 1<<20)
	}
	a.write(want)
	syncAll(a)

	// Of 8 MiB, 2 are the reserve.
	b.wantProblems(map[string]string{".": "this disk lacks 15 MB for 6 files"})
	if got := b.files(); len(got) != 6 || got["note"] != "1" || !b.status.Problems[0].NoSpace {
		t.Fatalf("b has %d files; %+v", len(got), b.status.Problems)
	}
	wantTraffic(t, "the files that fit", &b.downloaded, 5<<20*101/100)

	// Nothing is fetched in vain, and a conflict leaves the local file in its place.
	a.write(files{"note": seededText(20, 3<<20)})
	b.apply(files{"note": "2"})
	syncAll(a)
	b.reopen()
	b.wantProblems(map[string]string{".": "for 7 files"})
	wantTraffic(t, "the retry", &b.downloaded, 10_000)
	if b.files()["note"] != "2" {
		t.Error("the note has lost its name")
	}

	// Deletions make room within the same sync.
	a.apply(files{"photo 0": gone, "photo 1": gone, "photo 9": gone})
	syncAll(a)
	b.wantProblems(map[string]string{".": "lacks"})
	if got := len(b.files()); got < 5 {
		t.Errorf("b has %d files", got)
	}

	check(t, unix.Mount("tmpfs", dir, "tmpfs", unix.MS_REMOUNT, "size=64m"))
	b.pass() // without a scan

	// The transfers can end within the pass.
	if !b.isBusy() && len(b.files()) != 10 {
		t.Error("the files are not fetched once they fit")
	}
	syncAll(b, a)
	if got := b.files(); len(got) != 10 || !maps.Equal(got, a.files()) {
		t.Errorf("b has %d files, or differs", len(got))
	}
}

func TestDiskFillsDuringDownload(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "8m")

	_, a, b := pair(t, nil)
	b.o.Dir = filepath.Join(dir, "folder")
	check(t, os.Mkdir(b.o.Dir, 0o755))
	b.reopen()
	a.write(files{"video": randomText(4 << 20)})
	syncAll(a)

	b.transfers.delay = func(context.Context) { os.WriteFile(filepath.Join(dir, "other"), make([]byte, 6<<20), 0o644) }
	b.options.OnStatus = func(s Status) {
		if s.Done+s.Earlier > 0 {
			t.Errorf("the video counts as done: %+v", s)
		}
	}
	if p := b.mustSync().Problems; len(p) != 1 || !p[0].NoSpace {
		t.Errorf("the problems are %+v", p)
	}
}
