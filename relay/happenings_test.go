package relay

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/access"
	"hearth/relay/backup"
	"hearth/relay/console"
	"hearth/relay/protocol"
	"hearth/relay/reflex"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// fixture is a store with a running Publisher and a simulated disk.
type house struct {
	*sqlite.Store
	publisher *happenings
	free      atomic.Uint64
	full      atomic.Bool // makes Publish fail
}

func newFixture(t *testing.T, kinds ...reflex.HappeningKind) *house {
	h := new(house)
	h.free.Store(10 * scarce)
	h.publisher = newHappenings(kinds, h.free.Load, slog.New(slog.DiscardHandler))
	var err error
	h.Store, err = sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{Publish: h.publisher.ReportHeads})
	if err != nil {
		t.Fatal(err)
	}
	h.publisher.store = h
	ended := make(chan struct{})
	go func() { defer close(ended); h.publisher.Run() }()
	t.Cleanup(func() {
		h.publisher.Stop()
		<-ended
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	})
	return h
}

// Publish fails while the disk is full.
func (h *house) Publish(ctx context.Context, p store.Publish) (store.Publication, error) {
	if h.full.Load() {
		return store.Publication{}, &store.FullError{Err: syscall.ENOSPC}
	}
	return h.Store.Publish(ctx, p)
}

// append writes an entry.
func (h *house) append(t *testing.T, space, stream string) {
	t.Helper()
	_, err := h.Append(context.Background(), store.Append{
		Ref: store.Ref{Space: space, Name: stream}, Batch: protocol.Batch{Entries: protocol.NewEntries([]byte("an entry"))},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// readEnvelopes returns the envelopes in a space's _relay stream.
func readEnvelopes(t *testing.T, s *sqlite.Store, space string) (list []store.Envelope) {
	t.Helper()
	page, err := s.Page(context.Background(), store.Read{
		Ref: store.Ref{Space: space, Name: reflex.RelayStream}, Entries: 100_000, Bytes: 100 << 20,
	})
	if isA[*store.NotFoundError](err) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	for entry, err := range page.All() {
		if err != nil {
			t.Fatal(err)
		}
		e, err := store.ReadEnvelope(entry.Data)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, e)
	}
	return list
}

// readEvents returns a space's system events with the random identities removed.
func readEvents(t *testing.T, s *sqlite.Store, space string) (events []string) {
	t.Helper()
	for _, e := range readEnvelopes(t, s, space) {
		if got := string(slices.Concat(e.StreamID, e.Actor, e.Causation)); got != `"_relay"{"kind":"system","name":"relay"}null` {
			t.Fatalf("unexpected event origin %s", got)
		}
		event := e.Event
		if at := bytes.Index(event, []byte(`"identity":"`)); at >= 0 {
			event = slices.Concat(event[:at+12], event[at+12+32:])
		}
		events = append(events, string(event))
	}
	return events
}

func expectEvents(t *testing.T, s *sqlite.Store, space string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, readEvents(t, s, space)); diff != "" {
		t.Errorf("in %s (-want +got):\n%s", space, diff)
	}
}

// Each space gets coalesced events about its own streams, but none about _relay and none
// of a disabled kind.
func TestStreamEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newFixture(t, reflex.StreamsCreated, reflex.StreamsMoved)
		h.append(t, "default", "notes")
		h.append(t, "attic", "boxes")
		time.Sleep(time.Minute)
		for range 10 {
			h.append(t, "default", "notes")
		}
		time.Sleep(time.Hour)
		created := func(name string) string {
			return `{"type":"stream_created","stream":"` + name + `","holds":"entries","identity":"","head":1}`
		}
		expectEvents(t, h.Store, "attic", created("boxes"))
		got := readEvents(t, h.Store, "default")
		// The first of the ten writes may be flushed separately.
		last := got[len(got)-1]
		if got[0] != created("notes") || len(got) > 3 || !strings.Contains(last, `"stream":"notes","head":11`) {
			t.Errorf("events = %q, want stream_created and at most two updates up to head 11", got)
		}

		h.publisher.SetKinds([]reflex.HappeningKind{reflex.StreamsCreated})
		h.append(t, "default", "notes")
		h.append(t, "default", "tasks")
		time.Sleep(time.Hour)
		expectEvents(t, h.Store, "default", append(got, created("tasks"))...)
		h.publisher.SetKinds(nil)
		h.append(t, "default", "lists")
		time.Sleep(time.Hour)
		expectEvents(t, h.Store, "default", append(got, created("tasks"))...)
	})
}

