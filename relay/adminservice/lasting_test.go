package adminservice_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/internal/data/seal"
	"hearth/internal/series"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/browse"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

var diaryKey = seal.GenerateKey()

// addReports writes the same reports to the streams house, notes and diary of a stopped relay. It moves
// the clock between them, also backward.
func addReports(t *testing.T, dir string, random *rand.Rand, count int) {
	t.Helper()
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	db, err := sqlite.Open(t.Context(), filepath.Join(dir, "hearth.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	write := func(name string, entry []byte) {
		if _, err := db.Append(t.Context(), store.Append{Ref: store.Ref(relaytest.Ref(name)), Batch: protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(entry)}}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := db.Stream(t.Context(), store.Ref(relaytest.Ref("diary"))); err != nil {
		keyEntry := seal.NewKeyEntry(diaryKey, "secret", seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, 0)
		write("diary", keyEntry[:])
	}

	values := slices.Sorted(maps.Keys(modelValues))
	for range count {
		step := pick(random, 0, time.Second, time.Minute, 20*time.Minute, time.Hour, 5*time.Hour, 5*time.Hour, 30*time.Hour)
		if random.IntN(12) == 0 {
			step = pick(random, -3*time.Hour, -26*time.Hour, 6*24*time.Hour, 8*24*time.Hour)
		}
		testhook.ClockOffset.Add(int64(step))

		value := pick(random, pick(random, values, values, values, values[:2], modelGaps, modelSkipped)...)
		data := pick(random, `"c":`+value, `"c":`+value, `"c":`+value, `"id":7,"c":`+value, `"other":1`)
		room := pick(random, `"room":"attic",`, `"room":"attic",`, `"room":7,`, "")
		content := fmt.Appendf(nil, `{"type":%q,%s"data":{%s}}`, pick(random, "plug", "plug", "plug", "door", "rule_fired"), room, data)

		origin := []byte(`"stream_id":"house","actor":{"kind":"user","id":"u"},"causation":null`)
		if _, err := db.Publish(t.Context(), store.Publish{Ref: store.Ref(houseStream), Origin: origin, Events: []store.Event{{JSON: content}}}); err != nil {
			t.Fatal(err)
		}
		write("notes", content)
		write("diary", (&seal.Sealer{Key: diaryKey, Epoch: 1}).Seal(content))
	}
}

func randomNumbersQuery(random *rand.Rand, all []browse.Record) browse.Query {
	at := func() time.Time {
		return pick(random, all...).Time.Add(pick(random, 0, time.Microsecond, -time.Hour, 3*time.Hour, week))
	}
	q := browse.Query{
		Search:   pick(random, "", "", `type="plug"`, "type!=plug", "attic"),
		LatestBy: pick(random, "", "type", "room"), Per: pick(random, "", "", series.Day, series.Day, series.Hour),
		Since: pick(random, time.Time{}, at(), at()), Now: clock.Now().Add(pick(random, 0, time.Hour, 2*week)).Truncate(time.Microsecond),
	}
	if q.Since.After(q.Now) {
		q.Since = time.Time{}
	}
	if until := at(); until.After(q.Since) && random.IntN(2) == 0 {
		q.Until = until.Add(-time.Nanosecond)
	}
	if q.Per == series.Hour { // limits the rows
		q.Since = all[random.IntN(len(all)/2)].Time
		q.Until = q.Since.Add(50*time.Hour - time.Nanosecond)
	}
	if all[0].Type != "" && q.Search == "" {
		q.Types = pick(random, nil, []string{"door"})
	}
	return q
}

// drawLines returns the strokes of each line, from a summary that runs in both directions.
func drawLines(t *testing.T, r *browse.Reader, q browse.Query, head uint64) (lines [][][]series.Point) {
	t.Helper()
	s := r.Summarize(q, head/2)
	for oldest, newest := s.Covered(); oldest > 1 || newest < head; oldest, newest = s.Covered() {
		_, olderErr := s.Older(t.Context(), browse.Round{Chart: "data.c"})
		_, newerErr := s.Newer(t.Context(), browse.Round{Chart: "data.c"}, head)
		if err := errors.Join(olderErr, newerErr); err != nil && !errors.Is(err, errNoAnswer) {
			t.Fatal(err)
		}
	}

	for _, g := range s.Groups() {
		if line, _ := s.Line(g.Key); line != nil {
			lines = append(lines, s.Lasting(g.Key).Strokes(line, series.Time))
		}
	}
	return lines
}

// compareWithModel runs random queries on a stopped relay, with and without tables.
func compareWithModel(t *testing.T, dir string, random *rand.Rand, digests *adminservice.Digests) {
	t.Helper()
	stopped, err := relay.OpenReadOnly(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer stopped.Close()
	tables := stopped.WithDigests(t.Context(), digests)

	for _, name := range []string{"house", "notes", "diary"} {
		s, err := stopped.Stream(t.Context(), relaytest.Ref(name))
		if err != nil {
			t.Fatal(err)
		}

		cut := &cutSource{Source: tables, seed: random.Uint64(), longest: 30, failures: map[uint64]bool{}}
		readers := []*browse.Reader{browse.NewReader(stopped, s), browse.NewReader(tables, s), browse.NewReader(reliableSource{cut}, s)}
		if name == "diary" {
			unlocked, err := readers[1].Unlock(t.Context(), "secret")
			if err != nil {
				t.Fatal(err)
			}
			readers = []*browse.Reader{unlocked}
		}

		all := readRecords(t, readers[0], browse.Query{})
		for range 25 {
			q := randomNumbersQuery(random, all)
			for i, r := range readers {
				if fault := checkAgainstModel(t, r, q, all); fault != "" {
					t.Fatalf("%s, reader %d, %+v: %s", name, i, q, fault)
				}
				if got, want := drawLines(t, r, q, s.Head), drawLines(t, readers[0], q, s.Head); !reflect.DeepEqual(got, want) {
					t.Fatalf("%s, reader %d, %+v: the lines are\n%v, want\n%v", name, i, q, got, want)
				}
			}
		}
	}
}

func checkAgainstModel(t *testing.T, r *browse.Reader, q browse.Query, all []browse.Record) (fault string) {
	t.Helper()
	var out strings.Builder
	q.ShortNames = true
	if _, err := r.SaveStats(t.Context(), &out, browse.JSONLines, q, "c", func(_, _ uint64) {}); err != nil {
		return err.Error()
	}
	got, err := parseStats(out.String())
	if err != nil {
		return err.Error()
	}
	if fault := differentStats(got, modelStats(all, q)); fault != "" {
		return fault
	}

	q.Per = ""
	q.Changes = "data.c"
	want := modelChanges(all, q)
	if got := readChanges(t, r, q); !maps.Equal(got, want) {
		return fmt.Sprintf("the changes are\n%v, want\n%v", got, want)
	}
	if got := summarizeChanges(t, r, q, uint64(len(all)), uint64(len(all))); !maps.Equal(got, want) {
		return fmt.Sprintf("the summary's changes are\n%v, want\n%v", got, want)
	}
	return ""
}

// reliableSource cuts the scans of a reducer, and repeats those that fail.
type reliableSource struct{ *cutSource }

func (s reliableSource) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	return s.Source.Scan(ctx, q)
}

func (s reliableSource) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	result, err := s.cutSource.Reduce(ctx, q)
	if errors.Is(err, errNoAnswer) {
		return s.cutSource.Reduce(ctx, q)
	}
	return result, err
}

func TestNumbersAndChangesEqualTheModel(t *testing.T) {
	const block = 16
	random := rand.New(rand.NewPCG(3, 4))
	dir := t.TempDir()
	relaytest.Start(t, dir).Stop(t)
	digests := adminservice.NewSmallDigests(block, 1<<20)
	addReports(t, dir, random, 70)
	compareWithModel(t, dir, random, digests)

	srv := relaytest.Start(t, dir)
	backup := srv.BackUp(t)
	srv.Stop(t)

	t.Log("an import extends the streams")
	other := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: backup}, other)
	addReports(t, other, random, 40)
	srv = relaytest.Start(t, other)
	archive := srv.Export(t, "house", "notes", "diary")
	srv.Stop(t)
	srv = relaytest.Start(t, dir)
	srv.Import(t, archive)
	srv.Stop(t)
	compareWithModel(t, dir, random, digests)

	t.Log("two streams are erased and created again")
	for _, ref := range []admin.StreamRef{houseStream, relaytest.Ref("notes")} {
		err := relay.Edit(t.Context(), dir, func(e admin.StoppedEditor) error { return e.EraseStream(t.Context(), ref) })
		if err == nil {
			err = relay.Edit(t.Context(), dir, func(e admin.StoppedEditor) error { return e.ReleaseStream(t.Context(), ref) })
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	addReports(t, dir, random, 60)
	compareWithModel(t, dir, random, digests)

	t.Log("after a restore, the streams take another course")
	relaytest.Restore(t, relay.Restore{File: backup, Force: true}, dir)
	addReports(t, dir, random, 50)
	compareWithModel(t, dir, random, adminservice.NewSmallDigests(block, 1<<20))
}

// Tables serve all types, a chosen type, a term for the type, and groups by a text or a number.
func TestNumbersReadNoFullBlock(t *testing.T) {
	dir := t.TempDir()
	relaytest.Start(t, dir).Stop(t)
	addReports(t, dir, rand.New(rand.NewPCG(1, 2)), 5*smallBlock)
	db, err := sqlite.OpenReader(filepath.Join(dir, "hearth.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	counter := &rowCounter{Reader: db}
	view := adminservice.NewStoreView("", dir, counter, nil, nil, nil).WithDigests(t.Context(), adminservice.NewSmallDigests(smallBlock, 1<<20))
	for _, q := range []admin.ReduceQuery{
		{},
		{GroupBy: "type"},
		{GroupBy: "room"},
		{GroupBy: "data.id"},
		{Scan: admin.ScanQuery{Types: []string{"plug"}}},
		{Scan: admin.ScanQuery{Search: `type="plug"`, After: 1, Before: 19}},
	} {
		for _, name := range []string{"house", "notes"} {
			counter.rows = 0
			q.Chart = "data.c"
			q.Scan.Stream = relaytest.Ref(name)
			if _, err := view.Reduce(t.Context(), q); err != nil || counter.rows > 0 {
				t.Errorf("%+v has read %d entries: %v", q, counter.rows, err)
			}
		}
	}
}
