package foldersync

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/testutil/needtest"
)

// allocated returns the bytes that a file takes on the disk.
func allocated(t *testing.T, name string) int64 {
	t.Helper()
	info, err := os.Stat(name)
	check(t, err)
	return info.Sys().(*syscall.Stat_t).Blocks * 512
}

func TestSparseFileStaysSparse(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"probe": ""})
		check(t, os.Truncate(a.path("probe"), 1<<20))
		if allocated(t, a.path("probe")) > 0 {
			needtest.Missing(t, "needs sparse files")
		}

		hole := strings.Repeat("\x00", 3<<20)
		want := files{"probe": "\x00", "image": "boot" + hole + "data" + hole}
		for _, prefix := range []string{"", "edit"} { // the edit copies chunks from the old file
			want["image"] = prefix + want["image"]
			a.apply(want)
			syncAll(a, b)
			wantFiles(want, b)
			if got := allocated(t, b.path("image")); got > 1<<20 {
				t.Errorf("the image takes %d bytes", got)
			}
		}
	})
}

func TestZerosReplacePartialDownloadOfOtherContent(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	want := files{"image": strings.Repeat("\x00", 5<<20)}
	a.apply(want)
	syncAll(a)

	f, err := a.db.file("image")
	check(t, err)
	check(t, os.WriteFile(b.path(partName(f.head)), []byte(randomText(3<<20)), 0o600))
	syncAll(b)
	wantFiles(want, b)
}
