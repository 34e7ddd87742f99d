package backup_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

// library is a store with one stream that has blobs, and its backup folder.
type library struct {
	*testing.T
	db     *sqlite.Store
	blobs  *blobstore.Service
	stream blobstore.Stream
	path   string // of the database
	root   string // of the blobs
	folder string
	free   uint64 // bytes on the backup disk; 0 if unknown
	pinned bool
	mgr    *backup.Manager
}

func newLibrary(t *testing.T, p backup.Plan) *library {
	l := &library{T: t, root: t.TempDir(), folder: t.TempDir(), free: math.MaxUint64}
	l.path = filepath.Join(t.TempDir(), "hearth.db")
	l.db = sqlitetest.Open(t, l.path, sqlite.Options{})
	write(t, l.db, "notes", 1, 10)
	write(t, l.db, "photos", 1, 10)
	l.stream = blobstore.StreamOf(streamsOf(t, l.db)[1])
	l.blobs = &blobstore.Service{Store: blobstore.NewDirectory(l.root), Database: l.db, Disk: func() (_, _ uint64) { return 0, 0 }}

	p.Folder = l.folder
	l.mgr = backup.NewManager(backup.Maker{
		Source: l.db, Relay: relayID, Blobs: l.blobs.Store, PinBlobs: l.pin, Free: func(string) uint64 { return l.free },
	}, p, discard(), nil)
	prepareFolder(t, l.mgr)
	return l
}

func (l *library) pin() (release func()) {
	l.pinned = true
	return func() { l.pinned = false }
}

func (l *library) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// put stores and announces a random blob.
func (l *library) put(size int) protocol.BlobID {
	l.Helper()
	data := make([]byte, size)
	rand.Read(data)
	id := protocol.BlobID(sha256.Sum256(data))
	_, err := l.blobs.Put(l.Context(), blobstore.Upload{Stream: l.stream, ID: id, Content: bytes.NewReader(data), Size: int64(size)})
	l.must(err)
	write(l, l.db, "photos", 1, 32)
	return id
}

func (l *library) delete(id protocol.BlobID) {
	l.Helper()
	_, err := l.blobs.Delete(l.Context(), l.stream, []protocol.BlobID{id})
	l.must(err)
}

func (l *library) original(id protocol.BlobID) string {
	return filepath.Join(l.root, l.stream.Dir(), id.String()[:2], id.String())
}

func (l *library) copy(id protocol.BlobID) string {
	return filepath.Join(l.folder, backup.BlobsFolder, strings.TrimPrefix(l.original(id), l.root))
}

func (l *library) backUp() backup.Kept {
	l.Helper()
	return backUp(l, l.mgr, "")
}

// wantCopies checks that the backup folder has intact copies of exactly these blobs.
func (l *library) wantCopies(want ...protocol.BlobID) {
	l.Helper()
	copies := blobstore.NewDirectory(filepath.Join(l.folder, backup.BlobsFolder))
	got, err := copies.List(l.Context(), l.stream.Dir())
	l.must(err)
	slices.SortFunc(want, func(a, b protocol.BlobID) int { return bytes.Compare(a[:], b[:]) })
	if !slices.Equal(got, want) {
		l.Fatalf("copies = %v, want %v", got, want)
	}
	for _, id := range got {
		_, err := blobstore.Verify(l.Context(), copies, l.stream.Dir(), id)
		l.must(err)
	}
}

// embedded returns the number of blobs with content in a backup, and the head of their stream.
func (l *library) embedded(k backup.Kept) (blobs int, head uint64) {
	l.Helper()
	r, err := backup.Open(filepath.Join(l.folder, k.Name), nil)
	l.must(err)
	defer r.Close()

	c, err := r.Prove(l.Context(), func(record archive.Record) error {
		if record.Blob != nil && record.Blob.Data != nil {
			blobs++
		}
		return nil
	})
	l.must(err)
	return blobs, c.Streams[1].Head
}

// files returns the state of every file below the backup folder.
func (l *library) files() map[string]fs.FileInfo {
	files := make(map[string]fs.FileInfo)
	l.must(filepath.Walk(l.folder, func(path string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			files[path] = info
		}
		return err
	}))
	return files
}

