package adminservice_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/data/seal"
	"hearth/internal/series"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

const smallBlock = 4

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func randomObject(random *rand.Rand) string {
	kind := pick(random, "door", "door", "Door", `d\u006for`, "plug", "leak", "21", "21.0", "rule_fired")
	value := pick(random, "21", "21.0", `"21"`, "-3", `" 30 "`, "9007199254740993", "1e400", "[1,40]", "[]", "null",
		`"K\u00fcche"`, `"KÜCHE"`, `"wifi"`, `"c>25"`, `"2027-01-02"`)
	member := fmt.Sprintf(pick(random, `"c":%s`, `"C":%s`, `"data":{"c":%s}`, `"room":%s`), value)
	return `{"type":"` + kind + `",` + member + "}"
}

// addRandom appends count events to the stream house of a stopped relay, and as many entries to notes.
func addRandom(t *testing.T, dir string, random *rand.Rand, count int) {
	t.Helper()
	var events []rawEvent
	var entries [][]byte
	for range count {
		actor := pick(random, "", `{"kind":"user","id":"u"}`)
		events = append(events, rawEvent{id: fmt.Sprint("e", random.Uint64()), actor: actor, event: randomObject(random)})

		object := []byte(randomObject(random))
		var decoded any
		_ = json.Unmarshal(object, &decoded) // 1e400 does not fit
		encoded, _ := cbor.Marshal(decoded)
		line := []byte(pick(random, "wifi c=41", "(c=21), data.c=-3", `room="K\u00fcche" c="30"`, "\x1b[36mc\x1b[0m=2\x1b[1m5", "c=21,5 c>25"))
		entries = append(entries, pick(random, object, object, object, encoded, encoded, line, line, []byte("küche\x00")))
	}

	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, entries...)
	srv.Stop(t)
	storeEvents(t, dir, events...)
}

func randomQuery(random *rand.Rand, all []browse.Record) browse.Query {
	term := func() string {
		value := pick(random, "21", "21.0", "25", "30", "-3", "40", "9007199254740992", "küche", "2027-01-01", "[]")
		test := pick(random, "c", "data.c", "room", "c[1]") + pick(random, "=", "!=", "<", "<=", ">", ">=") + value
		return pick(random, test, test, "type=door", `type!="DOOR"`, "type=21", "c=null", "küche", "WIFI", "leak", "rule_fired", `"c>25"`, `"c": 21`, `"id": "u"`)
	}
	at := func() time.Time { return pick(random, time.Time{}, time.Time{}, pick(random, all...).Time) }
	position := func() uint64 { return pick(random, 0, 0, pick(random, all...).Position) }

	return browse.Query{
		Search: pick(random, "", "", term(), term(), term()+" "+term()), Text: pick(random, "", "", "", "", "door"),
		Types: pick(random, nil, nil, nil, []string{"leak", "rule_fired"}), Actor: pick(random, "", "", "", "", "user:u"),
		Now: time.Now(), Since: at(), Until: at(), After: position(), Before: position(),
		Backward: pick(random, false, true), Limit: pick(random, 0, 0, 2), Parallel: true, UserData: pick(random, false, true),
		LatestBy: pick(random, "", "", "type", "type", "room"),
	}
}

// answers returns the matches of a query, its hint, changes and numbers, and its summary without and with a list and a chart.
func answers(t *testing.T, r *browse.Reader, q browse.Query, head uint64) []any {
	t.Helper()
	all := []any{readRecords(t, r, q)}
	for _, round := range []browse.Round{{}, {List: true, Rows: 2}, {Chart: "data.c"}} {
		s := r.Summarize(q, head)
		found, err := s.Older(t.Context(), round)
		if oldest, _ := s.Covered(); err != nil || oldest != 1 {
			t.Fatalf("%+v: the summary starts at %d: %v", q, oldest, err)
		}
		all = append(all, found, s.Groups())
	}

	q.ShortNames = true
	changes := q
	changes.Changes = "c"
	all = append(all, r.Hint(t.Context(), q))
	for record, err := range r.Records(t.Context(), changes, nil) {
		all = append(all, record, isRefused(t, err))
	}

	for _, per := range []series.Unit{"", series.Month} {
		q.Per = per
		rows, err := r.Stats(t.Context(), q, "c", func(_, _ uint64) {})
		all = append(all, rows, isRefused(t, err))
	}
	return all
}

// isRefused reports whether a name would mix two fields, and fails after any other error.
func isRefused(t *testing.T, err error) bool {
	t.Helper()
	if err != nil && !strings.Contains(err.Error(), "fits both") {
		t.Fatal(err)
	}
	return err != nil
}

// skipCounter adds up the positions that scans have skipped.
type skipCounter struct {
	adminservice.StoreView
	skipped *uint64
}

func (c skipCounter) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	result, err := c.StoreView.Scan(ctx, q)
	*c.skipped += result.Skipped
	return result, err
}

