package automation_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/internal/testutil/needtest"
	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// An envelope has the right metadata and preserves the event's values byte for byte.
func TestEnvelopes(t *testing.T) {
	p := newService(t)
	done := p.publish(t, "notes", ` { "n" : 1e400 , "type" : "x.y" , "s" : "\u00e4\/" , "in" : [ 0.10 , -0 ] } `)
	p.publish(t, "notes", `{"events":[{"event":{"type":"z"},"id":"b"}],"correlation_id":"`+done[0].ID+`"}`)
	list, page := p.read(t, "notes", automation.Query{})
	if want := []string{`{"type":"x.y","n":1e400,"s":"\u00e4\/","in":[0.10,-0]}`, `{"type":"z"}`}; string(list[0].Event.JSON) != want[0] || string(list[1].Event.JSON) != want[1] {
		t.Errorf("unexpected events %s and %s", list[0].Event.JSON, list[1].Event.JSON)
	}
	if list[0].TS.IsZero() || list[1].TS.Before(list[0].TS) {
		t.Errorf("got times %v and %v, want them set and in order", list[0].TS, list[1].TS)
	}
	for i := range list {
		list[i].TS, list[i].Event = list[0].TS, automation.Event{}
	}
	want := []automation.Envelope{
		{Seq: 1, ID: done[0].ID, TS: list[0].TS, StreamID: "notes", Actor: user.Actor, CorrelationID: done[0].ID},
		{Seq: 2, ID: "b", TS: list[0].TS, StreamID: "notes", Actor: user.Actor, CorrelationID: done[0].ID},
	}
	if diff := cmp.Diff(want, list); diff != "" {
		t.Errorf("the envelopes (-want +got):\n%s", diff)
	}
	stream, err := p.store.Stream(t.Context(), store.Ref{Space: "default", Name: "notes"})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&protocol.Cursor{Stream: stream.Identity, Seq: 2, Link: stream.Link}, page.Cursor); diff != "" {
		t.Errorf("the cursor (-want +got):\n%s", diff)
	}
}

func TestUnknownStreamIsEmpty(t *testing.T) {
	p := newService(t)
	for _, q := range []automation.Query{{}, {After: 7}, {Last: new(10)}, {Types: []string{"x"}}} {
		list, page := p.read(t, "nothing", q)
		if len(list) > 0 || page.Cursor != nil || page.Next+page.Earlier > 0 || page.Reset != "" {
			t.Errorf("%+v has %d events: %+v", q, len(list), page)
		}
	}
}

// Pages match a model for any bounds, filter and direction, on both kinds of streams.
func TestPageModel(t *testing.T) {
	const head = 60
	p := newService(t)
	kinds := []string{"a", "b", "c"}
	for i := range head {
		p.publish(t, "events", fmt.Sprintf(`{"type":%q,"n":%d}`, kinds[i*i%7%3], i))
		p.append(t, "opaque", fmt.Sprint(i))
	}
	typeAt := map[string]func(seq uint64) string{
		"events": func(seq uint64) string { i := int(seq) - 1; return kinds[i*i%7%3] },
		"opaque": func(uint64) string { return "entry" },
	}
	rapid.Check(t, func(t *rapid.T) {
		stream := rapid.SampledFrom([]string{"events", "opaque"}).Draw(t, "stream")
		q := automation.Query{
			After:  rapid.Uint64Range(0, head).Draw(t, "after"),
			Before: rapid.Uint64Range(0, head+5).Draw(t, "before"),
			Types:  rapid.SampledFrom([][]string{nil, nil, {"a"}, {"b", "c"}, {"entry", "a"}, {}}).Draw(t, "types"),
		}
		n := rapid.IntRange(0, head+5).Draw(t, "n")
		last := rapid.Bool().Draw(t, "last")
		if last {
			q.Last = &n
		} else {
			q.Limit = &n
		}
		var wanted []uint64
		for seq := q.After + 1; seq <= head && (q.Before == 0 || seq < q.Before); seq++ {
			if q.Types == nil || slices.Contains(q.Types, typeAt[stream](seq)) {
				wanted = append(wanted, seq)
			}
		}
		want := wanted[:min(n, len(wanted))]
		if last {
			want = wanted[len(wanted)-min(n, len(wanted)):]
		}
		list, page := rapidRead(t, p, stream, q)
		if got := seqs(list); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
		for _, e := range list {
			if e.Event.Type != typeAt[stream](e.Seq) {
				t.Errorf("event %d: unexpected type %q", e.Seq, e.Event.Type)
			}
		}
		if last {
			if more := len(want) < len(wanted) && n > 0; more && page.Earlier == 0 || page.Earlier > 0 && len(want) > 0 && page.Earlier > want[0] {
				t.Errorf("matches %v: unexpected Earlier %d", wanted, page.Earlier)
			}
			return
		}
		if more := len(want) < len(wanted) && n > 0; more && page.Next == 0 || page.Next > 0 && page.Next != page.Cursor.Seq {
			t.Errorf("matches %v: unexpected Next %d", wanted, page.Next)
		}
	})
}

