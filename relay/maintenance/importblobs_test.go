package maintenance_test

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

func TestImportRefusesIncrementalBackup(t *testing.T) {
	from := newBlobRelay(t)
	from.put("photos", "one")
	file, err := os.ReadFile(from.backUp(backup.Plan{Incremental: true}))
	from.must(err)

	to := newBlobRelay(t)
	if err := to.load(file); !cause.Has[*admin.ImportError](err) {
		t.Errorf("got %v, want an ImportError", err)
	}
	to.want(map[string][]string{})
}

// A failed import, such as on a full disk, leaves no blobs without a stream. It keeps those that
// were there before.
func TestFailedImportRemovesItsBlobs(t *testing.T) {
	from := newBlobRelay(t)
	photos := from.put("photos", "two", "one") // in order of ID
	file := from.export("photos")

	for _, before := range [][]protocol.BlobID{nil, {blobID("two")}} {
		to := newBlobRelay(t)
		files := maintenance.OpenBlobs(to.dir, nil).Store
		to.must(files.Create(t.Context()))
		for _, id := range before {
			_, err := files.Put(t.Context(), photos.Dir(), id, strings.NewReader("two"))
			to.must(err)
		}

		obstacle := filepath.Dir(blobPath(filepath.Join(to.dir, "blobs"), photos, "one"))
		to.must(os.MkdirAll(filepath.Dir(obstacle), 0o700))
		if err := os.Symlink("missing", obstacle); err != nil {
			needtest.Missing(t, "needs symbolic links: %v", err)
		}

		if to.load(file) == nil {
			t.Fatal("the import succeeded")
		}
		if left, err := files.List(t.Context(), photos.Dir()); err != nil || !slices.Equal(left, before) {
			t.Errorf("blobs = %v, %v, want %v", left, err, before)
		}
	}
}

// An old export does not bring back what a stream has deleted since.
func TestImportKeepsBlobsDeleted(t *testing.T) {
	r := newBlobRelay(t)
	photos := r.put("photos", "kept", "purged")
	file := r.export("photos")
	r.put("photos")

	db, err := sqlite.Open(t.Context(), filepath.Join(r.dir, "hearth.db"), sqlite.Options{})
	r.must(err)
	_, err = db.ForgetBlobs(t.Context(), photos, blobID("purged"))
	r.must(errors.Join(err, db.Close()))

	r.must(r.load(file))
	r.want(map[string][]string{"photos": {"kept"}})
}

// A backup that sees the imported entries must find their blobs, and so must a restart.
func TestImportRecordsBlobsWithEntries(t *testing.T) {
	from := newBlobRelay(t)
	photos := from.put("photos", "one", "two")
	to := newBlobRelay(t)

	var db *sqlite.Store
	var recorded []blobstore.Blob
	onHead := func([]store.Moved) { recorded, _ = blobstore.All(t.Context(), db, photos) }
	db, err := sqlite.Open(t.Context(), filepath.Join(to.dir, "hearth.db"), sqlite.Options{Publish: onHead, Quotas: map[string]uint64{"default": 1000}})
	to.must(err)
	defer db.Close()

	blobs := &blobstore.Service{Store: maintenance.OpenBlobs(to.dir, nil).Store, Database: db}
	importer := maintenance.Importer{Dir: to.dir, Store: db, Blobs: blobs, Logger: slog.New(slog.DiscardHandler)}
	_, err = importer.Import(t.Context(), bytes.NewReader(from.export("photos")))
	to.must(err)

	if len(recorded) != 2 {
		t.Errorf("the new head came with %d of 2 blobs", len(recorded))
	}
	if _, used, _ := db.Quota("default"); used != uint64(len("entry"+"one"+"two")) {
		t.Errorf("the space uses %d bytes", used)
	}
}
