//go:build unix

package faulttest_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
	sqlitestore "hearth/relay/store/sqlite"
)

// active selects the keys, hooks and rules that are in effect.
const active = `SELECT 'key', name FROM access_key WHERE revoked_at = 0
	UNION SELECT 'hook', state ->> 'name' FROM hook WHERE state <> ''
	UNION SELECT 'rule', name FROM rule WHERE NOT (SELECT archived FROM version WHERE rule = key ORDER BY version DESC)
	UNION SELECT 'run', id FROM firing WHERE status < 3`

// kept selects what a repair without loss must keep, besides the entries.
const kept = `SELECT p.name, s.name, hex(s.id), s.kind FROM stream s JOIN space p ON p.key = s.space
	UNION ALL SELECT hex(digest), name, revoked_at, admin FROM access_key
	UNION ALL SELECT hex(digest), state, 0, 0 FROM hook
	UNION ALL SELECT name, version, archived, spec FROM rule JOIN version ON rule = key
	UNION ALL SELECT name, spec, stream, last FROM schedule LEFT JOIN tick ON schedule = key
	UNION ALL SELECT id, status > 3, held, tried FROM firing
	UNION ALL SELECT stream, rule, cursor, definition FROM progress
	UNION ALL SELECT stream, rule, scope, state FROM scope
	UNION ALL SELECT stream, hex(id), size, count FROM blob JOIN blob_stream USING (stream)
	UNION ALL SELECT hex(key), result, 0, 0 FROM command
	ORDER BY 1, 2, 3`

// intactBlobs selects the blobs that the relay serves.
const intactBlobs = "SELECT lower(hex(id)) FROM blob WHERE state = 0 ORDER BY 1"

// contents is what a relay holds.
type contents struct {
	entries             map[string][]string
	active, kept, blobs []string
	files               map[string]string // of the synced folder
}

func contentsOf(t *testing.T, dir string) contents {
	t.Helper()
	return contents{entries: entriesIn(t, dir), active: rows(t, dir, active), kept: rows(t, dir, kept), blobs: rows(t, dir, intactBlobs)}
}

// pageSweep records what a household held before the damage, and what a restore gives back.
type pageSweep struct {
	*history
	before, restored contents
	pages            map[int]pageUse
	lastEntries      []string // that a clean-up, a batch and the rules have written after the backup
	sharedBlob       string   // is in both
}

func newPageSweep(t *testing.T, h *history) *pageSweep {
	t.Helper()
	s := &pageSweep{history: h, before: contentsOf(t, h.dir), pages: pageUses(t, h.dir)}
	s.before.files = download(t, relaytest.Start(t, h.with(t, h.database)))

	dir := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: filepath.Join(h.backups, h.newest)}, dir)
	s.restored = contentsOf(t, dir)
	s.restored.files = download(t, relaytest.Start(t, dir))
	delete(s.restored.entries, "secret")

	for _, name := range []string{"docs", "power", "rooms"} {
		entries := s.before.entries[name]
		s.lastEntries = append(s.lastEntries, entries[len(s.restored.entries[name])], entries[len(entries)-1])
	}

	shared := slices.DeleteFunc(slices.Clone(s.restored.blobs), func(id string) bool { return !slices.Contains(s.before.blobs, id) })
	if len(shared) == 0 || len(shared) == len(s.restored.blobs) {
		t.Fatalf("the clean-up has kept %d of the backup's %d blobs, want some", len(shared), len(s.restored.blobs))
	}
	s.sharedBlob = shared[0]
	return s
}

// isOn reports whether a page has an entry's position and link, or any part of a large entry.
func (s *pageSweep) isOn(number int, entry string) bool {
	content := page(s.database, number)
	rest := strings.TrimRight(string(content[4:]), "\x00")
	return s.pages[number].tree == "run" && (bytes.Contains(content, []byte(entry[:30])) || strings.Contains(entry, rest))
}

