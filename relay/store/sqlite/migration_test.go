package sqlite_test

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	native "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// v1Stream is a stream of the schema version 1 fixture, as that version served it over
// HTTP.
type v1Stream struct {
	Name     string   `json:"name"`
	Identity string   `json:"identity"`
	Epoch    uint32   `json:"epoch"`
	Head     uint64   `json:"head"`
	Bytes    uint64   `json:"bytes"`
	Links    []string `json:"links"`
}

func (f v1Stream) cursor(t *testing.T, seq int) protocol.Cursor {
	t.Helper()
	c := protocol.Cursor{Seq: uint64(seq)}
	if _, err := hex.Decode(c.Stream[:], []byte(f.Identity)); err != nil {
		t.Fatal(err)
	}
	if _, err := hex.Decode(c.Link[:], []byte(f.Links[seq-1])); err != nil {
		t.Fatal(err)
	}
	return c
}

// v1Fixture returns a copy of a schema version 1 database and its expected streams. It
// has epochs 0 to 4, sealed batches, empty entries, and a 300 KiB entry among small ones.
func v1Fixture(t *testing.T) (path string, streams []v1Stream) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "first.db"))
	if err != nil {
		t.Fatal(err)
	}
	path = tempPath(t)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if data, err = os.ReadFile(filepath.Join("testdata", "first.json")); err == nil {
		err = json.Unmarshal(data, &streams)
	}
	if err != nil || len(streams) == 0 {
		t.Fatal(err)
	}
	return path, streams
}

