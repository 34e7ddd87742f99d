package sqlite_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// newEvent returns an event with an optional ID.
func newEvent(text string, id ...string) store.Event {
	return store.Event{ID: strings.Join(id, ""), JSON: fmt.Appendf(nil, `{"type":"said","text":%q}`, text)}
}

// publishTo returns a request that publishes events to a stream.
func publishTo(ref store.Ref, events ...store.Event) store.Publish {
	return store.Publish{
		Ref: ref, Events: events, Writer: "phone",
		Origin: fmt.Appendf(nil, `"stream_id":%q,"actor":{"kind":"user","id":"local"},"causation":null`, ref.Name),
	}
}

// envelopes reads a whole event stream and checks its invariants.
func (s *testStore) envelopes(t testing.TB, ref store.Ref) []store.Envelope {
	t.Helper()
	var list []store.Envelope
	ids := make(map[string]bool)
	for _, entry := range s.readAll(t, ref, protocol.MaxPageEntries) {
		e, err := store.ReadEnvelope(entry.Data)
		if err != nil {
			t.Fatal(err)
		}
		if e.Seq != entry.Seq || entry.Epoch != 0 || !json.Valid(entry.Data) || ids[e.ID] {
			t.Fatalf("invalid or duplicate envelope at position %d: %s", entry.Seq, entry.Data)
		}
		if n := len(list); n > 0 && e.TS.Before(list[n-1].TS) {
			t.Errorf("timestamp decreases to %v from %v", e.TS, list[n-1].TS)
		}
		ids[e.ID] = true
		list = append(list, e)
	}
	return list
}

// eventTexts returns the text field of each event.
func eventTexts(t testing.TB, list []store.Envelope) (all []string) {
	t.Helper()
	for _, e := range list {
		var event struct{ Text string }
		if err := json.Unmarshal(e.Event, &event); err != nil {
			t.Fatal(err)
		}
		all = append(all, event.Text)
	}
	return all
}

// Events are written in order as one batch, keep their origin, and can be found by ID.
func testEvents(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	one := publish(t, s, publishTo(ref, newEvent("a")))
	three := publish(t, s, publishTo(ref, newEvent("b"), newEvent("c", "order-7"), newEvent("d")))
	check := func() {
		t.Helper()
		list := s.envelopes(t, ref)
		equal(t, "events", []string{"a", "b", "c", "d"}, eventTexts(t, list))
		for i, p := range append(one.Events[:1:1], three.Events...) {
			e := list[i]
			want := store.Published{Seq: e.Seq, ID: e.ID}
			equal(t, "result", want, p)
			equal(t, "correlation ID", string(store.AppendID(nil, e.ID)), string(e.CorrelationID))
			equal(t, "actor", `{"kind":"user","id":"local"}`, string(e.Actor))
			equal(t, "stream ID", `"orders"`, string(e.StreamID))
			found, err := s.Find(t.Context(), ref, p.ID)
			if err != nil || found.Seq != p.Seq || found.Writer != "phone" {
				t.Errorf("Find(%q): unexpected record %+v, %v", p.ID, found, err)
			}
		}
		_, err := s.Find(t.Context(), ref, "none")
		wantEqualError(t, err, &store.NotFoundError{Ref: ref, ID: "none"})
	}
	check()
	equal(t, "client ID", "order-7", three.Events[1].ID)
	equal(t, "positions", []uint64{1, 1, 2, 4}, []uint64{one.First, one.Last, three.First, three.Last})
	var ends []uint64
	for _, e := range s.readAll(t, ref, noLimit) {
		if e.EndsBatch {
			ends = append(ends, e.Seq)
		}
	}
	equal(t, "batch ends", []uint64{1, 4}, ends)
	stream := s.stream(t, ref)
	equal(t, "kind", store.Events, stream.Kind)
	equal(t, "published heads", []store.Moved{
		{Ref: ref, Stream: stream.Identity, Head: 1, Kind: store.Events},
		{Ref: ref, Stream: stream.Identity, Head: 4, Kind: store.Events, Before: 1},
	}, s.publishedHeads())
	s.reopen(t)
	check()
	if again := publish(t, s, publishTo(ref, newEvent("e"))); again.First != 5 || again.Events[0].ID == one.Events[0].ID {
		t.Errorf("got %+v, want a new ID at position 5", again)
	}
	s.envelopes(t, ref)
}