// rapidRead is like testService.read, for property tests.
func rapidRead(t *rapid.T, p *testService, stream string, q automation.Query) ([]automation.Envelope, automation.Page) {
	page, err := p.Read(t.Context(), user, stream, q)
	if err != nil {
		t.Fatal(err)
	}
	defer page.Release()
	var list []automation.Envelope
	if err := json.Unmarshal(slices.Concat(page.Pieces...), &list); err != nil {
		t.Fatal(err)
	}
	return list, page
}

// Following Next returns each event once, whichever limit ends the pages.
func TestPagination(t *testing.T) {
	p := newService(t)
	for range 3 {
		p.publish(t, "notes", listBody(4, `{"type":"large","data":"`+strings.Repeat("x", 1<<20)+`"}`))
		p.repeat(t, "notes", 2000, `{"type":"small"}`)
	}
	for _, c := range []struct {
		name  string
		q     automation.Query
		count int
		pages int
	}{
		{"default limit", automation.Query{}, 3*4 + 3*2000, 7},
		{"maximum limit", automation.Query{Limit: new(10_000)}, 3*4 + 3*2000, 2},
		{"large events", automation.Query{Types: []string{"large"}}, 12, 2},
		{"small events", automation.Query{Types: []string{"small"}, Limit: new(10_000)}, 6000, 1},
		{"no matches", automation.Query{Types: []string{"other"}}, 0, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			count, pages := 0, 0
			for {
				page := p.page(t, "notes", c.q)
				count += page.Count
				pages++
				if page.Next == 0 {
					break
				}
				if page.Next <= c.q.After {
					t.Fatalf("after %d: Next = %d, want a higher position", c.q.After, page.Next)
				}
				c.q.After = page.Next
			}
			if count != c.count || pages != c.pages {
				t.Errorf("got %d events in %d pages, want %d in %d", count, pages, c.count, c.pages)
			}
		})
	}
	t.Run("backwards", func(t *testing.T) {
		q := automation.Query{Last: new(1000), Types: []string{"large"}}
		count, pages := 0, 0
		for {
			page := p.page(t, "notes", q)
			count += page.Count
			pages++
			if page.Earlier == 0 {
				break
			}
			q.Before = page.Earlier
		}
		if count != 12 || pages != 2 {
			t.Errorf("got %d events in %d pages, want 12 in 2", count, pages)
		}
	})
}

// page reads a page and checks its bounds.
func (p *testService) page(t *testing.T, stream string, q automation.Query) automation.Page {
	t.Helper()
	page, err := p.Read(t.Context(), user, stream, q)
	if err != nil {
		t.Fatal(err)
	}
	size := 0
	for _, piece := range page.Pieces {
		size += len(piece)
	}
	if size > automation.MaxPage {
		t.Errorf("got %d bytes, want at most MaxPage", size)
	}
	page.Release()
	return page
}

