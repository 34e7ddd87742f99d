package foldersync

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

// piece returns the file of the blob that holds a small content, and the place within it.
func (w *world) piece(c *machine, content string) (name string, at place) {
	w.t.Helper()
	places, err := c.db.places(chunkOf([]byte(content)).Hash)
	check(w.t, err)

	at = places[0]
	if name = w.blobFile(at); name == "" {
		w.t.Fatalf("the relay has no blob with %.20q", content)
	}
	return name, at
}

// blobFile returns the file of a blob, or "".
func (w *world) blobFile(at place) string {
	names, _ := w.blobFiles()
	for _, name := range names {
		if strings.HasSuffix(at.blob.String(), filepath.Base(name)) {
			return name
		}
	}
	return ""
}

// A damage destroys a piece in the file of its blob.
type damage func(name string, at place) error

func flipBit(name string, at place) error {
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	data[at.offset+at.length/2]++ // unlike a toggle, a second time does not undo it
	return os.WriteFile(name, data, 0o600)
}

func truncateBlob(name string, at place) error { return os.Truncate(name, at.offset+at.length/2) }

func removeBlob(name string, _ place) error { return os.Remove(name) }

func TestDamageCostsOnlyItsPieces(t *testing.T) {
	needtest.Long(t, "syncs 500 files many times")
	t.Parallel()
	all := make(files)
	for i := range 500 {
		all[fmt.Sprintf("%03d", i)] = fmt.Sprint("note ", i)
	}

	for _, test := range []struct {
		damage damage
		file   string
	}{{flipBit, "247"}, {truncateBlob, "499"}} {
		w := newWorld(t)
		a := w.computer("a")
		a.apply(all)
		syncAll(a)
		check(t, test.damage(w.piece(a, all[test.file])))

		intact := maps.Clone(all)
		delete(intact, test.file)
		join := func(name string) *machine {
			c := w.computer(name)
			c.readOnly.Store(true) // so that it repairs nothing
			c.Sync(t.Context())
			wantFiles(intact, c)
			c.readOnly.Store(false)
			return c
		}

		join("before")
		w.verify()
		c := join("after")
		c.wantProblems(map[string]string{test.file: "lost"})

		a.reopen()
		syncAll(a, c)
		wantFiles(all, c)
	}
}

func TestBadSectorCostsOnlyItsPiece(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"1": "before", "2": "on the sector", "3": "after"})
	name, at := w.piece(a, "on the sector")
	check(t, flipBit(name, at))

	c := w.computer("c")
	c.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		var first, last int64
		fmt.Sscanf(req.Header.Get("Range"), "bytes=%d-%d", &first, &last)
		if strings.HasSuffix(req.URL.Path, at.blob.String()) && first <= at.offset && at.offset <= last {
			panic(http.ErrAbortHandler)
		}
		return false
	})
	c.wantProblems(map[string]string{"2": "lost"})
	wantFiles(files{"1": "before", "3": "after"}, c)
}

func TestHistoryReadsADamagedBlob(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "first f", "g": "first g"})
	a.apply(files{"f": "second f", "g": "second g"})
	syncAll(a)
	check(t, flipBit(w.piece(a, "first f")))
	w.verify()

	r := newReplica(a.db, a.client)
	_, err := r.listBlobs(t.Context())
	check(t, err)
	for content, want := range map[string]bool{"first f": false, "first g": true} {
		if safe, err := r.canFetch(recordOf(content)); safe || err != nil {
			t.Errorf("canFetch(%q) = %t, %v", content, safe, err)
		}
		if got, err := r.canRead(t.Context(), recordOf(content)); got != want || err != nil {
			t.Errorf("canRead(%q) = %t, %v", content, got, err)
		}
	}
}
