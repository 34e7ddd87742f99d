package relay_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
	"hearth/relay/store"
)

// A relay publishes events for requests, backups and verifications only if they are
// enabled.
func TestSystemEvents(t *testing.T) {
	enableVerification(t)
	for _, enabled := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			var kinds []automation.SystemEventKind
			if enabled {
				kinds = automation.SystemEventKinds()
			}
			r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{SystemEvents: kinds})
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := r.Shutdown(context.Background()); err != nil {
					t.Error(err)
				}
			}()
			stream := relaytest.Ref(automation.RelayStream)
			expectNone := func() {
				t.Helper()
				if _, err := r.Owner().Stream(t.Context(), stream); !errors.Is(err, admin.ErrNotFound) {
					t.Errorf("%s: got %v, want ErrNotFound", stream.Name, err)
				}
			}
			time.Sleep(time.Minute + time.Millisecond) // offset from the relay's timers
			expectNone()                               // verification has run, but the space is unused

			request := func(from, method, path string, body []byte, want int) {
				t.Helper()
				q := httptest.NewRequestWithContext(t.Context(), method, "http://127.0.0.1"+path, bytes.NewReader(body))
				q.RemoteAddr = from
				q.Header.Set("Content-Type", protocol.MediaType)
				w := httptest.NewRecorder()
				r.ServeHTTP(w, q)
				if w.Code != want {
					t.Fatalf("%s %s: %d %q", method, path, w.Code, w.Body)
				}
			}
			const local, remote = "127.0.0.1:1234", "192.0.2.1:1234"
			batch := []byte("\xa2\x00\x07\x01\x81\x41a")
			request(local, http.MethodPost, "/v1/streams/notes/entries", batch, http.StatusOK)
			request(local, http.MethodPost, "/v1/streams/notes/entries", []byte("\xa2\x00\x06\x01\x81\x41a"), http.StatusConflict)
			request(remote, http.MethodPost, "/v1/streams/guests/entries", batch, http.StatusForbidden)
			r.SetOpen(true)
			request(remote, http.MethodPost, "/v1/streams/guests/entries", batch, http.StatusOK)
			request(remote, http.MethodGet, "/v1/streams/none/entries", nil, http.StatusNotFound)
			time.Sleep(time.Minute)

			if _, err := r.Owner().BackUp(t.Context(), "", nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			elsewhere := filepath.Join(t.TempDir(), "not", "there")
			if _, err := r.Owner().BackUp(t.Context(), elsewhere, nil); !cause.Has[*backup.NoFolderError](err) {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if _, err := r.Owner().Verify(t.Context(), admin.StreamRef{Space: "default", Name: "notes"}, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if _, err := r.Owner().Verify(t.Context(), admin.StreamRef{}, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if !enabled {
				expectNone()
				return
			}
			var types []string
			for _, event := range readSystemEvents(t, r) {
				var e struct{ Type, Code, Stream, Reason string }
				if err := json.Unmarshal(event, &e); err != nil {
					t.Fatal(err)
				}
				types = append(types, e.Type+" "+e.Code+e.Reason+" "+e.Stream)
			}
			want := []string{
				"stream_created  notes", "device_refused epoch_behind notes", "stream_created  guests",
				"backup_done  ", "backup_failed folder_missing ", "verified  notes", "verified  ",
			}
			slices.Sort(types[:3]) // these may share a flush
			slices.Sort(want[:3])
			if diff := cmp.Diff(want, types); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// readSystemEvents returns the events in the default space's _relay stream.
func readSystemEvents(t *testing.T, r *relay.Relay) (events [][]byte) {
	t.Helper()
	for seq := uint64(1); ; seq++ {
		data, err := r.Owner().EntryData(t.Context(), relaytest.Ref(automation.RelayStream), seq)
		if errors.Is(err, admin.ErrNotFound) {
			return events
		}
		if err != nil {
			t.Fatal(err)
		}
		e, err := store.ReadEnvelope(data)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(slices.Concat(e.StreamID, e.Actor, e.Causation)); got != `"_relay"{"kind":"system","name":"relay"}null` {
			t.Fatalf("unexpected event origin %s", got)
		}
		events = append(events, e.Event)
	}
}

// A rule that reacts to the moves that it causes stops at the causation limit, although each
// report waits for a minute.
func TestStreamMovedLoopEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{SystemEvents: []automation.SystemEventKind{automation.StreamsMoved}})
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := r.Shutdown(context.Background()); err != nil {
				t.Error(err)
			}
		}()

		const rule = `{"name":"echo","when":{"filter":{"kind":"on","types":["stream_moved"]}},
			"then":{"action":"publish","params":{"stream":"home","event":{"type":"echo"}}}}`
		if _, err := r.Owner().PutRule(t.Context(), relaytest.Ref(automation.RelayStream), rule); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Owner().PublishEvent(t.Context(), relaytest.Ref("home"), `{"type":"start"}`); err != nil {
			t.Fatal(err)
		}
		time.Sleep(30*time.Minute + time.Millisecond)

		s, err := r.Owner().Stream(t.Context(), relaytest.Ref("home"))
		if err != nil || s.Head != 1+automation.MaxDepth {
			t.Errorf("home has %d events (%v), want the first and %d echoes", s.Head, err, automation.MaxDepth)
		}
	})
}
