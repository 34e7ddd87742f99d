package backup_test

import (
	"path"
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