// The first event with an ID wins: within a request, across requests and after a restart.
// The other events of a request are still written.
func testEventIDs(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	long := strings.Repeat("\x01", store.MaxID)
	first := publish(t, s, publishTo(ref,
		newEvent("a", "1"), newEvent("b", "2"), newEvent("c", "1"), newEvent("d"), newEvent("e", long), newEvent("f", "2")))
	equal(t, "result", []store.Published{
		{Seq: 1, ID: "1"},
		{Seq: 2, ID: "2"},
		{Seq: 1, ID: "1", Duplicate: true},
		{Seq: 3, ID: first.Events[3].ID},
		{Seq: 4, ID: long},
		{Seq: 2, ID: "2", Duplicate: true},
	}, first.Events)
	generated := first.Events[3].ID
	for range 2 {
		again := publish(t, s, publishTo(ref, newEvent("x", generated), newEvent("y", "2"), newEvent("z", long)))
		equal(t, "only duplicates", store.Publication{Stream: first.Stream, Events: []store.Published{
			{Seq: 3, ID: generated, Duplicate: true}, {Seq: 2, ID: "2", Duplicate: true}, {Seq: 4, ID: long, Duplicate: true},
		}}, again)
		s.reopen(t)
	}
	mixed := publish(t, s, publishTo(ref, newEvent("x", "1"), newEvent("g", "3"), newEvent("y", "3"), newEvent("z", "2")))
	equal(t, "some duplicates", store.Publication{Stream: first.Stream, First: 5, Last: 5, Events: []store.Published{
		{Seq: 1, ID: "1", Duplicate: true}, {Seq: 5, ID: "3"}, {Seq: 5, ID: "3", Duplicate: true}, {Seq: 2, ID: "2", Duplicate: true},
	}}, mixed)
	equal(t, "events", []string{"a", "b", "d", "e", "g"}, eventTexts(t, s.envelopes(t, ref)))
	entries := s.readAll(t, ref, noLimit)
	if last := entries[len(entries)-1]; !last.EndsBatch {
		t.Error("a batch with trailing duplicates has no end marker")
	}
	other := publish(t, s, publishTo(named("other"), newEvent("a", "1")))
	equal(t, "in another stream", []store.Published{{Seq: 1, ID: "1"}}, other.Events)
}

// Client IDs in the generated format work at any position and never collide with
// generated IDs.
func testGeneratedIDFormat(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	generated := publish(t, s, publishTo(ref, newEvent("a"))).Events[0].ID
	ahead := func(n int) string { return strings.TrimSuffix(generated, "1") + fmt.Sprint(n) }
	// The IDs encode a later position, their own position and an earlier position.
	publish(t, s, publishTo(ref, newEvent("b", ahead(5)), newEvent("c", ahead(3)), newEvent("d", ahead(2))))
	publish(t, s, publishTo(ref, newEvent("e"), newEvent("f"), newEvent("g")))
	for round := range 2 {
		for seq, id := range map[uint64]string{1: generated, 2: ahead(5), 3: ahead(3), 4: ahead(2)} {
			again := publish(t, s, publishTo(ref, newEvent("x", id)))
			equal(t, "result", []store.Published{{Seq: seq, ID: id, Duplicate: true}}, again.Events)
			found, err := s.Find(t.Context(), ref, id)
			if err != nil || found.Seq != seq {
				t.Errorf("Find(%q): unexpected position %d, %v", id, found.Seq, err)
			}
		}
		equal(t, "events", 7, len(s.envelopes(t, ref)))
		if round == 0 {
			s.reopen(t)
		}
	}
	_, err := s.Find(t.Context(), ref, ahead(6))
	wantEqualError(t, err, &store.NotFoundError{Ref: ref, ID: ahead(6)})
}

