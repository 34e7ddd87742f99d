package foldersync

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hearth/internal/testutil/alloctest"
	"hearth/internal/testutil/needtest"
)

// growingLog appends entries to an index.
type growingLog struct {
	tb       testing.TB
	x        *index
	heads    map[string]record
	by       record // the author and the time of the next entry
	seq      uint64
	versions uint64
}

// newGrowingLog returns an empty log, whose index is in a transaction.
func newGrowingLog(tb testing.TB) *growingLog {
	x, err := openIndex(filepath.Join(tb.TempDir(), indexFile))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { x.Close() })

	l := &growingLog{tb: tb, x: x, heads: make(map[string]record)}
	l.check(x.setStart(new(start)))
	l.check(x.exec("BEGIN"))
	return l
}

func (l *growingLog) check(err error) {
	l.tb.Helper()
	if err != nil {
		l.tb.Fatal(err)
	}
}

func (l *growingLog) clear() {
	l.check(l.x.exec("ROLLBACK"))
	l.check(l.x.exec("BEGIN"))
	*l = growingLog{tb: l.tb, x: l.x, heads: make(map[string]record)}
}

func (l *growingLog) append(versions ...record) {
	l.seq++
	for n, v := range versions {
		l.versions++
		v.Run = l.by.Run
		v.Synced = l.by.Synced
		v.Vector = vector{}
		maps.Copy(v.Vector, l.heads[v.Path].Vector)
		v.Vector[uint64(v.Run)] = l.versions
		l.heads[v.Path] = v
		l.check(l.x.addVersion(v, l.seq, n))
		l.check(l.x.advanceHead(v))
	}
}

// appendAll appends versions in entries of 100.
func (l *growingLog) appendAll(versions []record) {
	for entry := range slices.Chunk(versions, 100) {
		l.append(entry...)
	}
}

func fileVersion(name, content string) record {
	v := recordOf(content)
	v.Path = name
	return v
}

// appendRandom appends a few edits, copies, deletions, renames and restores. Their times lie around
// changePause and burstPause.
func (l *growingLog) appendRandom(random *rand.Rand) {
	if random.IntN(4) == 0 {
		l.by.Run = uint16(random.IntN(2))
	}
	l.by.Synced += []int64{-20, 0, 1, 1, 6, 10, 11, 11, 100, 130}[random.IntN(10)]

	var entry []record
	for range []int{1, 1, 1, 2, 3, 8}[random.IntN(6)] {
		from := fmt.Sprint(random.IntN(16))
		to := fmt.Sprint(random.IntN(16))
		edit := fileVersion(to, fmt.Sprint(random.IntN(30)))
		restore := edit
		restore.Restored = true
		copied := l.heads[from]
		copied.Path = to
		deletion := record{Path: from}

		choices := [][]record{{edit}, {edit}, {edit}, {restore}, {copied}, {deletion}, {copied, deletion}}
		entry = append(entry, choices[random.IntN(len(choices))]...)
	}
	l.append(entry...)
}

func describeBursts(bursts []*burst) (lines []string) {
	for _, b := range bursts {
		lines = append(lines, fmt.Sprint("burst ", b.first.change.number, b.first.seq, b.last.seq, b.oldest, b.newest))
		for _, name := range slices.Sorted(maps.Keys(b.lost)) {
			lines = append(lines, fmt.Sprint(name, b.lost[name].content.Vector, b.lost[name].deleted))
		}
	}
	return lines
}

