package foldersync

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

func TestCleanupLeavesDataFromBeforeRestore(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, nil)
	for i := range minSmallBlobs {
		a.apply(files{fmt.Sprint("note", i): fmt.Sprint("text", i)})
		syncAll(a)
	}
	folder := t.TempDir()
	b, err := w.owner().BackUp(t.Context(), folder, nil)
	check(t, err)
	a.apply(files{"late": "text"})
	syncAll(a)

	w.stop()
	restored, err := relay.Restore{File: filepath.Join(folder, b.Name), Force: true}.Run(t.Context(), w.dir)
	check(t, err)
	w.start(w.dir)
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{Keep: new(90 * day)})

	// A restore is undone with a backup of that data.
	old, err := relay.OpenReadOnly(t.Context(), restored.Aside)
	check(t, err)
	undo, err := old.BackUp(t.Context(), t.TempDir(), nil)
	check(t, err)
	check(t, old.Close())
	if undo.LostBlobs > 0 || undo.BlobBytes <= b.BlobBytes {
		t.Errorf("the old data has %d bytes of blobs and lacks %d", undo.BlobBytes, undo.LostBlobs)
	}

	for _, want := range []int{minSmallBlobs + 1, 0} {
		ids, err := w.owner().ProtectedBlobs(t.Context(), admin.StreamRef{Space: "default", Name: "notes"})
		if err != nil || len(ids) != want {
			t.Errorf("%d blobs are protected, %v; want %d", len(ids), err, want)
		}
		check(t, os.RemoveAll(restored.Aside))
	}
}
