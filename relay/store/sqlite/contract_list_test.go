package sqlite_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Heads returns one snapshot in request order, with zero states for missing streams.
func testHeads(t *testing.T, open opener) {
	s := start(t, open)
	a := s.write(t, named("a"), batch(1, "1", "2"))
	b := s.write(t, named("b"), batch(1, "1"))
	s.write(t, store.Ref{Space: "other", Name: "c"}, batch(1, "1"))
	one, two := store.State{Stream: a.Stream, Head: 2}, store.State{Stream: b.Stream, Head: 1}
	for _, c := range []struct {
		names []string
		want  []store.State
	}{
		{nil, nil},
		{[]string{"a"}, []store.State{one}},
		{[]string{"b", "none", "a", "c", "a"}, []store.State{two, {}, one, {}, one}},
	} {
		got, err := s.Heads(t.Context(), "default", c.names)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "heads", c.want, got)
	}
	got, err := s.Heads(t.Context(), "no such space", []string{"a"})
	if err != nil || len(got) != 1 || got[0].Exists() {
		t.Errorf("missing space: got %v, %v, want one zero state", got, err)
	}

	// Each round writes a before b, so no snapshot has b ahead of a.
	const rounds = 200
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range rounds {
			for _, name := range []string{"a", "b"} {
				if _, err := s.Append(t.Context(), store.Append{Ref: named(name), Batch: batch(1, "x")}); err != nil {
					t.Error(err)
					return
				}
			}
		}
	}()
	for running := true; running; {
		select {
		case <-done:
			running = false
		default:
			runtime.Gosched() // do not starve the writer
		}
		heads, err := s.Heads(t.Context(), "default", []string{"b", "a"})
		if err != nil {
			t.Fatal(err)
		}
		if b, a := heads[0].Head-1, heads[1].Head-2; b > a || a > b+1 {
			t.Fatalf("inconsistent snapshot: %d writes to a, %d to b", a, b)
		}
	}
}

// Streams are listed by space and name, in pages.
func testStreams(t *testing.T, open opener) {
	s := start(t, open)
	var refs []store.Ref
	for _, space := range []string{"b", "a", "a.b", "c"} {
		for _, name := range []string{"z", "0", "a-b", "a", "a.b", "a_b", "ab"} {
			refs = append(refs, store.Ref{Space: space, Name: name})
		}
	}
	for _, ref := range refs {
		s.write(t, ref, batch(1, "x"))
	}
	slices.SortFunc(refs, compareRefs)
	for _, limit := range []int{1, 2, 7, len(refs), len(refs) + 1} {
		var got []store.Ref
		for after := (store.Ref{}); ; {
			list, err := s.Streams(t.Context(), after, limit)
			if err != nil {
				t.Fatal(err)
			}
			if len(list) > limit {
				t.Fatalf("got %d streams, want at most %d", len(list), limit)
			}
			if len(list) == 0 {
				break
			}
			for _, stream := range list {
				got = append(got, stream.Ref)
			}
			after = got[len(got)-1]
		}
		equal(t, "streams", refs, got)
	}
	// The start key need not name an existing stream.
	list, err := s.Streams(t.Context(), store.Ref{Space: "a.b", Name: "a/"}, 1)
	if err != nil || len(list) != 1 || list[0].Ref != (store.Ref{Space: "a.b", Name: "a_b"}) {
		t.Errorf("after a missing stream: got %+v, %v, want a_b", list, err)
	}
	list, err = s.Streams(t.Context(), store.Ref{Space: "aa"}, 1)
	if err != nil || len(list) != 1 || list[0].Ref != (store.Ref{Space: "b", Name: "0"}) {
		t.Errorf("after a missing space: got %+v, %v, want the first stream of b", list, err)
	}
}

func compareRefs(a, b store.Ref) int {
	if c := strings.Compare(a.Space, b.Space); c != 0 {
		return c
	}
	return strings.Compare(a.Name, b.Name)
}

// Stream returns the current metadata, also after a restart.
func testStream(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	before := time.Now().Truncate(time.Millisecond)
	w := s.write(t, ref, batch(3, "a", "bcd"))
	s.write(t, ref, batch(4, "ef", ""))
	chain := protocol.NewChain(0, protocol.Genesis(w.Stream))
	chain.Next(3, []byte("a"))
	chain.Next(3, []byte("bcd"))
	chain.Next(4, []byte("ef"))
	want := store.Stream{Ref: ref, Identity: w.Stream, Epoch: 4, Head: 4, Link: chain.Next(4, nil), Bytes: 6}
	for range 2 {
		got, err := s.Stream(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		list, err := s.Streams(t.Context(), store.Ref{}, 2)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "streams", []store.Stream{got}, list)
		if got.CreatedAt.Before(before) || got.WrittenAt.Before(got.CreatedAt) || got.WrittenAt.After(time.Now()) {
			t.Errorf("created at %s, written at %s, want ordered times between %s and now", got.CreatedAt, got.WrittenAt, before)
		}
		got.CreatedAt, got.WrittenAt = time.Time{}, time.Time{}
		equal(t, "stream", want, got)
		s.reopen(t)
	}
}

