package foldersync

import (
	"os"
	"path/filepath"
	"testing"
)

// Neither data folder sees the other, as in two containers.
func TestOnlyOneDataFolderSyncs(t *testing.T) {
	w := newWorld(t)
	a, b := w.pair(files{"f": "1"})
	a.close()
	copied := a.o
	copied.Data = filepath.Join(t.TempDir(), "copy")
	check(t, os.CopyFS(copied.Data, os.DirFS(a.o.Data)))
	a.reopen()

	_, err := Open(t.Context(), copied)
	wantError(t, err, ErrCopy)

	hidden := filepath.Join(a.stateDir, markerCopy)
	check(t, os.Rename(hidden, hidden+".hidden"))
	f, err := Open(t.Context(), copied)
	check(t, err)
	defer f.Close()
	check(t, os.Rename(hidden+".hidden", hidden))

	a.apply(files{"f": "2"})
	_, err = a.Sync(t.Context())
	wantError(t, err, ErrInUse)
	_, err = f.Sync(t.Context())
	check(t, err)
	syncAll(b)
	wantFiles(files{"f": "2"}, b)
}
