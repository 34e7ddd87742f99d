//go:build unix

package faulttest_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/maintenance"
	"hearth/relay/relaytest"
)

const timelines = "SELECT id FROM timeline ORDER BY seq"

func TestRepairDatabase(t *testing.T) {
	needtest.Long(t, "repairs many databases")
	h := newHousehold(t)
	t.Run("without loss", h.testWithoutLoss)
	t.Run("cut", h.testCut)
	t.Run("unread backup", h.testUnreadBackup)
	t.Run("damaged backup", h.testDamagedBackup)
	t.Run("other history", h.testOtherHistory)
	t.Run("kept backups", h.testKeptBackups)
	t.Run("newest backup", h.testNewestBackup)
	t.Run("backup of a guest", h.testGuestBackup)
	t.Run("nothing returns", h.testNothingReturns)
	t.Run("rule state", h.testRuleState)
	t.Run("cut events", h.testCutEvents)
	t.Run("lost identity", h.testLostIdentity)
	t.Run("heads and inventory", h.testHeadsAndInventory)
	t.Run("altered kind", h.testAlteredKind)
	t.Run("orphans and WAL", h.testOrphansAndWAL)
	t.Run("free pages", h.testFreePages)
	t.Run("large batch", h.testLargeBatch)
	t.Run("unfinished runs", h.testUnfinishedRuns)
	t.Run("invalid hook", h.testInvalidHook)
	t.Run("invalid rule", h.testInvalidRule)
	t.Run("shortened file", h.testShortenedFile)
	t.Run("damaged WAL", h.testDamagedWAL)
	t.Run("outdated WAL", h.testOutdatedWAL)
	t.Run("events in a damaged WAL", h.testEventsInDamagedWAL)
	t.Run("refusal", h.testRefusal)
}

func TestRepairEarlierSchema(t *testing.T) {
	database, err := os.ReadFile("../../store/sqlite/testdata/first.db")
	noError(t, err)
	h := &household{dir: t.TempDir(), database: database}
	noError(t, os.WriteFile(filepath.Join(h.dir, "hearth.db"), database, 0o600))

	dir := h.with(t, h.without(t, "sqlite_autoindex_space_1"))
	report, err := repair(t.Context(), dir, false)
	noError(t, err)
	wantEqual(t, "intact", report.Intact, false)
	h.wantAllEntries(t, dir)
}

func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func readLines(t *testing.T, path string) []string {
	t.Helper()
	data, err := os.ReadFile(path)
	noError(t, err)
	return slices.Collect(strings.Lines(string(data)))
}

func (h *household) wantAllEntries(t *testing.T, dir string) {
	t.Helper()
	if !maps.EqualFunc(entriesIn(t, dir), entriesIn(t, h.dir), slices.Equal) {
		t.Error("the entries differ from those before the damage")
	}
}

// ownBackups counts the household's backups that the database in dir continues.
func (h *household) ownBackups(t *testing.T, dir string) int {
	t.Helper()
	data, err := relay.OpenReadOnly(t.Context(), dir)
	noError(t, err)
	defer data.Close()

	noError(t, data.AssumeBackups(backup.Plan{Folder: h.backups, Keep: 3}))
	list, err := data.Backups(t.Context())
	noError(t, err)
	return len(list.Kept)
}

func (h *household) testWithoutLoss(t *testing.T) {
	dir := h.with(t, h.altered(note(2), note(33), note(120)))
	fetches := filepath.Join(dir, "fetches.json")
	noError(t, os.WriteFile(fetches, []byte("{}"), 0o600))
	report, err := repair(t.Context(), dir, false, h.backups, filepath.Join(dir, "unplugged"))
	noError(t, err)

	var filled []string
	for _, gap := range report.Filled {
		filled = append(filled, fmt.Sprintf("%s %d-%d", gap.Stream, gap.First, gap.Last))
	}
	wantEqual(t, "filled", filled, []string{"notes 1-4", "notes 33-36", "notes 117-120"})
	wantEqual(t, "unread backups", len(report.Unread), 1)
	wantEqual(t, "own backups", h.ownBackups(t, dir), 3)
	wantEqual(t, "fetches", readLines(t, fetches), []string{"{}"})
	wantEqual(t, "timelines", rows(t, dir, timelines), rows(t, h.dir, timelines))
	wantEqual(t, "rows", rows(t, dir, kept), rows(t, h.dir, kept))
	h.wantAllEntries(t, dir)

	report, err = repair(t.Context(), dir, false)
	noError(t, err)
	wantEqual(t, "intact", report.Intact, true)
}

