package blobstore_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

type fixture struct {
	*blobstore.Service
	t      *testing.T
	root   string
	stream blobstore.Stream
	free   uint64 // on a disk of 1 TiB
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFixture(t *testing.T) *fixture {
	dir := t.TempDir()
	db, err := sqlite.Open(t.Context(), filepath.Join(dir, "db"), sqlite.Options{})
	check(t, err)
	t.Cleanup(func() { check(t, db.Close()) })
	ref := store.Ref{Space: "default", Name: "photos"}
	w, err := db.Append(t.Context(), store.Append{Ref: ref, Batch: protocol.Batch{Entries: protocol.NewEntries([]byte("x"))}})
	check(t, err)

	f := &fixture{t: t, root: filepath.Join(dir, "blobs"), stream: blobstore.Stream{Ref: ref, Identity: w.Stream}, free: 1 << 40}
	f.Service = &blobstore.Service{Store: blobstore.NewDirectory(f.root), Database: db, Disk: func() (uint64, uint64) { return f.free, 1 << 40 }}
	return f
}

func (f *fixture) upload(data string) blobstore.Upload {
	return blobstore.Upload{Stream: f.stream, ID: sha256.Sum256([]byte(data)), Content: strings.NewReader(data), Size: int64(len(data))}
}

func (f *fixture) put(data string) protocol.BlobID {
	f.t.Helper()
	b, err := f.Put(f.t.Context(), f.upload(data))
	check(f.t, err)
	return b.ID
}

func (f *fixture) verify() blobstore.Result {
	f.t.Helper()
	result, err := blobstore.Verifier{Store: f.Store, Inventory: f.Database, Service: f.Service, Daily: true}.Run(f.t.Context())
	check(f.t, err)
	return result
}

// The name is part of the stored format.
func TestDirName(t *testing.T) {
	s := blobstore.Stream{Space: "default", Name: "photos", Identity: protocol.Identity{1}}
	if got, want := s.Dir(), "b4826fd921b4f7267637debeffd2ca3c"; got != want {
		t.Errorf("Dir = %s, want %s", got, want)
	}
}

func TestDirectory(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	id, dir := f.put("a"), f.stream.Dir()
	for _, name := range []string{"lost+found", dir + "/.DS_Store", dir + "/" + id.String()[:2] + "/Thumbs.db"} {
		check(t, os.WriteFile(filepath.Join(f.root, name), nil, 0o600))
	}

	abandoned, err := os.CreateTemp(filepath.Join(f.root, "tmp"), "")
	check(t, err)
	check(t, abandoned.Close())

	d := blobstore.NewDirectory(f.root)
	if _, err := d.Put(ctx, dir, id, strings.NewReader("b")); !errors.Is(err, blobstore.ErrHash) {
		t.Errorf("Put with the wrong content: %v", err)
	}
	if left, _ := os.ReadDir(filepath.Join(f.root, "tmp")); len(left) > 0 {
		t.Errorf("temporary files remain: %v", left)
	}
	if dirs, err := d.Dirs(ctx); err != nil || len(dirs) != 1 || dirs[0] != dir {
		t.Errorf("Dirs = %v, %v", dirs, err)
	}
	if ids, err := d.List(ctx, dir); err != nil || len(ids) != 1 || ids[0] != id {
		t.Errorf("List = %v, %v", ids, err)
	}

	if d.DeleteDir(ctx, "") == nil {
		t.Error("DeleteDir accepted the whole store")
	}
	check(t, d.DeleteDir(ctx, dir))
	if _, err := d.Open(ctx, dir, id, 0, -1); !errors.Is(err, blobstore.ErrNotFound) {
		t.Errorf("Open after DeleteDir: %v", err)
	}
}

func TestDiskReserve(t *testing.T) {
	f := newFixture(t)
	const mib = 1 << 20
	for _, test := range []struct {
		free       uint64
		size       int64
		useReserve bool
		full       bool
	}{
		{264 * mib, 8 * mib, false, false},
		{263 * mib, 8 * mib, false, true},
		{129 * mib, mib / 2, false, false},
		{129 * mib, mib/2 + 1, false, true},
		{128 * mib, 1, false, true},
		{40 * mib, 8 * mib, true, false},
		{39 * mib, 8 * mib, true, true},
	} {
		f.free = test.free
		u := f.upload("a")
		u.Size, u.UseReserve = test.size, test.useReserve
		_, err := f.Put(t.Context(), u)
		if _, full := errors.AsType[*store.FullError](err); full != test.full || !full && err != nil {
			t.Errorf("%+v: got %v", test, err)
		}
	}

	// A put in progress counts.
	f.free = 264 * mib
	first, second := f.upload("a"), f.upload("b")
	first.Size, second.Size = 8*mib, 8*mib
	content, sender := io.Pipe()
	first.Content = content
	go func() {
		defer sender.Close()
		sender.Write([]byte("a"))
		if _, err := f.Put(t.Context(), second); err == nil {
			t.Error("two puts shared the same room")
		}
	}()
	_, err := f.Put(t.Context(), first)
	check(t, err)
}

func TestDeleteWaitsAndProtects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		ids := []protocol.BlobID{f.put("protected"), f.put("old")}
		f.Protected = func(context.Context, blobstore.Stream) (map[protocol.BlobID]bool, error) {
			return map[protocol.BlobID]bool{ids[0]: true}, nil
		}

		release := f.Pin()
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := f.Delete(short, f.stream, ids); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Delete during a pin: %v", err)
		}

		freed := make(chan int64, 1)
		go func() {
			n, _ := f.Delete(t.Context(), f.stream, ids)
			freed <- n
		}()
		synctest.Wait()
		f.put("a waiting deletion blocks neither puts nor holds")
		releaseSecond := f.Pin()
		release()
		time.Sleep(time.Hour)
		if len(freed) > 0 {
			t.Error("Delete ignored the second pin")
		}

		releaseSecond()
		if n := <-freed; n != 3 {
			t.Errorf("freed %d bytes, want 3", n)
		}
		_, err := blobstore.Verify(t.Context(), f.Store, f.stream.Dir(), ids[0])
		check(t, err)
	})
}

