//go:build unix

package faulttest_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// SQLite drops the commits behind a damaged frame in silence.
func (h *household) testDamagedWAL(t *testing.T) {
	running := h.with(t, h.database)
	srv := relaytest.Start(t, running)
	for position := 161; position <= 165; position++ {
		srv.Append(t, "notes", 2, []byte(note(position)))
	}
	wal, err := os.ReadFile(filepath.Join(running, "hearth.db-wal"))
	noError(t, err)
	wal = bytes.Replace(wal, []byte(note(162)), []byte(note(999)), 1)

	dir := h.with(t, h.database)
	noError(t, os.WriteFile(filepath.Join(dir, "hearth.db-wal"), wal, 0o600))
	if _, err := repair(t.Context(), dir, false, h.backups); !errors.Is(err, admin.ErrRepairLoses) {
		t.Errorf("got %v, want ErrRepairLoses", err)
	}

	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 161)
	if aside, err := os.ReadFile(filepath.Join(report.Aside, "hearth.db-wal")); err != nil || !bytes.Equal(aside, wal) {
		t.Errorf("the WAL was not kept: %v", err)
	}
}

// A file-by-file copy can put an earlier WAL beside a later database. That WAL hides the later heads.
func (h *household) testOutdatedWAL(t *testing.T) {
	var wal []byte
	for _, size := range []int{1, 3000} { // only large entries lengthen the file
		dir := h.with(t, h.database)
		path := filepath.Join(dir, "hearth.db-wal")
		srv := relaytest.Start(t, dir)
		srv.Append(t, "notes", 2, []byte(note(161)))
		var err error
		wal, err = os.ReadFile(path)
		noError(t, err)

		for range 3 {
			srv.Append(t, "notes", 2, make([]byte, size))
		}
		srv.Append(t, "newer", 1, make([]byte, size))
		srv.Stop(t)
		noError(t, os.WriteFile(path, wal, 0o600))

		if _, err := repair(t.Context(), dir, false); !errors.Is(err, admin.ErrRepairLoses) {
			t.Errorf("got %v, want ErrRepairLoses", err)
		}
		_, err = repair(t.Context(), dir, true)
		noError(t, err)
		wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 164)
	}

	// Beside its own database, the same WAL loses nothing.
	dir := h.with(t, h.altered(note(33)))
	noError(t, os.WriteFile(filepath.Join(dir, "hearth.db-wal"), wal, 0o600))
	_, err := repair(t.Context(), dir, false, h.backups)
	noError(t, err)
	wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 161)
}
