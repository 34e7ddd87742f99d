package backup_test

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"testing"

	"hearth/relay/backup"
	"hearth/relay/protocol"
)

// report tells the manager that a check has found these copies of a backup damaged.
func (h *history) report(k backup.Kept, copies ...string) {
	h.Helper()
	ids := make([]protocol.BlobID, len(copies))
	for i, name := range copies {
		h.must(ids[i].UnmarshalText([]byte(path.Base(name))))
	}
	if !h.mgr.ReportDamage("", k.Name, ids) {
		h.Fatal("the report was not taken")
	}
}

// limitDisk restarts the manager with a backup disk of this many bytes.
func (h *history) limitDisk(size uint64) {
	m := h.maker(relayID, "original")
	m.Free = func(string) uint64 {
		var used uint64
		_ = filepath.Walk(h.folder, func(_ string, info fs.FileInfo, err error) error {
			if err == nil && !info.IsDir() {
				used += uint64(info.Size())
			}
			return nil
		})
		return size - min(size, used)
	}
	h.mgr = backup.NewManager(m, h.plan, discard(), nil)
}

// A stream's packs end at a locked damaged copy, so that backup settles the report without reaching the later packs.
func TestDamageBehindLockedCopyIsRemembered(t *testing.T) {
	h := newHistory(t, newProvider(t), 1)
	h.locked(func() { h.lockDays = 30 })
	h.backUp()
	k := h.backUp()

	copies := h.copies(k)
	for _, name := range copies {
		h.flip(name)
	}
	h.report(k, copies...)
	h.wantCurrent(h.backUp(), 0)

	h.locked(func() { h.day = 30 })
	h.wantCurrent(h.backUp(), 0)
}

// Without monthly backups, the last backup that needs no pack expires too.
func TestPacksAreRereadBeforeLastSelfContainedBackupGoes(t *testing.T) {
	inBothPlaces(t, 2, func(h *history) {
		first := h.backUp()
		for _, name := range h.copies(h.backUp()) {
			h.flip(name)
		}

		k := h.backUp()
		h.wantCurrent(k, 0)
		if h.stored()[first.Name] != nil || len(k.Findings) != 1 {
			h.Errorf("the first backup must go, and the damage must be reported: %+v", k)
		}
	})
}

func TestLockedBackupCausesOneReread(t *testing.T) {
	const backups = 4
	h := newHistory(t, newProvider(t), 1)
	h.locked(func() { h.lockDays = 30 })
	copies := h.copies(h.backUp())
	for range backups {
		h.backUp()
	}

	for _, name := range copies {
		if reads := h.reads[prefix+name]; reads < 1 || reads > 2 { // its turn may come too
			t.Errorf("%s was read %d times in %d backups, want once", name, reads, backups)
		}
	}
}

func TestFullDiskKeepsLastBackupWithEntries(t *testing.T) {
	h := newHistory(t, nil, 9)
	first := h.backUp()
	h.backUp()

	h.must(os.RemoveAll(filepath.Join(h.folder, backup.BlobsFolder)))
	h.plan.Keep = 1
	h.limitDisk(0)
	if _, err := h.mgr.BackUp(t.Context(), "", nil); err == nil {
		t.Fatal("the disk has no room for a backup")
	}
	h.wantCurrent(first, 0)
}

// Only a backup settles a report, so the packs of its first attempt must not keep the room.
func TestPacksThatDoNotFitAfterReport(t *testing.T) {
	h := newHistory(t, nil, 1)
	write(t, h.db, "noise", 5, largeEntry)
	h.limitDisk(11 * largeEntry) // for two backups without packs
	k := h.backUp()

	h.report(k)
	h.wantCurrent(h.backUp(), 0)
}
