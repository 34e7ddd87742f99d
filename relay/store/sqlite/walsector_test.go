package sqlite

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
)

const testFrameSize = frameHeaderSize + 4096

// walImage is a database and its WAL as a crash leaves them.
type walImage struct{ db, wal []byte }

// after returns the image after SQLite has committed each statement.
func (w walImage) after(t *testing.T, statements ...string) walImage {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db")
	if err := errors.Join(os.WriteFile(path, w.db, 0o600), os.WriteFile(path+walSuffix, w.wal, 0o600)); err != nil {
		t.Fatal(err)
	}
	conn, err := connect(path, sqlite.OpenReadWrite|sqlite.OpenWAL, []string{"PRAGMA synchronous = OFF"})
	if err != nil {
		t.Fatal(err)
	}
	for _, statement := range statements {
		err = errors.Join(err, sqlitex.ExecuteTransient(conn, statement, nil))
	}
	db, dbErr := os.ReadFile(path)
	wal, walErr := os.ReadFile(path + walSuffix)
	if err := errors.Join(err, dbErr, walErr, conn.Close()); err != nil {
		t.Fatal(err)
	}
	return walImage{db, wal}
}

// smallCommits write one frame each. The position of frames within sectors repeats every
// 64 frames.
var smallCommits = slices.Repeat([]string{"INSERT INTO t VALUES (1)"}, 80)

// walChecker returns a function that runs verifyWAL on the given bytes.
func walChecker(t *testing.T) func(wal []byte) error {
	path := filepath.Join(t.TempDir(), "db")
	return func(wal []byte) error {
		if err := errors.Join(os.RemoveAll(path+walSuffix), os.WriteFile(path+walSuffix, wal, 0o600)); err != nil {
			t.Fatal(err)
		}
		return verifyWAL(path)
	}
}

// A power cut leaves old data in some sectors of the last commit. Here, every overwritten
// frame has a commit mark.
func TestPowerCutAtEverySector(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	needtest.Long(t, "checks thousands of WAL files")
	const largeCommit = "INSERT INTO t VALUES (zeroblob(66 * 4096))"
	check := walChecker(t)
	synced := walImage{}.after(t, "CREATE TABLE t (v)").after(t, smallCommits...).
		after(t, "PRAGMA wal_checkpoint(RESTART)", smallCommits[0])
	written := synced.after(t, largeCommit).wal
	if len(written) != len(synced.wal) {
		t.Fatal("the WAL was not reused")
	}
	for name, old := range map[string][]byte{
		"earlier cycle": synced.wal,
		"same cycle":    synced.after(t, smallCommits...).wal,
	} {
		for at := 9 * sectorSize; at < 67*testFrameSize; at += sectorSize {
			for _, lost := range [][2]int{{at - sectorSize, at}, {at - 4096, at}, {0, at}, {at, len(written)}} {
				// Many valid commits of this cycle after a torn frame would be corruption.
				if name == "same cycle" && lost[1] != at {
					continue
				}
				wal := slices.Clone(written)
				copy(wal[lost[0]:lost[1]], old[lost[0]:])
				if err := check(wal); err != nil {
					t.Errorf("%s, bytes %d to %d lost: %v", name, lost[0], lost[1], err)
				}
			}
		}
	}
}

// Corruption of an acknowledged commit is detected wherever its frames lie, unless a power
// cut could leave the same bytes.
func TestCorruptionAtEveryAlignment(t *testing.T) {
	check := walChecker(t)
	intact := walImage{}.after(t, "CREATE TABLE t (v)").after(t, smallCommits...).wal
	for frame := 4; frame < 4+64; frame++ {
		start := walHeaderSize + frame*testFrameSize
		split := start%sectorSize >= sectorSize-frameChecksum
		for _, c := range []struct {
			name             string
			at, laterCommits int
			detected         bool
		}{
			{"salt", frameSalt, 1, true},
			{"previous page", -1, 1, true},
			{"previous checksum", frameChecksum - testFrameSize, 1, true},
			{"page", frameHeaderSize, 2, true},
			{"page", frameHeaderSize, 1, !split},
		} {
			wal := slices.Clone(intact[:start+(1+c.laterCommits)*testFrameSize])
			wal[start+c.at] ^= 1
			if err := check(wal); (err != nil) != c.detected {
				t.Errorf("frame %d, %+v: got %v", frame, c, err)
			}
		}
	}
}

// A WAL with a zeroed header before its frames is refused.
func TestZeroedWALHeader(t *testing.T) {
	check := walChecker(t)
	wal := walImage{}.after(t, "CREATE TABLE t (v)").after(t, smallCommits...).wal
	for _, size := range []int{walHeaderSize, sectorSize, 4096, len(wal)} {
		clear(wal[:size])
		if err := check(wal); !cause.Has[*CorruptFileError](err) {
			t.Errorf("%d zeroed bytes before commits: got %v, want corruption", size, err)
		}
	}

	for _, size := range []int{0, walHeaderSize, 4096} {
		if err := check(make([]byte, size)); err != nil {
			t.Errorf("an unwritten header of %d bytes: %v", size, err)
		}
	}
}