// try repairs a damaged database, checks the result, and names the outcome.
func (s *pageSweep) try(t *testing.T, d pageDamage) string {
	database := bytes.Clone(s.database)
	d.apply(database)
	dir := s.with(t, database)
	if d.loseBlob {
		files, _ := filepath.Glob(filepath.Join(dir, "blobs", "*", "*", s.sharedBlob))
		noError(t, os.Remove(files[0]))
	}

	// A page without rows needs no backup.
	backups := []string{relay.BackupFolder(dir)}
	use := s.pages[d.pages[0]]
	if len(d.pages) == 1 && !d.stale && !d.loseBlob && (use.index || use.tree == "" || use.interior && use.tree == "run") {
		backups = nil
	}

	shown, err := repair(t.Context(), dir, false, backups...)
	report := shown
	switch {
	case errors.Is(err, admin.ErrRestoreOnly), cause.Has[*sqlitestore.NewerError](err):
		wantUnchanged(t, dir, database)
		if !slices.ContainsFunc(d.pages, func(number int) bool { return s.pages[number].tree == "sqlite_schema" }) || d.stale {
			t.Errorf("the schema is intact, but: %v", err)
		}
		return "only a restore helps"
	case errors.Is(err, admin.ErrRepairLoses):
		wantUnchanged(t, dir, database)
		report, err = repair(t.Context(), dir, true, backups...)
		wantEqual(t, "losses that were shown first", report.Losses(streamName), shown.Losses(streamName))
	}
	noError(t, err)

	if report.Intact {
		wantUnchanged(t, dir, database)
		return s.classifyMissed(t, dir, d)
	}
	if !hasDatabase(report.Aside, database) {
		t.Error("the damaged database was not kept")
	}

	s.checkRepaired(t, dir, d, report)
	if t.Failed() {
		t.Logf("report: %q", report.Report(streamName))
	}

	switch {
	case len(report.Cut) > 0:
		return "loses entries, or may lose them"
	case report.Loses():
		return "keeps all entries, but reports another loss"
	default:
		return "repaired without loss"
	}
}

func streamName(ref admin.StreamRef) string { return ref.Name }

// classifyMissed reports whether damage that verification has missed changes a stored value.
func (s *pageSweep) classifyMissed(t *testing.T, dir string, d pageDamage) string {
	if !maps.EqualFunc(entriesIn(t, dir), s.before.entries, slices.Equal) {
		t.Error("verification has missed an altered entry")
	}

	if d.stale {
		s.checkActive(t, rows(t, dir, active), d)
	}

	use := s.pages[d.pages[0]]
	all := "SELECT * FROM " + use.tree
	same := use.index || use.tree == "" || slices.Equal(rows(t, dir, all), rows(t, s.dir, all))

	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		return "missed, and prevents the start: " + use.tree
	}
	noError(t, r.Shutdown(t.Context()))

	if same {
		return "missed, and changes no value"
	}
	return "missed, and changes a value in " + use.tree
}

func (s *pageSweep) checkRepaired(t *testing.T, dir string, d pageDamage, report admin.DatabaseRepair) {
	// The other checks find the streams by their names.
	if d.kind == "flipped" && strings.Contains(strings.Join(report.OtherLosses, ""), "may have been named") {
		wantEqual(t, "streams", report.Streams, len(s.before.entries))
		wantEqual(t, "cut", report.Cut, nil)
		return
	}

	fetchBlobs(t, dir, d.loseBlob)
	got := contentsOf(t, dir)
	behind := s.checkEntries(t, got, d, report)

	s.checkActive(t, got.active, d)
	sameRows := slices.Equal(withoutBlobs(got.kept), withoutBlobs(s.before.kept))
	if !report.Loses() && !d.stale && !sameRows {
		t.Errorf("no loss was shown, but the rows are\n%q, want\n%q", got.kept, s.before.kept)
	}

	start := time.Now()
	srv := relaytest.Start(t, dir)
	if !d.stale {
		// A state is forgotten only with its stream, or if its scope and its events are lost together.
		lostScope := s.pages[d.pages[0]].tree == "scope" || s.pages[d.pages[len(d.pages)-1]].tree == "scope"
		cut := slices.ContainsFunc(report.Cut, func(c admin.CutStream) bool { return c.Stream == "rooms" })
		checkRules(t, srv, start, report, got.entries["rooms"] == nil || cut && lostScope)
	}
	noError(t, srv.PlanBackups(backup.Plan{Keep: 1, Incremental: true}, false))
	for range 2 {
		_, err := srv.Owner().BackUp(t.Context(), "", nil)
		noError(t, err)
	}

	_, err := os.Stat(filepath.Join(relay.BackupFolder(dir), s.newest))
	switch {
	case behind && err != nil:
		t.Errorf("the backup with the lost entries is gone: %v", err)
	case !behind:
		s.checkFiles(t, srv, got)
	}
}

// checkActive checks that nothing is active again. Only a backup can show that a stale page lacks a
// change, and it holds no finished runs.
func (s *pageSweep) checkActive(t *testing.T, items []string, d pageDamage) {
	for _, item := range items {
		unknowable := d.stale && (slices.Contains(s.restored.active, item) || strings.HasPrefix(item, "run"))
		if !slices.Contains(s.before.active, item) && !unknowable {
			t.Errorf("%s is active again", item)
		}
	}
}

