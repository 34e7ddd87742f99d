package maintenance_test

import (
	"os"
	"regexp"
	"testing"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/mounttest"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
	"hearth/relay/store"
)

// backUpZeros returns a compressed backup of some entries of a megabyte.
func backUpZeros(t *testing.T, entries int) (file string) {
	from := newBlobRelay(t)
	srv := relaytest.Start(t, from.dir)
	for range entries {
		srv.Append(t, "zeros", 0, make([]byte, 1_000_000))
	}
	srv.Stop(t)
	return from.backUp(backup.Plan{Incremental: true})
}

// The progress of a restore counts the entries, not the much smaller file.
func TestProgressOfCompressedRestore(t *testing.T) {
	var first float64
	progress := func(done, total uint64) {
		if first == 0 {
			first = float64(done) / float64(total)
		}
	}

	relaytest.Restore(t, relay.Restore{File: backUpZeros(t, 4), Progress: progress}, t.TempDir())
	if first < 0.08 || first > 0.09 {
		t.Errorf("the first of four entries in three passes counts %.2f, want a twelfth", first)
	}
}

// An import needs room for the entries, however small their file is.
func TestImportOfCompressedBackupNeedsRoom(t *testing.T) {
	to := newBlobRelay(t)
	file, err := os.ReadFile(backUpZeros(t, 12))
	to.must(err)

	mounttest.Tmpfs(t, to.dir, "8m") // 6 MiB besides the reserve
	if err := to.load(file); !cause.Has[*store.FullError](err) {
		t.Errorf("got %v, want a *store.FullError", err)
	}
	to.must(newBlobRelay(t).load(file))
}

// The reserve of an import shrinks with the disk, and a refusal says how much room there is.
func TestImportOnSmallDisk(t *testing.T) {
	from := newBlobRelay(t)
	srv := relaytest.Start(t, from.dir)
	for range 55 {
		srv.Append(t, "notes", 0, make([]byte, 100_000))
	}
	srv.Stop(t)
	file := from.export("notes")

	load := func(disk string) error {
		to := newBlobRelay(t)
		mounttest.Tmpfs(t, to.dir, disk)
		return to.load(file)
	}
	from.must(load("200m"))
	from.must(load("16m"))

	err := load("12m") // the archive fits twice only with the reserve
	if !cause.Has[*store.FullError](err) || !regexp.MustCompile(`more than the [89]\.\d MB`).MatchString(err.Error()) {
		t.Errorf("got %v, want a *store.FullError with the room of about 9 MB", err)
	}
}
