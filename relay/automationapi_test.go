package relay_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"hearth/relay/relaytest"
)

// Event requests appear in the metrics and the activity history.
func TestEventsAreCounted(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Publish(t, "house", "one", "two")
	srv.PublishCommand(t, "house", "c1", true)
	if _, reset := srv.EventsAfter(t, "house", "0."+strings.Repeat("0", 32)+"."+strings.Repeat("0", 64)); reset == "" {
		t.Error("an unknown cursor caused no reset")
	}
	refused, err := srv.Client.Get(srv.URL + "/reflex/v1/streams/house/events?limit=all")
	if err != nil {
		t.Fatal(err)
	}
	if err := refused.Body.Close(); err != nil || refused.StatusCode != http.StatusUnprocessableEntity {
		t.Errorf("status %d, %v", refused.StatusCode, err)
	}
	response, err := srv.Client.Get(srv.URL + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	for _, want := range []string{
		"hearth_events_published_total 3", "hearth_event_duplicates_total 0", "hearth_events_read_total 3",
		`hearth_commands_total{result="ok"} 1`, `hearth_commands_total{result="forbidden"} 0`,
		`hearth_refusals_total{code="invalid_state"} 0`, `hearth_refusals_total{code="validation_failed"} 1`, "hearth_live_sockets 0",
	} {
		if !slices.Contains(lines, want) {
			t.Errorf("metrics lack %s", want)
		}
	}
	a, err := srv.Owner().Activity(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	// The test may span two minutes.
	if m := a.Minutes[len(a.Minutes)-2:]; m[0].Writes+m[1].Writes != 2 || m[0].Entries+m[1].Entries != 3 || m[0].Refused+m[1].Refused != 1 {
		t.Errorf("last minutes = %+v, want 2 writes, 3 entries and 1 refusal", m)
	}
	if len(a.Devices) != 1 || a.Devices[0].Client != "127.0.0.1" || a.Devices[0].Writes != 2 {
		t.Errorf("devices = %+v, want one with 2 writes", a.Devices)
	}
}

// Events wake v1 long polls and can be read as entries.
func TestEventsWakeWaits(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Publish(t, "house", "one")
	f := &relaytest.Follower{Stream: "house"}
	f.CatchUp(t, srv.Client, srv.URL)
	waited := make(chan relaytest.Heads, 1)
	go func() {
		var heads relaytest.Heads
		status, err := relaytest.Request(srv.Client, http.MethodGet, fmt.Sprintf("%s/v1/wait?timeout=60&watch=house:%s", srv.URL, f.Cursor()), nil, &heads)
		if err != nil || status != http.StatusOK {
			t.Errorf("long poll: status %d, %v", status, err)
		}
		waited <- heads
	}()
	for waiting := 0; waiting == 0; {
		o, err := srv.Owner().Overview(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		waiting = o.Waiting
	}
	srv.Publish(t, "house", "two", "three")
	if heads := <-waited; len(heads.Heads) != 1 || heads.Heads[0].Head != 3 {
		t.Errorf("long poll = %+v, want head 3", heads)
	}
	if rest := f.CatchUp(t, srv.Client, srv.URL); len(rest) != 2 || !rest[1].EndsBatch || rest[0].EndsBatch {
		t.Errorf("got %d entries %+v, want one batch of 2", len(rest), rest)
	}
}