// Concurrent requests with the same IDs write each ID once.
func testRacingEvents(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	for round := range 10 {
		a, b := fmt.Sprint("a", round), fmt.Sprint("b", round)
		var mu sync.Mutex
		fresh := make(map[string]int)
		positions := make(map[store.Published]bool)
		concurrently(func(worker int) {
			events := []store.Event{newEvent(a, a), newEvent(b, b)}
			if worker%2 == 1 {
				events[0], events[1] = events[1], events[0]
			}
			done, err := s.Publish(t.Context(), publishTo(ref, events...))
			if err != nil {
				t.Error(err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for _, e := range done.Events {
				if !e.Duplicate {
					fresh[e.ID]++
				}
				positions[store.Published{Seq: e.Seq, ID: e.ID}] = true
			}
		})
		equal(t, "writes per ID", map[string]int{a: 1, b: 1}, fresh)
		equal(t, "distinct positions", 2, len(positions))
	}
	equal(t, "events", 20, len(s.envelopes(t, ref)))
}

// A chain is identified by its first event.
func testCorrelationChains(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	in := func(chain string, events ...store.Event) store.Publish {
		p := publishTo(ref, events...)
		p.Chain = chain
		return p
	}
	_, err := s.Publish(t.Context(), in("a", newEvent("1", "a")))
	wantEqualError(t, err, &store.UnknownChainError{Ref: ref, ID: "a"})
	s.wantNoStream(t, ref)

	publish(t, s, publishTo(ref, newEvent("1", "a")))
	generated := publish(t, s, publishTo(ref, newEvent("2"))).Events[0].ID
	publish(t, s, in("a", newEvent("3", "b"), newEvent("4")))
	publish(t, s, in(generated, newEvent("5")))
	s.reopen(t)
	publish(t, s, in(generated, newEvent("6")))
	_, err = s.Publish(t.Context(), in("b", newEvent("7")))
	wantEqualError(t, err, &store.NotFirstError{Ref: ref, ID: "b", Chain: "a"})
	_, err = s.Publish(t.Context(), in("none", newEvent("7")))
	wantEqualError(t, err, &store.UnknownChainError{Ref: ref, ID: "none"})
	var chains []string
	for _, e := range s.envelopes(t, ref) {
		chain, err := store.Text(e.CorrelationID)
		if err != nil {
			t.Fatal(err)
		}
		chains = append(chains, chain)
	}
	equal(t, "correlation IDs", []string{"a", generated, "a", "a", generated, generated}, chains)
}

// The first write decides a stream's kind.
func testKind(t *testing.T, open opener) {
	s := start(t, open)
	notes, orders := named("notes"), named("orders")
	s.write(t, notes, batch(0, "a"))
	publish(t, s, publishTo(orders, newEvent("a")))
	for range 2 {
		_, err := s.tryWrite(t, orders, batch(0, "b"))
		wantEqualError(t, err, &store.WrongKindError{Ref: orders, Kind: store.Events})
		_, err = s.Publish(t.Context(), publishTo(notes, newEvent("b")))
		wantEqualError(t, err, &store.WrongKindError{Ref: notes, Kind: store.Entries})
		p := s.page(t, store.Read{Ref: orders, Entries: noLimit, Bytes: noLimit})
		equal(t, "kind", store.Events, p.Kind)
		equal(t, "entries", []string{"a"}, texts(s.readAll(t, notes, noLimit)))
		equal(t, "events", []string{"a"}, eventTexts(t, s.envelopes(t, orders)))
		s.reopen(t)
	}
	_, err := s.Find(t.Context(), notes, "a")
	wantEqualError(t, err, &store.NotFoundError{Ref: notes, ID: "a"})
	_, err = s.Find(t.Context(), named("none"), "a")
	wantEqualError(t, err, &store.NotFoundError{Ref: named("none")})
}

// A large request becomes visible atomically and is deduplicated like a small one.
func testLargePublication(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	ref := named("orders")
	publish(t, s, publishTo(ref, newEvent("before", "7"), newEvent("before", "9000")))
	events := make([]store.Event, 10_000)
	for i := range events {
		if events[i] = newEvent(strings.Repeat("x", 200), fmt.Sprint(i)); i%10 == 1 {
			events[i].ID = ""
		}
	}
	events[5000].ID = events[1000].ID
	events[9999].ID = events[1000].ID
	before := len(s.publishedHeads())
	done := publish(t, s, publishTo(ref, events...))
	equal(t, "positions", []uint64{3, 9_998}, []uint64{done.First, done.Last})
	equal(t, "duplicates of stored events", []store.Published{{Seq: 1, ID: "7", Duplicate: true}, {Seq: 2, ID: "9000", Duplicate: true}},
		[]store.Published{done.Events[7], done.Events[9000]})
	for _, i := range []int{5000, 9999} {
		equal(t, "duplicate within the request", store.Published{Seq: done.Events[1000].Seq, ID: "1000", Duplicate: true}, done.Events[i])
	}
	equal(t, "published heads", 1, len(s.publishedHeads())-before)
	for range 2 {
		again := publish(t, s, publishTo(ref, events...))
		for i, e := range again.Events {
			if was := done.Events[i]; events[i].ID != "" && (e.Seq != was.Seq || !e.Duplicate) {
				t.Fatalf("event %d: got %+v, want a duplicate of %+v", i, e, was)
			}
		}
		equal(t, "events without an ID", uint64(1_000), again.Last-again.First+1)
		s.reopen(t)
	}
	s.envelopes(t, ref)
}

// Requests that would produce unreadable envelopes are rejected.
func testMalformedEvents(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	for name, change := range map[string]func(p *store.Publish){
		"nothing":             func(p *store.Publish) { p.Events = nil },
		"no type":             func(p *store.Publish) { p.Events[1].JSON = []byte(`{"a":1}`) },
		"type not first":      func(p *store.Publish) { p.Events[1].JSON = []byte(`{"a":1,"type":"b"}`) },
		"unterminated":        func(p *store.Publish) { p.Events[1].JSON = []byte(`{"type":"b"`) },
		"not an object":       func(p *store.Publish) { p.Events[1].JSON = []byte(`"type"`) },
		"ID with NUL":         func(p *store.Publish) { p.Events[1].ID = "a\x00" },
		"ID not UTF-8":        func(p *store.Publish) { p.Events[1].ID = "a\xff" },
		"ID too long":         func(p *store.Publish) { p.Events[1].ID = strings.Repeat("a", store.MaxID+1) },
		"no origin":           func(p *store.Publish) { p.Origin = nil },
		"incomplete origin":   func(p *store.Publish) { p.Origin = []byte(`"stream_id":"orders","actor":{}`) },
		"extra origin member": func(p *store.Publish) { p.Origin = append(p.Origin, `,"more":1`...) },
		"another stream":      func(p *store.Publish) { p.Origin = publishTo(named("other")).Origin },
	} {
		p := publishTo(ref, newEvent("a"), newEvent("b", "b"))
		change(&p)
		if done, err := s.Publish(t.Context(), p); err == nil {
			t.Errorf("%s: got %+v, want an error", name, done)
		}
	}
	s.wantNoStream(t, ref)
}
