package foldersync

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"hearth/internal/testutil/alloctest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

var logPaths = []string{"a", "b", "c", "d/a", "d/b", "e/a", "f", "g", "h", "ü \"i\""}

// writeRandomLog adds edits, copies, deletions and renames. Their times lie around changePause.
// Some lose a race, and some share an entry with other authors and times, as after a move.
func writeRandomLog(x *index, random *rand.Rand) error {
	heads := make(map[string]record)
	var by record
	var seq uint64
	for n := 0; n < 40; {
		if random.IntN(3) == 0 {
			by.Run = uint16(random.IntN(2))
			by.Synced += []int64{-20, 0, 1, 6, 10, 11, 100}[random.IntN(7)]
		}
		if random.IntN(4) > 0 {
			seq++
			by.Synced += max(random.Int64N(12)-4, 0)
		}

		from, to := logPaths[random.IntN(len(logPaths))], logPaths[random.IntN(len(logPaths))]
		edit := recordOf(fmt.Sprint(random.IntN(30)))
		edit.Path = to
		copied := heads[from]
		copied.Path = to
		deletion := record{Path: from}

		for _, v := range [][]record{{edit}, {edit}, {copied}, {deletion}, {copied, deletion}, {deletion, copied}}[random.IntN(6)] {
			n++
			if random.IntN(4) == 0 { // a sync sends the halves of a rename in two entries
				seq++
			}
			v.Run = by.Run
			v.Synced = by.Synced
			v.Vector = vector{1: uint64(n)}
			if random.IntN(20) == 0 {
				v.Vector = vector{1: 1}
			} else {
				heads[v.Path] = v
			}
			if err := x.addVersion(v, seq+1, n); err != nil {
				return err
			}
		}
	}
	return nil
}

func describeHistory(t *timeline, name string) (lines []string) {
	for _, s := range t.fileHistory(name) {
		lines = append(lines, fmt.Sprint(s.record, s == t.heads[name]))
	}
	return lines
}

func TestFileTimelineMatchesWholeLog(t *testing.T) {
	needtest.Long(t, "replays a long log for each file")
	t.Parallel()
	x, err := openIndex(filepath.Join(t.TempDir(), indexFile))
	check(t, err)
	defer x.Close()
	check(t, x.setStart(new(start)))

	renamed := 0 // histories with a former name that did not need the whole log
	for seed := range uint64(400) {
		check(t, x.exec("BEGIN"))
		check(t, writeRandomLog(x, rand.New(rand.NewPCG(seed, 0))))
		whole, err := x.timeline()
		check(t, err)

		for _, name := range logPaths {
			part, err := x.fileTimeline(name)
			check(t, err)
			if got, want := describeHistory(part, name), describeHistory(whole, name); !slices.Equal(got, want) {
				t.Fatalf("seed %d, %s:\ngot  %q\nwant %q", seed, name, got, want)
			}
			if len(part.paths) < len(whole.paths) && len(part.history(name)) > len(part.paths[name]) {
				renamed++
			}
		}
		check(t, x.exec("ROLLBACK"))
	}
	if renamed < 100 {
		t.Errorf("only %d renames were followed without the whole log", renamed)
	}
}

// An unreadable version of another file fails every reader of the whole log.
func TestHistoryReadsOnlyOneFile(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"first": "one"})
	a.apply(files{"other": "unrelated"})
	syncAll(a)
	a.apply(files{"first": "two"})
	syncAll(a)
	for _, names := range [][2]string{{"first", "second"}, {"second", "third"}} {
		check(t, os.Rename(a.path(names[0]), a.path(names[1])))
		syncAll(a)
	}

	check(t, a.db.exec("UPDATE versions SET record = x'ff' WHERE path = 'other'"))
	_, err := Files(a.o.Data, a.o.Dir)
	wantError(t, err, ErrState)

	versions, err := History(a.o.Data, a.o.Dir, "third")
	check(t, err)
	var paths []string
	for _, v := range versions {
		paths = append(paths, v.Path)
	}
	if want := []string{"first", "first", "second", "third"}; !slices.Equal(paths, want) {
		t.Errorf("got %q, want %q", paths, want)
	}

	_, err = Restore(t.Context(), a.o, "third", 1)
	check(t, err)
	wantFiles(files{"third": "one", "other": "unrelated"}, a)
}

// renamedFileLog returns a log with photos, of which one run of a sync has renamed one twice.
func renamedFileLog(tb testing.TB, photos int) *growingLog {
	var imported []record
	for i := range photos {
		imported = append(imported, fileVersion(fmt.Sprint(i), fmt.Sprint("photo ", i)))
	}

	l := newGrowingLog(tb)
	l.appendAll(imported)
	for _, names := range [][2]string{{"0", "second"}, {"second", "third"}} {
		l.by.Synced += 5
		l.append(fileVersion(names[1], "photo 0"))
		l.append(record{Path: names[0]})
	}
	return l
}

func (l *growingLog) wantHistory(name string, versions int) {
	part, err := l.x.fileTimeline(name)
	l.check(err)
	if got := describeHistory(part, name); len(got) != versions {
		l.tb.Fatalf("got %q, want %d versions", got, versions)
	}
}

func TestHistoryOfRenamedFileCostsLittle(t *testing.T) {
	cost := func(photos int) uint64 {
		l := renamedFileLog(t, photos)
		return alloctest.Bytes(func() { l.wantHistory("third", 3) })
	}

	if few, many := cost(100), cost(1000); many > 2*few {
		t.Errorf("the history allocates %d bytes among 100 files, and %d among 1,000", few, many)
	}
}

func BenchmarkHistoryOfRenamedFile(b *testing.B) {
	l := renamedFileLog(b, 20_000)
	b.ReportAllocs()
	for b.Loop() {
		l.wantHistory("third", 3)
	}
}

func TestIndexIsCopiedOnlyIfBehind(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "one"})
	a.apply(files{"f": "two"})
	syncAll(a, b)

	c, err := OpenCleanup(t.Context(), a.o, w)
	check(t, err)
	defer c.Close()
	_, err = c.Plan(t.Context(), computer.CleanupPolicy{Keep: new(time.Duration)})
	check(t, err)

	r, err := openRewind(t.Context(), a.o, computer.Rewind{Path: "f", Version: 1})
	check(t, err)
	defer r.Close()
	_, err = r.restore(t.Context(), r.selection.wanted["f"])
	check(t, err)
	if !c.log.index.isSnapshot || !r.log.index.isSnapshot {
		t.Fatalf("copied for the clean-up: %t; for the restore: %t", !c.log.index.isSnapshot, !r.log.index.isSnapshot)
	}

	wantVersions := func(x *index, want int) {
		t.Helper()
		all, err := x.timeline()
		check(t, err)
		if len(all.steps) != want {
			t.Errorf("got %d versions, want %d", len(all.steps), want)
		}
	}

	syncAll(a, b)
	wantVersions(r.log.index, 2)

	b.apply(files{"f": "four"})
	syncAll(b)
	check(t, r.log.update(t.Context()))
	wantVersions(r.log.index, 4)
	wantVersions(a.db, 3)
}
