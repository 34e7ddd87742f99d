package backup_test

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

// largeEntry is the size of an entry that fills a pack by itself, because two do not fit.
const largeEntry = archive.PackSize/2 + 1

// history is a site with a long stream, which backs up to its bucket or to a folder.
type history struct {
	*site
	remote bool
}

// newHistory must get a nil provider for a folder.
func newHistory(t *testing.T, p *provider, keep int) *history {
	h := &history{remote: p != nil}
	if h.remote {
		h.site = newSite(t, p, keep)
	} else {
		h.site = &site{library: newLibrary(t, backup.Plan{Keep: keep}), dir: t.TempDir()}
		h.plan = backup.Plan{Folder: h.folder, Keep: keep, Incremental: true}
		h.restart()
		prepareFolder(t, h.mgr)
	}
	h.grow("old", 3) // two packs, and a tail
	return h
}

func inBothPlaces(t *testing.T, keep int, test func(*history)) {
	t.Run("folder", func(t *testing.T) { test(newHistory(t, nil, keep)) })
	t.Run("bucket", func(t *testing.T) { test(newHistory(t, newProvider(t), keep)) })
}

func (h *history) restart() {
	m := h.maker(relayID, "original")
	m.Free = func(string) uint64 { return h.free }
	h.mgr = backup.NewManager(m, h.plan, discard(), nil)
}

// grow appends large entries that compress well.
func (h *history) grow(mark string, entries int) {
	for range entries {
		data := bytes.Repeat([]byte(mark), largeEntry)[:largeEntry]
		batch := protocol.Batch{Entries: protocol.NewEntries(data)}
		_, err := h.db.Append(h.Context(), store.Append{Space: "default", Name: "house", Batch: batch})
		h.must(err)
	}
}

// stored returns the content of the files in the destination, by their paths with slashes.
func (h *history) stored() map[string][]byte {
	files := make(map[string][]byte)
	if h.remote {
		for key, data := range h.Objects(prefix) {
			files[strings.TrimPrefix(key, prefix)] = data
		}
		return files
	}

	for name := range h.files() {
		data, err := os.ReadFile(name)
		h.must(err)
		files[filepath.ToSlash(name[len(h.folder)+1:])] = data
	}
	return files
}

// copies returns the paths in a backup's blob list. The two copies of a pack are neighbors.
func (h *history) copies(k backup.Kept) (paths []string) {
	lines := strings.Fields(string(h.stored()[k.Name+".blobs"]))
	for _, line := range lines[:len(lines)-3] { // the words of the checksum
		paths = append(paths, path.Join(backup.BlobsFolder, line))
	}
	return paths
}

// overwrite replaces a file, or deletes it if data is nil.
func (h *history) overwrite(name string, data []byte) {
	switch {
	case h.remote && data == nil:
		h.Delete(prefix + name)
	case h.remote:
		h.Put(prefix+name, data)
	case data == nil:
		h.must(os.Remove(filepath.Join(h.folder, name)))
	default:
		h.must(os.WriteFile(filepath.Join(h.folder, name), data, 0o600))
	}
}

func (h *history) flip(name string) {
	data := bytes.Clone(h.stored()[name])
	data[len(data)/2] ^= 1
	h.overwrite(name, data)
}

// read verifies a backup and both copies of its packs. It returns the number of damaged copies.
func (h *history) read(k backup.Kept) (c backup.Contents, damaged int) {
	h.Helper()
	var r *backup.Reader
	var packs *backup.PackSource
	if h.remote {
		config := h.plan.Bucket
		config.URL += "/" + k.Name
		d, err := backup.NewDownload(h.Context(), config, h.dir)
		h.must(err)
		defer d.Close()

		r, err = backup.NewReader(d.File, []byte(h.identity.String()))
		h.must(err)
		packs = d.Packs(h.Context())
	} else {
		var err error
		r, err = backup.Open(filepath.Join(h.folder, k.Name), nil)
		h.must(err)
		defer r.Close()
		packs = backup.PacksBeside(h.Context(), filepath.Join(h.folder, k.Name), nil)
	}

	var entries uint64
	r.UsePacks(packs)
	c, err := r.Prove(h.Context(), func(record archive.Record) error {
		if record.Segment != nil {
			entries += uint64(record.Segment.Count)
		}
		return nil
	})
	h.must(err)
	h.must(packs.VerifySpares(h.Context()))
	if entries != c.Entries() {
		h.Fatalf("the backup has segments with %d entries, want %d", entries, c.Entries())
	}
	return c, len(packs.Damaged())
}

