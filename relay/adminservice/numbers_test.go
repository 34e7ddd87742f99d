package adminservice_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/internal/series"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
)

// wantedChanges decodes every match of a query without a period with encoding/json.
func wantedChanges(matches []browse.Record, q browse.Query) map[uint64]browse.Change {
	changes := map[uint64]browse.Change{}
	previous := map[string]browse.Record{}
	modes := map[string]string{}
	for _, r := range matches {
		var content struct{ Type, Room, Mode string }
		_ = json.Unmarshal(r.Content, &content)
		group := map[string]string{"room": content.Room, "": content.Type}[q.LatestBy]
		if content.Mode == "" || r.Type == "rule_fired" || strings.EqualFold(content.Mode, modes[group]) {
			continue
		}

		if before, ok := previous[group]; ok {
			changes[before.Position] = browse.Change{Lasted: r.Time.Sub(before.Time), Ended: true}
		}
		changes[r.Position] = browse.Change{}
		if q.Before == 0 {
			changes[r.Position] = browse.Change{Lasted: q.Now.Sub(r.Time).Truncate(time.Microsecond), SoFar: true}
		}
		previous[group] = r
		modes[group] = content.Mode
	}
	return changes
}

func readChanges(t rapid.TB, r *browse.Reader, q browse.Query) map[uint64]browse.Change {
	changes := map[uint64]browse.Change{}
	var last uint64
	for _, record := range readRecords(t, r, q) {
		if record.Position <= last {
			t.Fatalf("%d follows %d", record.Position, last)
		}
		last = record.Position
		changes[last] = *record.Change
	}
	return changes
}

// summarizeChanges scans in both directions from start in turn, as the window does.
func summarizeChanges(t rapid.TB, r *browse.Reader, q browse.Query, start, head uint64) map[uint64]browse.Change {
	ends := map[uint64]time.Time{}
	add := func(found browse.Found, err error) {
		if err != nil && !errors.Is(err, errNoAnswer) {
			t.Fatal(err)
		}
		for _, position := range found.Positions {
			ends[position] = time.Time{}
		}
		maps.Copy(ends, found.Ends)
		for _, position := range found.Repeats {
			delete(ends, position)
		}
	}

	s := r.Summarize(q, start)
	for oldest, newest := s.Covered(); oldest > 1 || newest < head; oldest, newest = s.Covered() {
		add(s.Newer(context.Background(), browse.Round{List: true}, min(head, newest+100)))
		add(s.Older(context.Background(), browse.Round{List: true}))
	}

	changes := map[uint64]browse.Change{}
	for _, record := range readRecords(t, r, browse.Query{}) {
		if end, ok := ends[record.Position]; ok {
			changes[record.Position] = *q.Change(record.Time, end, q.Now)
		}
	}
	return changes
}

func TestChangesWhereverScansEnd(t *testing.T) {
	const head = 400
	random := rand.New(rand.NewPCG(1, 2))
	var events []rawEvent
	for i := range head {
		kind := []string{"a", "b", "rule_fired"}[random.IntN(3)]
		room := []string{`"room":"attic",`, `"room":"hall",`, ""}[random.IntN(3)]
		mode := []string{`"heat"`, `"heat"`, `"HEAT"`, `"heat"`, `"cool"`, "null"}[random.IntN(6)]
		events = append(events, rawEvent{id: fmt.Sprint("e", i), event: fmt.Sprintf(`{"type":%q,%s"mode":%s}`, kind, room, mode)})
	}

	dir := t.TempDir()
	relaytest.Start(t, dir).Stop(t)
	storeEvents(t, dir, events...)
	relay := openReadOnly(t, dir)
	stream, err := relay.Stream(t.Context(), houseStream)
	if err != nil {
		t.Fatal(err)
	}

	source := &cutSource{Source: relay}
	readers := []*browse.Reader{browse.NewReader(source, stream), browse.NewReader(struct{ browse.Source }{source}, stream)}

	rapid.Check(t, func(t *rapid.T) {
		r := readers[rapid.IntRange(0, 1).Draw(t, "reader")]
		q := browse.Query{
			Search: rapid.SampledFrom([]string{"", "attic", "cool"}).Draw(t, "search"),
			After:  rapid.Uint64Range(0, 100).Draw(t, "after"),
			Before: rapid.SampledFrom([]uint64{0, 50, 350}).Draw(t, "before"),
			Now:    time.Now(),
		}
		source.longest = 0
		matches := readRecords(t, r, q)
		q.Changes = "mode"
		q.LatestBy = rapid.SampledFrom([]string{"room", ""}).Draw(t, "group")
		want := wantedChanges(matches, q)
		if got := readChanges(t, r, q); !maps.Equal(got, want) {
			t.Fatalf("read %v\nwant %v", got, want)
		}

		source.seed = rapid.Uint64().Draw(t, "seed")
		source.longest = rapid.SampledFrom([]uint64{20, 300}).Draw(t, "longest scan")
		source.failures = map[uint64]bool{}
		if got := summarizeChanges(t, r, q, rapid.Uint64Range(1, head).Draw(t, "start"), head); !maps.Equal(got, want) {
			t.Fatalf("summarized %v\nwant %v", got, want)
		}
	})
}