func (h *household) testCut(t *testing.T) {
	database := h.altered(note(33), note(150))
	dir := h.with(t, database)
	if _, err := repair(t.Context(), dir, false, h.backups); !errors.Is(err, admin.ErrRepairLoses) {
		t.Errorf("got %v, want ErrRepairLoses", err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	request := admin.DatabaseRepairRequest{Only: relaytest.Ref("doors"), AcceptLoss: func(admin.DatabaseRepair) bool {
		cancel()
		return true
	}}
	if _, err := relay.RepairDatabase(ctx, dir, nil, request); !errors.Is(err, admin.ErrOtherStreams) {
		t.Errorf("got %v, want ErrOtherStreams", err)
	}
	request.Only.Name = "notes"
	if _, err := relay.RepairDatabase(ctx, dir, nil, request); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want Canceled", err)
	}
	wantUnchanged(t, dir, database)

	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "cut", report.Cut, []admin.CutStream{{Space: "default", Stream: "notes", Head: 148, Before: 160, Saved: 11}})
	wantEqual(t, "other losses", report.OtherLosses, nil)
	wantEqual(t, "timelines", len(rows(t, dir, timelines)), 2)
	wantEqual(t, "own backups", h.ownBackups(t, dir), 3)
	if saved := readLines(t, report.EntriesFile); len(saved) != 11 || !strings.Contains(saved[1], `"position":151`) {
		t.Errorf("saved %q, want entries 149 and 151 to 160", saved)
	}
}

// The unplugged disk may hold the lost entries, so its backups must not be pruned.
func (h *household) testUnreadBackup(t *testing.T) {
	dir := h.with(t, h.altered(note(33)))
	report, err := repair(t.Context(), dir, true, filepath.Join(dir, "unplugged"))
	noError(t, err)
	if len(report.Unread) != 1 || !report.NewLineage {
		t.Errorf("report = %+v, want an unread backup and a new lineage", report)
	}
	wantEqual(t, "own backups", h.ownBackups(t, dir), 0)
}

// A backup that has the same damage is passed over.
func (h *household) testDamagedBackup(t *testing.T) {
	file := relaytest.Start(t, h.with(t, h.database)).BackUp(t)
	data, err := os.ReadFile(file)
	noError(t, err)
	newest := filepath.Join(t.TempDir(), "hearth-29990101T000000Z.backup")
	noError(t, os.WriteFile(newest, bytes.ReplaceAll(data, []byte(note(33)), []byte(note(99))), 0o600))

	dir := h.with(t, h.altered(note(33)))
	report, err := repair(t.Context(), dir, false, newest, h.backups)
	noError(t, err)
	wantEqual(t, "unread backups", len(report.Unread), 1)
	h.wantAllEntries(t, dir)
}

// Two copies of a database have the same identities and timeline, but continue differently.
func (h *household) testOtherHistory(t *testing.T) {
	other := relaytest.Start(t, h.with(t, h.database))
	other.Append(t, "notes", 2, []byte("theirs"))
	file := other.BackUp(t)

	dir := h.with(t, h.database)
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 2, []byte("only ours"))
	srv.Append(t, "notes", 2, []byte("only ours, too"))
	srv.Stop(t)
	database, err := os.ReadFile(filepath.Join(dir, "hearth.db"))
	noError(t, err)

	dir = h.with(t, bytes.ReplaceAll(database, []byte("only ours"), []byte("ONLY OURS")))
	report, err := repair(t.Context(), dir, true, file)
	noError(t, err)
	wantEqual(t, "filled", report.Filled, nil)
	wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 160)
}

