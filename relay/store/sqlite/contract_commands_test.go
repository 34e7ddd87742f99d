package sqlite_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"hearth/relay/store"
)

// A command runs once. Later copies get the saved result, regardless of their content.
func testCommands(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	request := func(c store.Command, e store.Event) store.Publish {
		p := publishTo(store.Ref{Space: c.Space, Name: c.Stream}, e)
		p.Command = &c
		return p
	}
	c := store.Command{Space: "default", Actor: "user:local", Stream: "orders", ID: "cmd_7"}
	done := publish(t, s, request(c, newEvent("a", "1")))
	equal(t, "first result", []store.Published{{Seq: 1, ID: "1"}}, done.Events)
	want := `{"outcome":{"type":"published","seq":1,"id":"1","duplicate":false}}`
	wantSaved := func(c store.Command, want string) {
		t.Helper()
		done := publish(t, s, request(c, newEvent("b")))
		equal(t, "repeated Publish", store.Publication{Earlier: []byte(want)}, done)
		first, err := s.SaveResult(t.Context(), c, []byte(`{"rejection":{}}`))
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "Settle", want, string(first))
		result, found, err := s.SavedResult(t.Context(), c)
		if err != nil || !found {
			t.Fatalf("Recall: got %v, %v, want a result", found, err)
		}
		equal(t, "Recall", want, string(result))
	}
	wantSaved(c, want)
	s.reopen(t)
	wantSaved(c, want)

	for _, other := range []store.Command{
		{Space: "other", Actor: c.Actor, Stream: c.Stream, ID: c.ID},
		{Space: c.Space, Actor: "user:owner", Stream: c.Stream, ID: c.ID},
		{Space: c.Space, Actor: c.Actor, Stream: "order", ID: "s" + c.ID},
		{Space: c.Space, Actor: c.Actor, Stream: c.Stream, ID: "cmd_8"},
	} {
		if _, found, err := s.SavedResult(t.Context(), other); found || err != nil {
			t.Errorf("Recall(%+v) found a result or failed: %v", other, err)
		}
		if done := publish(t, s, request(other, newEvent("c"))); done.First == 0 {
			t.Errorf("%+v: got %+v, want a new event", other, done)
		}
	}

	rejected := store.Command{Space: "default", Actor: "user:local", Stream: "nowhere", ID: "cmd_7"}
	rejection := `{"rejection":{"type":"forbidden"}}`
	first, err := s.SaveResult(t.Context(), rejected, []byte(rejection))
	if err != nil || string(first) != rejection {
		t.Fatalf("Settle = %s, %v, want the rejection", first, err)
	}
	s.wantNoStream(t, named("nowhere"))
	wantSaved(rejected, rejection)
	for _, result := range []string{"", strings.Repeat("x", store.MaxResult+1)} {
		if _, err := s.SaveResult(t.Context(), store.Command{ID: "long"}, []byte(result)); err == nil {
			t.Errorf("a result of %d bytes was accepted", len(result))
		}
	}

	// The store does not save refusals; the caller decides whether to save them.
	later := c
	later.ID = "later"
	p := request(later, newEvent("d", "first"))
	p.Chain = "first"
	_, err = s.Publish(t.Context(), p)
	wantEqualError(t, err, &store.UnknownChainError{Ref: ref, ID: "first"})
	p.Chain = ""
	if done := publish(t, s, p); done.Earlier != nil || done.First != 4 {
		t.Errorf("retry after a refusal: got %+v, want position 4", done)
	}
	p.Events = append(p.Events, newEvent("e"))
	if _, err := s.Publish(t.Context(), p); err == nil {
		t.Error("a command with two events was accepted")
	}
	p.Events, p.Name = p.Events[:1], "elsewhere"
	if _, err := s.Publish(t.Context(), p); err == nil {
		t.Error("a command for another stream was accepted")
	}
}

// Concurrent copies of a command run at most once and get the same result, even if some
// save a rejection.
func testRacingCommands(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("orders")
	for round := range 10 {
		c := store.Command{Space: "default", Actor: "user:local", Stream: "orders", ID: fmt.Sprint(round)}
		var mu sync.Mutex
		ran := 0
		results := make(map[string]bool)
		concurrently(func(worker int) {
			p := publishTo(ref, newEvent(fmt.Sprint(worker)))
			p.Command = &c
			var result []byte
			if worker%4 == 3 {
				first, err := s.SaveResult(t.Context(), c, []byte(`{"rejection":{}}`))
				if err != nil {
					t.Error(err)
					return
				}
				result = first
			} else {
				done, err := s.Publish(t.Context(), p)
				if err != nil {
					t.Error(err)
					return
				}
				if result = done.Earlier; result == nil {
					result = done.Events[0].Result()
					mu.Lock()
					ran++
					mu.Unlock()
				}
			}
			mu.Lock()
			results[string(result)] = true
			mu.Unlock()
		})
		if ran > 1 || len(results) != 1 || (ran == 1) == results[`{"rejection":{}}`] {
			t.Fatalf("ran %d times with results %v, want one consistent result", ran, results)
		}
	}
}

// Types are per space, durable, replaceable, deletable and limited in number.
func testTypes(t *testing.T, open opener) {
	s := start(t, open)
	names := func(space string) (all []string) {
		t.Helper()
		list, err := s.Types(t.Context(), space)
		if err != nil {
			t.Fatal(err)
		}
		for _, typ := range list {
			if typ.Space != space || typ.ChangedAt.IsZero() {
				t.Errorf("wrong space or missing time: %+v", typ)
			}
			all = append(all, typ.Name+string(typ.Schema))
		}
		return all
	}
	put := func(space, name, schema string) {
		t.Helper()
		if err := s.PutType(t.Context(), store.Type{Space: space, Name: name, Schema: []byte(schema)}); err != nil {
			t.Fatal(err)
		}
	}
	equal(t, "types of a missing space", nil, names("default"))
	put("default", "b", "{}")
	put("default", "a", "true")
	put("default", "b", "false")
	put("other", "a", `{"type":"object"}`)
	err := s.DropType(t.Context(), "default", "c")
	wantEqualError(t, err, &store.UnknownTypeError{Name: "c"})
	err = s.DropType(t.Context(), "none", "a")
	wantEqualError(t, err, &store.UnknownTypeError{Name: "a"})
	for range 2 {
		equal(t, "types", []string{"atrue", "bfalse"}, names("default"))
		equal(t, "types of another space", []string{`a{"type":"object"}`}, names("other"))
		s.reopen(t)
	}
	if err := s.DropType(t.Context(), "default", "b"); err != nil {
		t.Fatal(err)
	}
	equal(t, "types after DropType", []string{"atrue"}, names("default"))

	var wg sync.WaitGroup
	for i := range store.MaxTypes - 1 {
		wg.Go(func() { put("default", fmt.Sprint(i), "true") })
	}
	wg.Wait()
	err = s.PutType(t.Context(), store.Type{Space: "default", Name: "one more", Schema: []byte("true")})
	wantEqualError(t, err, &store.TooManyTypesError{})
	put("default", "a", "false")
	put("third", "a", "true")
	equal(t, "types at the limit", store.MaxTypes, len(names("default")))
}
