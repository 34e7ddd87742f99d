package adminservice_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/alloctest"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/adminservice"
	"hearth/relay/browse"
	"hearth/relay/datafolder"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

const ampleRoom = 16 << 20

// digestRun is what a relay does with its digests between a start and a stop.
type digestRun struct {
	digests *adminservice.Digests
	streams map[string][]*browse.Digest
	built   int // blocks
	log     string
}

// buildCounter counts the blocks that a builder reads. Each small block takes one search.
type buildCounter struct {
	adminservice.Reader
	blocks *int
}

func (c buildCounter) Search(ctx context.Context, ref store.Ref, from, to uint64, skip func(store.Segment) (bool, bool), visit func(*store.Record) (bool, bool)) error {
	*c.blocks++
	return c.Reader.Search(ctx, ref, from, to, skip, visit)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func digestPath(dir string) string { return filepath.Join(dir, datafolder.DigestsFile) }

func readDigestFile(t testing.TB, dir string) []byte {
	t.Helper()
	data, err := os.ReadFile(digestPath(dir))
	must(t, err)
	return data
}

// runDigests loads the file at path, and builds the missing digests of the stopped relay in dir.
func runDigests(t testing.TB, dir, path string, room int) digestRun {
	t.Helper()
	db, err := sqlite.OpenReader(filepath.Join(dir, datafolder.DatabaseFile))
	must(t, err)
	defer db.Close()

	run := digestRun{digests: adminservice.NewSmallDigests(smallBlock, room), streams: make(map[string][]*browse.Digest)}
	var log strings.Builder
	counter := buildCounter{db, &run.built}
	closeFile := run.digests.Load(t.Context(), counter, path, slog.New(slog.NewTextHandler(&log, nil)))
	defer closeFile()
	run.digests.CatchUp(t.Context(), counter)
	run.log = log.String()

	streams, err := db.Streams(t.Context(), store.Ref{}, 100)
	must(t, err)
	for _, s := range streams {
		run.streams[s.Name] = run.digests.Of(s)
	}
	return run
}

// restart is [runDigests] with the relay's own file. It fails unless the digests equal newly built digests.
func restart(t testing.TB, dir string) digestRun {
	t.Helper()
	run := runDigests(t, dir, digestPath(dir), ampleRoom)
	fresh := runDigests(t, dir, digestPath(t.TempDir()), ampleRoom)
	if !reflect.DeepEqual(run.streams, fresh.streams) {
		t.Fatal("the file has changed the digests")
	}
	return run
}

func wantBuilt(t testing.TB, run digestRun, blocks int) {
	t.Helper()
	if run.built != blocks {
		t.Fatalf("the start has built %d blocks, want %d", run.built, blocks)
	}
}

// newDigestFolder returns a data folder with the given blocks in house and in notes, and their file.
func newDigestFolder(t *testing.T, blocks int) (dir string, random *rand.Rand) {
	t.Helper()
	dir = t.TempDir()
	random = rand.New(rand.NewPCG(1, 2))
	addRandom(t, dir, random, blocks*smallBlock+1)
	wantBuilt(t, restart(t, dir), 2*blocks)
	return dir, random
}

func TestStartBuildsOnlyNewDigests(t *testing.T) {
	dir, random := newDigestFolder(t, 7)
	before, err := os.Stat(digestPath(dir))
	must(t, err)

	run := restart(t, dir)
	wantBuilt(t, run, 0)
	compareAnswers(t, dir, random, run.digests)

	after, err := os.Stat(digestPath(dir))
	must(t, err)
	if !os.SameFile(before, after) || !after.ModTime().Equal(before.ModTime()) {
		t.Error("a start without new blocks has written the file")
	}

	t.Log("an import extends the streams")
	srv := relaytest.Start(t, dir)
	backup := srv.BackUp(t)
	srv.Stop(t)

	other := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: backup}, other)
	addRandom(t, other, random, 2*smallBlock)
	srv = relaytest.Start(t, other)
	archive := srv.Export(t, "house", "notes")
	srv.Stop(t)

	srv = relaytest.Start(t, dir)
	srv.Import(t, archive)
	srv.Stop(t)
	wantBuilt(t, restart(t, dir), 4)
	wantBuilt(t, restart(t, dir), 0)

	t.Log("the data folder moves")
	moved := filepath.Join(t.TempDir(), "moved")
	must(t, os.Rename(dir, moved))
	wantBuilt(t, restart(t, moved), 0)
}

