package maintenance_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// blobRelay is the data folder of a stopped relay.
type blobRelay struct {
	*testing.T
	dir string
}

func newBlobRelay(t *testing.T) blobRelay { return blobRelay{t, t.TempDir()} }

func (r blobRelay) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func blobID(content string) protocol.BlobID { return sha256.Sum256([]byte(content)) }

// put appends an entry to a stream, enables blobs for it and stores some.
func (r blobRelay) put(name string, contents ...string) blobstore.Stream {
	r.Helper()
	db, err := sqlite.Open(r.Context(), filepath.Join(r.dir, "hearth.db"), sqlite.Options{})
	r.must(err)
	defer db.Close()

	ref := store.Ref(relaytest.Ref(name))
	_, err = db.Append(r.Context(), store.Append{Ref: ref, Batch: protocol.Batch{Entries: protocol.NewEntries([]byte("entry"))}})
	r.must(err)
	s, err := db.Stream(r.Context(), ref)
	r.must(err)

	stream := blobstore.StreamOf(s)
	files := maintenance.OpenBlobs(r.dir, nil).Store
	r.must(files.Create(r.Context()))
	r.must(db.RecordBlobs(r.Context(), stream))
	for _, c := range contents {
		size, err := files.Put(r.Context(), stream.Dir(), blobID(c), strings.NewReader(c))
		r.must(err)
		r.must(db.RecordBlobs(r.Context(), stream, blobstore.Blob{ID: blobID(c), Size: size, Stored: time.UnixMilli(1 + size)}))
	}
	return stream
}

func (r blobRelay) backUp(p backup.Plan) (file string) {
	r.Helper()
	data, err := relay.OpenReadOnly(r.Context(), r.dir)
	r.must(err)
	defer data.Close()

	p.Folder = r.TempDir()
	p.Unencrypted = p.Recipient == ""
	r.must(data.PlanBackups(p, true))
	b, err := data.BackUp(r.Context(), "", nil)
	r.must(err)
	return filepath.Join(p.Folder, b.Name)
}

func (r blobRelay) export(names ...string) []byte {
	r.Helper()
	srv := relaytest.Start(r.T, r.dir)
	defer srv.Stop(r.T)
	return srv.Export(r, names...)
}

func (r blobRelay) load(file []byte) error {
	r.Helper()
	srv := relaytest.Start(r.T, r.dir)
	defer srv.Stop(r.T)
	_, err := srv.Owner().Import(r.Context(), bytes.NewReader(file))
	return err
}

func (r blobRelay) overview() admin.Overview {
	r.Helper()
	data, err := relay.OpenReadOnly(r.Context(), r.dir)
	r.must(err)
	defer data.Close()

	o, err := data.Overview(r.Context())
	r.must(err)
	return o
}

// want checks the content of the recorded blobs, by stream, and returns their records.
func (r blobRelay) want(want map[string][]string) (records []blobstore.Blob) {
	r.Helper()
	db, err := sqlite.OpenReader(filepath.Join(r.dir, "hearth.db"))
	r.must(err)
	defer db.Close()
	streams, err := db.BlobStreams(r.Context())
	r.must(err)

	got := make(map[string][]string)
	for _, u := range streams {
		blobs, err := blobstore.All(r.Context(), db, u.Stream)
		r.must(err)
		records = append(records, blobs...)
		got[u.Name] = nil
		for _, b := range blobs {
			data := []byte("(lost)")
			if b.State == blobstore.Intact {
				data, err = blobstore.Read(r.Context(), maintenance.OpenBlobs(r.dir, nil).Store, u.Dir(), b.ID, new(bytes.Buffer))
				r.must(err)
			}
			got[u.Name] = append(got[u.Name], string(data))
		}
		slices.Sort(got[u.Name])
	}

	if diff := cmp.Diff(want, got); diff != "" {
		r.Errorf("blobs (-want +got):\n%s", diff)
	}
	return records
}

func blobPath(root string, s blobstore.Stream, content string) string {
	id := blobID(content).String()
	return filepath.Join(root, s.Dir(), id[:2], id)
}

