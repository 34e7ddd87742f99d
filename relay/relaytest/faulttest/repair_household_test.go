//go:build unix

package faulttest_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

const pageSize = 4096

// household is a stopped relay with three backups, and with changes after the last of them.
type household struct {
	dir, backups string
	database     []byte
	backedUp     map[string]uint64 // heads in the newest backup
}

// note is the text of an entry of "notes". They are appended in batches of 4, and 120 of 160 are backed up.
func note(position int) string { return fmt.Sprintf("note %04d", position) }

func newHousehold(t *testing.T) *household {
	t.Helper()
	ctx := t.Context()
	h := &household{dir: t.TempDir(), backups: t.TempDir(), backedUp: make(map[string]uint64)}
	addStream(t, h.dir, "photos", keptText)
	srv := relaytest.Start(t, h.dir)
	srv.SetSystemEvents([]automation.SystemEventKind{automation.StreamsCreated})
	owner := srv.Owner()
	doors := relaytest.Ref("doors")

	var stolen admin.NewKey
	for _, name := range []string{"laptop", "stolen"} {
		var err error
		stolen, err = owner.AddKey(ctx, admin.KeyRequest{Name: name})
		noError(t, err)
		_, err = owner.AddHook(ctx, admin.HookSpec{Name: name, Stream: "doors"})
		noError(t, err)
	}
	for _, rule := range []string{
		"name: third\nwhen: {filter: {kind: on, types: [opened]}, pattern: {kind: count, at_least: 3, within: P1D}}",
		"name: obsolete\nwhen: {filter: {kind: on, types: [rang]}}",
	} {
		_, err := owner.PutRule(ctx, doors, rule+"\nthen: {action: notify, params: {title: Door}}")
		noError(t, err)
	}
	_, err := owner.PutSchedule(ctx, doors, `{"name":"daily","every":"P1D"}`)
	noError(t, err)

	for round := range 3 {
		writeRound(t, srv, round)
		waitForCreation(t, srv, "doors")
		noError(t, srv.PlanBackups(backup.Plan{Folder: h.backups, Keep: 3, Incremental: round > 0}, true))
		made, err := owner.BackUp(ctx, "", nil)
		noError(t, err)

		in, err := backup.Open(filepath.Join(h.backups, made.Name), nil)
		noError(t, err)
		contents, err := in.Prove(ctx, nil)
		noError(t, err)
		noError(t, in.Close())
		for _, s := range contents.Streams {
			h.backedUp[s.Name] = s.Head
		}
	}

	noError(t, owner.RevokeKey(ctx, stolen.ID))
	noError(t, owner.DeleteHook(ctx, "stolen"))
	noError(t, owner.ArchiveRule(ctx, admin.RuleRef{Space: "default", Name: "obsolete"}))
	srv.Append(t, "recent", 1, []byte("in no backup"))
	writeRound(t, srv, 3)
	waitForCreation(t, srv, "recent")
	srv.Stop(t)

	h.database, err = os.ReadFile(filepath.Join(h.dir, "hearth.db"))
	noError(t, err)
	return h
}

// writeRound calls writeEntries, and publishes five events that the rule "third" counts.
func writeRound(t *testing.T, srv *relaytest.Server, round int) {
	t.Helper()
	writeEntries(t, srv, round)

	for range 5 {
		srv.Publish(t, "doors", "opened")
	}
	srv.PublishCommand(t, "sensors", fmt.Sprint("command-", round), true)
	waitForRuns(t, srv, 5*(round+1)/3)
}

// writeEntries appends plain, sealed and large entries, and publishes events.
func writeEntries(t *testing.T, srv *relaytest.Server, round int) {
	t.Helper()
	add := func(stream string, entries ...[]byte) {
		if status := srv.Append(t, stream, uint32(1+round/2), entries...); status != http.StatusOK {
			t.Fatalf("appending to %s: status %d", stream, status)
		}
	}

	for i := round * 10; i < round*10+10; i++ {
		var notes [][]byte
		for n := range 4 {
			notes = append(notes, fmt.Appendf(nil, "%-150s", note(4*i+n+1)))
		}
		add("notes", notes...)
		add("sealed", fmt.Appendf(nil, "S\x01%300d", i), fmt.Appendf(nil, "S\x01%200d", i))
		srv.Publish(t, "sensors", "warm", "cold", "wet")
	}
	add("photos", fmt.Appendf(nil, "S\x01%9000d", round))
}

