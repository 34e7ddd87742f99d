package adminservice_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/internal/data/seal"
	"hearth/internal/series"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
)

var errNoAnswer = errors.New("no answer")

// cutSource ends its scans at random places, fails some of them, and measures their results.
type cutSource struct {
	browse.Source
	seed, longest uint64 // no scan is cut if longest is 0

	mu             sync.Mutex
	failures       map[uint64]bool // by the start of the scan
	total, largest int             // bytes of results
}

func (s *cutSource) cut(q admin.ScanQuery) (admin.ScanQuery, error) {
	if s.longest == 0 || q.Before-q.After <= 2 {
		return q, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	random := rand.New(rand.NewPCG(s.seed, q.After))
	if random.IntN(20) == 0 && !s.failures[q.After] {
		s.failures[q.After] = true
		return q, errNoAnswer
	}
	q.Before = min(q.Before, q.After+2+random.Uint64N(s.longest))
	return q, nil
}

func (s *cutSource) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	q, err := s.cut(q)
	if err != nil {
		return admin.ScanResult{}, err
	}
	return s.Source.Scan(ctx, q)
}

func (s *cutSource) Reduce(ctx context.Context, q admin.ReduceQuery) (decoded admin.Reduction, err error) {
	if q.Scan, err = s.cut(q.Scan); err != nil {
		return decoded, err
	}
	result, err := s.Source.(admin.Reducer).Reduce(ctx, q)
	if err != nil {
		return decoded, err
	}

	body, _ := json.Marshal(result)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total += len(body)
	s.largest = max(s.largest, len(body))
	err = json.Unmarshal(body, &decoded)
	return decoded, err
}

// digest is what a summary shows. Its maps have the folded values as keys.
type digest struct {
	positions []uint64
	groups    map[string][2]uint64 // count and newest position
	lines     map[string]series.Part
}

func newDigest() digest {
	return digest{groups: map[string][2]uint64{}, lines: map[string]series.Part{}}
}

// summarize scans backward from start, and then forward to head. It repeats unanswered rounds.
func summarize(r *browse.Reader, q browse.Query, chart string, start, head uint64) (digest, error) {
	ctx := context.Background()
	d := newDigest()
	s := r.Summarize(q, start)
	round := browse.Round{List: true, Chart: chart}
	for oldest, newest := s.Covered(); oldest > 1 || newest < head; oldest, newest = s.Covered() {
		var found browse.Found
		var err error
		if oldest > 1 {
			found, err = s.Older(ctx, round)
			d.positions = append(d.positions, found.Positions...)
		} else {
			found, err = s.Newer(ctx, round, head)
			slices.Reverse(found.Positions)
			d.positions = slices.Insert(d.positions, 0, found.Positions...)
		}
		if err != nil && !errors.Is(err, errNoAnswer) {
			return d, err
		}
	}

	for _, g := range s.Groups() {
		if q.LatestBy == "" {
			break
		}
		if record, err := s.Newest(ctx, g.Key); record.Position != g.Newest {
			return d, fmt.Errorf("the row of %d is %d: %w", g.Newest, record.Position, err)
		}
	}
	for _, g := range s.Groups() {
		value := strings.ToLower(g.Value)
		d.groups[value] = [2]uint64{g.Count, g.Newest}
		if line, _ := s.Line(g.Key); line != nil {
			d.lines[value] = line.Part()
		}
	}
	return d, nil
}

// wantedDigest decodes every match with encoding/json. The lines go to the groups that reported last up to start.
func wantedDigest(matches []browse.Record, groupBy string, start uint64) digest {
	d := newDigest()
	lines := map[string]*series.Series{}
	reported := map[string]uint64{}
	for _, r := range matches {
		var content struct {
			Type, Room string
			Data       struct{ C *float64 }
		}
		_ = json.Unmarshal(r.Content, &content)
		userData := r.Type != "rule_fired" && r.State != browse.StreamKey
		if userData || groupBy == "" {
			d.positions = append(d.positions, r.Position)
		}
		if !userData {
			continue
		}

		value := map[string]string{"room": strings.ToLower(content.Room), "type": content.Type}[groupBy]
		group := [2]uint64{d.groups[value][0] + 1}
		if groupBy != "" {
			group[1] = r.Position
		}
		d.groups[value] = group

		if content.Data.C != nil {
			lines[value] = cmp.Or(lines[value], new(series.Series))
			lines[value].Add(r.Position, r.Time, *content.Data.C)
			if r.Position <= start {
				reported[value] = r.Position
			}
		}
	}

	values := slices.SortedFunc(maps.Keys(lines), func(a, b string) int { return cmp.Compare(reported[b], reported[a]) })
	for _, value := range values[:min(len(values), browse.MaxLines)] {
		d.lines[value] = lines[value].Part()
	}
	slices.Reverse(d.positions)
	return d
}