// withoutBlobs removes the records of blobs from the result of the query kept.
func withoutBlobs(rows []string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool {
		fields := strings.Fields(row)
		return len(fields) == 4 && len(fields[0]) < 3 && len(fields[1]) == 64
	})
}

// fetchBlobs repairs the blobs as the window does or, if verify is set, as the command does.
func fetchBlobs(t *testing.T, dir string, verify bool) {
	t.Helper()
	noError(t, relay.Edit(t.Context(), dir, func(editor admin.StoppedEditor) error {
		if verify {
			_, err := editor.Verify(t.Context(), admin.StreamRef{}, nil)
			noError(t, err)
		}
		_, err := editor.RepairBlobs(t.Context(), admin.RepairRequest{})
		return err
	}))
}

// checkEntries checks that a stream has no entries that it did not have, and loses entries only as
// shown. It reports whether the result lacks entries that a restore gives.
func (s *pageSweep) checkEntries(t *testing.T, got contents, d pageDamage, report admin.DatabaseRepair) (behind bool) {
	losses := strings.Join(report.OtherLosses, "")
	for name := range got.entries {
		if s.before.entries[name] == nil {
			t.Errorf("%s is back", name)
		}
	}

	for name, want := range s.before.entries {
		entries := got.entries[name]
		head := len(entries)
		if head > len(want) || !slices.Equal(entries, want[:head]) {
			t.Errorf("%s has wrong entries", name)
		}
		if head >= len(want) {
			continue
		}

		named := slices.ContainsFunc(report.Cut, func(c admin.CutStream) bool { return c.Stream == name && c.Head == uint64(head) })
		unnamed := head == 0 && slices.ContainsFunc(report.Cut, func(c admin.CutStream) bool { return c.Stream == "" })
		if !named && (len(d.pages) == 1 || !unnamed && !strings.Contains(losses, "more streams may be lost")) {
			t.Errorf("%s ends at %d of %d, but the report has %+v", name, head, len(want), report.Cut)
		}

		single := len(d.pages) == 1 && !d.stale
		if single && !slices.ContainsFunc(want[head:], func(entry string) bool { return s.isOn(d.pages[0], entry) }) {
			t.Errorf("%s ends at %d, although the page has none of its later entries", name, head)
		}

		// Only a second fault can hide whether the database continues a backup.
		if head < len(s.restored.entries[name]) {
			behind = true
			if d.kind != "pair" || !report.NewLineage {
				t.Errorf("%s ends at %d, although a restore gives %d entries", name, head, len(s.restored.entries[name]))
			}
		}
	}
	return behind
}

// checkFiles checks that a new computer gets every file that the owner has kept.
func (s *pageSweep) checkFiles(t *testing.T, srv *relaytest.Server, got contents) {
	hasBlobs := !slices.ContainsFunc(s.before.blobs, func(id string) bool { return !slices.Contains(got.blobs, id) })
	if hasBlobs && slices.Equal(got.entries["docs"], s.before.entries["docs"]) {
		return // a download is slow
	}

	files := download(t, srv)
	for name, content := range s.before.files {
		if files[name] != content {
			t.Errorf("%s is lost", name)
		}
	}
}

// checkRules reports that the rooms are still cold, and then warm. No rule may fire again, and each
// heater goes off unless the report names its rule. The runs since start are new.
func checkRules(t *testing.T, srv *relaytest.Server, start time.Time, report admin.DatabaseRepair, forgotten bool) {
	for _, degrees := range []int{0, 20} {
		for _, room := range []string{"cellar", "shed"} {
			publishWithIDs(t, srv, "rooms", fmt.Sprintf(`{"type":"air","room":%q,"degrees":%d}`, room, degrees))
		}
	}
	settleRules(t, srv, "rooms")

	list, err := srv.Owner().RuleRuns(t.Context(), admin.RunQuery{Limit: 100})
	noError(t, err)
	ends := 0
	for _, run := range list.Runs {
		switch {
		case run.CreatedAt.Before(start):
		case run.Active != nil && !*run.Active:
			ends++
		case run.Active != nil && forgotten && slices.Contains(report.StateRules, run.Rule):
		default:
			t.Errorf("%s has fired again, for %q", run.Rule, run.Scope)
		}
	}

	if ends != 2 && !slices.Contains(report.StateRules, "heater") {
		t.Errorf("%d of 2 heaters went off, and the report names %q", ends, report.StateRules)
	}
}
