package adminservice_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hearth/internal/data/seal"
	"hearth/internal/testutil/rottest"
	"hearth/relay/browse"
	"hearth/relay/datafolder"
	"hearth/relay/relaytest"
)

// addBlocks appends blocks of text to a stream of a stopped relay.
func addBlocks(t *testing.T, dir, stream string, blocks int) {
	t.Helper()
	srv := relaytest.Start(t, dir)
	defer srv.Stop(t)
	for range blocks {
		srv.Append(t, stream, 1, slices.Repeat([][]byte{[]byte("text")}, smallBlock)...)
	}
}

// pattern shows a block with a digest as "#", and another block as ".".
func pattern(digests []*browse.Digest) (s string) {
	for _, d := range digests {
		if d != nil {
			s += "#"
		} else {
			s += "."
		}
	}
	return s
}

func TestOldestDigestsAreDropped(t *testing.T) {
	dir := t.TempDir()
	addBlocks(t, dir, "b", 2)
	size := restart(t, dir).streams["b"][0].Size()
	room := 5*size - 1 // four digests and their overhead

	for _, step := range []struct {
		stream string
		blocks int
		want   string // a, then b
	}{
		{"a", 2, "## ##"},
		{"b", 1, "## .##"},
		{"a", 2, ".### ..#"},
		{"a", 5, ".....#### ..."},
		{"b", 1, "......### ...#"},
	} {
		addBlocks(t, dir, step.stream, step.blocks)
		for _, built := range []int{step.blocks, 0} {
			run := runDigests(t, dir, digestPath(dir), room)
			wantBuilt(t, run, built)
			if got := pattern(run.streams["a"]) + " " + pattern(run.streams["b"]); got != step.want {
				t.Fatalf("got %s, want %s", got, step.want)
			}
		}
	}

	// A first build goes through the streams by name, and must keep the same blocks.
	run := runDigests(t, dir, digestPath(t.TempDir()), room)
	if got := pattern(run.streams["a"]) + " " + pattern(run.streams["b"]); got != "......### ...#" {
		t.Errorf("a first build keeps %s", got)
	}
}

func TestDigestFileStaysSmall(t *testing.T) {
	const room = 64 << 10
	dir := t.TempDir()
	random := rand.New(rand.NewPCG(1, 2))
	var last digestRun
	for range 8 {
		addRandom(t, dir, random, 4*smallBlock)
		first := runDigests(t, dir, digestPath(dir), room)
		wantBuilt(t, first, 8)
		if size := len(readDigestFile(t, dir)); size > 2*room {
			t.Fatalf("the file has %d bytes", size)
		}

		last = runDigests(t, dir, digestPath(dir), room)
		wantBuilt(t, last, 0)
		if !reflect.DeepEqual(last.streams, first.streams) {
			t.Fatal("a restart has changed the digests")
		}
	}

	size := 0
	for _, d := range slices.Concat(last.streams["house"], last.streams["notes"]) {
		size += d.Size()
	}
	if size > room {
		t.Errorf("the digests take %d bytes", size)
	}
	compareAnswers(t, dir, random, last.digests)
}

func TestBlockWithBrokenChainGetsNoDigest(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	for i := range 3 * smallBlock {
		srv.Append(t, "notes", 1, fmt.Appendf(nil, "%d %s", i, strings.Repeat("text ", 100)))
	}
	srv.Stop(t)
	must(t, rottest.FlipSegment(filepath.Join(dir, datafolder.DatabaseFile), "notes", smallBlock+2))

	run := runDigests(t, dir, digestPath(dir), ampleRoom)
	if got := pattern(run.streams["notes"]); got != "" {
		t.Errorf("scans of the damaged stream use the digests %s", got)
	}

	// The file has only the first block, so the next start fails at the second block again.
	wantBuilt(t, runDigests(t, dir, digestPath(dir), ampleRoom), 1)
}

func TestEncryptedBlocksAreReadOnce(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	sealer := seal.Sealer{Key: seal.GenerateKey(), Epoch: 1}
	srv.Append(t, "diary", 1, slices.Repeat([][]byte{sealer.Seal([]byte("text"))}, 2*smallBlock)...)
	srv.Stop(t)

	for _, built := range []int{2, 0} {
		run := restart(t, dir)
		wantBuilt(t, run, built)
		if got := pattern(run.streams["diary"]); got != ".." {
			t.Errorf("the encrypted stream has the digests %s", got)
		}
	}
}