// Back reads newest first, across batch boundaries.
func testBack(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	_, entries := writeMixedBatches(t, s, ref)
	head := uint64(len(entries))
	back := func(before uint64, limit int) []protocol.Entry {
		records, err := s.Back(t.Context(), ref, before, limit)
		if err != nil {
			t.Fatal(err)
		}
		list := make([]protocol.Entry, len(records))
		for i, r := range records {
			list[i] = r.Entry
		}
		slices.Reverse(list)
		return list
	}
	for _, limit := range []int{0, 1, 2, 3, 7, len(entries), len(entries) + 1} {
		equal(t, "back from the head", entries[max(0, len(entries)-limit):], back(0, limit))
		for before := uint64(1); before <= head+2; before++ {
			end := min(before-1, head)
			equal(t, fmt.Sprint("back from ", before), entries[max(0, int(end)-limit):end], back(before, limit))
		}
	}
	_, err := s.Back(t.Context(), named("none"), 0, 1)
	wantEqualError(t, err, &store.NotFoundError{Ref: named("none")})
}

// Back stops at the byte limit of a page and can resume there.
func testBackBytes(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	ref := named("notes")
	large := string(make([]byte, protocol.MaxPageData/2+1))
	for _, entry := range []string{large, large, large, large, "small", string(make([]byte, protocol.MaxEntry))} {
		s.write(t, ref, batch(1, entry))
	}
	before := uint64(0)
	for _, want := range [][]uint64{{6}, {5, 4, 3}, {2, 1}, nil} {
		records, err := s.Back(t.Context(), ref, before, 100)
		if err != nil {
			t.Fatal(err)
		}
		var got []uint64
		for _, r := range records {
			got = append(got, r.Seq)
		}
		equal(t, fmt.Sprint("back from ", before), want, got)
		if len(got) > 0 {
			before = got[len(got)-1]
		}
	}
}

// Record returns an entry with its time and writer.
func testRecord(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	writers := []string{"", "phone", "phone", "desk", "", "desk"}
	before := time.Now().Truncate(time.Millisecond)
	for i, writer := range writers {
		b := batch(1, fmt.Sprint(i), "more")
		if _, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b, Writer: writer}); err != nil {
			t.Fatal(err)
		}
	}
	for _, e := range s.readAll(t, ref, noLimit) {
		r, err := s.Record(t.Context(), ref, e.Seq)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "entry", e, r.Entry)
		equal(t, "writer", writers[(e.Seq-1)/2], r.Writer)
		if r.WrittenAt.Before(before) || r.WrittenAt.After(time.Now()) {
			t.Errorf("written at %s, want between %s and now", r.WrittenAt, before)
		}
	}
	for _, seq := range []uint64{0, 13, 1 << 63} {
		_, err := s.Record(t.Context(), ref, seq)
		wantEqualError(t, err, &store.NotFoundError{Ref: ref, Seq: seq})
	}
	_, err := s.Record(t.Context(), named("none"), 1)
	wantEqualError(t, err, &store.NotFoundError{Ref: named("none")})
}

// Totals survive a restart and exclude repeated and refused batches.
func testTotals(t *testing.T, open opener) {
	s := start(t, open)
	check := func(streams int, entries, bytes uint64) {
		t.Helper()
		got, err := s.Totals(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got.Disk < got.Log || got.Disk == 0 {
			t.Errorf("inconsistent sizes: %d bytes on disk, %d in the WAL", got.Disk, got.Log)
		}
		got.Disk, got.Log = 0, 0
		equal(t, "totals", store.Totals{Streams: streams, Entries: entries, Bytes: bytes}, got)
	}
	check(0, 0, 0)
	s.write(t, named("a"), batch(1, "12", "345"))
	s.write(t, named("b"), batch(1, sealed("6")))
	check(2, 3, 8)
	s.write(t, named("b"), batch(1, sealed("6"))) // a repeat
	if _, err := s.tryWrite(t, named("a"), batch(0, "stale")); err == nil {
		t.Error("a lower epoch was accepted")
	}
	check(2, 3, 8)
	s.reopen(t)
	check(2, 3, 8)
	s.write(t, named("a"), batch(1, "7"))
	check(2, 4, 9)
	s.write(t, named("a"), batch(1, "8"))
	check(2, 5, 10)
}

// Epochs lists the start of each epoch, newest first.
func testEpochs(t *testing.T, open opener) {
	s := start(t, open)
	var want []store.EpochStart
	seq := uint64(1)
	for i, epoch := range []uint32{0, 1, 2, 70_000, 1<<32 - 1} {
		want = append([]store.EpochStart{{Epoch: epoch, Seq: seq}}, want...)
		for n := range 1 + 3*i {
			s.write(t, named("notes"), batch(epoch, fmt.Sprint(n), "more"))
			seq += 2
		}
	}
	for _, limit := range []int{0, 1, 3, 5, 100} {
		got, err := s.Epochs(t.Context(), named("notes"), limit)
		if err != nil {
			t.Fatal(err)
		}
		if len(got) == 0 {
			got = []store.EpochStart{}
		}
		equal(t, fmt.Sprintf("up to %d epochs", limit), want[:min(limit, len(want))], got)
	}
	if _, err := s.Epochs(t.Context(), named("none"), 1); !cause.Has[*store.NotFoundError](err) {
		t.Errorf("got %v, want a NotFoundError", err)
	}
}
