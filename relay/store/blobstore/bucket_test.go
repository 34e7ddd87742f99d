package blobstore_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// liveBucket returns a claimed store under the prefix "live".
func liveBucket(t *testing.T) (*blobstore.Bucket, *buckettest.Server) {
	server := buckettest.Start(t)
	client, err := bucket.Open(server.Config("live"), bucket.Owner{Purpose: bucket.Content, Relay: "r", Folder: "f"})
	check(t, err)
	t.Cleanup(client.Close)
	check(t, client.Claim(t.Context()))
	return blobstore.NewLiveBucket(client, func(ctx context.Context, b *blobstore.Bucket) error {
		if err := client.CheckOwner(ctx); err != nil {
			return err
		}
		return b.Create(ctx)
	}), server
}

func idOf(data string) protocol.BlobID { return sha256.Sum256([]byte(data)) }

// Both stores behave alike, and end with the same files.
func TestStoreContract(t *testing.T) {
	root := t.TempDir()
	b, server := liveBucket(t)
	t.Run("directory", func(t *testing.T) { testStore(t, blobstore.NewDirectory(root)) })
	t.Run("bucket", func(t *testing.T) { testStore(t, b) })

	files := make(map[string][]byte)
	check(t, fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[name], err = fs.ReadFile(os.DirFS(root), name)
		}
		return err
	}))
	objects := server.Objects("live/")
	delete(objects, "hearth-owner.json")
	if !maps.EqualFunc(files, objects, bytes.Equal) {
		t.Errorf("the directory has %q, the bucket %q", slices.Sorted(maps.Keys(files)), slices.Sorted(maps.Keys(objects)))
	}
}

func testStore(t *testing.T, s blobstore.Store) {
	ctx := t.Context()
	dir, other := strings.Repeat("a", 32), strings.Repeat("b", 32)
	large := strings.Repeat("0123456789", 100_000)
	check(t, s.Create(ctx))
	check(t, s.Create(ctx))

	aborted := errors.New("aborted")
	want := make(map[protocol.BlobID]int64)
	for _, streamed := range []bool{true, false} {
		put := func(data string, content io.Reader) (int64, error) {
			if streamed {
				content = io.LimitReader(content, int64(len(data)))
			}
			return s.Put(ctx, dir, idOf(data), content)
		}

		for _, data := range []string{"", "a", large} {
			if size, err := put(data, strings.NewReader(data)); err != nil || size != int64(len(data)) {
				t.Errorf("Put of %d bytes = %d, %v", len(data), size, err)
			}
			want[idOf(data)] = int64(len(data))
		}

		for _, data := range []string{"a", large, "new", large + "new"} {
			start := data[:len(data)-1]
			for content, wantErr := range map[io.Reader]error{
				strings.NewReader(start + "x"):                                      blobstore.ErrHash,
				strings.NewReader(start):                                            blobstore.ErrHash,
				io.MultiReader(strings.NewReader(start), iotest.ErrReader(aborted)): aborted,
			} {
				if _, err := put(data, content); !errors.Is(err, wantErr) || errors.Is(err, blobstore.ErrOffline) {
					t.Errorf("bad Put of %d bytes: got %v, want %v", len(data), err, wantErr)
				}
			}
		}

		for id := range want {
			_, err := blobstore.Verify(ctx, s, dir, id)
			check(t, err)
		}
	}

	if sizes, err := s.Sizes(ctx, dir); err != nil || !maps.Equal(sizes, want) {
		t.Errorf("Sizes = %v, %v, want %v", sizes, err, want)
	}
	if ids, err := s.List(ctx, dir); err != nil || !slices.Equal(ids, slices.SortedFunc(maps.Keys(want), blobstore.CompareIDs)) {
		t.Errorf("List = %v, %v", ids, err)
	}

	content, err := s.Open(ctx, dir, idOf(large), 12, 3)
	check(t, err)
	if part, err := io.ReadAll(io.LimitReader(content, 3)); err != nil || string(part) != "234" {
		t.Errorf("the range is %q, %v, want 234", part, err)
	}
	check(t, content.Close())

	_, err = s.Put(ctx, other, idOf("a"), strings.NewReader("a"))
	check(t, err)
	if dirs, err := s.Dirs(ctx); err != nil || !slices.Equal(dirs, []string{dir, other}) {
		t.Errorf("Dirs = %v, %v", dirs, err)
	}

	for range 2 {
		check(t, s.DeleteDir(ctx, other))
		check(t, s.Delete(ctx, dir, idOf(large), idOf("unknown")))
	}
	for _, k := range []blobstore.Key{{Dir: other, ID: idOf("a")}, {Dir: dir, ID: idOf(large)}} {
		_, openErr := s.Open(ctx, k.Dir, k.ID, 0, -1)
		_, sizeErr := s.Size(ctx, k.Dir, k.ID)
		if !errors.Is(openErr, blobstore.ErrNotFound) || !errors.Is(sizeErr, blobstore.ErrNotFound) {
			t.Errorf("a deleted blob: got %v and %v, want ErrNotFound", openErr, sizeErr)
		}
	}
	if size, err := s.Size(ctx, dir, idOf("a")); err != nil || size != 1 {
		t.Errorf("Size = %d, %v, want 1", size, err)
	}
}

