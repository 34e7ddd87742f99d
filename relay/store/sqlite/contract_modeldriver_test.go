package sqlite_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// modelDriver applies the same operations to a store and to the model.
type modelDriver struct {
	*testStore
	model  model
	ctx    context.Context
	spaces []string      // unique to this history; sorted, and after all earlier spaces
	moves  []store.Moved // expected published heads

	// State left by earlier histories.
	headsBefore  int
	totalsBefore store.Totals
}

// The store matches the model for random histories that include restarts and crashes.
func testModel(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	// Creating a store takes longer than most histories, so several share one, each in
	// its own spaces.
	const historiesPerStore = 5
	s := start(t, open)
	histories := 0
	rapid.Check(t, func(rt *rapid.T) {
		histories++
		if histories%historiesPerStore == 0 {
			s.close(t)
			s.folder = t.TempDir()
			s.Store = s.open(t, s.folder, s.recordHeads)
		}
		d := &modelDriver{testStore: s, model: newModel(), ctx: t.Context(), headsBefore: len(s.publishedHeads())}
		for _, space := range []string{"a", "b"} {
			d.spaces = append(d.spaces, fmt.Sprintf("%08d.%s", histories, space))
		}
		d.totalsBefore = d.totals(rt)
		rt.Repeat(map[string]func(*rapid.T){
			"append":   d.append,
			"batch":    d.append, // doubles the frequency of appends
			"publish":  d.publish,
			"find":     d.find,
			"commands": d.commandResults,
			"page":     d.page,
			"metadata": d.compareMetadata,
			"record":   d.record,
			"segments": d.segments,
			"epochs":   d.epochs,
			"reopen": func(rt *rapid.T) {
				if rapid.IntRange(0, 11).Draw(rt, "really") > 0 {
					rt.Skip("reopening is slow, so do it rarely")
				}
				s.reopen(t)
			},
			"crash": func(rt *rapid.T) {
				if rapid.IntRange(0, 23).Draw(rt, "really") > 0 {
					rt.Skip("crashing is slow, so do it rarely")
				}
				d.crash(t, rt)
			},
		})
		d.compare(rt)
	})
}

// refs returns the three streams of a history.
func (d *modelDriver) refs() []store.Ref {
	return []store.Ref{
		{Space: d.spaces[0], Name: "a"},
		{Space: d.spaces[0], Name: "b"},
		{Space: d.spaces[1], Name: "a"},
	}
}

// ref draws one of refs.
func (d *modelDriver) ref(rt *rapid.T) store.Ref {
	return rapid.SampledFrom(d.refs()).Draw(rt, "stream")
}

func (d *modelDriver) totals(rt *rapid.T) store.Totals {
	totals, err := d.Totals(d.ctx)
	if err != nil {
		rt.Fatal(err)
	}
	return totals
}

// contents is small so that duplicates occur, and spans several size classes.
var contents = []string{
	"", "a", "bc", sealed(""), sealed("x"), lock("y"), "S",
	"d", lock(""), sealed(strings.Repeat("z", 40_000)), strings.Repeat("z", 140_000), sealed(strings.Repeat("z", 300_000)),
}

// drawEntries draws indexes into contents, which keeps failure logs readable.
func drawEntries(rt *rapid.T) []string {
	var list []string
	for _, i := range rapid.SliceOfN(rapid.IntRange(0, len(contents)-1), 1, 5).Draw(rt, "entries") {
		list = append(list, contents[i])
	}
	return list
}

func (d *modelDriver) append(rt *rapid.T) {
	a := store.Append{Ref: d.ref(rt), Writer: rapid.SampledFrom([]string{"", "phone", "desk"}).Draw(rt, "writer")}
	s := d.model.streams[a.Ref]
	if s != nil && len(s.batches) > 0 && rapid.Bool().Draw(rt, "again") {
		a.Batch = s.batches[rapid.IntRange(0, len(s.batches)-1).Draw(rt, "batch")].Batch
		a.Batch.Stream, a.Batch.First = nil, nil
	} else {
		a.Batch = batch(rapid.Uint32Range(0, 3).Draw(rt, "epoch"), drawEntries(rt)...)
	}
	var head uint64
	var id protocol.Identity
	if s != nil {
		head, id = s.head(), s.id
	}
	switch rapid.IntRange(0, 5).Draw(rt, "identity") {
	case 0:
		a.Batch.Stream = &protocol.Identity{9}
	case 1, 2:
		a.Batch.Stream = &id
	}
	switch rapid.IntRange(0, 5).Draw(rt, "first") {
	case 0:
		a.Batch.First = new(rapid.Uint64().Draw(rt, "position"))
	case 1, 2:
		a.Batch.First = new(head + 1)
	}

	got, err := d.Append(d.ctx, a)
	want, refusal := d.model.append(a, got.Stream)
	matchError(rt, refusal, err)
	if got != want {
		rt.Fatalf("Append = %+v, want %+v", got, want)
	}
	if refusal == nil && !want.Repeated {
		d.moves = append(d.moves, store.Moved{Ref: a.Ref, Stream: want.Stream, Head: want.Last, Before: want.First - 1})
	}
	if diff := diffValues(d.moves, d.publishedHeads()[d.headsBefore:]); diff != "" {
		rt.Fatalf("published heads (-want +got):\n%s", diff)
	}
}

