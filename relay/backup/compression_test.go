package backup_test

import (
	"path/filepath"
	"slices"
	"testing"

	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

func (l *library) writeZeros(size int) {
	l.Helper()
	batch := protocol.Batch{Epoch: 3, Entries: protocol.NewEntries(make([]byte, size))}
	_, err := l.db.Append(l.Context(), store.Append{Space: "default", Name: "notes", Batch: batch})
	l.must(err)
}

// A backup is compressed unless its file holds blobs.
func TestCompression(t *testing.T) {
	for _, test := range []struct{ incremental, blobs, want bool }{
		{want: true},
		{blobs: true},
		{incremental: true, want: true},
		{incremental: true, blobs: true, want: true},
	} {
		l := newLibrary(t, backup.Plan{Keep: 1, Incremental: test.incremental})
		l.writeZeros(2_000_000)
		if test.blobs {
			l.put(100)
		}

		made := l.backUp()
		c := contents(t, filepath.Join(l.folder, made.Name), nil)
		if c.Compressed != test.want || test.want != (made.Bytes < 25_000) || test.want && c.EntryBytes != c.Bytes() {
			t.Errorf("%+v: got %d bytes with manifest %+v", test, made.Bytes, c.Manifest)
		}
	}
}

// A backup needs room only for its compressed entries, also the first backup.
func TestRoomForCompressedBackup(t *testing.T) {
	for _, incremental := range []bool{false, true} {
		l := newLibrary(t, backup.Plan{Keep: 1, Incremental: incremental})
		l.free = 500_000
		l.writeZeros(2_000_000)
		l.backUp()

		write(t, l.db, "notes", 1, 300_000)
		l.backUp()
		before := names(t, l.folder)

		write(t, l.db, "notes", 1, 300_000)
		_, err := l.mgr.BackUp(t.Context(), "", nil)
		wantError[*backup.NoSpaceError](t, err)
		if after := names(t, l.folder); !slices.Equal(after, before) {
			t.Errorf("the failed backup has left %q, want %q", after, before)
		}
	}
}

// A backup stops when another writer takes its room.
func TestRoomShrinksDuringBackup(t *testing.T) {
	for _, incremental := range []bool{false, true} {
		l := newLibrary(t, backup.Plan{Keep: 1, Incremental: incremental})
		for range 4 {
			l.put(900_000)
		}

		l.free = 100 << 20
		_, err := l.mgr.BackUp(t.Context(), "", func(_, _ uint64) { l.free = 1000 })
		wantError[*backup.NoSpaceError](t, err)
	}
}
