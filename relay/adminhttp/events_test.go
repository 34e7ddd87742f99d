package adminhttp_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/protocol"
)

// publish publishes events over REST as one correlation chain.
func publish(t *testing.T, url, stream string, events ...string) {
	t.Helper()
	chain := ""
	for _, event := range events {
		body := fmt.Sprintf(`{"events":[{"event":%s}]%s}`, event, chain)
		response, err := http.Post(url+"/reflex/v1/streams/"+stream+"/events", "application/json", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		var published []struct{ ID string }
		err = errors.Join(json.NewDecoder(response.Body).Decode(&published), response.Body.Close())
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("publish: got %s, %v, want 200", response.Status, err)
		}
		if chain == "" {
			chain = fmt.Sprintf(`,"correlation_id":%q`, published[0].ID)
		}
	}
}

func TestEventsMatchLocal(t *testing.T) {
	r, url := start(t)
	write(t, url, "notes", "one")
	publish(t, url, "house",
		`{"type":"a","message":"<first> \u202e"}`, `{"type":"b & c","n":1.50}`, `{"type":"a","text":"third"}`, `{"type":"d"}`)
	local, remote, ctx := r.Owner(), client(t, r, url), t.Context()
	house := admin.StreamRef{Space: "default", Name: "house"}
	for _, name := range []string{"house", "notes", "none"} {
		ref := admin.StreamRef{Space: "default", Name: name}
		for i, q := range []admin.EventQuery{
			{Limit: 10},
			{Limit: 1, Before: 3},
			{Limit: 10, Scan: 2},
			{Limit: 10, Scan: 1 << 40},
			{Limit: 10, Types: []string{"b & c", "d"}},
			{Limit: 10, Text: "FIRST> "},
			{Limit: 10, Actor: "user:local"},
			{Limit: 10, Actor: "user:nobody"},
			{},
		} {
			checkSame(t, fmt.Sprint("Events ", name, i), func(c admin.Keeper) (any, error) {
				list, err := c.Events(ctx, ref, q)
				slices.Sort(list.Types)
				return list, sentinel(err)
			}, local, remote)
		}
		for position := range uint64(6) {
			checkSame(t, fmt.Sprint("Chain ", name, position), func(c admin.Keeper) (any, error) {
				chain, err := c.Chain(ctx, ref, position, 2)
				return chain, sentinel(err)
			}, local, remote)
		}
	}
	if list, err := remote.Events(ctx, house, admin.EventQuery{Limit: 10}); err != nil || len(list.Events) != 4 {
		t.Errorf("got %d events, %v, want 4", len(list.Events), err)
	}
	if chain, err := remote.Chain(ctx, house, 2, admin.MaxScan); err != nil || len(chain.Causes) != 1 || len(chain.Effects) != 2 {
		t.Errorf("got %+v, %v, want 1 cause and 2 effects", chain, err)
	}
	if _, err := remote.Events(ctx, admin.StreamRef{Space: "default", Name: "notes"}, admin.EventQuery{Limit: 1}); !errors.Is(err, admin.ErrNoEvents) {
		t.Errorf("opaque stream: got %v, want ErrNoEvents", err)
	}
}

// sentinel returns the owner error that err wraps, or err.
func sentinel(err error) error {
	for _, kind := range []error{admin.ErrNoEvents, admin.ErrNotFound} {
		if errors.Is(err, kind) {
			return kind
		}
	}
	return err
}

// Every field of the results about streams and backups survives the round trip.
func TestResultsRoundTrip(t *testing.T) {
	_, c := startFakeOwner(t)
	ctx, ref := t.Context(), filled[admin.StreamRef]()
	wantFilled[admin.Overview](t)(c.Overview(ctx))
	wantFilled[[]admin.Stream](t)(c.Streams(ctx, ref, 2))
	wantFilled[admin.Stream](t)(c.Stream(ctx, ref))
	wantFilled[[]admin.Entry](t)(c.Entries(ctx, ref, 0, 2))
	wantFilled[[]admin.EpochStart](t)(c.Epochs(ctx, ref, 2))
	wantFilled[admin.Verdict](t)(c.Check(ctx, ref, ""))
	wantFilled[admin.EventList](t)(c.Events(ctx, ref, admin.EventQuery{}))
	wantFilled[admin.Chain](t)(c.Chain(ctx, ref, 1, 1))
	wantFilled[admin.Verification](t)(c.Verify(ctx, ref, nil))
	wantFilled[admin.Backups](t)(c.Backups(ctx))
	wantFilled[admin.Backup](t)(c.BackUp(ctx, "", nil))
	wantFilled[admin.Activity](t)(c.Activity(ctx))
	wantFilled[[]admin.Refusal](t)(c.Refusals(ctx))
	wantFilled[[]admin.Imported](t)(c.Import(ctx, strings.NewReader("")))
}

// wantFilled returns a check that a call has returned filled[T]().
func wantFilled[T any](t *testing.T) func(T, error) {
	return func(got T, err error) {
		t.Helper()
		wantSame(t, filled[T](), got, err)
	}
}

func TestEventsRefused(t *testing.T) {
	r, url := start(t)
	write(t, url, "notes", "one")
	publish(t, url, "house", `{"type":"a"}`)
	for path, want := range map[string]struct {
		status int
		code   protocol.Code
	}{
		"events?space=default&name=house&scan=0":              {400, "bad_request"},
		"events?space=default&name=house&scan=50001":          {400, "bad_request"},
		"events?space=default&name=house&limit=1001":          {400, "bad_request"},
		"events?space=default&name=house&limit=-0":            {400, "bad_request"},
		"events?space=default&name=house&before=x":            {400, "bad_request"},
		"events?space=default&name=house&types=a&types=b":     {400, "bad_request"},
		"chain?space=default&name=house&position=1&scan=many": {400, "bad_request"},
		"chain?space=default&name=house&position=x":           {400, "bad_request"},
		"chain?space=default&name=house":                      {404, "not_found"},
		"events?space=default&name=none":                      {404, "not_found"},
		"events?space=default&name=notes":                     {409, "wrong_kind"},
		"chain?space=default&name=notes&position=1":           {409, "wrong_kind"},
	} {
		response, body := doRequest(t, "", url+"/admin/"+path, "Bearer "+r.OwnerToken())
		var refusal adminhttp.Refusal
		if err := json.Unmarshal(body, &refusal); err != nil || response.StatusCode != want.status || refusal.Code != want.code {
			t.Errorf("%s: unexpected response %s %s, %v", path, response.Status, body, err)
		}
	}
}