func (d *modelDriver) page(rt *rapid.T) {
	r := store.Read{
		Ref:     d.ref(rt),
		Entries: rapid.IntRange(1, 12).Draw(rt, "entries"),
		Bytes:   rapid.SampledFrom([]int{1, 2, 40_000, 140_001, 500_000, noLimit}).Draw(rt, "bytes"),
	}
	if s := d.model.streams[r.Ref]; s != nil && rapid.Bool().Draw(rt, "after") {
		seq := rapid.Uint64Range(0, s.head()).Draw(rt, "position")
		r.After = &protocol.Cursor{Stream: s.id, Seq: seq, Link: s.link(seq)}
		switch rapid.IntRange(0, 9).Draw(rt, "wrong") {
		case 0:
			r.After.Seq++
		case 1:
			r.After.Stream[0]++
		case 2:
			r.After.Link[0]++
		case 3:
			r.After.Seq += 1 << 62
		}
	}
	want, refusal := d.model.page(r)
	p, err := d.Page(d.ctx, r)
	matchError(rt, refusal, err)
	var got []protocol.Entry
	for e, err := range p.All() {
		if err != nil {
			rt.Fatal(err)
		}
		got = append(got, e)
	}
	if diff := diffValues(want, got); diff != "" {
		rt.Fatalf("page (-want +got):\n%s", diff)
	}
}

// compareMetadata compares Stream, Streams, Heads and Totals with the model.
func (d *modelDriver) compareMetadata(rt *rapid.T) {
	for ref, s := range d.model.streams {
		got, err := d.Stream(d.ctx, ref)
		if err != nil {
			rt.Fatal(err)
		}
		want := store.Stream{
			Ref: ref, Kind: s.kind, Identity: s.id, Epoch: s.epoch, Head: s.head(), Link: s.link(s.head()),
			Bytes: s.bytes(), CreatedAt: got.CreatedAt, WrittenAt: got.WrittenAt,
		}
		if diff := cmp.Diff(want, got); diff != "" {
			rt.Fatalf("stream (-want +got):\n%s", diff)
		}
	}
	list, err := d.Streams(d.ctx, store.Ref{Space: d.spaces[0]}, noLimit)
	if err != nil || len(list) != len(d.model.streams) || !slices.IsSortedFunc(list, func(a, b store.Stream) int { return compareRefs(a.Ref, b.Ref) }) {
		rt.Fatalf("Streams = %+v, %v, want all streams in order", list, err)
	}
	heads, err := d.Heads(d.ctx, d.spaces[0], []string{"b", "a"})
	if err != nil {
		rt.Fatal(err)
	}
	for i, name := range []string{"b", "a"} {
		var want store.State
		if s := d.model.streams[store.Ref{Space: d.spaces[0], Name: name}]; s != nil {
			want = store.State{Stream: s.id, Head: s.head()}
		}
		if heads[i] != want {
			rt.Fatalf("head of %s: got %+v, want %+v", name, heads[i], want)
		}
	}
	totals := d.totals(rt)
	want := d.totalsBefore
	want.Disk, want.Log = totals.Disk, totals.Log
	for _, s := range d.model.streams {
		want.Streams++
		want.Entries += s.head()
		want.Bytes += s.bytes()
	}
	if totals != want {
		rt.Fatalf("Totals = %+v, want %+v", totals, want)
	}
}

