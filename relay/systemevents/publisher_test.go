package systemevents

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/internal/data/diskspace"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// fixture is a store with a running Publisher and a simulated disk.
type fixture struct {
	*sqlite.Store
	publisher *Publisher
	stop      func() // stops the publisher
	free      atomic.Uint64
	full      atomic.Bool // makes Publish fail
}

func newFixture(t *testing.T, kinds ...automation.SystemEventKind) *fixture {
	f := new(fixture)
	f.free.Store(10 * diskspace.Reserve)
	f.publisher = New(kinds, f.disk, slog.New(slog.DiscardHandler))
	var err error
	f.Store, err = sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{Publish: f.publisher.ReportHeads})
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { defer close(ended); f.publisher.Run(f) }()
	f.stop = sync.OnceFunc(func() {
		f.publisher.Stop()
		<-ended
	})
	t.Cleanup(func() {
		f.stop()
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	})
	return f
}

// Publish fails while the disk is full.
func (f *fixture) Publish(ctx context.Context, p store.Publish) (store.Publication, error) {
	if f.full.Load() {
		return store.Publication{}, &store.FullError{Err: syscall.ENOSPC}
	}
	return f.Store.Publish(ctx, p)
}

// append writes an entry.
func (f *fixture) append(t *testing.T, space, stream string) {
	t.Helper()
	_, err := f.Append(context.Background(), store.Append{
		Space: space, Name: stream, Batch: protocol.Batch{Entries: protocol.NewEntries([]byte("an entry"))},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// publish writes an event.
func (f *fixture) publish(t *testing.T, ref store.Ref) {
	t.Helper()
	origin, err := automation.Origin(ref.Name, systemActor, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Publish(t.Context(), store.Publish{Ref: ref, Origin: origin, Events: []store.Event{{JSON: []byte(`{"type":"reading"}`)}}}); err != nil {
		t.Fatal(err)
	}
}

// readEnvelopes returns the envelopes in a space's _relay stream.
func readEnvelopes(t *testing.T, s *sqlite.Store, space string) (list []store.Envelope) {
	t.Helper()
	page, err := s.Page(context.Background(), store.Read{
		Space: space, Name: automation.RelayStream, Entries: 100_000, Bytes: 100 << 20,
	})
	if cause.Has[*store.NotFoundError](err) {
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

// An event stream is reported once a minute. Its last move is reported too, at the latest
// when the publisher stops.
func TestEventStreamMoves(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.StreamsMoved)
		ref := store.Ref{Space: "default", Name: "sensor"}
		for range 12 {
			f.publish(t, ref)
			time.Sleep(7300 * time.Millisecond)
		}
		time.Sleep(40 * time.Second)
		want := []string{
			`{"type":"stream_moved","stream":"sensor","head":1,"moves":1}`,
			`{"type":"stream_moved","stream":"sensor","head":9,"moves":8}`,
			`{"type":"stream_moved","stream":"sensor","head":12,"moves":3}`,
		}
		expectEvents(t, f.Store, ref.Space, want...)

		f.publish(t, ref)
		f.stop()
		expectEvents(t, f.Store, ref.Space, append(want, `{"type":"stream_moved","stream":"sensor","head":13,"moves":1}`)...)
	})
}

// Each space gets coalesced events about its own streams, but none about _relay and none
// of a disabled kind.
func TestStreamEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.StreamsCreated, automation.StreamsMoved)
		f.append(t, "default", "notes")
		f.append(t, "attic", "boxes")
		time.Sleep(time.Minute)
		for range 10 {
			f.append(t, "default", "notes")
		}
		time.Sleep(time.Hour)
		created := func(name string) string {
			return `{"type":"stream_created","stream":"` + name + `","holds":"entries","identity":"","head":1}`
		}
		expectEvents(t, f.Store, "attic", created("boxes"))
		got := readEvents(t, f.Store, "default")
		// The first of the ten writes may be flushed separately.
		last := got[len(got)-1]
		if got[0] != created("notes") || len(got) > 3 || !strings.Contains(last, `"stream":"notes","head":11`) {
			t.Errorf("events = %q, want stream_created and at most two updates up to head 11", got)
		}

		f.publisher.SetKinds([]automation.SystemEventKind{automation.StreamsCreated})
		f.append(t, "default", "notes")
		f.append(t, "default", "tasks")
		time.Sleep(time.Hour)
		expectEvents(t, f.Store, "default", append(got, created("tasks"))...)
		f.publisher.SetKinds(nil)
		f.append(t, "default", "lists")
		time.Sleep(time.Hour)
		expectEvents(t, f.Store, "default", append(got, created("tasks"))...)
	})
}

// A flood of writes is rate-limited, but every final head is eventually published.
func TestFloodIsRateLimited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.StreamsCreated, automation.StreamsMoved)
		start := time.Now()
		for range 3 {
			for i := range 4 * burst {
				f.append(t, "default", fmt.Sprint("stream-", i))
			}
			time.Sleep(10*time.Second + time.Millisecond) // offset from the flushes
		}
		if limit := burst + int(time.Since(start)/refillInterval) + 1; len(readEvents(t, f.Store, "default")) > limit {
			t.Errorf("%d events in %v exceed the rate limit", len(readEvents(t, f.Store, "default")), time.Since(start))
		}
		time.Sleep(time.Hour)
		heads := make(map[string]uint64)
		for _, event := range readEvents(t, f.Store, "default") {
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
		f := newFixture(t, automation.SystemEventKinds()...)
		for i := range 3 * maxSpaces {
			f.publisher.ReportRefusal(access.Client{Space: fmt.Sprint("space-", i), Loopback: true}, "stream_not_found", "read", "notes")
		}
		time.Sleep(time.Hour)
		if totals, err := f.Totals(t.Context()); err != nil || totals.Streams != 0 {
			t.Fatalf("got %d streams, %v; want 0", totals.Streams, err)
		}
		for i := range 2 * maxSpaces {
			f.append(t, fmt.Sprint("space-", i), "notes")
		}
		f.publisher.broadcast(automation.DiskLow{})
		time.Sleep(time.Hour)
		used := 0
		for i := range 2 * maxSpaces {
			if len(readEvents(t, f.Store, fmt.Sprint("space-", i))) > 0 {
				used++
			}
		}
		if used < maxSpaces || used > 2*maxSpaces {
			t.Errorf("%d spaces have events, want at least maxSpaces", used)
		}
		if len(f.publisher.spaces) > maxSpaces {
			t.Errorf("got %d queues, want at most maxSpaces", len(f.publisher.spaces))
		}
	})
}