// wantCurrent checks that a backup has the database's streams, and this many damaged copies.
func (h *history) wantCurrent(k backup.Kept, wantDamaged int) {
	h.Helper()
	c, damaged := h.read(k)
	if diff := cmp.Diff(streamsOf(h, h.db), c.Streams); diff != "" || damaged != wantDamaged {
		h.Errorf("%d damaged copies, want %d; streams (-want +got):\n%s", damaged, wantDamaged, diff)
	}
}

// wantOnlyCopiesOf checks that backup-blobs has intact copies of exactly what a backup lists.
func (h *history) wantOnlyCopiesOf(k backup.Kept) {
	h.Helper()
	var got []string
	for name, data := range h.stored() {
		if path.Base(name) == protocol.BlobID(sha256.Sum256(data)).String() {
			got = append(got, name)
		} else if len(path.Base(name)) == 2*sha256.Size {
			h.Errorf("%s is damaged", name)
		}
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(h.copies(k))), slices.Sorted(slices.Values(got))); diff != "" {
		h.Errorf("copies (-listed +stored):\n%s", diff)
	}
}

func TestOlderEntriesAreStoredOnce(t *testing.T) {
	inBothPlaces(t, 1, func(h *history) {
		first := h.backUp()
		copies := h.copies(first)
		if c, _ := h.read(first); c.Packed || first.PackBytes != 0 || len(copies) != 4 {
			h.Fatalf("the month's first backup must hold its entries, and list two packs: %+v, %q", first, copies)
		}

		h.grow("new", 1)
		h.put(100)
		second := h.backUp()
		h.wantCurrent(second, 0)
		h.wantOnlyCopiesOf(second)
		if later := h.copies(second); second.PackBytes == 0 || len(later) != 6+1 || !slices.Equal(later[:4], copies) {
			h.Errorf("the second backup must reuse two packs, and add a pack and a blob: %+v, %q", second, later)
		}

		for name, data := range h.stored() {
			if strings.HasPrefix(name, backup.BlobsFolder) && bytes.Contains(data, []byte("oldold")) {
				h.Errorf("%s is not encrypted", name)
			}
			if h.remote && h.uploads[prefix+name] > 1 {
				h.Errorf("%s was uploaded %d times", name, h.uploads[prefix+name])
			}
		}
	})
}

func TestEitherCopyIsEnough(t *testing.T) {
	inBothPlaces(t, 9, func(h *history) {
		h.backUp()
		k := h.backUp()
		copies := h.copies(k)

		for i := range 2 {
			h.flip(copies[i])
			h.overwrite(copies[2+i], nil)
			h.wantCurrent(k, 2)

			// A backup sees a missing copy, and finds a flipped bit when that copy is due.
			if findings := h.backUp().Findings; len(findings) != 1 || h.stored()[copies[2+i]] == nil {
				h.Errorf("the next backup must mend and report the missing copy: %q", findings)
			}
			h.mgr.Reread()
			h.wantOnlyCopiesOf(h.backUp())
			h.wantCurrent(k, 0)
		}
	})
}

func TestLostPack(t *testing.T) {
	inBothPlaces(t, 9, func(h *history) {
		first := h.backUp()
		k := h.backUp()
		copies := h.copies(k)
		h.flip(copies[2])
		h.flip(copies[3])

		c, damaged := h.read(k)
		if want := []string{"house"}; !slices.Equal(c.LostStreams, want) || !slices.Equal(c.Lacking, want) || len(c.Streams) != 2 || damaged != 2 {
			h.Errorf("got %d damaged copies and %+v, want only the other streams", damaged, c)
		}
		if c.Lineage() != nil {
			h.Error("a restore without the stream must not continue the earlier backups")
		}
		h.wantCurrent(first, 0)

		h.report(k, copies[3])
		h.backUp()
		h.wantCurrent(k, 0)

		h.overwrite(copies[0], nil)
		h.overwrite(copies[1], nil)
		h.backUp()
		h.wantCurrent(k, 0)
	})
}

func TestDamagedPackCacheIsHarmless(t *testing.T) {
	h := newHistory(t, nil, 1)
	want := h.copies(h.backUp())
	before := h.files()
	cache := filepath.Join(h.dir, "backup-packs")
	sound, err := os.ReadFile(cache)
	h.must(err)

	flipped := bytes.Clone(sound)
	key := bytes.IndexByte(sound, '\n') - 2*3*32 // the key precedes the two IDs
	flipped[key] = '0'
	if sound[key] == '0' {
		flipped[key] = '1'
	}
	for _, data := range [][]byte{flipped, sound[:len(sound)/2], nil} {
		h.must(os.WriteFile(cache, data, 0o600))
		k := h.backUp()
		h.wantCurrent(k, 0)
		if diff := cmp.Diff(want, h.copies(k)); diff != "" {
			t.Errorf("equal entries must give equal packs (-want +got):\n%s", diff)
		}
	}

	after := h.files()
	for _, name := range want {
		if name = filepath.Join(h.folder, name); !os.SameFile(before[name], after[name]) {
			t.Errorf("%s was written again", name)
		}
	}

	h.must(os.WriteFile(filepath.Join(h.dir, ".backup-packs.123"), sound, 0o600))
	h.must(backup.ForgetPacks(h.dir))
	if left := slices.DeleteFunc(names(t, h.dir), func(name string) bool { return !strings.Contains(name, "packs") }); len(left) > 0 {
		t.Errorf("%q still hold the keys", left)
	}
}