// A flood of writes is rate-limited, but every final head is eventually published.
func TestFloodIsRateLimited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newFixture(t, reflex.StreamsCreated, reflex.StreamsMoved)
		begun := time.Now()
		for range 3 {
			for i := range 4 * burst {
				h.append(t, "default", fmt.Sprint("stream-", i))
			}
			time.Sleep(10 * time.Second)
		}
		if limit := burst + int(time.Since(begun)/refillInterval) + 1; len(readEvents(t, h.Store, "default")) > limit {
			t.Errorf("%d events in %v exceed the rate limit", len(readEvents(t, h.Store, "default")), time.Since(begun))
		}
		time.Sleep(time.Hour)
		heads := make(map[string]uint64)
		for _, event := range readEvents(t, h.Store, "default") {
			var e struct {
				Stream string
				Head   uint64
			}
			if err := json.Unmarshal([]byte(event), &e); err != nil {
				t.Fatal(err)
			}
			heads[e.Stream] = e.Head
		}
		for i := range 4 * burst {
			if name := fmt.Sprint("stream-", i); heads[name] != 3 {
				t.Errorf("%s: published head %d, want 3", name, heads[name])
			}
		}
	})
}

// The number of queues is bounded, and refusals do not create _relay in an unused space.
func TestSpacesAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newFixture(t, reflex.HappeningKinds()...)
		for i := range 3 * maxSpaces {
			h.publisher.ReportRefusal(access.Visitor{Space: fmt.Sprint("space-", i), Loopback: true}, "stream_not_found", "read", "notes")
		}
		time.Sleep(time.Hour)
		if totals, err := h.Totals(t.Context()); err != nil || totals.Streams != 0 {
			t.Fatalf("got %d streams, %v; want 0", totals.Streams, err)
		}
		for i := range 2 * maxSpaces {
			h.append(t, fmt.Sprint("space-", i), "notes")
		}
		h.publisher.broadcast(reflex.DiskLow{})
		time.Sleep(time.Hour)
		used := 0
		for i := range 2 * maxSpaces {
			if len(readEvents(t, h.Store, fmt.Sprint("space-", i))) > 0 {
				used++
			}
		}
		if used < maxSpaces || used > 2*maxSpaces {
			t.Errorf("%d spaces have events, want at least maxSpaces", used)
		}
		if len(h.publisher.spaces) > maxSpaces {
			t.Errorf("got %d queues, want at most maxSpaces", len(h.publisher.spaces))
		}
	})
}

// Refusals are published once a minute per key and code, except those of anonymous
// clients and those on _relay.
func TestRefusalEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newFixture(t, reflex.Refusals)
		h.append(t, "default", "notes")
		local := access.Visitor{Space: "default", Loopback: true}
		h.publisher.ReportRefusal(local, "epoch_behind", "write", "notes")
		time.Sleep(flushInterval / 2)
		for range 5 {
			h.publisher.ReportRefusal(local, "epoch_behind", "write", "tasks")
			h.publisher.ReportRefusal(access.Visitor{Space: "default", Key: "k1"}, "too_large", "write", "notes")
			h.publisher.ReportRefusal(access.Visitor{Space: "default"}, "too_large", "write", "notes") // from the network, without a key
			h.publisher.ReportRefusal(access.Visitor{Loopback: true}, "host_refused", "other", "")     // not admitted
			h.publisher.ReportRefusal(local, "forbidden", "write", reflex.RelayStream)
		}
		time.Sleep(time.Hour)
		got := readEvents(t, h.Store, "default")
		want := []string{
			`{"type":"device_refused","code":"epoch_behind","action":"write","stream":"notes","key":"","count":1}`,
			`{"type":"device_refused","code":"too_large","action":"write","stream":"notes","key":"k1","count":5}`,
			`{"type":"device_refused","code":"epoch_behind","action":"write","stream":"tasks","key":"","count":5}`,
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	})
}