func TestProbeRate(t *testing.T) {
	const day = 24 * time.Hour
	for failure, interval := range map[error]time.Duration{
		bucket.ErrUnreachable:   15 * time.Second,
		bucket.ErrDenied:        time.Minute,
		blobstore.ErrIncomplete: 10 * time.Minute,
	} {
		synctest.Test(t, func(t *testing.T) {
			var probes, changes int
			b := blobstore.NewLiveBucket(nil, func(context.Context, *blobstore.Bucket) error {
				probes++
				return failure
			})
			ctx, cancel := context.WithTimeout(t.Context(), day)
			defer cancel()
			go func() {
				for ctx.Err() == nil { // a client that keeps trying
					time.Sleep(10 * time.Second)
					b.Size(ctx, "", protocol.BlobID{})
				}
			}()

			b.Watch(ctx, func(error) { changes++ })
			if want := int(day / interval); probes < want || probes > want+10 || changes != 1 {
				t.Errorf("%v: %d probes and %d changes in a day, want about %d and 1", failure, probes, changes, want)
			}
			time.Sleep(time.Minute)
		})
	}
}

func TestDailyShareOfBucket(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	b, server := liveBucket(t)
	f.Store = b
	var ids []protocol.BlobID
	for i := range 10 {
		id := f.put(string(rune(i)))
		check(t, f.Database.RecordBlobs(ctx, f.stream, blobstore.Blob{ID: id, Size: 16 << 20, Stored: time.Now()}))
		ids = append(ids, id)
	}

	var reads atomic.Int32
	server.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet && strings.Contains(r.URL.Path, f.stream.Dir()) {
			reads.Add(1)
		}
		return false
	})
	f.verify()
	f.verify() // after a restart
	if n := reads.Load(); n != 4 {
		t.Errorf("read %d blobs of 16 MiB in a day, want 4", n)
	}

	key := func(id protocol.BlobID) string {
		return "live/" + f.stream.Dir() + "/" + id.String()[:2] + "/" + id.String()
	}
	server.Put(key(idOf("orphan")), []byte("orphan"))
	server.Put(key(idOf("junk")), []byte("other"))
	server.Put("live/"+f.stream.Dir()+"/notes.txt", nil)
	server.Delete(key(ids[0]))
	server.Delete(key(ids[9]))
	if lost := f.verify().Lost[f.stream.Ref]; lost != 2 {
		t.Errorf("found %d missing blobs, want 2", lost)
	}
	if orphan, err := f.Database.Blob(ctx, f.stream, idOf("orphan")); err != nil || orphan.Size != 6 {
		t.Errorf("the orphan's record is %+v, %v", orphan, err)
	}
	if _, err := f.Database.Blob(ctx, f.stream, idOf("junk")); !errors.Is(err, blobstore.ErrNotFound) {
		t.Errorf("an object with the wrong hash: got %v, want no record", err)
	}
}
