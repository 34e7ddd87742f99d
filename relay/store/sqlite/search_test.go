package sqlite_test

import (
	"fmt"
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