// After migration, a version 1 database verifies, accepts every old cursor, and takes new
// writes.
func TestMigrateV1(t *testing.T) {
	t.Parallel()
	path, streams := v1Fixture(t)
	s := open(t, path, sqlite.Options{})
	check := func() {
		t.Helper()
		if v := mustVerify(t, s, store.Verify{}); !v.Sound() || !v.Whole || v.Streams != len(streams) {
			t.Errorf("Verify failed: %+v", v)
		}
		for _, f := range streams {
			for seq := 1; seq < len(f.Links); seq++ {
				after := f.cursor(t, seq)
				p, err := s.Page(t.Context(), store.Read{Ref: named(f.Name), After: &after, Entries: 1, Bytes: 1})
				if err != nil || p.Count != 1 {
					t.Fatalf("%s after %d: got %d entries, %v, want 1", f.Name, seq, p.Count, err)
				}
				for e, err := range p.All() {
					if err != nil || e.Seq != uint64(seq)+1 || e.Link != f.cursor(t, seq+1).Link {
						t.Fatalf("%s after %d: unexpected entry %d, %v, %v", f.Name, seq, e.Seq, e.Link, err)
					}
				}
			}
		}
	}
	check()
	var got []v1Stream
	list, err := s.Streams(t.Context(), store.Ref{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	for i, actual := range list {
		got = append(got, v1Stream{actual.Name, actual.Identity.String(), actual.Epoch, actual.Head, actual.Bytes, streams[i].Links})
	}
	if diff := cmp.Diff(streams, got); diff != "" {
		t.Errorf("streams (-want +got):\n%s", diff)
	}

	// A retry of a batch from before the migration is deduplicated.
	third, fourth := entryAt(t, s, "notes", 3), entryAt(t, s, "notes", 4)
	again := store.Append{Ref: named("notes"), Batch: protocol.Batch{Epoch: third.Epoch, Entries: protocol.NewEntries(third.Data, fourth.Data)}}
	if w, err := s.Append(t.Context(), again); err != nil || !w.Repeated || w.First != 3 {
		t.Errorf("got %+v, %v, want a repeat at position 3", w, err)
	}
	for _, f := range streams {
		more := store.Append{Ref: named(f.Name), Batch: protocol.Batch{Epoch: f.Epoch + 1, Entries: protocol.NewEntries([]byte("more"))}}
		if w, err := s.Append(t.Context(), more); err != nil || w.First != f.Head+1 || w.Stream.String() != f.Identity {
			t.Errorf("%s: got %+v, %v, want the position after the old head", f.Name, w, err)
		}
	}
	check()
	closeStore(t, s)
	s = open(t, path, sqlite.Options{})
	check()
	for _, f := range streams {
		after := f.cursor(t, int(f.Head))
		p, err := s.Page(t.Context(), store.Read{Ref: named(f.Name), After: &after, Entries: 10, Bytes: 100})
		if err != nil || p.Count != 1 || p.Last != f.Head+1 {
			t.Errorf("%s after the old head: got %+v, %v, want 1 entry", f.Name, p, err)
		}
	}
}

// OpenReader reads a version 1 database without modifying it.
func TestReadV1(t *testing.T) {
	t.Parallel()
	path, streams := v1Fixture(t)
	before := fileHashes(t, path)
	r, err := sqlite.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	totals, err := r.Totals(t.Context())
	if err != nil || totals.Streams != len(streams) {
		t.Errorf("unexpected totals: %+v, %v", totals, err)
	}
	if v := mustVerify(t, r, store.Verify{}); !v.Sound() || !v.Whole {
		t.Errorf("Verify failed: %+v", v)
	}
	// Version 1 lacks these tables.
	if list, err := r.Types(t.Context(), ""); len(list) > 0 || err != nil {
		t.Errorf("got types %+v, %v, want none", list, err)
	}
	if list, err := r.Commands(t.Context(), 0, 10); len(list) > 0 || err != nil {
		t.Errorf("got commands %+v, %v, want none", list, err)
	}
	if _, found, err := r.SavedResult(t.Context(), store.Command{}); found || err != nil {
		t.Errorf("Recall found a result or failed: %v", err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, fileHashes(t, path)); diff != "" {
		t.Errorf("files changed (-before +after):\n%s", diff)
	}
}

func entryAt(t *testing.T, s *sqlite.Store, name string, seq uint64) protocol.Entry {
	t.Helper()
	r, err := s.Record(t.Context(), named(name), seq)
	if err != nil {
		t.Fatal(err)
	}
	return r.Entry
}

// eventsFixture is the expected content of testdata/events.db.
type eventsFixture struct {
	Identity string   `json:"identity"`
	Link     string   `json:"link"`    // at the head
	IDs      []string `json:"ids"`     // event IDs in order
	Results  []string `json:"results"` // of the commands cmd_1, cmd_2 and cmd_3
}

// Migrating a database of the first version with events preserves event IDs, command
// results, types and the dedup index.
func TestMigrateEvents(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	data, err := os.ReadFile(filepath.Join("testdata", "events.db"))
	if err == nil {
		err = os.WriteFile(path, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	var want eventsFixture
	if data, err = os.ReadFile(filepath.Join("testdata", "events.json")); err == nil {
		err = json.Unmarshal(data, &want)
	}
	if err != nil {
		t.Fatal(err)
	}
	s := open(t, path, sqlite.Options{})
	for range 2 {
		if v := mustVerify(t, s, store.Verify{}); !v.Sound() || !v.Whole || v.Streams != 2 {
			t.Errorf("Verify failed: %+v", v)
		}
		got := eventsFixture{IDs: want.IDs}
		actual, err := s.Stream(t.Context(), named("orders"))
		if err != nil || actual.Head != uint64(len(want.IDs)) {
			t.Fatalf("unexpected stream: %+v, %v", actual, err)
		}
		got.Identity, got.Link = actual.Identity.String(), actual.Link.String()
		for i, id := range want.IDs {
			again := publish(t, s, publishRequest("orders", id)).Events[0]
			if diff := cmp.Diff(store.Published{Seq: uint64(i + 1), ID: id, Duplicate: true}, again); diff != "" {
				t.Errorf("duplicate (-want +got):\n%s", diff)
			}
			if r, err := s.Find(t.Context(), named("orders"), id); err != nil || r.Seq != uint64(i+1) {
				t.Errorf("Find(%q): unexpected position %d, %v", id, r.Seq, err)
			}
		}
		for n := range 3 {
			c := store.Command{Space: "default", Actor: "user:local", Stream: "orders", ID: fmt.Sprint("cmd_", n+1)}
			result, _, err := s.SavedResult(t.Context(), c)
			if err != nil {
				t.Fatal(err)
			}
			got.Results = append(got.Results, string(result))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("content (-want +got):\n%s", diff)
		}
		types, err := s.Types(t.Context(), "default")
		if err != nil || len(types) != 1 || types[0].Name != "said" || string(types[0].Schema) != `{"type":"object"}` {
			t.Errorf("unexpected types: %+v, %v", types, err)
		}
		if w := write(t, s, "notes", "S\x01sealed", "L\x01lock"); !w.Repeated {
			t.Errorf("got %+v, want a repeat", w)
		}
		closeStore(t, s)
		s = open(t, path, sqlite.Options{})
	}
	p := publishRequest("orders", "new")
	p.Chain = want.IDs[1]
	if done := publish(t, s, p); done.First != uint64(len(want.IDs))+1 {
		t.Errorf("got %+v, want the position after the old head", done)
	}
}

// createVersion returns the path of a database with an earlier schema, after running statements.
func createVersion(t *testing.T, version int, statements string) string {
	t.Helper()
	return createDatabase(t, schemaScript(t, version)+statements)
}

func schemaScript(t *testing.T, version int) string {
	t.Helper()
	names, err := filepath.Glob("migrations/*.sql")
	if err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf("PRAGMA application_id = 0x48727468; PRAGMA user_version = %d;", version)
	for _, name := range names[:version] {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		script += string(text)
	}
	return script
}

func createDatabase(t *testing.T, script string) string {
	t.Helper()
	path := tempPath(t)
	conn, err := native.OpenConn(path)
	if err != nil {
		t.Fatal(err)
	}
	err = sqlitex.ExecuteScript(conn, script, nil)
	if err = errors.Join(err, conn.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

// Git for Windows checked the migrations of schemas 1 to 11 out with CRLF.
func TestOpenSchemaWithCRLF(t *testing.T) {
	t.Parallel()
	for version := 1; version <= 11; version++ {
		path := createDatabase(t, strings.ReplaceAll(schemaScript(t, version), "\n", "\r\n"))
		for range 2 { // the upgrade mixes the line endings
			if err := open(t, path, sqlite.Options{}).Close(); err != nil {
				t.Errorf("schema %d: %v", version, err)
			}
		}
	}
}

// The upgrade starts the count of silent days for the keys that have written to a folder.
func TestMigrateSilence(t *testing.T) {
	t.Parallel()
	path := createVersion(t, 9, `
		INSERT INTO space VALUES (1, 'default', 1);
		INSERT INTO stream VALUES (1, 1, 'photos', 0, zeroblob(16), 0, 0, 0, zeroblob(32), 0, 1, 1),
			(2, 1, 'notes', 0, zeroblob(16), 0, 0, 0, zeroblob(32), 0, 1, 1);
		INSERT INTO blob_stream (stream) VALUES (1);
		INSERT INTO run VALUES (1 << 38 | 1, 1, 0, 1, 'ab000000', x''), (2 << 38 | 1, 1, 0, 1, 'cd000000', x'');
		INSERT INTO access_key VALUES (unhex('ab' || hex(zeroblob(31))), 'laptop', 'default', 1, 0, 1, 0, 0, 1, 0, x'', 0),
			(unhex('cd' || hex(zeroblob(31))), 'app', 'default', 1, 0, 2, 0, 0, 1, 0, x'', 0);`)
	r, err := sqlite.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := r.AccessKeys(t.Context())
	if err = errors.Join(err, r.Close()); err != nil || len(keys) != 2 || keys[0].Sync != (store.KeySync{}) {
		t.Fatalf("before the upgrade: got %+v, %v", keys, err)
	}

	start := time.Now().Truncate(time.Second)
	keys, err = open(t, path, sqlite.Options{}).AccessKeys(t.Context())
	if err != nil || keys[0].Sync.Counted.Before(start) || keys[0].Sync.Days != 0 || keys[1].Sync != (store.KeySync{}) {
		t.Errorf("got %+v, %v, want a count from now for the laptop only", keys, err)
	}
}

// A run without a cause reads the same before and after the upgrade.
func TestMigrateCauses(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	publish(t, s, publishRequest("events", ""))
	applyUpdate(t, s, store.AutomationUpdate{Ref: named("events"), Rule: &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")}})
	want := applyUpdate(t, s, store.AutomationUpdate{Ref: named("events"), NewRuns: []store.RuleRun{newRun("old", true)}}).Runs[0]
	want.Active = nil
	want.CausedAt = time.Time{}
	closeStore(t, s)

	execSQL(t, path, "DROP TRIGGER firing_keeps_its_cause")
	for _, column := range []string{"requeued", "caused_at", "active"} {
		execSQL(t, path, "ALTER TABLE firing DROP "+column)
	}
	execSQL(t, path, "PRAGMA user_version = 10")

	at := want.CreatedAt
	check := func(r *sqlite.Reader) {
		t.Helper()
		run, runErr := r.RuleRun(t.Context(), want.Ref, want.ID)
		listed, listErr := r.RuleRuns(t.Context(), want.Ref, store.RunFilter{}, 9)
		due, _, dueErr := r.DueRuns(t.Context(), store.Due{At: at, Each: 9})
		_, leaseErr := r.Leases(t.Context(), at, 9)
		_, records, backupErr := r.AutomationRecords(t.Context(), want.Ref)
		if err := errors.Join(runErr, listErr, dueErr, leaseErr, backupErr); err != nil {
			t.Fatal(err)
		}

		got := slices.Concat(listed, due, []store.RuleRun{run, *records[0].Run})
		if diff := cmp.Diff([]store.RuleRun{want, want, want, want}, got); diff != "" {
			t.Errorf("runs (-want +got):\n%s", diff)
		}
	}

	r, err := sqlite.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	check(r)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	check(open(t, path, sqlite.Options{}).Reader)
}

// A key from before the administrator keys migrates unchanged.
func TestMigrateKeys(t *testing.T) {
	t.Parallel()
	path := createVersion(t, 6, "INSERT INTO access_key VALUES (zeroblob(32), 'phone', 'home', 1, 7, 0, 0, 0, 0, 5);")
	got, err := open(t, path, sqlite.Options{}).AccessKeys(t.Context())
	want := []store.AccessKey{{Digest: make([]byte, 32), Name: "phone", Space: "home", Write: true, Rate: 7, Traffic: 5}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("keys (-want +got): %v\n%s", err, diff)
	}
}

// Migrations are numbered consecutively from 1.
func TestMigrationNames(t *testing.T) {
	files, err := os.ReadDir("migrations")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for i, f := range files {
		names = append(names, f.Name())
		number, what, ok := strings.Cut(f.Name(), "_")
		if !ok || len(number) != 4 || strings.TrimLeft(number, "0") != strings.TrimLeft(string([]byte{'0' + byte((i+1)/10), '0' + byte((i+1)%10)}), "0") ||
			!strings.HasSuffix(what, ".sql") {
			t.Errorf("migration %d has the invalid name %s", i+1, f.Name())
		}
	}
	if len(names) == 0 || !slices.IsSorted(names) {
		t.Errorf("got migrations %v, want a sorted, nonempty list", names)
	}
	path := tempPath(t)
	open(t, path, sqlite.Options{})
	if n := selectInt(t, path, "PRAGMA user_version"); n != int64(len(names)) {
		t.Errorf("got schema version %d, want %d", n, len(names))
	}
}