func (h *household) testNothingReturns(t *testing.T) {
	dir := h.with(t, h.without(t, "access_key", "hook", "version", "schedule"))
	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)

	wantEqual(t, "revoked keys", report.RevokedKeys, []string{"laptop", "stolen"})
	wantEqual(t, "revoked hooks", report.RevokedHooks, []string{"laptop", "stolen"})
	wantEqual(t, "lost rules", report.LostRules, []string{"third", "obsolete", "daily"})
	wantEqual(t, "own backups", h.ownBackups(t, dir), 0)
	wantEqual(t, "saved rules", len(readLines(t, report.RulesFile)), 3)
	wantEqual(t, "active", rows(t, dir, active+" UNION SELECT 'schedule', name FROM schedule"), nil)
	h.wantAllEntries(t, dir)
}

// The rule has fired six times, and has counted two more events. It needs that state to fire at the next event.
func (h *household) testRuleState(t *testing.T) {
	for _, table := range []string{"scope", "progress", "evaluation", "rule"} {
		dir := h.with(t, h.without(t, table))
		_, err := repair(t.Context(), dir, table != "rule")
		noError(t, err)

		srv := relaytest.Start(t, dir)
		srv.Publish(t, "doors", "opened")
		waitForRuns(t, srv, 7)
		srv.Stop(t)
		wantEqual(t, "runs without "+table, rows(t, dir, "SELECT count(*) FROM firing"), []string{"7"})
	}
}

// The cut takes the 16th event of the rule and all later ones. New events reuse their positions.
func (h *household) testCutEvents(t *testing.T) {
	dir := h.with(t, h.altered(`{"type":"opened"}`))
	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "cut streams", len(report.Cut), 1)

	srv := relaytest.Start(t, dir)
	for range 3 {
		srv.Publish(t, "doors", "opened")
	}
	waitForRuns(t, srv, 7)
}

// The stream "recent" is in no backup, so only the event of its creation has a copy of its identity.
func (h *household) testLostIdentity(t *testing.T) {
	dir := h.with(t, h.without(t, "stream"))
	_, err := repair(t.Context(), dir, false, h.backups)
	noError(t, err)
	wantEqual(t, "rows", rows(t, dir, kept), rows(t, h.dir, kept))
	h.wantAllEntries(t, dir)

	identity := rows(t, h.dir, "SELECT lower(hex(id)) FROM stream WHERE name = 'recent'")[0]
	database := bytes.ReplaceAll(h.without(t, "stream"), []byte(identity), bytes.Repeat([]byte("1"), len(identity)))
	report, err := repair(t.Context(), h.with(t, database), false, h.backups)
	want := admin.CutStream{Space: "default", Stream: "recent", Saved: 1}
	if !errors.Is(err, admin.ErrRepairLoses) || !slices.Contains(report.Cut, want) {
		t.Errorf("with an altered event: got %+v, %v; want the loss of %+v", report.Cut, err, want)
	}
}

func (h *household) testHeadsAndInventory(t *testing.T) {
	database := h.without(t, "stream", "sqlite_autoindex_stream_1", "blob", "timeline")
	dir := h.with(t, database)
	blobs := filepath.Join(dir, "blobs")
	noError(t, os.Rename(blobs, blobs+"-away"))
	if _, err := repair(t.Context(), dir, true, h.backups); err == nil {
		t.Error("the inventory was rebuilt without the blobs")
	}
	wantUnchanged(t, dir, database)

	noError(t, os.Rename(blobs+"-away", blobs))
	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "cut", report.Cut, nil)
	wantEqual(t, "own backups", h.ownBackups(t, dir), 3)

	adopted, err := maintenance.ReadAdopted(dir)
	noError(t, err)
	wantEqual(t, "streams with protected blobs", len(adopted), 1)

	srv := relaytest.Start(t, dir)
	wantEqual(t, "head", srv.Stream(t, "notes").Head, 160)
	wantEqual(t, "blobs", srv.Stream(t, "photos").Blobs, 1)

	// Without any row, the streams come from the backup.
	database = h.without(t, "stream")
	for _, number := range h.pagesOf(t, "name = 'run'") {
		clear(page(database, number))
	}
	dir = h.with(t, database)
	_, err = repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	heads := make(map[string]uint64)
	for name, entries := range entriesIn(t, dir) {
		heads[name] = uint64(len(entries))
	}
	wantEqual(t, "heads", heads, h.backedUp)
}

