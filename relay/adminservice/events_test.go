package adminservice_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// rawEvent is an event written directly to the store.
type rawEvent struct {
	actor     string // a JSON object; defaults to a source
	causation string // a JSON object; defaults to null
	chain     string
	id        string
	event     string // a JSON object whose first member is the type
}

var houseStream = admin.StreamRef{Space: "default", Name: "house"}

// storeEvents appends events to houseStream in the database of a stopped relay.
func storeEvents(t *testing.T, dir string, events ...rawEvent) {
	t.Helper()
	s, err := sqlite.Open(t.Context(), filepath.Join(dir, "hearth.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range events {
		origin := fmt.Sprintf(`"stream_id":%q,"actor":%s,"causation":%s`, houseStream.Name, or(e.actor, `{"kind":"source","name":"hall"}`), or(e.causation, "null"))
		_, err := s.Publish(t.Context(), store.Publish{
			Ref: store.Ref(houseStream), Origin: []byte(origin), Chain: e.chain, Events: []store.Event{{ID: e.id, JSON: []byte(e.event)}},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

func or(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}

// openReadOnly opens dir for the duration of the test.
func openReadOnly(t *testing.T, dir string) *relay.ReadOnlyRelay {
	t.Helper()
	s, err := relay.OpenReadOnly(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func positions(events []admin.Event) []uint64 {
	list := []uint64{}
	for _, e := range events {
		list = append(list, e.Position)
	}
	return list
}

// Events lists newest first, filters by type, actor and text, and reports how far it
// scanned.
func TestConsoleListsEvents(t *testing.T) {
	dir := t.TempDir()
	storeEvents(t, dir,
		rawEvent{event: `{"type":"service.error","message":"token check failed","severity":8}`, id: "first"},
		rawEvent{event: `{"type":"door.opened","door":"K\u00fcche"}`, actor: `{"kind":"user","id":"u1","name":"Ada"}`},
		rawEvent{event: `{"type":"service.ok","note":"Gr\u00fc\u00dfe, \"Ada\""}`},
		rawEvent{event: `{"type":"door.closed","door":"Küche"}`, actor: `{"kind":"external_agent","client_id":"c9"}`},
	)
	c := openReadOnly(t, dir)
	for _, test := range []struct {
		name  string
		query admin.EventQuery
		want  []uint64
		down  uint64
	}{
		{"all", admin.EventQuery{Limit: 10}, []uint64{4, 3, 2, 1}, 1},
		{"newest", admin.EventQuery{Limit: 2}, []uint64{4, 3}, 3},
		{"older", admin.EventQuery{Limit: 2, Before: 3}, []uint64{2, 1}, 1},
		{"before the first", admin.EventQuery{Limit: 2, Before: 1}, []uint64{}, 1},
		{"from past the head", admin.EventQuery{Limit: 1, Before: 1 << 60}, []uint64{4}, 4},
		{"two types", admin.EventQuery{Limit: 10, Types: []string{"service.error", "door.closed"}}, []uint64{4, 1}, 1},
		{"scan limit", admin.EventQuery{Limit: 10, Scan: 3, Types: []string{"service.error"}}, []uint64{}, 2},
		{"result limit", admin.EventQuery{Limit: 1, Types: []string{"service.ok"}}, []uint64{3}, 3},
		{"user", admin.EventQuery{Limit: 10, Actor: "user:u1"}, []uint64{2}, 1},
		{"agent", admin.EventQuery{Limit: 10, Actor: "external_agent:c9"}, []uint64{4}, 1},
		{"case-insensitive text", admin.EventQuery{Limit: 10, Text: "TOKEN Check"}, []uint64{1}, 1},
		{"escaped text", admin.EventQuery{Limit: 10, Text: "küche"}, []uint64{4, 2}, 1},
		{"quoted text", admin.EventQuery{Limit: 10, Text: `GRÜßE, "Ada"`}, []uint64{3}, 1},
		{"ID", admin.EventQuery{Limit: 10, Text: "FIRST"}, []uint64{1}, 1},
		{"combined filters", admin.EventQuery{Limit: 10, Text: "küche", Types: []string{"door.opened"}, Actor: "user:u1"}, []uint64{2}, 1},
		{"facets only", admin.EventQuery{}, []uint64{}, 1},
	} {
		list, err := c.Events(t.Context(), houseStream, test.query)
		if err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
		if diff := cmp.Diff(test.want, positions(list.Events)); diff != "" || list.Down != test.down {
			t.Errorf("%s: Down = %d, want %d; positions (-want +got):\n%s", test.name, list.Down, test.down, diff)
		}
	}
	list, err := c.Events(t.Context(), houseStream, admin.EventQuery{Before: 3, Limit: 2})
	if err != nil {
		t.Fatal(err)
	}
	want := []admin.Event{
		{Type: "door.opened", Actor: admin.Actor{Kind: "user", ID: "u1", Name: "Ada"}, Summary: "door Küche"},
		{Type: "service.error", Actor: admin.Actor{Kind: "source", ID: "hall", Name: "hall"}, ID: "first", Summary: "token check failed · severity 8"},
	}
	for i, got := range list.Events {
		want[i].Position, want[i].At, want[i].Size = uint64(2-i), got.At, got.Size
		if want[i].ID == "" {
			want[i].ID = got.ID
		}
		if got.At.IsZero() || got.Size == 0 || got.ID == "" {
			t.Errorf("event %d: %+v", got.Position, got)
		}
	}
	if diff := cmp.Diff(want, list.Events); diff != "" {
		t.Error(diff)
	}
	seen, err := c.Events(t.Context(), houseStream, admin.EventQuery{Scan: 3})
	slices.Sort(seen.Types)
	if diff := cmp.Diff([]string{"door.closed", "door.opened", "service.ok"}, seen.Types); diff != "" || len(seen.Actors) != 3 || err != nil {
		t.Errorf("actors = %v, %v; want 3; types (-want +got):\n%s", seen.Actors, err, diff)
	}
}

// Event queries fail on entry streams and missing streams.
func TestEventsRequireEventStream(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte("x"))
	for name, want := range map[string]error{"notes": admin.ErrNoEvents, "none": admin.ErrNotFound} {
		ref := admin.StreamRef{Space: "default", Name: name}
		if _, err := srv.Owner().Events(t.Context(), ref, admin.EventQuery{Limit: 1}); !errors.Is(err, want) {
			t.Errorf("Events(%s): unexpected error %v", name, err)
		}
		if _, err := srv.Owner().Chain(t.Context(), ref, 1, 1); !errors.Is(err, want) {
			t.Errorf("Chain(%s): unexpected error %v", name, err)
		}
	}
	if admin.RelayStream != automation.RelayStream {
		t.Errorf("automation.RelayStream = %q, but admin.RelayStream = %q", automation.RelayStream, admin.RelayStream)
	}
}

func TestFacetsAreBounded(t *testing.T) {
	dir := t.TempDir()
	var events []rawEvent
	for i := range 300 {
		events = append(events, rawEvent{event: fmt.Sprintf(`{"type":"t%d"}`, i), actor: fmt.Sprintf(`{"kind":"source","name":"s%d"}`, i)})
	}
	storeEvents(t, dir, events...)
	list, err := openReadOnly(t, dir).Events(t.Context(), houseStream, admin.EventQuery{Limit: 500, Text: strings.Repeat("x", 10)})
	if err != nil || len(list.Types) != 256 || len(list.Actors) != 256 || len(list.Events) != 0 || list.Down != 1 {
		t.Errorf("%d types, %d actors, %d events down to %d, %v", len(list.Types), len(list.Actors), len(list.Events), list.Down, err)
	}
}

// An event that has changed on the disk is not listed.
func TestCorruptEvent(t *testing.T) {
	dir := t.TempDir()
	storeEvents(t, dir, rawEvent{event: `{"type":"a"}`}, rawEvent{event: `{"type":"pay_100"}`}, rawEvent{event: `{"type":"b"}`})
	file := filepath.Join(dir, "hearth.db")
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, bytes.Replace(data, []byte("pay_100"), []byte("pay_900"), 1), 0o600); err != nil {
		t.Fatal(err)
	}

	_, err = openReadOnly(t, dir).Events(t.Context(), houseStream, admin.EventQuery{Limit: 10})
	if err == nil || !strings.Contains(err.Error(), "corrupt at position 2") {
		t.Errorf("got %v, want a corrupt stream", err)
	}
}

// An entry with a valid link but no valid envelope is listed as broken and does not hide its
// neighbours.
func TestBrokenEvent(t *testing.T) {
	dir := t.TempDir()
	storeEvents(t, dir, rawEvent{event: `{"type":"a"}`}, rawEvent{event: `{"type":"a}`}, rawEvent{event: `{"type":"b"}`})
	c := openReadOnly(t, dir)
	list, err := c.Events(t.Context(), houseStream, admin.EventQuery{Limit: 10})
	if diff := cmp.Diff([]uint64{3, 2, 1}, positions(list.Events)); diff != "" || err != nil {
		t.Fatal(diff, err)
	}
	if broken := list.Events[1]; broken.Broken == "" || broken.Size == 0 || broken.Type != "" {
		t.Errorf("corrupt event = %+v, want it marked broken", broken)
	}
	if list, err := c.Events(t.Context(), houseStream, admin.EventQuery{Limit: 10, Types: []string{"a", "b"}}); err != nil || len(list.Events) != 2 {
		t.Errorf("filtered events = %v, %v; want 2", positions(list.Events), err)
	}
	if _, err := c.Chain(t.Context(), houseStream, 2, 10); err == nil || errors.Is(err, admin.ErrNotFound) {
		t.Errorf("chain of the corrupt event: got %v, want a read error", err)
	}
	if chain, err := c.Chain(t.Context(), houseStream, 3, 10); err != nil || chain.From != 1 {
		t.Errorf("chain of its neighbour = %+v, %v", chain, err)
	}
}
