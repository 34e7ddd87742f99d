package foldersync

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// rename moves a path within the folder, and creates its new parents.
func (c *machine) rename(from, to string) {
	c.t.Helper()
	check(c.t, os.MkdirAll(filepath.Dir(c.path(to)), 0o755))
	check(c.t, os.Rename(c.path(from), c.path(to)))
}

func TestDirectoryWithSkippedNameStaysElsewhere(t *testing.T) {
	t.Parallel()
	needLinux(t)
	const latin1 = "G\xe4rten"
	photo := randomText(2 * smallFile)
	_, a, b := pair(t, files{"Garden/1": photo, "Garden/d/2": "2", "Garden/empty": "", "deleted": "3"})

	a.rename("Garden", latin1)
	a.apply(files{"deleted": gone})
	for range 2 {
		a.wantProblems(map[string]string{latin1: "not UTF-8", "Garden/1": "new name", "Garden/d/2": "new name", "Garden/empty": "new name"})
		a.pass()
		syncAll(b)
		wantFiles(files{"Garden/1": photo, "Garden/d/2": "2", "Garden/empty": ""}, b)
	}

	a.rename(latin1, "Gardens")
	syncAll(a, b)
	wantFiles(files{"Gardens/1": photo, "Gardens/d/2": "2", "Gardens/empty": ""}, a, b)
}

func TestFileInALibraryStaysElsewhere(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"moved": "1", "deleted": "2"})
	a.apply(files{library + "/other": "3"})
	a.mustSync()

	// Another file in the library has the size and the time of the deleted file.
	info, err := os.Stat(a.path("deleted"))
	check(t, err)
	check(t, os.Chtimes(a.path(library+"/other"), time.Time{}, info.ModTime()))

	a.apply(files{"deleted": gone})
	a.rename("moved", library+"/originals/A")
	a.pass("moved", "deleted")
	a.wantNotices(map[string]string{library: "NOT protected", "moved": `originals/A" is synced, so the other computers keep the file. Move it`})
	syncAll(b)
	wantFiles(files{"moved": "1"}, b)

	a.apply(files{localIgnoreName: "*.photoslibrary"})
	syncAll(a, b)
	wantFiles(files{}, b)
}

func TestRenameIntoLeftOffDirectory(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		video := randomText(2 * smallFile)
		a, b := w.pair(files{"Videos/old": "0", "wedding": video, "Trip/d/clip": "1", "Trip/empty": ""})
		a.leaveOff(nil, "Videos")

		a.rename("wedding", "Videos/wedding")
		a.rename("Trip", "Videos/Trip")
		a.apply(files{"Videos/unsynced": "private"})
		w.uploaded.Store(0)
		a.wantOnlyHere("Videos", "only on this computer: unsynced.")
		wantTraffic(t, "the rename", &w.uploaded, len(video)/10)

		want := files{"Videos/old": "0", "Videos/wedding": video, "Videos/Trip/d/clip": "1", "Videos/Trip/empty": ""}
		b.wantPrivate()
		wantFiles(want, b)
		if b.status.Sent > 0 {
			t.Error("the receiver had to send the new directories")
		}

		// Freeing the space by hand deletes nothing, even if the rule goes at the same time.
		a.apply(files{"Videos": gone, localIgnoreName: "#"})
		syncAll(a, b)
		a.wantContent(want)
		wantFiles(want, b)
	})
}

func TestRenameIntoLeftOffDirectoryIsInterrupted(t *testing.T) {
	t.Parallel()
	for n, killed := 1, true; killed; n++ {
		_, a, b := pair(t, files{"Videos/old": "0", "wedding": "1"})
		a.leaveOff(nil, "Videos")
		a.rename("wedding", "Videos/d/wedding")

		killed = a.killAt(n)
		syncAll(a, b)
		wantFiles(files{"Videos/old": "0", "Videos/d/wedding": "1"}, b)
	}
}

func TestRenameToATakenLeftOffNameWaits(t *testing.T) {
	t.Parallel()
	want := files{"Videos/film": "0", "Videos/file": "1", "film": "2", "clip": "3", "photo": "4"}
	_, a, b := pair(t, want)
	a.leaveOff(nil, "Videos")

	a.rename("film", "Videos/film")
	a.rename("clip", "Videos/file/clip")
	a.rename("photo", "Videos/"+library+"/photo")
	a.wantNotices(map[string]string{"Videos": "only on this computer", "film": "new name", "clip": "new name", "photo": "new name"})
	syncAll(b)
	wantFiles(want, b)
}

func TestRenameIntoIgnoredDirectoryIsADeletion(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "Shared\n", "Videos/old": "0", "Hand/old": "0", "1": "1", "2": "2", "3": "3"})
	a.apply(files{localIgnoreName: "/Hand/\n/Videos/Private/\n"})
	a.leaveOff(nil, "Videos")

	a.rename("1", "Hand/1")
	a.rename("2", "Videos/Private/2")
	a.rename("3", "Videos/Shared/3")
	a.mustSync()
	syncAll(b)
	wantFiles(files{ignoreName: "Shared\n", "Videos/old": "0", "Hand/old": "0"}, b)
}