// compareAnswers runs random queries on a stopped relay, with and without digests.
func compareAnswers(t *testing.T, dir string, random *rand.Rand, digests *adminservice.Digests) {
	t.Helper()
	stopped, err := relay.OpenReadOnly(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer stopped.Close()

	for _, name := range []string{"house", "notes"} {
		s, err := stopped.Stream(t.Context(), relaytest.Ref(name))
		if err != nil {
			t.Fatal(err)
		}

		source := skipCounter{stopped.WithDigests(t.Context(), digests), new(uint64)}
		plain := browse.NewReader(stopped, s)
		all := readRecords(t, plain, browse.Query{})
		for range 40 {
			q := randomQuery(random, all)
			got := answers(t, browse.NewReader(source, s), q, s.Head)
			if want := answers(t, plain, q, s.Head); !reflect.DeepEqual(got, want) {
				t.Fatalf("%s, %+v:\ngot  %v\nwant %v", name, q, got, want)
			}
		}
		if *source.skipped == 0 {
			t.Errorf("%s: no scan has used a digest", name)
		}
	}
}

func TestDigestsChangeNoAnswer(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	dir := t.TempDir()
	digests := adminservice.NewSmallDigests(smallBlock, 1<<20)
	addRandom(t, dir, random, 30)
	compareAnswers(t, dir, random, digests)

	srv := relaytest.Start(t, dir)
	backup := srv.BackUp(t)
	srv.Stop(t)

	t.Log("an import extends the streams")
	other := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: backup}, other)
	addRandom(t, other, random, 21)
	srv = relaytest.Start(t, other)
	archive := srv.Export(t, "house", "notes")
	srv.Stop(t)
	srv = relaytest.Start(t, dir)
	srv.Import(t, archive)
	srv.Stop(t)
	compareAnswers(t, dir, random, digests)

	t.Log("the streams are erased and created again, and even their old digests do no harm")
	for _, ref := range []admin.StreamRef{houseStream, relaytest.Ref("notes")} {
		for _, edit := range []func(admin.StoppedEditor, context.Context, admin.StreamRef) error{
			admin.StoppedEditor.EraseStream, admin.StoppedEditor.ReleaseStream,
		} {
			if err := relay.Edit(t.Context(), dir, func(e admin.StoppedEditor) error { return edit(e, t.Context(), ref) }); err != nil {
				t.Fatal(err)
			}
		}
	}
	addRandom(t, dir, random, 40)
	compareAnswers(t, dir, random, digests)

	t.Log("after a restore, the relay starts without digests, and the streams take another course")
	relaytest.Restore(t, relay.Restore{File: backup, Force: true}, dir)
	addRandom(t, dir, random, 25)
	compareAnswers(t, dir, random, adminservice.NewSmallDigests(smallBlock, 1<<20))

	t.Log("the memory is full")
	const room = 90 << 10 // for house, and for a part of notes
	digests = adminservice.NewSmallDigests(smallBlock, room)
	compareAnswers(t, other, random, digests)

	view := openReadOnly(t, other).WithDigests(t.Context(), digests)
	count := view.CountDigests(t.Context(), "house") + view.CountDigests(t.Context(), "notes")
	if count*new(browse.Digest).Size() > room {
		t.Errorf("%d digests exceed %d bytes", count, room)
	}
}

func TestUnreadableStreamsLeaveRoomForDigests(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	sealer := seal.Sealer{Key: seal.GenerateKey(), Epoch: 1}
	for name, entry := range map[string][]byte{
		"binary": []byte("\xff\x00"), "encrypted": sealer.Seal([]byte("text")), "text": []byte(strings.Repeat("long ", 20_000)),
	} {
		srv.Append(t, name, 1, entry, entry, entry, entry, entry, entry, entry, entry)
	}
	srv.Stop(t)

	digests := adminservice.NewSmallDigests(smallBlock, 16<<10)
	view := openReadOnly(t, dir).WithDigests(t.Context(), digests)
	if got := view.CountDigests(t.Context(), "text"); got != 2 {
		t.Errorf("the text has %d digests, want 2", got)
	}
}

// rowCounter counts the entries that scans visit, and can report every stream as damaged.
type rowCounter struct {
	adminservice.Reader
	rows   int
	damage error
}

func (c *rowCounter) Stream(ctx context.Context, ref store.Ref) (store.Stream, error) {
	s, err := c.Reader.Stream(ctx, ref)
	s.Damage = c.damage
	return s, err
}

func (c *rowCounter) Scan(ctx context.Context, ref store.Ref, from, to uint64, skip func(store.Segment) (bool, bool), visit func(*store.Record) bool) error {
	if c.damage != nil {
		return c.damage
	}
	return c.Reader.Scan(ctx, ref, from, to, skip, func(r *store.Record) bool {
		c.rows++
		return visit(r)
	})
}

func TestGroupingByTypeReadsOnlyTheLastBlock(t *testing.T) {
	dir := t.TempDir()
	addRandom(t, dir, rand.New(rand.NewPCG(1, 2)), 5*smallBlock+1)
	db, err := sqlite.OpenReader(filepath.Join(dir, "hearth.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	counter := &rowCounter{Reader: db}
	view := adminservice.NewStoreView("", dir, counter, nil, nil, nil).WithDigests(t.Context(), adminservice.NewSmallDigests(smallBlock, 1<<20))
	s, err := openReadOnly(t, dir).Stream(t.Context(), houseStream)
	if err != nil {
		t.Fatal(err)
	}

	counter.rows = 0
	reader := browse.NewReader(view, s)
	q := browse.Query{LatestBy: "type", Since: s.CreatedAt.Add(-time.Hour)}
	summary := reader.Summarize(q, s.Head)
	if _, err := summary.Older(t.Context(), browse.Round{}); err != nil || counter.rows > 1+5 { // five rows find the period
		t.Errorf("the summary has read %d rows: %v", counter.rows, err)
	}

	counter.damage = &store.CorruptError{Ref: store.Ref(houseStream), Seq: 1}
	_, err = view.Reduce(t.Context(), admin.ReduceQuery{Scan: admin.ScanQuery{Stream: houseStream, Before: smallBlock + 1, Search: "absent"}})
	if err == nil {
		t.Error("the digests hide that the stream is damaged")
	}
}
