package sqlite_test

import (
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// publishRange publishes the IDs in [from, to] in one request and returns the number of
// duplicates.
func publishRange(t testing.TB, s *sqlite.Store, name string, from, to int) (duplicates int, err error) {
	t.Helper()
	p := store.Publish{
		Ref:    named(name),
		Origin: fmt.Appendf(nil, `"stream_id":%q,"actor":{"kind":"user","id":"local"},"causation":null`, name),
	}
	for i := from; i <= to; i++ {
		p.Events = append(p.Events, store.Event{ID: fmt.Sprint("id-", i), JSON: []byte(`{"type":"said"}`)})
	}
	done, err := s.Publish(t.Context(), p)
	for _, e := range done.Events {
		if e.Duplicate {
			duplicates++
		}
	}
	return duplicates, err
}

// wantPublished calls publishRange and checks the number of duplicates.
func wantPublished(t testing.TB, s *sqlite.Store, name string, from, to, duplicates int) {
	t.Helper()
	if n, err := publishRange(t, s, name, from, to); err != nil || n != duplicates {
		t.Errorf("events %d to %d of %s: got %d duplicates, want %d: %v", from, to, name, n, duplicates, err)
	}
}

// Find, duplicate detection and Verify see buffered entries, also after a restart.
func TestDedupBuffer(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	wantPublished(t, s, "events", 1, 3, 0)
	wantPublished(t, s, "others", 2, 4, 0)
	for range 2 {
		if n := selectInt(t, path, "SELECT count(*) FROM batch"); n != 0 {
			t.Fatalf("got %d index rows, want 0", n)
		}
		wantPublished(t, s, "events", 1, 3, 3)
		for id, seq := range map[string]uint64{"id-1": 1, "id-3": 3, "id-4": 0} {
			r, err := s.Find(t.Context(), named("events"), id)
			if seq == 0 {
				wantError[*store.NotFoundError](t, err)
			} else if err != nil || r.Seq != seq {
				t.Errorf("Find(%s): unexpected position %d, %v", id, r.Seq, err)
			}
		}
		for _, v := range []store.Verify{{}, {Workers: 3}, {Only: named("events")}, {Only: named("others")}} {
			wantFindings(t, findings{}, mustVerify(t, s, v))
		}
		closeStore(t, s)
		s = open(t, path, sqlite.Options{})
	}
	wantPublished(t, s, "events", 3, 5, 1)
	wantPublished(t, s, "others", 1, 4, 3)
	wantFindings(t, findings{}, mustVerify(t, s, store.Verify{}))
}

// The buffer is flushed incrementally between writes. Entries stay visible throughout,
// also after a kill.
func TestDedupFlush(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	// Only the last request crosses the threshold. Small segments keep ID lookups fast.
	const total, each, threshold = 8_250, 165, 8_192 // enough for several flush steps
	path := tempPath(t)
	var killed string // snapshot taken during the flush
	s := open(t, path, sqlite.Options{Publish: func(moved []store.Moved) {
		// The callback blocks the writer, so the files do not change.
		if moved[0].Name == "few" && killed == "" && selectInt(t, path, "SELECT count(*) FROM batch") > 0 {
			killed = snapshot(t, path)
		}
	}}.WithFlushThreshold(threshold))
	for from := 1; from <= total; from += each {
		wantPublished(t, s, "events", from, from+each-1, 0)
		wantPublished(t, s, "few", -from, 1-from, 0)
	}
	few := 0
	flush := func(s *sqlite.Store, path string) {
		t.Helper()
		for ; selectInt(t, path, "SELECT count(*) FROM recent WHERE stream = 1") > 0; few += 2 {
			wantPublished(t, s, "few", few+1, few+2, 0)
			if few%10 == 0 {
				wantPublished(t, s, "events", few+1, few+10, 10)
			}
		}
	}
	flush(s, path)
	wantFindings(t, findings{}, mustVerify(t, s, store.Verify{}))
	wantPublished(t, s, "events", 1, each, each)
	closeStore(t, s)

	// Simulate a kill after all inserts, but before the buffer rows are deleted.
	added := snapshot(t, path)
	execSQL(t, added, "INSERT INTO recent SELECT NULL, stream, key, first, x'' FROM batch")
	for state, path := range map[string]string{"adding": killed, "deleting": added, "over": path} {
		if path == "" {
			t.Fatalf("no snapshot for the phase %s", state)
		}
		s := open(t, path, sqlite.Options{}.WithFlushThreshold(threshold))
		wantFindings(t, findings{}, mustVerify(t, s, store.Verify{}))
		wantPublished(t, s, "events", 1, total+1, total)
		few = 1_000
		flush(s, path) // the flush restarts
		wantFindings(t, findings{}, mustVerify(t, s, store.Verify{}))
		wantPublished(t, s, "events", 1, total+1, total+1)
	}
}

// A failed transaction leaves no entries in the buffer.
func TestDedupBufferRollback(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	wantPublished(t, s, "events", 1, 2, 0)
	for _, table := range []string{"stream", "recent", "batch"} {
		event := "INSERT ON " + table
		if table == "stream" {
			event = "UPDATE OF head ON stream"
		}
		execSQL(t, path, "CREATE TRIGGER broken BEFORE "+event+" BEGIN SELECT RAISE(ABORT, 'broken'); END")
		last := 4
		if table == "batch" {
			last = 3 // a single entry goes directly to the index
		}
		if n, err := publishRange(t, s, "events", 3, last); err == nil {
			t.Errorf("%s: Publish succeeded with %d duplicates, want an error", table, n)
		}
		execSQL(t, path, "DROP TRIGGER broken")
	}
	wantPublished(t, s, "events", 1, 4, 2)
	wantFindings(t, findings{}, mustVerify(t, s, store.Verify{}))
}

// Verify checks the dedup buffer like the index.
func TestVerifyDedupBuffer(t *testing.T) {
	t.Parallel()
	intact := tempPath(t)
	s := open(t, intact, sqlite.Options{})
	wantPublished(t, s, "events", 1, 3, 0)
	write(t, s, "good", "S\x01a")
	closeStore(t, s)
	const index = "events 1: dedup index does not match the entries up to position 3"
	for _, c := range []struct {
		name, trigger, statement string
		want                     findings
	}{
		{"in buffer and index", "recent_batches_come_once", "INSERT INTO batch SELECT stream, key, first FROM recent", findings{}},
		{"wrong key", "recent_batches_never_change", "UPDATE recent SET key = key + 1", findings{Damaged: []string{index}}},
		{"fewer", "recent_batches_never_change", "UPDATE recent SET others = substr(others, 25)", findings{Damaged: []string{index}}},
		{"twice", "recent_batches_never_change", "UPDATE recent SET others = CAST(others || others AS BLOB)", findings{}},
		{"none", "recent_batches_go_into_the_index", "DELETE FROM recent", findings{Damaged: []string{index}}},
		{"past the head", "recent_batches_come_once", "INSERT INTO recent VALUES (NULL, 1, 7, 4, x'')", findings{Damaged: []string{index}}},
		{
			"missing stream", "recent_batches_come_once", "INSERT INTO recent VALUES (NULL, 9, 7, 4, x'')",
			findings{Faults: []string{"The dedup index refers to a missing stream with key 9."}},
		},
		{
			"negative stream key", "recent_batches_come_once", "INSERT INTO recent VALUES (NULL, -9, 7, 4, x'')",
			findings{Faults: []string{"The dedup index refers to a missing stream with key -9."}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			path := snapshot(t, intact)
			execWithoutTrigger(t, path, c.trigger, c.statement)
			reader, err := sqlite.OpenReader(path)
			if err != nil {
				t.Fatal(err)
			}
			defer reader.Close()
			for _, v := range []store.Verify{{}, {Workers: 3}} {
				wantFindings(t, c.want, mustVerify(t, reader, v))
			}
		})
	}
}

// A corrupt dedup buffer is a fault of the file. It fails only writes that need a
// duplicate check.
func TestCorruptDedupBuffer(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	wantPublished(t, s, "events", 1, 3, 0)
	write(t, s, "notes", "a")
	closeStore(t, s)
	leaf := pagesByKind(t, path)["recent, leaf"]
	if len(leaf) != 1 {
		t.Fatalf("got buffer pages %v, want 1", leaf)
	}
	data := readFile(t, path)
	data[leaf[0].from] = 0xff // page type
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	s = open(t, path, sqlite.Options{})
	write(t, s, "notes", "b")
	if _, err := publishRange(t, s, "events", 4, 5); err == nil {
		t.Error("Publish succeeded without a duplicate check")
	}
	if got := strings.Join(read(t, s, "notes"), ""); got != "ab" {
		t.Errorf("got %q, want ab", got)
	}
	v := mustVerify(t, s, store.Verify{})
	if len(v.Damaged) > 0 || !strings.Contains(strings.Join(v.Faults, "\n"), "The dedup buffer is unreadable") {
		t.Errorf("got corrupt streams %+v and faults %q, want only a buffer fault", v.Damaged, v.Faults)
	}
}

// Batches whose 64-bit dedup keys collide are distinguished by their entries.
func TestRepeatKeysCollide(t *testing.T) {
	key := func(entry string) int64 {
		k := singleEntry(entry).Key()
		return int64(binary.BigEndian.Uint64(k[:8]))
	}
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "S\x01first")
	write(t, s, "notes", "S\x01second")
	closeStore(t, s)
	for _, entry := range []string{"S\x01second", "S\x01third"} {
		execSQL(t, path, fmt.Sprintf("INSERT INTO batch SELECT key, %d, 1 FROM stream", key(entry)))
	}
	// An index row that points past the head.
	execSQL(t, path, fmt.Sprintf("INSERT INTO batch SELECT key, %d, 99 FROM stream", key("S\x01fourth")))
	s = open(t, path, sqlite.Options{})
	for i, c := range []struct {
		entry string
		at    uint64
		again bool
	}{
		{"S\x01first", 1, true},
		{"S\x01second", 2, true},
		{"S\x01third", 3, false},
		{"S\x01fourth", 4, false},
		{"S\x01third", 3, true},
		{"S\x01fourth", 4, true},
	} {
		if w := write(t, s, "notes", c.entry); w.First != c.at || w.Repeated != c.again {
			t.Errorf("case %d, %q: unexpected result %+v", i, c.entry, w)
		}
	}
}