// reports returns JSON of twelve rooms, of which nine fall silent halfway.
func reports(count int) (contents [][]byte) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range count {
		room := random.IntN(12 - 2*i/count*9)
		data := fmt.Sprintf(`"data":{"c":%d}`, random.IntN(5)+1000*(i%211/210))
		contents = append(contents, []byte([]string{
			fmt.Sprintf(`{"type":"climate","room":"room %d",%s}`, room, data),
			fmt.Sprintf(`{"type":"plug","room":"ROOM %d",%s}`, room, strings.Replace(data, "c", `\u0063`, 1)),
			fmt.Sprintf(`{"type":"door","room":"room %d","c":7,"event":{"type":"x"}}`, room),
			fmt.Sprintf(`{"type":"rule_fired","room":"den",%s}`, data),
			fmt.Sprintf(`{"type":"clim\u0061te",%s}`, data),
		}[random.IntN(8)%5]))
	}
	return contents
}

// Reduce fails the test of an unlocked reader, which must not name its fields to the relay.
func (wordlessSource) Reduce(context.Context, admin.ReduceQuery) (admin.Reduction, error) {
	return admin.Reduction{}, errors.New("the fields reached the relay")
}

func TestRelayAndReaderReduceAlike(t *testing.T) {
	const head = 1300
	key := seal.GenerateKey()
	keyEntry := seal.NewKeyEntry(key, "secret", seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, 0)
	sealed := [][]byte{keyEntry[:]}
	var events []rawEvent
	for i, content := range reports(head) {
		events = append(events, rawEvent{id: fmt.Sprint("e", i), event: string(content)})
		sealed = append(sealed, (&seal.Sealer{Key: key, Epoch: 1}).Seal(content))
	}

	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "diary", 1, sealed[:head]...)
	for batch := range slices.Chunk(reports(head), 100) {
		srv.Append(t, "notes", 1, batch...)
	}
	srv.Stop(t)
	storeEvents(t, dir, events...)
	relay := openReadOnly(t, dir)

	source := &cutSource{Source: relay}
	open := func(name string, source browse.Source) *browse.Reader {
		s, err := relay.Stream(t.Context(), relaytest.Ref(name))
		if err != nil {
			t.Fatal(err)
		}
		return browse.NewReader(source, s)
	}
	unlocked, err := open("diary", wordlessSource{source}).Unlock(t.Context(), "secret")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := summarize(open("diary", wordlessSource{source}), browse.Query{}, "data.c", head, head); !errors.Is(err, browse.ErrLocked) {
		t.Errorf("the chart of a locked stream: %v", err)
	}

	withoutReduce := struct{ browse.Source }{source}
	streams := [][]*browse.Reader{
		{open("house", source), open("house", withoutReduce)},
		{open("notes", source), open("notes", withoutReduce)},
		{unlocked},
	}

	rapid.Check(t, func(t *rapid.T) {
		readers := streams[rapid.IntRange(0, 2).Draw(t, "stream")]
		start := rapid.Uint64Range(600, head).Draw(t, "start")
		q := browse.Query{
			Search: rapid.SampledFrom([]string{"", "data.c>1", "plug", `room="room 7"`}).Draw(t, "search"),
			After:  rapid.Uint64Range(0, 100).Draw(t, "after"),
			Before: rapid.SampledFrom([]uint64{0, 700, 1250}).Draw(t, "before"),
		}
		source.longest = 0
		matches := readRecords(t, readers[0], q)
		q.LatestBy = rapid.SampledFrom([]string{"room", "type", ""}).Draw(t, "group")
		want := wantedDigest(matches, q.LatestBy, start)

		for i, r := range readers {
			source.seed = rapid.Uint64().Draw(t, "seed")
			source.longest = rapid.SampledFrom([]uint64{300, 40, 5000}).Draw(t, "longest scan")
			source.failures = map[uint64]bool{}
			if got, err := summarize(r, q, "data.c", start, head); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("reader %d: %v\ngot  %v\nwant %v", i, err, got, want)
			}
		}
	})
}

func TestSummaryWithEachReader(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, reports(60)...)

	eachReader(t, srv.Owner(), "notes", func(t *testing.T, r *browse.Reader) {
		q := browse.Query{Search: "type!=door"}
		want := wantedDigest(readRecords(t, r, q), "room", 60)
		q.LatestBy = "room"
		if got, err := summarize(r, q, "data.c", 60, 60); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%v\ngot  %v\nwant %v", err, got, want)
		}

		if _, err := summarize(r, q, "", 61, 61); !errors.Is(err, browse.ErrReplaced) {
			t.Errorf("a stream that has shrunk: %v", err)
		}
	})
}

