package foldersync

import (
	"fmt"
	"os"
	"testing"
)

func TestRenameDuringImportIsNoDeletion(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	scans := make(files)
	for i := range 20 {
		scans[fmt.Sprint("old/", i)] = seededText(byte(i), 200_000)
	}
	a.write(scans)
	a.narrow()
	a.pass(".")

	check(t, os.Rename(a.path("old"), a.path("new")))
	a.pass("old", "new")
	syncAll(a, b)
	wantFiles(a.files(), b)

	changes, err := Changes(b.o.Data, b.o.Dir)
	check(t, err)
	for _, c := range changes {
		if c.Deleted > 0 {
			t.Errorf("change %d deletes %d files", c.Number, c.Deleted)
		}
	}
}