// Refusals are published once a minute per key and code, except those of anonymous
// clients and those on _relay.
func TestRefusalEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.Refusals)
		f.append(t, "default", "notes")
		local := access.Client{Space: "default", Loopback: true}
		f.publisher.ReportRefusal(local, "epoch_behind", "write", "notes")
		time.Sleep(flushInterval / 2) // no flush can split the following reports
		for range 5 {
			f.publisher.ReportRefusal(local, "epoch_behind", "write", "tasks")
			f.publisher.ReportRefusal(access.Client{Space: "default", Key: "k1"}, "too_large", "write", "notes")
			f.publisher.ReportRefusal(access.Client{Space: "default"}, "too_large", "write", "notes") // from the network, without a key
			f.publisher.ReportRefusal(access.Client{Loopback: true}, "host_refused", "other", "")     // not admitted
			f.publisher.ReportRefusal(local, "forbidden", "write", automation.RelayStream)
		}
		time.Sleep(time.Hour)
		got := readEvents(t, f.Store, "default")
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
		f := newFixture(t, automation.DiskRoom, automation.StreamsMoved, automation.StreamsCreated)
		f.free.Store(diskspace.Reserve - 1)
		time.Sleep(time.Hour + diskCheckInterval/2) // no space is in use yet; wake between two checks
		f.append(t, "default", "notes")
		time.Sleep(2 * time.Second)
		want := readEvents(t, f.Store, "default")
		for _, free := range []uint64{diskspace.Reserve - 1, diskspace.Reserve + 1, diskspace.Reserve - 2, unknownDisk, diskspace.Reserve + diskspace.Reserve/4, diskspace.Reserve + 1} {
			f.free.Store(free)
			time.Sleep(2 * diskCheckInterval)
		}
		want = append(want, fmt.Sprintf(`{"type":"disk_low","free":%d}`, diskspace.Reserve-1), fmt.Sprintf(`{"type":"disk_ok","free":%d}`, diskspace.Reserve+diskspace.Reserve/4))
		expectEvents(t, f.Store, "default", want...)

		f.full.Store(true)
		f.append(t, "default", "notes")
		time.Sleep(time.Hour)
		expectEvents(t, f.Store, "default", want...)
		synctest.Wait() // a retry may be due now
		f.full.Store(false)
		time.Sleep(time.Hour)
		got := readEvents(t, f.Store, "default")
		var e struct {
			Type  string
			Count uint64
		}
		if err := json.Unmarshal([]byte(got[len(got)-1]), &e); err != nil || len(got) != len(want)+1 || e.Type != "left_out" || e.Count != 1 {
			t.Errorf("events = %q, %v; want a final left_out with count 1", got, err)
		}
	})
}

func TestBackupFailureReason(t *testing.T) {
	t.Parallel()
	for want, err := range map[automation.BackupFailure]error{
		automation.FolderMissing:    &backup.MissingError{},
		automation.FolderForbidden:  &backup.AccessError{},
		automation.FolderOthers:     &backup.ForeignFolderError{},
		automation.FolderFull:       fmt.Errorf("writing: %w", syscall.ENOSPC),
		automation.BackupUnreadable: &backup.UnreadableError{},
		automation.BackupOther:      errors.New("anything else"),
	} {
		if got := backupFailureReason(err); got != want {
			t.Errorf("backupFailureReason(%v) = %s, want %s", err, got, want)
		}
	}
}

// BenchmarkReportHeads measures the writer's overhead per new head, with few streams and
// with more than the queue holds.
func BenchmarkReportHeads(b *testing.B) {
	for _, streams := range []int{8, 100 * maxPending} {
		b.Run(fmt.Sprint("streams=", streams), func(b *testing.B) {
			f := New(automation.SystemEventKinds(), func() (_, _ uint64) { return 0, 0 }, slog.New(slog.DiscardHandler))
			moves := make([]store.Moved, streams)
			for i := range moves {
				moves[i] = headChange(fmt.Sprint("stream-", i), 0, 1)
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				at := i % streams
				f.ReportHeads(moves[at : at+1])
			}
		})
	}
}

// unknownDisk, as the fixture's free space, stands for a disk that cannot be measured.
const unknownDisk = 1 << 60

func (f *fixture) disk() (free, total uint64) {
	free = f.free.Load()
	if free == unknownDisk {
		return 0, 0
	}
	return free, 1 << 40
}

func TestFullDiskIsLow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, automation.DiskRoom, automation.StreamsMoved, automation.StreamsCreated)
		f.append(t, "default", "notes")
		time.Sleep(2 * time.Second)
		want := readEvents(t, f.Store, "default")

		f.free.Store(0)
		time.Sleep(2 * diskCheckInterval)
		expectEvents(t, f.Store, "default", append(want, `{"type":"disk_low","free":0}`)...)
	})
}