// Every kind of archive carries the blobs, their times, and which streams have them enabled.
func TestArchivesCarryBlobs(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	from := newBlobRelay(t)
	from.must(err)
	from.put("photos", "", "one", "three")
	from.put("empty")
	want := map[string][]string{"photos": {"", "one", "three"}, "empty": nil}
	records := from.want(want)

	restore := func(p backup.Plan) func(blobRelay) {
		return func(to blobRelay) {
			copied := to.TempDir()
			dir, name := filepath.Split(from.backUp(p))
			to.must(os.CopyFS(copied, os.DirFS(dir)))
			relaytest.Restore(to.T, relay.Restore{File: filepath.Join(copied, name), Identities: []byte(key.String())}, to.dir)
		}
	}
	for name, fill := range map[string]func(blobRelay){
		"full":        restore(backup.Plan{}),
		"incremental": restore(backup.Plan{Incremental: true, Recipient: key.Recipient().String()}),
		"export":      func(to blobRelay) { to.must(to.load(from.export("photos", "empty"))) },
	} {
		t.Run(name, func(t *testing.T) {
			to := newBlobRelay(t)
			fill(to)
			if diff := cmp.Diff(records, to.want(want)); diff != "" {
				t.Errorf("records (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRestoreAdoptsBlobs(t *testing.T) {
	r := newBlobRelay(t)
	disk := t.TempDir()
	_ = os.Symlink(disk, filepath.Join(r.dir, "blobs")) // Windows may refuse
	photos := r.put("photos", "corrupt", "missing")
	file := r.backUp(backup.Plan{Incremental: true})
	r.put("photos", "newer")
	videos := r.put("videos", "film")
	r.must(os.WriteFile(blobPath(filepath.Join(r.dir, "blobs"), photos, "corrupt"), []byte("garbage"), 0o600))
	r.must(os.Remove(blobPath(filepath.Join(r.dir, "blobs"), photos, "missing")))

	wantAdopted := func(size int, protected ...string) {
		t.Helper()
		o := r.overview()
		if o.AdoptedBytes != uint64(size) || len(o.JSON().Warnings) != 1 || !strings.Contains(o.JSON().Warnings[0].Title, "videos") ||
			!strings.Contains(o.JSON().Warnings[0].Advice, videos.Dir()) || strings.Contains(o.JSON().Warnings[0].Advice, "erase") {
			t.Errorf("adopted %d bytes with the warnings %v, want %d and the directory of videos", o.AdoptedBytes, o.JSON().Warnings, size)
		}
		got, err := maintenance.ProtectedBlobs(t.Context(), r.dir, photos)
		if err != nil || len(got) != len(protected) || slices.ContainsFunc(protected, func(c string) bool { return !got[blobID(c)] }) {
			t.Errorf("ProtectedBlobs = %v, %v; want %q", got, err, protected)
		}
	}

	first := relaytest.Restore(t, relay.Restore{File: file, Force: true}, r.dir)
	r.want(map[string][]string{"photos": {"corrupt", "missing", "newer"}})
	wantAdopted(len("newer"+"film"), "newer", "corrupt", "missing")

	// The old data can still be backed up with its blobs, which undoes the restore.
	undone := newBlobRelay(t)
	relaytest.Restore(t, relay.Restore{File: blobRelay{t, first.Aside}.backUp(backup.Plan{})}, undone.dir)
	undone.want(map[string][]string{"photos": {"corrupt", "missing", "newer"}, "videos": {"film"}})

	// A second restore keeps what the first one's folder needs.
	second := relaytest.Restore(t, relay.Restore{File: r.backUp(backup.Plan{})}, r.dir)
	r.must(os.RemoveAll(second.Aside))
	wantAdopted(len("newer"+"film"), "newer", "corrupt", "missing")

	r.must(os.RemoveAll(first.Aside))
	wantAdopted(len("film"))

	// The advice must not cost the stream that a computer has created under the same name.
	r.put("videos", "again")
	wantAdopted(len("film"))

	r.must(maintenance.OpenBlobs(r.dir, nil).Store.DeleteDir(t.Context(), videos.Dir()))
	if o := r.overview(); o.AdoptedBytes != 0 || len(o.JSON().Warnings) > 0 {
		t.Errorf("adopted %d bytes with the warnings %v, want none", o.AdoptedBytes, o.JSON().Warnings)
	}
	r.want(map[string][]string{"photos": {"corrupt", "missing", "newer"}, "videos": {"again"}})
}

func TestAdoptedBlobsOutliveDeletion(t *testing.T) {
	r := newBlobRelay(t)
	r.put("photos", "old")
	file := r.backUp(backup.Plan{})
	r.put("photos", "newer")
	aside := relaytest.Restore(t, relay.Restore{File: file, Force: true}, r.dir).Aside

	srv := relaytest.Start(t, r.dir)
	owner := srv.Owner()
	deletion := admin.BlobDeletion{
		Space: "default", Stream: "photos", Retirement: srv.Cursor(t, "photos"), IDs: []protocol.BlobID{blobID("old"), blobID("newer")},
	}
	for _, want := range []string{"", "old" + "newer"} {
		if freed, err := owner.DeleteBlobs(t.Context(), deletion); err != nil || freed != int64(len(want)) {
			t.Errorf("DeleteBlobs = %d, %v; want %d", freed, err, len(want))
		}
		r.must(os.RemoveAll(aside))
	}
}

func TestRestoreAdoptsWithoutDatabase(t *testing.T) {
	r := newBlobRelay(t)
	photos := r.put("photos", "old")
	file := r.backUp(backup.Plan{Incremental: true})
	r.put("photos", "newer")
	r.must(os.WriteFile(filepath.Join(r.dir, "hearth.db"), []byte("garbage"), 0o600))
	r.must(os.RemoveAll(filepath.Join(filepath.Dir(file), backup.BlobsFolder))) // the relay's own blobs suffice

	relaytest.Restore(t, relay.Restore{File: file, Force: true}, r.dir)
	r.want(map[string][]string{"photos": {"newer", "old"}})

	// The old database may yet be repaired.
	if got, err := maintenance.ProtectedBlobs(t.Context(), r.dir, photos); err != nil || len(got) != 2 {
		t.Errorf("ProtectedBlobs = %v, %v; want both", got, err)
	}
}

func TestRestoreLackingBlobs(t *testing.T) {
	from := newBlobRelay(t)
	photos := from.put("photos", "kept", "corrupt")
	videos := from.put("videos", "missing")
	from.put("notes", "note")
	file := from.backUp(backup.Plan{Incremental: true})
	copies := filepath.Join(filepath.Dir(file), backup.BlobsFolder)
	from.must(os.WriteFile(blobPath(copies, photos, "corrupt"), []byte("garbage"), 0o600))
	from.must(os.Remove(blobPath(copies, videos, "missing")))

	to := newBlobRelay(t)
	lacking := []admin.StreamRef{relaytest.Ref("photos"), relaytest.Ref("videos")}
	_, err := relay.Restore{File: file}.Run(t.Context(), to.dir)
	if incomplete, ok := errors.AsType[*relay.IncompleteError](err); !ok || !slices.Equal(incomplete.LackingBlobs, lacking) {
		t.Errorf("got %v, want an IncompleteError for photos and videos", err)
	}

	relaytest.Restore(t, relay.Restore{File: file, Force: true}, to.dir)
	to.want(map[string][]string{"notes": {"note"}, "photos": {"(lost)", "kept"}, "videos": {"(lost)"}})

	// An export of the rest would look complete, and an import brings the blobs back.
	srv := relaytest.Start(t, to.dir)
	if err := srv.Owner().Export(t.Context(), new(bytes.Buffer), lacking); err == nil || !strings.Contains(err.Error(), "missing blobs") {
		t.Errorf("Export = %v, want an error about the blobs", err)
	}
	srv.Stop(t)
	to.must(to.load(from.export("photos")))
	to.want(map[string][]string{"notes": {"note"}, "photos": {"corrupt", "kept"}, "videos": {"(lost)"}})
}

func TestCanceledRestoreRemovesItsBlobs(t *testing.T) {
	from := newBlobRelay(t)
	photos := from.put("photos", "one", "two")
	to := newBlobRelay(t)
	stored := func() int {
		ids, _ := maintenance.OpenBlobs(to.dir, nil).Store.List(t.Context(), photos.Dir())
		return len(ids)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := relay.Restore{File: from.backUp(backup.Plan{}), Progress: func(_, _ uint64) {
		if stored() > 0 {
			cancel()
		}
	}}.Run(ctx, to.dir)
	if !errors.Is(err, context.Canceled) || stored() > 0 {
		t.Errorf("got %v and %d blobs, want a canceled restore and none", err, stored())
	}
}

// A restore onto the empty mount point would miss the newer blobs, and hide the outage.
func TestRestoreRefusesUnmountedStore(t *testing.T) {
	r := newBlobRelay(t)
	r.put("photos", "old")
	restore := relay.Restore{File: r.backUp(backup.Plan{Incremental: true}), Force: true}
	r.put("photos", "newer")

	root := filepath.Join(r.dir, "blobs")
	r.must(os.Rename(root, filepath.Join(r.dir, "unmounted")))
	r.must(os.Mkdir(root, 0o700))
	_, err := restore.Run(t.Context(), r.dir)
	if left, _ := os.ReadDir(root); !errors.Is(err, blobstore.ErrOffline) || len(left) > 0 {
		t.Fatalf("got %v and the files %v, want a refusal and none", err, left)
	}

	// A lost disk needs the marker, or no folder at all.
	r.must(os.WriteFile(filepath.Join(root, blobstore.MarkerFile), nil, 0o600))
	relaytest.Restore(t, restore, r.dir)
	r.must(os.RemoveAll(root))
	relaytest.Restore(t, restore, r.dir)
	r.want(map[string][]string{"photos": {"old"}})
}