// Low disk space and its recovery are each reported once. Events lost to a full disk are
// counted afterwards.
func TestDiskEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newFixture(t, reflex.DiskRoom, reflex.StreamsMoved, reflex.StreamsCreated)
		h.free.Store(scarce - 1)
		time.Sleep(time.Hour + diskCheckInterval/2) // no space is in use yet; wake between two checks
		h.append(t, "default", "notes")
		time.Sleep(2 * time.Second)
		want := readEvents(t, h.Store, "default")
		for _, free := range []uint64{scarce - 1, scarce + 1, scarce - 2, 0, scarce + scarce/4, scarce + 1} {
			h.free.Store(free)
			time.Sleep(2 * diskCheckInterval)
		}
		want = append(want, fmt.Sprintf(`{"type":"disk_low","free":%d}`, scarce-1), fmt.Sprintf(`{"type":"disk_ok","free":%d}`, scarce+scarce/4))
		expectEvents(t, h.Store, "default", want...)

		h.full.Store(true)
		h.append(t, "default", "notes")
		time.Sleep(time.Hour)
		expectEvents(t, h.Store, "default", want...)
		h.full.Store(false)
		time.Sleep(time.Hour)
		got := readEvents(t, h.Store, "default")
		var e struct {
			Type  string
			Count uint64
		}
		if err := json.Unmarshal([]byte(got[len(got)-1]), &e); err != nil || len(got) != len(want)+1 || e.Type != "left_out" || e.Count != 1 {
			t.Errorf("events = %q, %v; want a final left_out with count 1", got, err)
		}
	})
}

// A relay publishes events for requests, backups and verifications only if they are
// enabled.
func TestSystemEvents(t *testing.T) {
	t.Parallel()
	for _, enabled := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			var kinds []reflex.HappeningKind
			if enabled {
				kinds = reflex.HappeningKinds()
			}
			r, err := Open(t.Context(), t.TempDir(), Options{Happenings: kinds})
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := r.Shutdown(context.Background()); err != nil {
					t.Error(err)
				}
			}()
			time.Sleep(time.Minute)
			expectEvents(t, r.store, "default") // verification has run, but the space is unused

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

			if _, err := r.Console().BackUp(t.Context(), "", nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			elsewhere := filepath.Join(t.TempDir(), "not", "there")
			if _, err := r.Console().BackUp(t.Context(), elsewhere, nil); !isA[*backup.NoFolderError](err) {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if _, err := r.Console().Verify(t.Context(), console.StreamRef{Space: "default", Name: "notes"}, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if _, err := r.Console().Verify(t.Context(), console.StreamRef{}, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if !enabled {
				expectEvents(t, r.store, "default")
				return
			}
			var types []string
			for _, event := range readEvents(t, r.store, "default") {
				var e struct{ Type, Code, Stream, Reason string }
				if err := json.Unmarshal([]byte(event), &e); err != nil {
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

func TestBackupFailureReason(t *testing.T) {
	t.Parallel()
	for want, err := range map[reflex.BackupFailure]error{
		reflex.FolderMissing:    &backup.MissingError{},
		reflex.FolderForbidden:  &backup.AccessError{},
		reflex.FolderOthers:     &backup.OthersError{},
		reflex.FolderFull:       fmt.Errorf("writing: %w", syscall.ENOSPC),
		reflex.BackupUnreadable: &backup.UnreadableError{},
		reflex.BackupOther:      errors.New("anything else"),
	} {
		if got := backupFailureReason(err); got != want {
			t.Errorf("backupFailureReason(%v) = %s, want %s", err, got, want)
		}
	}
}