func TestSecondBackupWritesTheChange(t *testing.T) {
	const count, size = 100, 100_000
	l := newLibrary(t, backup.Plan{Keep: 2, Incremental: true})
	for range count {
		l.put(size)
	}
	l.backUp()
	before := l.files()

	l.put(size)
	k := l.backUp()
	var written int64
	for path, info := range l.files() {
		if !os.SameFile(info, before[path]) {
			written += info.Size()
		}
	}
	if written > count*size*3/100 || k.CopiedBytes != size || k.BlobBytes != (count+1)*size {
		t.Errorf("wrote %d bytes, want at most 3%% of %d: %+v", written, count*size, k)
	}
}

// A backup has every blob that its log announces, also the relay's first one.
func TestPutDuringBackup(t *testing.T) {
	for _, earlier := range []int{0, 1} {
		l := newLibrary(t, backup.Plan{Keep: 1})
		for range earlier {
			l.put(10)
		}

		puts := 0
		k, err := l.mgr.BackUp(t.Context(), "", func(_, _ uint64) {
			if puts < 3 {
				puts++
				l.put(10)
			}
		})
		l.must(err)
		if blobs, head := l.embedded(k); head < 2 || blobs < int(head-1) {
			t.Errorf("the backup has %d blobs and %d announcements", blobs, head-1)
		}
	}
}

func TestBackupPinsBlobs(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1})
	l.put(10)
	_, err := l.mgr.BackUp(t.Context(), "", func(_, _ uint64) {
		if !l.pinned {
			t.Error("blobs can be deleted during the backup")
		}
	})
	if err != nil || l.pinned {
		t.Errorf("after the backup: error %v, pinned %v", err, l.pinned)
	}
}

func TestPruneBlobs(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 2, Incremental: true})
	old, kept := l.put(10), l.put(10)
	l.backUp()
	l.delete(old)
	l.backUp()
	l.wantCopies(old, kept)
	l.backUp()
	l.wantCopies(kept)

	// The copies expire after the plan has changed.
	l.must(l.mgr.Change(backup.Plan{Folder: l.folder, Keep: 2}, false))
	l.backUp()
	l.wantCopies(kept)
	l.backUp()
	l.wantCopies()
	if got := names(t, l.folder); len(got) != 4 {
		t.Errorf("files = %v, want two backups, the marker and %s", got, backup.BlobsFolder)
	}
}

// Pruning keeps a blob whenever a backup may need it.
func TestPruneKeepsBlobs(t *testing.T) {
	for name, change := range map[string]func(l *library, first string){
		"marker replaced": func(l *library, _ string) {
			l.must(os.Remove(filepath.Join(l.folder, "hearth-backups.json")))
			prepareFolder(l, l.mgr)
		},
		"backup renamed": func(l *library, first string) { l.must(os.Rename(first, filepath.Join(l.folder, "keep.backup"))) },
		"list truncated": func(l *library, first string) { l.must(os.Truncate(first+".blobs", 101)) },
		"list empty":     func(l *library, first string) { l.must(os.Truncate(first+".blobs", 0)) },
		"list deleted":   func(l *library, first string) { l.must(os.Remove(first + ".blobs")) },
		"list altered": func(l *library, first string) {
			list, err := os.ReadFile(first + ".blobs")
			l.must(err)
			list[40] ^= 1
			list[141] ^= 1
			l.must(os.WriteFile(first+".blobs", list, 0o600))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLibrary(t, backup.Plan{Keep: 2, Incremental: true})
			a, b := l.put(10), l.put(10)
			change(l, filepath.Join(l.folder, l.backUp().Name))
			l.delete(a)
			l.delete(b)
			c := l.put(10)
			l.backUp()
			l.wantCopies(a, b, c)
		})
	}
}

func TestRecheckRepairsCopies(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	flipped, truncated, missing := l.put(10), l.put(10), l.put(10)
	l.backUp()
	l.must(os.Truncate(l.copy(truncated), 5))
	l.must(os.Remove(l.copy(missing)))
	l.backUp()
	l.wantCopies(flipped, truncated, missing)

	l.must(os.WriteFile(l.copy(flipped), make([]byte, 10), 0o600))
	var copied uint64
	for range 32 {
		copied += l.backUp().CopiedBytes
	}
	l.wantCopies(flipped, truncated, missing)
	if copied != 10 {
		t.Errorf("copied %d bytes, want 10", copied)
	}
}