// waitForCreation waits until the relay's own stream has announced a stream.
func waitForCreation(t *testing.T, srv *relaytest.Server, stream string) {
	t.Helper()
	relaytest.Eventually(t, stream+" is announced", func() bool {
		return strings.Contains(srv.Automation(t, http.MethodGet, "streams/_relay/events", ""), `"stream":"`+stream+`","holds"`)
	})
}

// waitForRuns waits until exactly n runs of the rule "third" exist, and all have succeeded.
func waitForRuns(t *testing.T, srv *relaytest.Server, n int) {
	t.Helper()
	relaytest.Eventually(t, fmt.Sprint(n, " runs have succeeded"), func() bool {
		list, err := srv.Owner().RuleRuns(t.Context(), admin.RunQuery{Rule: "third", Limit: 100})
		unfinished := slices.ContainsFunc(list.Runs, func(r admin.Run) bool { return r.Status != admin.RunSucceeded })
		return err == nil && len(list.Runs) == n && !unfinished
	})
}

// with returns a copy of the data folder that has another database.
func (h *household) with(t *testing.T, database []byte) (dir string) {
	t.Helper()
	dir = t.TempDir()
	h.copyTo(t, dir, database)
	return dir
}

func (h *household) copyTo(t *testing.T, dir string, database []byte) {
	t.Helper()
	noError(t, os.CopyFS(dir, os.DirFS(h.dir)))
	noError(t, os.WriteFile(filepath.Join(dir, "hearth.db"), database, 0o600))
}

// altered returns the database with each text in upper case.
func (h *household) altered(texts ...string) []byte {
	database := h.database
	for _, text := range texts {
		database = bytes.ReplaceAll(database, []byte(text), []byte(strings.ToUpper(text)))
	}
	return database
}

// without returns the database with the root page of each table or index zeroed.
func (h *household) without(t *testing.T, names ...string) []byte {
	t.Helper()
	database := bytes.Clone(h.database)
	query(t, h.dir, "SELECT name, rootpage FROM sqlite_schema", func(row *sqlite.Stmt) {
		if slices.Contains(names, row.ColumnText(0)) {
			clear(page(database, row.ColumnInt(1)))
		}
	})
	return database
}

func page(database []byte, number int) []byte { return database[(number-1)*pageSize:][:pageSize] }

// query visits the rows of a query in the database of a stopped relay.
func query(t *testing.T, dir, sql string, visit func(row *sqlite.Stmt)) {
	t.Helper()
	conn, err := sqlite.OpenConn("file:"+url.PathEscape(filepath.Join(dir, "hearth.db"))+"?immutable=1", sqlite.OpenReadOnly|sqlite.OpenURI)
	noError(t, err)
	defer conn.Close()

	noError(t, sqlitex.ExecuteTransient(conn, sql, &sqlitex.ExecOptions{ResultFunc: func(row *sqlite.Stmt) error {
		visit(row)
		return nil
	}}))
}

// rows returns the result of a query as text.
func rows(t *testing.T, dir, sql string) (list []string) {
	t.Helper()
	query(t, dir, sql, func(row *sqlite.Stmt) {
		var values []string
		for i := range row.ColumnCount() {
			values = append(values, row.ColumnText(i))
		}
		list = append(list, strings.Join(values, " "))
	})
	return list
}

// entriesIn returns the encoded entries of each stream.
func entriesIn(t *testing.T, dir string) map[string][]string {
	t.Helper()
	streams := make(map[string][]string)
	query(t, dir, "SELECT s.name, r.body FROM run r JOIN stream s ON s.key = r.id >> 38 ORDER BY r.id", func(row *sqlite.Stmt) {
		name := row.ColumnText(0)
		for wire := []byte(row.ColumnText(1)); len(wire) > 0; {
			e, rest, err := protocol.DecodeEntry(wire)
			noError(t, err)
			streams[name] = append(streams[name], string(e.Append(nil)))
			wire = rest
		}
	})
	return streams
}

// hasDatabase reports whether the database in dir has exactly this content.
func hasDatabase(dir string, database []byte) bool {
	data, err := os.ReadFile(filepath.Join(dir, "hearth.db"))
	return err == nil && bytes.Equal(data, database)
}

// wantUnchanged checks that a repair has left no trace.
func wantUnchanged(t *testing.T, dir string, database []byte) {
	t.Helper()
	if !hasDatabase(dir, database) {
		t.Error("the database has changed")
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*restore*")); len(left) > 0 {
		t.Errorf("left over: %q", left)
	}
}
