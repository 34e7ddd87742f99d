package backup_test

import (
	"path/filepath"
	"testing"

	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

func (l *library) writeZeros(size int) {
	l.Helper()
	batch := protocol.Batch{Epoch: 3, Entries: protocol.NewEntries(make([]byte, size))}
	_, err := l.db.Append(l.Context(), store.Append{Ref: store.Ref{Space: "default", Name: "notes"}, Batch: batch})
	l.must(err)
}

// Only an incremental backup is compressed, also if there are no blobs.
func TestCompression(t *testing.T) {
	for _, incremental := range []bool{false, true} {
		l := newLibrary(t, backup.Plan{Keep: 1, Incremental: incremental})
		l.writeZeros(2_000_000)

		made := l.backUp()
		c := contents(t, filepath.Join(l.folder, made.Name), nil)
		if c.Compressed != incremental || incremental != (made.Bytes < 25_000) || incremental && c.EntryBytes != c.Bytes() {
			t.Errorf("incremental %v: got %d bytes with manifest %+v", incremental, made.Bytes, c.Manifest)
		}
	}
}

// A backup needs room for what the previous one took, and for the new entries in full.
func TestRoomForCompressedBackup(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	l.writeZeros(2_000_000)
	wantNoSpace := func() {
		t.Helper()
		_, err := l.mgr.BackUp(t.Context(), "", nil)
		wantError[*backup.NoSpaceError](t, err)
	}

	l.free = 500_000
	wantNoSpace()

	l.free = 0
	l.backUp()

	l.free = 500_000
	write(t, l.db, "notes", 1, 300_000)
	l.backUp()

	write(t, l.db, "notes", 1, 300_000)
	wantNoSpace()
}