// repeat publishes n copies of an event.
func (p *testService) repeat(t *testing.T, stream string, n int, event string) {
	t.Helper()
	once := mustDecode(t, event)
	if _, err := p.Publish(t.Context(), user, stream, automation.Publication{Events: slices.Repeat(once.Events, n)}); err != nil {
		t.Fatal(err)
	}
}

// A page that reaches the scan limit without a match still reports where to continue.
func TestScanEntryLimit(t *testing.T) {
	p := newService(t)
	for range 2 {
		p.repeat(t, "notes", 60_000, `{"type":"x"}`)
	}
	p.publish(t, "notes", `{"type":"y"}`)
	list, page := p.read(t, "notes", automation.Query{Types: []string{"y"}})
	if len(list) > 0 || page.Next != 100_000 || page.Cursor.Seq != 100_000 {
		t.Errorf("got %d events and Next %d, want 0 and 100000", len(list), page.Next)
	}
	if list, page = p.read(t, "notes", automation.Query{Types: []string{"y"}, After: page.Next}); len(list) != 1 || page.Next != 0 {
		t.Errorf("got %d events and Next %d, want 1 and 0", len(list), page.Next)
	}
	if list, page = p.read(t, "notes", automation.Query{Types: []string{"z"}, Last: new(1)}); len(list) > 0 || page.Earlier != 20_002 {
		t.Errorf("got %d events and Earlier %d, want 0 and 20002", len(list), page.Earlier)
	}
}

func TestScanByteLimit(t *testing.T) {
	needtest.Long(t, "writes 72 MiB")
	p := newService(t)
	for range 6 {
		p.repeat(t, "notes", 12, `{"type":"x","s":"`+strings.Repeat("s", 1<<20)+`"}`)
	}
	p.publish(t, "notes", `{"type":"y"}`)
	list, page := p.read(t, "notes", automation.Query{Types: []string{"y"}})
	if len(list) > 0 || page.Next != 64 {
		t.Errorf("got %d events and Next %d, want 0 and 64", len(list), page.Next)
	}
	if list, page = p.read(t, "notes", automation.Query{Types: []string{"z"}, Last: new(1)}); len(list) > 0 || page.Earlier < 2 || page.Earlier > 10 {
		t.Errorf("got %d events and Earlier %d, want 0 and 2 to 10", len(list), page.Earlier)
	}
}

// A read resumes after its cursor, or restarts with a reason if the history differs.
func TestResumeCursor(t *testing.T) {
	p := newService(t)
	for range 3 {
		p.publish(t, "notes", `{"type":"x"}`)
	}
	p.append(t, "opaque", "a", "b", "c")
	for _, stream := range []string{"notes", "opaque"} {
		_, page := p.read(t, stream, automation.Query{Limit: new(2)})
		at := *page.Cursor
		other, ahead, start := at, at, at
		other.Link[0]++
		ahead.Seq = 9
		start.Seq, start.Link = 0, protocol.Genesis(at.Stream)
		replaced := at
		replaced.Stream[0]++
		for _, c := range []struct {
			name  string
			q     automation.Query
			want  []uint64
			reset string
		}{
			{"valid", automation.Query{Cursor: &at}, []uint64{3}, ""},
			{"valid with an earlier position", automation.Query{Cursor: &at, After: 1}, []uint64{2, 3}, ""},
			{"from the start", automation.Query{Cursor: &start}, []uint64{1, 2, 3}, ""},
			{"diverged", automation.Query{Cursor: &other, After: 2}, []uint64{1, 2, 3}, automation.CursorDiverged},
			{"past the head", automation.Query{Cursor: &ahead, After: 9}, []uint64{1, 2, 3}, automation.CursorAhead},
			{"replaced", automation.Query{Cursor: &replaced}, []uint64{1, 2, 3}, automation.StreamReplaced},
			{"diverged with last", automation.Query{Cursor: &other, After: 2, Last: new(2)}, []uint64{2, 3}, automation.CursorDiverged},
		} {
			t.Run(stream+"/"+c.name, func(t *testing.T) {
				list, page := p.read(t, stream, c.q)
				if got := seqs(list); !slices.Equal(got, c.want) || page.Reset != c.reset {
					t.Errorf("got %v with reset %q, want %v with %q", got, page.Reset, c.want, c.reset)
				}
			})
		}
	}
	gone := protocol.Cursor{Seq: 1}
	if list, page := p.read(t, "gone", automation.Query{Cursor: &gone}); len(list) > 0 || page.Reset != automation.CursorAhead {
		t.Errorf("missing stream: got %d events and reset %q, want 0 and cursor_ahead", len(list), page.Reset)
	}
}

