package datafolder

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestFolderID(t *testing.T) {
	id := func(dir string) string {
		t.Helper()
		id, err := FolderID(dir)
		check(t, err)
		return id
	}

	dir := t.TempDir()
	first := id(dir)
	link := filepath.Join(t.TempDir(), "link")
	if id(dir) != first || os.Symlink(dir, link) == nil && id(link) != first {
		t.Error("the same folder has another ID")
	}

	moved := filepath.Join(t.TempDir(), "moved")
	check(t, os.Rename(dir, moved))
	if id(moved) == first {
		t.Error("a moved folder has the same ID")
	}

	check(t, os.CopyFS(dir, os.DirFS(moved)))
	waitForNewChangeTime(t, filepath.Join(dir, folderIDFile), filepath.Join(moved, folderIDFile))
	if id(dir) == first && runtime.GOOS != "windows" { // its creation times are too coarse for this test
		t.Error("a copy at the same path has the same ID")
	}
}

// waitForNewChangeTime touches a copy until the file system's coarse clock has left the time of
// the original.
func waitForNewChangeTime(t *testing.T, copied, original string) {
	for runtime.GOOS != "windows" {
		a, errA := statFile(copied)
		b, errB := statFile(original)
		check(t, errors.Join(errA, errB, os.Chmod(copied, 0o600)))
		if a.Changed > b.Changed {
			return
		}
	}
}

func TestFolderIDAfterNewMount(t *testing.T) {
	first := fileStat{Number: 7, Changed: 101, Modified: 100}
	tests := map[string]struct {
		then []fileStat
		same bool
	}{
		"FUSE or a share":       {[]fileStat{{8, 101, 100}, {9, 101, 100}}, true},
		"FAT":                   {[]fileStat{{8, 100, 100}, {9, 100, 100}}, true},
		"chown":                 {[]fileStat{{7, 200, 100}}, true},
		"mounts and chown":      {[]fileStat{{8, 101, 100}, {8, 200, 100}, {9, 200, 100}}, true},
		"copy":                  {[]fileStat{{8, 200, 200}}, false},
		"copy with times":       {[]fileStat{{8, 200, 100}}, false},
		"copy after new mounts": {[]fileStat{{8, 101, 100}, {9, 200, 100}, {10, 200, 100}}, false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			id := func(s fileStat) string {
				id, err := folderID(dir, func(string) (fileStat, error) { return s, nil })
				check(t, err)
				return id
			}

			before := id(first)
			var after string
			for _, s := range test.then {
				after = id(s)
			}
			if (after == before) != test.same {
				t.Errorf("the ID went from %s to %s", before, after)
			}
		})
	}
}

// The markers of earlier releases hold this hash.
func TestFolderIDKeepsItsValue(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	path := filepath.Join(dir, folderIDFile)
	err = errors.Join(os.WriteFile(path, []byte("RANDOM\n"), 0o600), os.WriteFile(filepath.Join(dir, folderStatFile), []byte("{cut"), 0o600))
	check(t, err)

	sum := sha256.Sum256([]byte("RANDOM\n7 " + path))
	for _, number := range []uint64{7, 8} {
		id, err := folderID(dir, func(string) (fileStat, error) { return fileStat{Number: number, Changed: 1}, nil })
		if want := hex.EncodeToString(sum[:16]); id != want {
			t.Errorf("with the number %d: got %s, %v; want %s", number, id, err, want)
		}
	}
}