func TestCopiesOutliveLostBlobs(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	missing, corrupt := l.put(10), l.put(10)
	l.backUp()
	l.must(os.Remove(l.original(missing)))
	l.must(os.WriteFile(l.original(corrupt), make([]byte, 10), 0o600))
	l.must(l.db.MarkBlobs(t.Context(), l.stream, blobstore.Blob{ID: missing, State: blobstore.Missing}))
	l.must(os.Remove(l.original(l.put(10)))) // never copied

	if k := l.backUp(); k.LostBlobs != 1 || k.BlobBytes != 20 {
		t.Errorf("got %+v, want one lost blob and two kept", k)
	}
	l.backUp()
	l.wantCopies(missing, corrupt)
}

func TestLastCompleteBackupIsSpared(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1})
	id := l.put(10)
	complete := l.backUp()
	l.must(os.Remove(l.original(id)))
	l.backUp()
	last := l.backUp()
	if diff := cmp.Diff([]backup.Kept{last, complete}, l.mgr.State().Kept); diff != "" {
		t.Error(diff)
	}

	l.delete(id)
	l.backUp()
	if kept := l.mgr.State().Kept; len(kept) != 1 {
		t.Errorf("kept %+v, want one backup", kept)
	}
}

func TestOfflineStoreFailsBackup(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	l.put(10)
	l.must(os.RemoveAll(l.root))
	if _, err := l.mgr.BackUp(t.Context(), "", nil); !errors.Is(err, blobstore.ErrOffline) {
		t.Errorf("got %v, want ErrOffline", err)
	}
}

// An interrupted backup keeps its copies for the next one, and leaves nothing else for good.
func TestInterruptedBackupResumes(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	a, b := l.put(1000), l.put(1000)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := l.mgr.BackUp(ctx, "", func(done, _ uint64) {
		if done >= 1000 {
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}

	const killed = "hearth-20200101T000000Z.backup"
	for _, name := range []string{".hearth-backup-" + killed + ".123.part", killed + ".blobs", "." + killed + ".blobs.123"} {
		l.must(os.WriteFile(filepath.Join(l.folder, name), nil, 0o600))
	}

	k := l.backUp()
	l.wantCopies(a, b)
	if diff := cmp.Diff([]string{backup.BlobsFolder, k.Name, k.Name + ".blobs", "hearth-backups.json"}, names(t, l.folder)); diff != "" || k.CopiedBytes != 1000 {
		t.Errorf("copied %d bytes; files (-want +got):\n%s", k.CopiedBytes, diff)
	}
}

// Only new blobs need room, and deleting a backup with its list frees its blobs on a full disk.
func TestRoomForBlobs(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	old := l.put(10_000)
	l.backUp()
	l.free = 5000
	last := filepath.Join(l.folder, l.backUp().Name)

	l.delete(old)
	l.put(10_000)
	_, err := l.mgr.BackUp(t.Context(), "", nil)
	wantError[*backup.NoSpaceError](t, err)
	l.wantCopies(old)

	l.must(errors.Join(os.Remove(last), os.Remove(last+".blobs")))
	_, err = l.mgr.BackUp(t.Context(), "", nil)
	wantError[*backup.NoSpaceError](t, err)
	l.wantCopies()
}

func TestIncrementalWithoutBlobs(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	l.must(l.db.RecordBlobs(t.Context(), l.stream))
	data, err := os.ReadFile(filepath.Join(l.folder, l.backUp().Name))
	l.must(err)
	if got := names(t, l.folder); data[14] != 4 || len(got) != 2 {
		t.Errorf("got version %d and the files %v, want version 4 and the marker", data[14], got)
	}
}

// A stopped relay is not migrated, so its database may have no inventory.
func TestIncrementalOfOlderSchema(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hearth.db")
	copyFile(t, "../store/sqlite/testdata/first.db", path)
	db, err := sqlite.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	if k := backUp(t, newManager(t, db, backup.Plan{Keep: 1, Incremental: true}), t.TempDir()); k.Entries == 0 || k.Incremental {
		t.Errorf("got %+v, want a self-contained backup with entries", k)
	}
}
