package sqlite_test

import (
	"fmt"
	"slices"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// A search fails exactly if it matches the altered entry, also after a skipped segment.
func TestSearchChecksMatches(t *testing.T) {
	for text, altered := range map[string]uint64{"mark 3": 10, "mark 2": 7, "next 2": 8} {
		for _, span := range [][2]uint64{{1, 12}, {12, 1}, {altered, altered}} {
			t.Run(fmt.Sprint(text, span), func(t *testing.T) {
				path := markedDB(t)
				flipByte(t, path, text, 0)
				s := open(t, path, sqlite.Options{})

				skip := func(seg store.Segment) (skipped, more bool) { return seg.First == 4, true }
				search := func(matchAltered bool) error {
					return s.Search(t.Context(), named("bad"), span[0], span[1], skip, func(r *store.Record) (matched, more bool) {
						return (r.Seq == altered) == matchAltered, true
					})
				}

				if err := search(false); err != nil {
					t.Fatalf("matching the intact entries: %v", err)
				}
				if got := wantError[*store.CorruptError](t, search(true)); got.Seq != altered {
					t.Errorf("got position %d, want %d", got.Seq, altered)
				}
				wantIsolatedCorruption(t, s)
			})
		}
	}
}

func TestScanAt(t *testing.T) {
	path := markedDB(t)
	flipByte(t, path, "mark 2", 0) // at position 7
	s := open(t, path, sqlite.Options{})

	var got []uint64
	scanAt := func(positions ...uint64) error {
		got = nil
		return s.ScanAt(t.Context(), named("bad"), positions, func(r *store.Record) { got = append(got, r.Seq) })
	}
	for _, want := range [][]uint64{nil, {1}, {12}, {1, 12}, {2, 3, 4, 6, 8}} {
		if err := scanAt(want...); err != nil || !slices.Equal(got, want) {
			t.Errorf("visited %v, want %v: %v", got, want, err)
		}
	}
	for _, invalid := range [][]uint64{{0}, {13}, {2, 2}, {3, 1}} {
		if scanAt(invalid...) == nil {
			t.Errorf("no error for %v", invalid)
		}
	}

	if err := wantError[*store.CorruptError](t, scanAt(1, 7)); err.Seq != 7 {
		t.Errorf("got position %d, want 7", err.Seq)
	}
	wantIsolatedCorruption(t, s)
}
