package phones

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin/computer"
)

// browse creates a photo, and returns the name of its cached thumbnail.
func browse(h *home, p *testPhone, dir, name string) string {
	h.t.Helper()
	path := filepath.Join(dir, name)
	check(h.t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(h.t, os.WriteFile(path, []byte("no image"), 0o600))

	before := cachedThumbnails(h)
	p.dav(415, "GET", "/.hearth/thumbnail/"+filepath.Base(dir)+"/"+name, "")
	added := slices.DeleteFunc(cachedThumbnails(h), func(name string) bool { return slices.Contains(before, name) })
	if len(added) != 1 {
		h.t.Fatalf("new thumbnails: %q", added)
	}
	return added[0]
}

func cachedThumbnails(h *home) []string {
	return slices.Sorted(maps.Keys(contentsOf(filepath.Join(h.data, thumbnailsDir))))
}

func wantSweep(h *home, s *sweeper, now time.Time, want ...string) {
	h.t.Helper()
	check(h.t, s.sweep(h.t.Context(), now))
	slices.Sort(want)
	if got := cachedThumbnails(h); !slices.Equal(got, want) {
		h.t.Errorf("thumbnails %q, want %q", got, want)
	}
}

func TestSweepDeletesOutdatedThumbnails(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	usb := h.addFolder("usb")
	p := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir, usb}})
	h.stops[usb]()

	stays := browse(h, p, h.dir, "d/stays.jpg")
	later := browse(h, p, h.dir, "later.jpg")
	onUSB := browse(h, p, usb, "a.jpg")
	for _, name := range []string{"gone/a.jpg", "changed.jpg", "ignored.jpg"} {
		browse(h, p, h.dir, name)
	}
	h.server.Close()

	check(t, os.RemoveAll(filepath.Join(h.dir, "gone")))
	h.write("changed.jpg", "another photo")
	h.write(".hearthignore", "ignored.jpg\n")
	check(t, os.Remove(filepath.Join(usb, "a.jpg")))
	check(t, os.Rename(usb, usb+"-unplugged"))

	s := newSweeper(h.data)
	now := time.Now()
	wantSweep(h, s, now, stays, later, onUSB)

	// A folder that returns is swept at once, and the other folder only after the interval.
	check(t, os.Rename(usb+"-unplugged", usb))
	check(t, os.Remove(filepath.Join(h.dir, "later.jpg")))
	wantSweep(h, s, now.Add(sweepPoll), stays, later)
	wantSweep(h, s, now.Add(sweepInterval), stays)

	// A folder that is removed loses its ID.
	check(t, os.Remove(filepath.Join(foldersync.StateDir(h.data, h.dir), idFile)))
	wantSweep(h, s, now.Add(2*sweepInterval))
}

func TestStartDeletesThumbnailsWithoutPrefix(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	stays := browse(h, h.phone, h.dir, "stays.jpg")
	h.server.Close()

	_, former, _ := strings.Cut(stays, "-")
	check(t, os.WriteFile(filepath.Join(h.data, thumbnailsDir, former), nil, 0o600))

	startServer(t, h.data)
	waittest.Eventually(t, time.Millisecond, "the sweep at the start", func() bool { return slices.Equal(cachedThumbnails(h), []string{stays}) })
}