// record compares Record and Back with the model.
func (d *modelDriver) record(rt *rapid.T) {
	ref := d.ref(rt)
	s := d.model.streams[ref]
	if s == nil {
		_, err := d.Back(d.ctx, ref, 0, 1)
		matchError(rt, &store.NotFoundError{Ref: ref}, err)
		return
	}
	before := rapid.Uint64Range(0, s.head()+2).Draw(rt, "before")
	limit := rapid.IntRange(0, 12).Draw(rt, "limit")
	end := s.head()
	if before > 0 {
		end = min(end, before-1)
	}
	list, err := d.Back(d.ctx, ref, before, limit)
	if err != nil || len(list) != min(limit, int(end)) {
		rt.Fatalf("Back: unexpected count %d before position %d, %v", len(list), before, err)
	}
	for _, r := range list {
		d.compareRecord(rt, s, end, r)
		one, err := d.Record(d.ctx, ref, end)
		if err != nil {
			rt.Fatal(err)
		}
		d.compareRecord(rt, s, end, one)
		end--
	}
}

func (d *modelDriver) compareRecord(rt *rapid.T, s *modelStream, seq uint64, got store.Record) {
	want := store.Record{Entry: s.entries[seq-1], Writer: s.writers[seq-1], WrittenAt: got.WrittenAt}
	if diff := diffValues(want, got); diff != "" {
		rt.Fatalf("record (-want +got):\n%s", diff)
	}
}

// compare compares all metadata and entries with the model.
func (d *modelDriver) compare(rt *rapid.T) {
	d.compareMetadata(rt)
	for ref, s := range d.model.streams {
		p, err := d.Page(d.ctx, store.Read{Ref: ref, Entries: noLimit, Bytes: noLimit})
		if err != nil {
			rt.Fatal(err)
		}
		got := make([]protocol.Entry, 0, p.Count)
		for e, err := range p.All() {
			if err != nil {
				rt.Fatal(err)
			}
			got = append(got, e)
		}
		if diff := diffValues(s.entries, got); diff != "" {
			rt.Fatalf("entries (-want +got):\n%s", diff)
		}
	}
}

// matchError checks that err wraps an error equal to want, or that both are nil.
func matchError(rt *rapid.T, want, err error) {
	if want == nil {
		if err != nil {
			rt.Fatalf("unexpected error: %v", err)
		}
		return
	}
	got := reflect.New(reflect.TypeOf(want))
	if !errors.As(err, got.Interface()) || !cmp.Equal(want, got.Elem().Interface(), cmpOptions) {
		rt.Fatalf("got error %v, want %v", err, want)
	}
}

// segments verifies a stream segment by segment and compares it with the model.
func (d *modelDriver) segments(rt *rapid.T) {
	ref := d.ref(rt)
	s := d.model.streams[ref]
	if s == nil {
		_, err := d.Segments(d.ctx, ref, 0, 1)
		matchError(rt, &store.NotFoundError{Ref: ref}, err)
		return
	}
	verifier := store.NewChainVerifier(ref, s.kind, s.id)
	var got []protocol.Entry
	for verifier.Seq() < s.head() {
		segments, err := d.Segments(d.ctx, ref, verifier.Seq(), s.head())
		if err != nil {
			rt.Fatal(err)
		}
		job, err := verifier.Take(segments)
		if err == nil {
			err = job.Check()
		}
		if err != nil {
			rt.Fatal(err)
		}
		for _, seg := range segments {
			for e, err := range (store.Page{Wire: [][]byte{seg.Wire}}).All() {
				if err != nil {
					rt.Fatal(err)
				}
				got = append(got, e)
			}
		}
	}
	if diff := diffValues(s.entries, got); diff != "" {
		rt.Fatalf("segments (-want +got):\n%s", diff)
	}
}

// epochs compares the epoch starts of a stream with the model.
func (d *modelDriver) epochs(rt *rapid.T) {
	ref := d.ref(rt)
	var want []store.EpochStart
	var refusal error = &store.NotFoundError{Ref: ref}
	if s := d.model.streams[ref]; s != nil {
		refusal = nil
		for i, e := range s.entries {
			if i == 0 || e.Epoch != s.entries[i-1].Epoch {
				want = append(want, store.EpochStart{Epoch: e.Epoch, Seq: e.Seq})
			}
		}
		slices.Reverse(want)
	}
	got, err := d.Epochs(d.ctx, ref, noLimit)
	matchError(rt, refusal, err)
	if diff := diffValues(want, got); diff != "" {
		rt.Fatalf("epochs (-want +got):\n%s", diff)
	}
}
