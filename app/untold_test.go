package main

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
	"hearth/relay/reflex"
)

// The console and the relay list the same kinds of system events.
func TestSystemEventKindsMatch(t *testing.T) {
	t.Parallel()
	var got []console.Happening
	for _, kind := range reflex.HappeningKinds() {
		got = append(got, console.Happening(kind))
	}
	if diff := cmp.Diff(got, console.Happenings()); diff != "" {
		t.Error(diff)
	}
}

// Muting and unmuting apply immediately. An unknown kind changes nothing.
func TestChangeMutedEvents(t *testing.T) {
	srv := startServer(t, file_{Port: new(0), MutedEvents: new(console.Happenings())})
	published := func() []string {
		entries, err := srv.Entries(t.Context(), console.StreamRef{Space: defaultSpace, Name: reflex.RelayStream}, 0, 100)
		if err != nil {
			return nil // _relay does not exist yet
		}
		var types []string
		for _, e := range entries {
			data, err := srv.EntryData(t.Context(), console.StreamRef{Space: defaultSpace, Name: reflex.RelayStream}, e.Position)
			if err != nil {
				t.Fatal(err)
			}
			_, event, _ := strings.Cut(string(data), `"event":{"type":"`)
			name, _, _ := strings.Cut(event, `"`)
			types = append(types, name)
		}
		slices.Reverse(types)
		return types
	}
	publish := func(stream string) {
		t.Helper()
		r := &client_{folder: srv.settings.folder.Value, space: defaultSpace, stderr: t.Output()}
		defer r.close()
		err := r.retry(t.Context(), func() error {
			_, _, err := r.do(t.Context(), "POST", streamPath(stream, "events"), []byte(`{"type":"a"}`))
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	publish("first")
	summary := mustChange(t, srv, console.Change{Untold: &[]console.Happening{console.HappeningMoved, console.HappeningChecks}})
	if summary != "System events are published to _relay, except streams_moved, checks." {
		t.Errorf("unexpected summary %q", summary)
	}
	if saved := readSaved(t, srv); saved.MutedEvents == nil || len(*saved.MutedEvents) != 2 {
		t.Errorf("saved %+v, want two muted kinds", saved)
	}
	wantOrigin(t, srv, func(v console.Values) console.Origin { return v.Untold.Origin }, console.OriginFile)
	publish("first")
	publish("second")
	eventually(t, "stream_created is published", func() bool { return slices.Equal(published(), []string{"stream_created"}) })

	if _, err := srv.Change(context.Background(), console.Change{Untold: &[]console.Happening{"gossip"}, Name: new("New")}); err == nil {
		t.Error("unknown kind accepted")
	}
	if v, err := srv.Settings(t.Context()); err != nil || len(v.Untold.Value) != 2 || v.Name.Value == "New" {
		t.Errorf("got %+v, %v, want unchanged settings", v, err)
	}
	summary = mustChange(t, srv, console.Change{Untold: &[]console.Happening{console.HappeningChecks}, Name: new("New")})
	if !strings.Contains(summary, `"New"`) {
		t.Errorf("unexpected summary %q", summary)
	}
	publish("second")
	eventually(t, "stream_moved is published", func() bool { return slices.Equal(published(), []string{"stream_created", "stream_moved"}) })
}
