package backup_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"hearth/internal/testutil/alloctest"
	"hearth/relay/backup"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

// newTinyStreams returns a manager that backs up streams of one small entry each.
func newTinyStreams(t testing.TB, streams int) *backup.Manager {
	t.Helper()
	s := sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{})
	for i := range streams {
		write(t, s, fmt.Sprint("sensor-", i), 1, 20)
	}
	return newManager(t, s, backup.Plan{Folder: t.TempDir(), Keep: 1})
}

func TestTinyStreamCostsLittle(t *testing.T) {
	cost := func(streams int) uint64 {
		mgr := newTinyStreams(t, streams)
		folder := t.TempDir()
		return alloctest.Bytes(func() { backUp(t, mgr, folder) })
	}

	const (
		streams = 100
		limit   = 64 << 10 // bytes for each stream
	)
	if one, many := cost(1), cost(1+streams); many > one+streams*limit {
		t.Errorf("a backup allocates %d bytes for each tiny stream, want at most %d", (many-one)/streams, limit)
	}
}

func BenchmarkTinyStreams(b *testing.B) {
	mgr := newTinyStreams(b, 20_000)
	b.ReportAllocs()
	for b.Loop() {
		backUp(b, mgr, b.TempDir())
	}
}