func TestMassSearchMatchesWholeLog(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	t.Parallel()
	l := newGrowingLog(t)
	continued := 0 // searches that have kept their digest
	for seed := range uint64(30) {
		l.clear()
		random := rand.New(rand.NewPCG(seed, 0))
		var search massSearch
		var after uint64
		for range 30 {
			for range 1 + random.IntN(5)/4 {
				l.appendRandom(random)
			}
			if random.IntN(6) == 0 {
				after += random.Uint64N(l.seq-after)/2 + 1
			}

			digest := search.digest
			bursts, found, err := search.run(l.x, after)
			check(t, err)
			whole, err := l.x.timeline()
			check(t, err)
			want, err := massChanges(l.x, whole.bursts(after))
			check(t, err)

			if search.digest == nil { // for lack of a suspect; go on with a digest all the same
				all, err := l.x.readSteps("seq > ?", 0)
				check(t, err)
				search = massSearch{digest: newLogDigest(all.steps, after), read: l.seq}
				continue
			}
			if search.digest == digest {
				continued++
			}

			if got, want := describeBursts(bursts), describeBursts(whole.bursts(after)); !slices.Equal(got, want) {
				t.Fatalf("seed %d, position %d:\ngot  %q\nwant %q", seed, l.seq, got, want)
			}
			if !slices.Equal(found, want) {
				t.Fatalf("seed %d, position %d: got %+v, want %+v", seed, l.seq, found, want)
			}
		}
	}
	if continued < 250 {
		t.Errorf("only %d searches have kept their digest", continued)
	}
}

// renamedLog returns a log with three notes, and with photos whose directory has just been renamed.
func renamedLog(tb testing.TB, photos int) *growingLog {
	var imported, added, deleted []record
	for i := range photos {
		imported = append(imported, fileVersion(fmt.Sprint("photos/", i), fmt.Sprint("photo ", i)))
		added = append(added, fileVersion(fmt.Sprint("pictures/", i), fmt.Sprint("photo ", i)))
		deleted = append(deleted, record{Path: fmt.Sprint("photos/", i)})
	}

	l := newGrowingLog(tb)
	l.appendAll(imported)
	for range 3 {
		l.saveNote()
	}

	l.by.Synced += 1000
	l.appendAll(added)
	l.appendAll(deleted)
	return l
}

// saveNote saves the next of three notes, soon enough to continue a change.
func (l *growingLog) saveNote() {
	l.by.Synced += 2
	l.append(fileVersion(fmt.Sprint("note ", l.seq%3), fmt.Sprint("text ", l.seq)))
}

func (l *growingLog) wantNoMassChange(search *massSearch) {
	_, found, err := search.run(l.x, 0)
	if err != nil || len(found) > 0 {
		l.tb.Fatalf("got %+v, %v; want no mass change", found, err)
	}
}

func TestSaveAfterLargeRenameCostsLittle(t *testing.T) {
	cost := func(photos int) uint64 {
		l := renamedLog(t, photos)
		var search massSearch
		l.wantNoMassChange(&search)
		return alloctest.Bytes(func() {
			for range 10 {
				l.saveNote()
				l.wantNoMassChange(&search)
			}
		})
	}

	if few, many := cost(100), cost(1000); many > 2*few {
		t.Errorf("ten saves allocate %d bytes after a rename of 100 files, and %d after one of 1,000", few, many)
	}
}

// An unreadable version of a renamed file fails every search that reads the rename again.
func TestRenameIsSearchedOnce(t *testing.T) {
	t.Parallel()
	initial := files{"note": "0"}
	for i := range massFiles {
		initial[fmt.Sprint("d/", i)] = fmt.Sprint("photo ", i)
	}
	_, a, b := pair(t, initial)
	check(t, os.Rename(a.path("d"), a.path("e")))
	a.apply(files{"note": "1"})
	syncAll(a, b)
	a.reopen() // a new author, whose changes cannot continue the rename
	syncAll(a)

	for _, c := range []*machine{a, b} {
		check(t, c.db.exec("UPDATE versions SET record = x'ff' WHERE path = 'd/0'"))
	}
	a.apply(files{"note": "2"})
	syncAll(a, b)
	wantFiles(a.files(), b)
}

func BenchmarkSaveAfterRename(b *testing.B) {
	l := renamedLog(b, 10_000)
	var search massSearch
	l.wantNoMassChange(&search)

	b.ReportAllocs()
	for b.Loop() {
		l.by.Synced += burstPause + 1
		l.append(fileVersion(fmt.Sprint("pictures/", l.seq%10_000), fmt.Sprint("edited ", l.seq)))
		l.wantNoMassChange(&search)
	}
}
