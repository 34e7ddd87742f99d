package sqlite_test

import (
	"fmt"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Segments hold a stream's entries with their writer and time, and exclude writes past
// the requested head.
func testSegments(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	for i := range 9 {
		b := batch(uint32(i), fmt.Sprint(i), "S\x01")
		if i == 5 {
			b = emptyEntries(40_000)
			b.Epoch = 5
		}
		if _, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b, Writer: fmt.Sprint(i % 3)}); err != nil {
			t.Fatal(err)
		}
	}
	stream, err := s.Stream(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	want := s.readAll(t, ref, protocol.MaxPageEntries)
	verifier := store.NewChainVerifier(ref, stream.Kind, stream.Identity)
	var got []protocol.Entry
	for verifier.Seq() < stream.Head {
		segments, err := s.Segments(t.Context(), ref, verifier.Seq(), stream.Head)
		if err != nil {
			t.Fatal(err)
		}
		job, err := verifier.Take(segments)
		if err == nil {
			err = job.Check()
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range segments {
			record, err := s.Record(t.Context(), ref, r.First)
			if err != nil || record.Writer != r.Writer || !record.WrittenAt.Equal(r.WrittenAt) {
				t.Fatalf("segment %d has writer %q and time %v, but Record has %q, %v, %v", r.First, r.Writer, r.WrittenAt, record.Writer, record.WrittenAt, err)
			}
			for e, err := range (store.Page{Wire: [][]byte{r.Wire}}).All() {
				if err != nil {
					t.Fatal(err)
				}
				if e.Seq < 12 || e.Seq > 40_000 {
					got = append(got, e)
				}
			}
		}
		s.write(t, ref, batch(9, "meanwhile"))
	}
	if err := verifier.End(stream); err != nil {
		t.Error(err)
	}
	equal(t, "entries", append(want[:11:11], want[40_000:]...), got)
	if segments, err := s.Segments(t.Context(), ref, stream.Head, stream.Head); err != nil || len(segments) != 0 {
		t.Errorf("after the head: got %v, %v, want none", segments, err)
	}
	_, err = s.Segments(t.Context(), named("none"), 0, 1)
	wantEqualError(t, err, &store.NotFoundError{Ref: named("none")})
}

// A pack may end within a segment, because a restore or a repair draws other boundaries.
func testSegmentsFromTheMiddle(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	var heads []uint64
	for i, b := range []protocol.Batch{batch(0, "a", "bb", "ccc"), batch(1, "dddd"), batch(1, "e", "", "ff", "g")} {
		if _, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b, Writer: fmt.Sprint(i)}); err != nil {
			t.Fatal(err)
		}
		heads = append(heads, uint64(len(s.readAll(t, ref, protocol.MaxPageEntries))))
	}

	all := s.readAll(t, ref, protocol.MaxPageEntries)
	for _, head := range heads {
		for after := range head {
			segments, err := s.Segments(t.Context(), ref, after, head)
			if err != nil {
				t.Fatal(err)
			}

			var got []protocol.Entry
			for _, r := range segments {
				record, err := s.Record(t.Context(), ref, r.First)
				if err != nil {
					t.Fatal(err)
				}

				want := store.Segment{First: after + uint64(len(got)) + 1, WrittenAt: record.WrittenAt, Writer: record.Writer, Wire: r.Wire}
				for e, err := range (store.Page{Wire: [][]byte{r.Wire}}).All() {
					if err != nil {
						t.Fatal(err)
					}
					got = append(got, e)
					want.Count++
					want.Bytes += len(e.Data)
				}
				equal(t, fmt.Sprintf("segment in (%d, %d]", after, head), want, r)
			}
			equal(t, fmt.Sprintf("entries in (%d, %d]", after, head), all[after:head], got)
		}
	}
}