// A read past the head returns no events and the head's cursor.
func TestReadPastHead(t *testing.T) {
	p := newService(t)
	p.publish(t, "notes", `{"type":"x"}`)
	p.append(t, "opaque", "a")
	for _, stream := range []string{"notes", "opaque"} {
		for _, after := range []uint64{1, 2, 1 << 63} {
			list, page := p.read(t, stream, automation.Query{After: after})
			if len(list) > 0 || page.Next > 0 || page.Cursor == nil || page.Cursor.Seq != 1 {
				t.Errorf("%s after %d: got %d events, %+v; want an empty page at the head", stream, after, len(list), page)
			}
		}
	}
}

func TestBadQueries(t *testing.T) {
	p := newService(t)
	for _, c := range []struct {
		q    automation.Query
		want []string
	}{
		{automation.Query{Limit: new(1), Last: new(1)}, []string{"value_error query/last"}},
		{automation.Query{Limit: new(-1)}, []string{"out_of_range query/limit"}},
		{automation.Query{Limit: new(10_001)}, []string{"out_of_range query/limit"}},
		{automation.Query{Last: new(10_001)}, []string{"out_of_range query/last"}},
		{automation.Query{Types: []string{"x", ""}}, []string{"value_error query/type"}},
		{automation.Query{Types: []string{"\xff"}}, []string{"value_error query/type"}},
		{automation.Query{Types: make([]string, 1001)}, []string{"too_long query/type", "value_error query/type"}},
	} {
		_, err := p.Read(t.Context(), user, "notes", c.q)
		if diff := cmp.Diff(c.want, errorCodes(t, err)); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", c.q, diff)
		}
	}
	_, err := p.Read(t.Context(), user, "No", automation.Query{})
	if diff := cmp.Diff([]string{"value_error stream_id"}, errorCodes(t, err)); diff != "" {
		t.Errorf("a bad name (-want +got):\n%s", diff)
	}
}

// A filter matches escaped type names, and ignores text that resembles envelope fields.
func TestFilterMatchesOnlyType(t *testing.T) {
	p := newService(t)
	p.publish(t, "notes", `{"events":[
		{"event":{"a":1,"type":"sp\u00e4t\"\/"}},
		{"event":{"\u0074ype":"plain"},"id":",\"event\":{\"type\":\"late\""},
		{"event":{"type":"x","event":{"type":"late"},"s":",\"event\":{\"type\":\"late\""}}]}`)
	for name, want := range map[string][]uint64{"spät\"/": {1}, "plain": {2}, "late": {}, "x": {3}} {
		if list, _ := p.read(t, "notes", automation.Query{Types: []string{name}}); !slices.Equal(seqs(list), want) {
			t.Errorf("type %q: got %v, want %v", name, seqs(list), want)
		}
	}
}

// Store errors pass through unchanged, so that Reject can map them.
func TestClosedStore(t *testing.T) {
	p := newService(t)
	if err := p.store.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Read(t.Context(), user, "notes", automation.Query{}); !errors.Is(err, store.ErrClosed) {
		t.Errorf("Read: got %v, want ErrClosed", err)
	}
	if _, err := p.Publish(t.Context(), user, "notes", mustDecode(t, `{"type":"x"}`)); !errors.Is(err, store.ErrClosed) {
		t.Errorf("Publish: got %v, want ErrClosed", err)
	}
	if got := p.do(t, user, "notes", publishFrame("1", `{"type":"x"}`)); !strings.Contains(got, `"type":"busy"`) {
		t.Errorf("Do: got %s, want busy", got)
	}
}