func TestReductionsAreSmall(t *testing.T) {
	for name, c := range map[string]struct{ entries, groups, padding, percent int }{
		"few groups":       {30_000, 26, 100, 2},
		"10,000 groups":    {12_000, 10_000, 200, 300},
		"few large groups": {200, 3, 200_000, 5},
		"large entries":    {50, 50, 200_000, 140},
	} {
		t.Run(name, func(t *testing.T) {
			srv := relaytest.Start(t, t.TempDir())
			var entries [][]byte
			for i := range c.entries {
				entries = append(entries, fmt.Appendf(nil, `{"id":%d,"text":"%s"}`, i%c.groups, strings.Repeat("x", c.padding)))
			}
			for batch := range slices.Chunk(entries, c.entries/10) {
				srv.Append(t, "notes", 1, batch...)
			}

			s := srv.Stream(t, "notes")
			source := &cutSource{Source: srv.Owner().(browse.Source)}
			got, err := summarize(browse.NewReader(source, s), browse.Query{LatestBy: "id"}, "", s.Head, s.Head)
			if err != nil || len(got.groups) != c.groups || len(got.positions) != c.entries {
				t.Errorf("%d groups of %d matches: %v", len(got.groups), len(got.positions), err)
			}
			if source.largest > 1<<20 || 100*source.total > c.percent*int(s.Bytes) {
				t.Errorf("results of up to %d bytes, and %d in all, for a stream of %d", source.largest, source.total, s.Bytes)
			}
		})
	}
}

// Small entries lengthen the ranges, until a round meets the large entries before them.
func TestRoundsStayShort(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for i := range 60 {
		srv.Append(t, "notes", 1, fmt.Appendf(nil, `{"id":%d,"text":"%s"}`, i, strings.Repeat("x", 250_000)))
	}
	srv.Append(t, "notes", 1, slices.Repeat([][]byte{[]byte("small")}, 4000)...)

	s := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes")).Summarize(browse.Query{LatestBy: "id"}, 4060)
	for len(s.Groups()) < 2 {
		if _, err := s.Older(t.Context(), browse.Round{}); err != nil {
			t.Fatal(err)
		}
	}
	if oldest, _ := s.Covered(); oldest == 1 {
		t.Error("one round has read all large entries")
	}
}

// The window cannot recover from a panic in another goroutine.
func TestPanicOfAScanReachesTheCaller(t *testing.T) {
	_, err := browse.NewReader(nil, admin.Stream{}).Summarize(browse.Query{}, 1).Older(t.Context(), browse.Round{})
	if err == nil || !strings.Contains(err.Error(), "internal error: runtime error: invalid memory address or nil pointer") {
		t.Errorf("got %v", err)
	}
}

func TestReduceChecksRowsAndPoints(t *testing.T) {
	for mark, shown := range map[string]bool{"first": true, "spike": true, "count": false, "final": true, "newest": true} {
		t.Run(mark, func(t *testing.T) {
			dir := t.TempDir()
			srv := relaytest.Start(t, dir)
			srv.Append(t, "notes", 1, bytes.Fields([]byte(`{"c":1,"m":"<first>"} {"c":9,"m":"<spike>"} {"c":2,"m":"<count>"} {"c":3,"m":"<final>"} {"m":"<newest>"}`))...)
			srv.Stop(t)

			path := filepath.Join(dir, "hearth.db")
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, bytes.ReplaceAll(data, []byte("<"+mark+">"), []byte("("+mark+")")), 0o600); err != nil {
				t.Fatal(err)
			}

			_, err = openReadOnly(t, dir).Reduce(t.Context(), admin.ReduceQuery{
				Scan: admin.ScanQuery{Stream: relaytest.Ref("notes")}, GroupBy: "room",
				Chart: "c", Lines: map[admin.GroupKey]series.Widths{browse.NoValue: {Time: 255, Position: 10}},
			})
			if (err != nil) != shown || shown && !strings.Contains(err.Error(), "hash chain") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestReduceRefusesInvalidQueries(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte("1"))
	nine := map[admin.GroupKey]series.Widths{}
	for key := range admin.GroupKey(9) {
		nine[key] = series.Widths{}
	}

	for want, q := range map[string]admin.ReduceQuery{
		"at most 8 lines": {Lines: nine}, "between 0": {Rows: -1}, "and 1000": {Samples: 1001},
		"needs an offset": {Calendar: &series.Calendar{Unit: series.Day}}, "the unit": {Calendar: series.NewCalendar("week", time.UTC)},
	} {
		q.Scan.Stream = relaytest.Ref("notes")
		if _, err := srv.Owner().Reduce(t.Context(), q); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