// An earlier copy of the database has the same timeline, and may get other entries.
func TestPacksOfAnotherHistoryAreNotUsed(t *testing.T) {
	h := newHistory(t, nil, 1)
	earlier := filepath.Join(t.TempDir(), "hearth.db")
	h.must(h.db.Close())
	copyFile(t, h.path, earlier)

	h.db = sqlitetest.Open(t, h.path, sqlite.Options{})
	h.restart()
	h.grow("lost", 2)
	h.backUp()
	lost := h.backUp()

	h.db = sqlitetest.Open(t, earlier, sqlite.Options{})
	h.restart()
	h.grow("other", 2)
	h.backUp()
	h.wantCurrent(h.backUp(), 0)
	if c, damaged := h.read(lost); damaged > 0 || len(c.Lacking) > 0 {
		t.Errorf("the backup of the other history has lost %d copies", damaged)
	}
}

func TestFirstBackupOfMonthHoldsItsEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHistory(t, nil, 1)
		want := func(selfContained bool) backup.Kept {
			t.Helper()
			k := h.backUp()
			if c, _ := h.read(k); c.Packed == selfContained || (k.PackBytes == 0) != selfContained {
				t.Fatalf("on %s, got %+v, want self-contained: %t", k.Made, k, selfContained)
			}
			return k
		}

		want(true)
		want(false)
		want(false) // although the month's first backup is pruned

		time.Sleep(31 * 24 * time.Hour)
		first := want(true)
		h.overwrite(first.Name, []byte("short"))
		again := want(true)
		want(false)

		if h.stored()[again.Name] != nil {
			t.Error("the plan keeps only one backup")
		}
	})
}

func TestFirstBackupOfMonthThatDoesNotFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const month = 31 * 24 * time.Hour
		h := newHistory(t, nil, 9)
		write(t, h.db, "noise", 4, largeEntry)
		first := h.backUp()

		time.Sleep(month)
		h.free = 2 * largeEntry // for the newest entry, but not for all four
		k := h.backUp()
		h.wantCurrent(k, 0)
		h.wantCurrent(first, 0)
		if k.PackBytes == 0 || len(k.Findings) != 1 {
			t.Errorf("got %+v, want a backup with packs, and a finding that says so", k)
		}

		time.Sleep(month)
		h.free = 9 * largeEntry
		if k := h.backUp(); k.PackBytes > 0 || len(k.Findings) > 0 {
			t.Errorf("got %+v, want a self-contained backup", k)
		}
	})
}

// A bucket that archives old objects would take the packs from every later backup.
func TestBackupAtRiskHoldsItsEntries(t *testing.T) {
	h := newHistory(t, newProvider(t), 9)
	h.backUp()

	h.setFault(h.Archive("DEEP_ARCHIVE"))
	k := h.backUp()
	if c, _ := h.read(k); c.Packed || k.Risk == "" {
		t.Errorf("got %+v, want a backup at risk that needs no pack", k)
	}
}

func TestPacksThatDoNotFit(t *testing.T) {
	h := newHistory(t, nil, 1)
	write(t, h.db, "noise", 3, largeEntry)

	h.free = 4 * largeEntry // for the entries, but not for two more copies
	k := h.backUp()
	h.wantCurrent(k, 0)
	if others := slices.Collect(maps.Keys(h.stored())); len(others) > 4 {
		t.Errorf("unused packs stay: %q", others)
	}
}

func TestLockedDamagedCopy(t *testing.T) {
	h := newHistory(t, newProvider(t), 9)
	h.locked(func() { h.lockDays = 30 })
	copies := h.copies(h.backUp())
	h.flip(copies[2])

	h.mgr.Reread()
	for range 2 {
		h.wantCurrent(h.backUp(), 0) // its file holds the entries of that pack
	}

	h.locked(func() { h.day = 30 })
	k := h.backUp()
	h.wantCurrent(k, 0)
	if !slices.Equal(h.copies(k), copies) {
		t.Errorf("after the lock has ended, the backup lists %q, want %q", h.copies(k), copies)
	}
}
