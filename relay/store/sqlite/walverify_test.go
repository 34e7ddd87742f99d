package sqlite_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

const (
	walHead   = 32
	frameHead = 24
	frameSize = frameHead + pageSize
)

// crashedDB creates a database with uncheckpointed commits in its WAL.
func crashedDB(t *testing.T) baseline {
	t.Helper()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	for i := range 30 {
		write(t, s, fmt.Sprint("stream-", i%3), fmt.Sprint(i), string(make([]byte, 500*(i%5)*(i%5))))
	}
	return readBaseline(t, snapshot(t, path))
}

// A flipped bit in the WAL makes Open fail without modifying the files. In the last
// commit, it looks like a torn write, and only that commit is lost.
func TestCorruptWAL(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	o := crashedDB(t)
	wal := readFile(t, o.path+"-wal")
	last := lastCommit(wal)
	var random *rand.Rand
	for name, at := range map[string]func() int{
		"WAL header":   func() int { return random.IntN(walHead) },
		"frame header": func() int { return walHead + random.IntN(last)*frameSize + random.IntN(frameHead) },
		"page":         func() int { return walHead + random.IntN(last)*frameSize + frameHead + random.IntN(pageSize) },
		"last commit":  func() int { return walHead + last*frameSize + random.IntN(len(wal)-walHead-last*frameSize) },
	} {
		random = rand.New(rand.NewPCG(3, 0)) // per case, because the map order varies
		for range 2 * flipCount(t) {
			at, bit := at(), byte(1)<<random.IntN(8)
			path := snapshot(t, o.path)
			editFile(t, path+"-wal", func(wal []byte) []byte { wal[at] ^= bit; return wal })
			got := o.classify(t, path, true)
			if want := name != "last commit"; (got == refused) != want {
				t.Errorf("%s: unexpected outcome %q", name, got)
			}
			if got != refused {
				o.wantLost(t, path, 1)
			}
			if t.Failed() {
				t.Fatalf("%s: bit %08b at offset %d of frame %d of %d; the last commit starts at frame %d", name, bit,
					(at-walHead)%frameSize, (at-walHead)/frameSize, (len(wal)-walHead)/frameSize, last)
			}
		}
	}
}

// A truncated WAL recovers to an earlier consistent state.
func TestTruncatedWAL(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	o := crashedDB(t)
	size := len(readFile(t, o.path+"-wal"))
	random := rand.New(rand.NewPCG(4, 0))
	for range 2 * flipCount(t) {
		left := random.IntN(size)
		path := snapshot(t, o.path)
		if err := os.Truncate(path+"-wal", int64(left)); err != nil {
			t.Fatal(err)
		}
		if got := o.classify(t, path, true); got != harmless || t.Failed() {
			t.Fatalf("truncated to %d of %d bytes: got %s, want harmless", left, size, got)
		}
	}
}

// lastCommit returns the first frame of a WAL's last commit.
func lastCommit(wal []byte) (first int) {
	begins := 0
	for frame := 0; walHead+frame*frameSize < len(wal); frame++ {
		if binary.BigEndian.Uint32(wal[walHead+frame*frameSize+4:]) != 0 {
			first, begins = begins, frame+1
		}
	}
	return first
}

// wantLost checks that either nothing or the given number of two-entry batches is
// missing.
func (o baseline) wantLost(t *testing.T, path string, batches int) {
	t.Helper()
	s := open(t, path, sqlite.Options{})
	defer closeStore(t, s)
	missing := 0
	list, err := s.Streams(t.Context(), store.Ref{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range o.streams {
		missing += len(k.entries)
	}
	for _, stream := range list {
		missing -= int(stream.Head) - 1 // classify appended one entry
	}
	if missing != 0 && missing != 2*batches {
		t.Errorf("lost %d entries", missing)
	}
}