func TestDamagedDigestFileOnlyCostsTime(t *testing.T) {
	dir, random := newDigestFolder(t, 5)
	sound := readDigestFile(t, dir)
	rounds := 60
	if needtest.Short(t) {
		rounds = 6
	}

	for range rounds {
		at := random.IntN(len(sound))
		end := min(at+1+random.IntN(8192), len(sound))
		flipped := slices.Clone(sound)
		flipped[at] ^= 1 << random.IntN(8)

		for _, damaged := range [][]byte{
			flipped,
			sound[:at],
			slices.Concat(sound[:at], sound[end:]),
			slices.Concat(sound[:at], make([]byte, end-at), sound[end:]),
			slices.Concat(sound, sound[at:]),
		} {
			must(t, os.WriteFile(digestPath(dir), damaged, 0o600))
			restart(t, dir)
			if !bytes.Equal(readDigestFile(t, dir), sound) {
				t.Fatalf("the start has not mended the damage at %d to %d", at, end)
			}
		}
	}

	must(t, os.WriteFile(digestPath(dir), sound[:len(sound)-1], 0o600))
	wantBuilt(t, restart(t, dir), 1)
}

func TestDamagedLengthTakesNoMemory(t *testing.T) {
	dir, _ := newDigestFolder(t, 1)
	must(t, os.WriteFile(digestPath(dir), []byte("\xff\xff\xff\x7f"), 0o600))
	must(t, os.Truncate(digestPath(dir), 64<<20))

	if n := alloctest.Bytes(func() { restart(t, dir) }); n > 32<<20 {
		t.Errorf("the start has allocated %d bytes", n)
	}
}

func TestForeignDigestFileIsReplaced(t *testing.T) {
	dir, _ := newDigestFolder(t, 3)
	other, _ := newDigestFolder(t, 3)

	for name, content := range map[string][]byte{"empty": nil, "text": []byte("my notes\n"), "another relay's": readDigestFile(t, other)} {
		t.Log(name)
		must(t, os.WriteFile(digestPath(dir), content, 0o600))
		wantBuilt(t, restart(t, dir), 6)
		wantBuilt(t, restart(t, dir), 0)
	}

	t.Log("another build's")
	adminservice.SetProgramSum(t, 1)
	wantBuilt(t, restart(t, dir), 6)
	wantBuilt(t, restart(t, dir), 0)
}

// An erasure would delete only the link, so the relay writes nothing to its target.
func TestLinkedDigestFileIsReplaced(t *testing.T) {
	needtest.Platform(t, "linux", "darwin")
	dir, random := newDigestFolder(t, 1)
	elsewhere := t.TempDir()
	must(t, os.Rename(digestPath(dir), digestPath(elsewhere)))
	must(t, os.Symlink(digestPath(elsewhere), digestPath(dir)))
	target := readDigestFile(t, elsewhere)

	addRandom(t, dir, random, smallBlock)
	wantBuilt(t, restart(t, dir), 4)
	if !bytes.Equal(readDigestFile(t, elsewhere), target) {
		t.Error("the link's target has changed")
	}
}

// The user puts an older copy of the database back by hand, so no restore deletes the file.
func TestDigestFileOfAnotherHistory(t *testing.T) {
	for name, added := range map[string]int{"shorter": 0, "as long": 2 * smallBlock, "longer": 3 * smallBlock} {
		t.Run(name, func(t *testing.T) {
			dir, random := newDigestFolder(t, 2)
			database := filepath.Join(dir, datafolder.DatabaseFile)
			older, err := os.ReadFile(database)
			must(t, err)
			addRandom(t, dir, random, 2*smallBlock)
			restart(t, dir)

			must(t, os.WriteFile(database, older, 0o600))
			if added > 0 {
				addRandom(t, dir, random, added)
			}
			wantBuilt(t, restart(t, dir), 2*(2+added/smallBlock))
		})
	}
}

func TestDigestFileOfLostDatabaseIsDeleted(t *testing.T) {
	dir, _ := newDigestFolder(t, 1)
	empty := t.TempDir()
	relaytest.Start(t, empty).Stop(t)

	runDigests(t, empty, digestPath(dir), ampleRoom)
	if _, err := os.Stat(digestPath(dir)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file remains: %v", err)
	}
}

func TestStopDuringLoadKeepsDigestFile(t *testing.T) {
	dir, _ := newDigestFolder(t, 1)
	db, err := sqlite.OpenReader(filepath.Join(dir, datafolder.DatabaseFile))
	must(t, err)
	defer db.Close()

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	adminservice.NewSmallDigests(smallBlock, ampleRoom).Run(ctx, db, digestPath(dir), 0, slog.New(slog.DiscardHandler))
	wantBuilt(t, restart(t, dir), 0)
}

func TestUnwritableDigestFileStopsNothing(t *testing.T) {
	dir, _ := newDigestFolder(t, 3)
	want := restart(t, dir)

	got := runDigests(t, dir, digestPath(filepath.Join(dir, "missing")), ampleRoom)
	if !reflect.DeepEqual(got.streams, want.streams) {
		t.Error("digests are missing")
	}
	if strings.Count(got.log, "cannot save") != 1 {
		t.Errorf("want one warning, got:\n%s", got.log)
	}
}