// The records are gone by then, so a blob that cannot be deleted must not keep the others.
func TestDeleteContinues(t *testing.T) {
	f := newFixture(t)
	stuck, purged := f.put("stuck"), f.put("purged")
	loop := filepath.Join(f.root, f.stream.Dir(), stuck.String()[:2])
	check(t, os.RemoveAll(loop))
	if err := os.Symlink(loop, loop); err != nil {
		needtest.Missing(t, "needs symbolic links: %v", err)
	}

	if _, err := f.Delete(t.Context(), f.stream, []protocol.BlobID{stuck, purged}); err == nil {
		t.Error("Delete reported no error")
	}
	if _, err := f.Store.Size(t.Context(), f.stream.Dir(), purged); !errors.Is(err, blobstore.ErrNotFound) {
		t.Errorf("the second blob: got %v, want ErrNotFound", err)
	}
}

// A crash between the rename and the record leaves a blob that only verification finds.
func TestAdopt(t *testing.T) {
	f := newFixture(t)
	id := f.put("orphan")
	_, err := f.Database.ForgetBlobs(t.Context(), f.stream, id)
	check(t, err)
	f.verify()
	if b, err := f.Database.Blob(t.Context(), f.stream, id); err != nil || b.Size != 6 || b.State != blobstore.Intact {
		t.Errorf("got %+v, %v, want an intact record", b, err)
	}
}

func TestVerdictYieldsToPut(t *testing.T) {
	f := newFixture(t)
	old, err := f.Database.Blob(t.Context(), f.stream, f.put("a"))
	check(t, err)
	old.Stored = old.Stored.Add(-time.Second)
	old.State = blobstore.Corrupt
	check(t, f.Database.MarkBlobs(t.Context(), f.stream, old))
	if b, err := f.Database.Blob(t.Context(), f.stream, old.ID); err != nil || b.State != blobstore.Intact {
		t.Errorf("got %+v, %v, want an intact record", b, err)
	}
}

func TestDailyShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, ctx := newFixture(t), t.Context()
		var ids []protocol.BlobID
		for i := range 60 {
			id := f.put(string(rune(i)))
			check(t, f.Database.RecordBlobs(ctx, f.stream, blobstore.Blob{ID: id, Size: 1 << 30, Stored: time.Now()}))
			ids = append(ids, id)
		}

		for day := range 30 {
			first, restart := f.verify(), f.verify()
			if first.Blobs != 2 || restart.Blobs != 0 {
				t.Fatalf("day %d: read %d blobs, and %d after a restart, want 2 and 0", day, first.Blobs, restart.Blobs)
			}
			time.Sleep(24 * time.Hour)
		}
		all, err := blobstore.All(ctx, f.Database, f.stream)
		check(t, err)
		for _, b := range all {
			if b.Verified.IsZero() {
				t.Errorf("%s was not read in 30 days", b.ID)
			}
		}

		check(t, f.Store.Delete(ctx, f.stream.Dir(), ids[:10]...))
		if lost := f.verify().Lost[f.stream.Ref]; lost != 10 {
			t.Errorf("found %d missing blobs in a day, want 10", lost)
		}
	})
}

// firstBlob is an inventory that gets its first blob just when it is read.
type firstBlob struct {
	blobstore.Inventory
	store blobstore.Store
}

func (f firstBlob) BlobStreams(ctx context.Context) ([]blobstore.Usage, error) {
	return []blobstore.Usage{{Count: 1}}, f.store.Create(ctx)
}

func TestFirstBlobIsNoOutage(t *testing.T) {
	dir := blobstore.NewDirectory(filepath.Join(t.TempDir(), "blobs"))
	if err := blobstore.Check(t.Context(), dir, firstBlob{store: dir}); err != nil {
		t.Error(err)
	}
}
