//go:build unix

package faulttest_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// The first repair cuts "sealed" without its backups. Later, no link proves the end of the
// backup's "notes", so the second repair must know that the database continues that backup.
func (h *household) testKeptBackups(t *testing.T) {
	dir := h.with(t, bytes.ReplaceAll(h.database, []byte("     7"), []byte("     ?")))
	report, err := repair(t.Context(), dir, true)
	noError(t, err)
	wantEqual(t, "cut streams", len(report.Cut), 1)
	wantEqual(t, "own backups", h.ownBackups(t, dir), 0)

	dir = h.with(t, householdIn(t, dir).altered(note(119), note(121)))
	_, err = repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 120)
	wantEqual(t, "own backups", h.ownBackups(t, dir), 0)
}

// The database is an earlier copy with a damaged index. A renamed backup may be the newest.
func (h *household) testNewestBackup(t *testing.T) {
	srv := relaytest.Start(t, h.with(t, h.database))
	srv.Append(t, "notes", 2, []byte(note(161)))
	renamed := filepath.Join(t.TempDir(), "hearth-saved.backup")
	noError(t, os.Rename(srv.BackUp(t), renamed))

	dir := h.with(t, h.without(t, "sqlite_autoindex_space_1"))
	if _, err := repair(t.Context(), dir, false, h.backups, renamed); !errors.Is(err, admin.ErrRepairLoses) {
		t.Errorf("got %v, want ErrRepairLoses for the changes since that backup", err)
	}

	_, err := repair(t.Context(), dir, true, h.backups, renamed)
	noError(t, err)
	wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 161)
}

// A trial copy appends an entry, revokes a key and backs up. The original takes neither change.
func (h *household) testGuestBackup(t *testing.T) {
	srv := relaytest.Start(t, h.with(t, h.database))
	srv.Append(t, "notes", 2, []byte(note(161)))
	owner := srv.Owner()
	keys, err := owner.Keys(t.Context())
	noError(t, err)
	laptop := slices.IndexFunc(keys, func(k admin.Key) bool { return k.Name == "laptop" })
	noError(t, owner.RevokeKey(t.Context(), keys[laptop].ID))
	guest := filepath.Join(t.TempDir(), "copy-0a1b2c3d-hearth-29990101T000000Z.backup")
	noError(t, os.Rename(srv.BackUp(t), guest))

	report, err := repair(t.Context(), h.with(t, h.database), false, h.backups, guest)
	noError(t, err)
	wantEqual(t, "intact", report.Intact, true)

	dir := h.with(t, h.altered(note(33)))
	_, err = repair(t.Context(), dir, false, h.backups, guest)
	noError(t, err)
	wantEqual(t, "rows", rows(t, dir, kept), rows(t, h.dir, kept))
	h.wantAllEntries(t, dir)
}

// The backup supplies the events for which the rule has fired, and the count that it has reached.
func (h *household) testEventsInDamagedWAL(t *testing.T) {
	running := h.with(t, h.database)
	srv := relaytest.Start(t, running)
	srv.Append(t, "notes", 2, []byte(note(161)))
	srv.Publish(t, "doors", slices.Repeat([]string{"opened"}, 3)...)
	waitForRuns(t, srv, 7)
	file := srv.BackUp(t)
	wal, err := os.ReadFile(filepath.Join(running, "hearth.db-wal"))
	noError(t, err)

	dir := h.with(t, h.database)
	noError(t, os.WriteFile(filepath.Join(dir, "hearth.db-wal"), bytes.Replace(wal, []byte(note(161)), []byte(note(999)), 1), 0o600))
	_, err = repair(t.Context(), dir, true, file)
	noError(t, err)

	// A backup holds no finished runs, so the seventh run is a new run.
	srv = relaytest.Start(t, dir)
	settleRules(t, srv, "doors")
	waitForRuns(t, srv, 6)
	srv.Publish(t, "doors", "opened")
	waitForRuns(t, srv, 7)
}

// A repair of one stream accepts what its cut causes, and no other loss.
func (h *household) testRefusal(t *testing.T) {
	only := func(stream string, database []byte) error {
		request := admin.DatabaseRepairRequest{Only: relaytest.Ref(stream), AcceptLoss: func(admin.DatabaseRepair) bool { return true }}
		dir := h.with(t, database)
		_, err := relay.RepairDatabase(t.Context(), dir, nil, request)
		if err != nil {
			wantUnchanged(t, dir, database)
		}
		return err
	}
	cut := func(database []byte) []byte {
		return bytes.ReplaceAll(database, []byte(`{"type":"opened"}`), []byte(`{"type":"OPENED"}`))
	}

	noError(t, only("doors", cut(h.database)))
	if err := only("dorrs", cut(h.database)); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("mistyped stream: got %v, want ErrNotFound", err)
	}
	for _, table := range []string{"access_key", "schedule", "letter", "command"} {
		if err := only("doors", cut(h.without(t, table, "letter_of_rule"))); !errors.Is(err, admin.ErrOtherStreams) {
			t.Errorf("without %s: got %v, want ErrOtherStreams", table, err)
		}
	}
}
