package sqlite_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
)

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
			result, _, err := s.Recall(t.Context(), c)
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