func (h *household) testAlteredKind(t *testing.T) {
	dir := h.edited(t, "UPDATE stream SET kind = 1 WHERE name = 'recent'").dir
	_, err := repair(t.Context(), dir, false)
	noError(t, err)
	wantEqual(t, "rows", rows(t, dir, kept), rows(t, h.dir, kept))
}

// A batch that spans several segments is filled in the middle, or cut off as a whole.
func (h *household) testLargeBatch(t *testing.T) {
	dir := h.with(t, h.database)
	srv := relaytest.Start(t, dir)
	large := func(text string) []byte { return []byte("S\x01" + strings.Repeat(text, 20_000)) }
	srv.Append(t, "sealed", 2, large("first part"), large("other part"), large("third part"))
	file := srv.BackUp(t)
	srv.Stop(t)
	database, err := os.ReadFile(filepath.Join(dir, "hearth.db"))
	noError(t, err)
	database = bytes.ReplaceAll(database, []byte("other part"), []byte("OTHER PART"))

	report, err := repair(t.Context(), h.with(t, database), false, file)
	noError(t, err)
	wantEqual(t, "filled gaps", len(report.Filled), 1)

	report, err = repair(t.Context(), h.with(t, database), true)
	noError(t, err)
	wantEqual(t, "cut", report.Cut, []admin.CutStream{{Space: "default", Stream: "sealed", Head: 80, Before: 83, Saved: 2}})
}

// The last run loses its event, and the first run only its attempt.
func (h *household) testUnfinishedRuns(t *testing.T) {
	dir := h.with(t, h.altered(`{"type":"opened"}`))
	path := filepath.Join(dir, "hearth.db")
	conn, err := sqlite.OpenConn(path)
	noError(t, err)
	noError(t, sqlitex.ExecuteScript(conn, `UPDATE firing SET status = 1, ordered = 0 WHERE number IN (1, 6);
		DROP TRIGGER attempt_goes_with_its_run;
		DELETE FROM attempt;`, nil))
	noError(t, conn.Close())

	_, err = repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "statuses", rows(t, dir, "SELECT status FROM firing WHERE number IN (1, 6)"), []string{"1", "6"})

	srv := relaytest.Start(t, dir)
	relaytest.Eventually(t, "the first run has ended", func() bool {
		list, err := srv.Owner().RuleRuns(t.Context(), admin.RunQuery{Status: []admin.RunStatus{admin.RunRunning}, Limit: 1})
		return err == nil && len(list.Runs) == 0
	})
}

// Verification accepts the hook, but the relay does not start with it.
func (h *household) testInvalidHook(t *testing.T) {
	dir := h.with(t, bytes.ReplaceAll(h.database, []byte(`"created":"2`), []byte(`"created":"r`)))
	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "revoked hooks", report.RevokedHooks, []string{"laptop"})
	relaytest.Start(t, dir)
}

// Verification accepts the rule, but no command can show, replace or archive it.
func (h *household) testInvalidRule(t *testing.T) {
	dir := h.with(t, bytes.ReplaceAll(h.database, []byte(`"at_least":3`), []byte(`"at_least";3`)))
	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "lost rules", report.LostRules, []string{"third"})
	wantEqual(t, "saved rules", len(readLines(t, report.RulesFile)), 1)
}

func (h *household) testShortenedFile(t *testing.T) {
	dir := h.with(t, h.database[:len(h.database)-30*pageSize])
	_, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)

	streams := entriesIn(t, dir)
	for name, head := range h.backedUp {
		if uint64(len(streams[name])) < head {
			t.Errorf("%s has %d entries, and its backup %d", name, len(streams[name]), head)
		}
	}

	dir = h.with(t, nil)
	if _, err := repair(t.Context(), dir, true, h.backups); !errors.Is(err, admin.ErrRestoreOnly) {
		t.Errorf("empty file: got %v, want ErrRestoreOnly", err)
	}
	wantUnchanged(t, dir, nil)
}
