//go:build unix

package faulttest_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// pagesOf lists the pages that meet a condition on the table dbstat.
func (h *household) pagesOf(t *testing.T, condition string) (numbers []int) {
	t.Helper()
	query(t, h.dir, "SELECT pageno FROM dbstat WHERE "+condition, func(row *sqlite.Stmt) { numbers = append(numbers, row.ColumnInt(0)) })
	return numbers
}

// householdIn returns the stopped relay in dir as a household without backups.
func householdIn(t *testing.T, dir string) *household {
	t.Helper()
	database, err := os.ReadFile(filepath.Join(dir, "hearth.db"))
	noError(t, err)
	return &household{dir: dir, database: database}
}

// edited returns a copy of the household after a script, which no trigger sees.
func (h *household) edited(t *testing.T, script string) *household {
	t.Helper()
	query(t, h.dir, "SELECT name, sql FROM sqlite_schema WHERE type = 'trigger'", func(row *sqlite.Stmt) {
		script = fmt.Sprintf("DROP TRIGGER %s; %s; %s", row.ColumnText(0), script, row.ColumnText(1))
	})

	dir := h.with(t, h.database)
	conn, err := sqlite.OpenConn(filepath.Join(dir, "hearth.db"))
	noError(t, err)
	noError(t, sqlitex.ExecuteScript(conn, script, nil))
	noError(t, conn.Close())
	return householdIn(t, dir)
}

// The table of segments has three levels, and the table of streams has two.
func TestRepairInteriorPages(t *testing.T) {
	needtest.Long(t, "slow")
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	for i := range 600 {
		srv.Append(t, fmt.Sprint("stream-", i%100), 1, fmt.Appendf(nil, "%7000d", i))
	}
	srv.Stop(t)

	h := householdIn(t, dir)
	interior := h.pagesOf(t, "name IN ('run', 'stream') AND pagetype = 'internal'")
	if len(interior) < 4 {
		t.Fatalf("interior pages %v, want at least 4", interior)
	}

	for name, damage := range map[string]func(page []byte){
		"zeroed":         func(page []byte) { clear(page) },
		"one cell fewer": func(page []byte) { binary.BigEndian.PutUint16(page[3:], binary.BigEndian.Uint16(page[3:])-1) },
		"misleading middle cell": func(page []byte) {
			middle := (binary.BigEndian.Uint16(page[3:]) - 1) / 2
			cell := page[binary.BigEndian.Uint16(page[12+2*middle:]):]
			cell[0] = 0x7f  // the child
			cell[4] |= 0x7f // the key
		},
	} {
		for _, number := range interior {
			t.Run(fmt.Sprint(name, "-", number), func(t *testing.T) {
				database := bytes.Clone(h.database)
				damage(page(database, number))
				dir := h.with(t, database)
				report, err := repair(t.Context(), dir, false)
				noError(t, err)
				h.wantAllEntries(t, dir)
				wantEqual(t, "damaged file is kept", hasDatabase(report.Aside, database), true)
			})
		}
	}
}

// Reading the orphaned pages must not move the WAL into the damaged file.
func (h *household) testOrphansAndWAL(t *testing.T) {
	running := h.with(t, h.database)
	conn, err := sqlite.OpenConn(filepath.Join(running, "hearth.db"))
	noError(t, err)
	defer conn.Close()
	noError(t, sqlitex.ExecuteTransient(conn, "INSERT INTO space VALUES (99, 'late', 0)", nil))
	wal, err := os.ReadFile(filepath.Join(running, "hearth.db-wal"))
	noError(t, err)

	database := h.without(t, "run")
	dir := h.with(t, database)
	noError(t, os.WriteFile(filepath.Join(dir, "hearth.db-wal"), wal, 0o600))
	report, err := repair(t.Context(), dir, false)
	noError(t, err)
	h.wantAllEntries(t, dir)
	wantEqual(t, "space", rows(t, dir, "SELECT name FROM space WHERE key = 99"), []string{"late"})
	wantEqual(t, "damaged file is kept", hasDatabase(report.Aside, database), true)
	if aside, err := os.ReadFile(filepath.Join(report.Aside, "hearth.db-wal")); err != nil || !bytes.Equal(aside, wal) {
		t.Errorf("the WAL was not kept: %v", err)
	}
}

// Free pages hold deleted segments of "notes". They stay deleted, even if the list of free pages is lost.
func (h *household) testFreePages(t *testing.T) {
	stale := page(h.database, bytes.Index(h.database, []byte(note(80)))/pageSize+1)
	edited := h.edited(t, "DELETE FROM run WHERE id >> 38 = (SELECT key FROM stream WHERE name = 'notes')")
	database := edited.without(t, "run")
	list := page(database, int(binary.BigEndian.Uint32(database[32:])))
	copy(page(database, int(binary.BigEndian.Uint32(list[8:]))), stale)

	for range 2 {
		report, err := repair(t.Context(), h.with(t, database), true)
		noError(t, err)
		if !slices.Contains(report.Cut, admin.CutStream{Space: "default", Stream: "notes", Before: 160}) {
			t.Errorf("cut %+v, want nothing of notes", report.Cut)
		}
		clear(list)
	}
}