// More changes than an iteration holds lie between the reports of the quiet rooms. CSV also reads them twice.
func TestChangesOfQuietDevices(t *testing.T) {
	needtest.Long(t, "reads 160,000 changes")
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte(`{"room":"den","mode":"off"}`), []byte(`{"room":"bath","mode":"off"}`))
	text := strings.Repeat("x", 400)
	busy := [][]byte{fmt.Appendf(nil, `{"mode":"on","a":%q}`, text), fmt.Appendf(nil, `{"mode":"off","a":%q}`, text), []byte(`{"mode":"off"}`)}
	for range 80 {
		srv.Append(t, "notes", 1, slices.Repeat(busy, 1000)...)
	}
	srv.Append(t, "notes", 1, []byte(`{"room":"den","mode":"on"}`), []byte(`{"room":"bath","mode":"off"}`))

	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))
	q := browse.Query{Changes: "mode", LatestBy: "room", Now: time.Now()}
	want := wantedChanges(readRecords(t, r, browse.Query{}), q)
	if got := readChanges(t, r, q); !maps.Equal(got, want) {
		t.Errorf("got %d changes, starting with %v and %v; want %d, %v and %v", len(got), got[1], got[2], len(want), want[1], want[2])
	}

	var out strings.Builder
	count, err := r.Save(t.Context(), &out, browse.CSV, q, nil)
	if err != nil || int(count) != len(want) {
		t.Errorf("saved %d of %d changes: %v", count, len(want), err)
	}
}

// clockSource gives the entries other times.
type clockSource struct {
	browse.Source
	times []time.Time
}

func (s clockSource) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	result, err := s.Source.Scan(ctx, q)
	for i, m := range result.Matches {
		result.Matches[i].WrittenAt = s.times[m.Position-1]
	}
	return result, err
}

func TestStoredTimesStepBackward(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte("1"), []byte("20"), []byte("3"), []byte("unavailable"))
	noon := time.Date(2026, 6, 15, 12, 0, 0, 0, time.Local)
	times := []time.Time{noon, noon.Add(-time.Hour), noon.Add(time.Minute), noon.Add(time.Hour)}
	r := browse.NewReader(clockSource{srv.Owner().(browse.Source), times}, srv.Stream(t, "notes"))

	rows, err := r.Stats(t.Context(), browse.Query{Per: series.Hour}, "value", func(_, _ uint64) {})
	var got []string
	for _, row := range rows {
		got = append(got, fmt.Sprint(row.Period.Hour(), browse.StatsTexts(row.Numbers)))
	}
	if want := []string{"11 [1 20 20 20.00 20.00 0]", "12 [2 1 3 2.00 3.28 0]"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, want %q: %v", got, want, err)
	}

	want := map[uint64]browse.Change{1: {Ended: true}, 2: {Lasted: 61 * time.Minute, Ended: true}, 3: {Lasted: 59 * time.Minute, Ended: true}, 4: {Lasted: time.Hour, SoFar: true}}
	if got := readChanges(t, r, browse.Query{Changes: "value", Now: noon.Add(2 * time.Hour)}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestScanOfSomePositions(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, slices.Repeat([][]byte{make([]byte, 200_000)}, 9)...) // three fill a result

	eachReader(t, srv.Owner(), "notes", func(t *testing.T, r *browse.Reader) {
		only := []uint64{1, 2, 4, 6, 8}
		wantRecords(t, r, browse.Query{Only: only, Before: 9}, only...)
		wantRecords(t, r, browse.Query{Only: only, After: 2, Before: 8}, 4, 6)
		wantRecords(t, r, browse.Query{Only: only, Backward: true}, 8, 6, 4, 2, 1)
	})
}
